package io.ridgeline.runtime.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.ridgeline.runtime.access.ProviderKeys.KeySet;
import io.ridgeline.runtime.config.RidgelineConfig;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.ErrorCodeValidator;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/// Verifies JSON Web Tokens. Thread-safe; never blocks.
final class JwtVerifier {
    private static final int CACHED_TOKENS_MAX = 1_000;
    private static final int CLOCK_SKEW_SECONDS = 60;

    /// Only algorithms with public keys: nobody can sign with what a node knows.
    private static final List<String> ALGORITHMS =
            List.of(
                    "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512",
                    "EdDSA");

    /// The types of tokens that are logins (RFC 7515, RFC 7519, RFC 9068).
    private static final Set<String> TYPES = Set.of("jose", "jwt", "at+jwt");

    private static final String LOGOUT_EVENT = "http://schemas.openid.net/event/backchannel-logout";

    private final ProviderKeys keys;
    private final TokenClaims users;
    private final JwtConsumer claimChecks;
    private final Function<String, Optional<User>> bySubject;

    /// Verifying a signature takes longer than most calls.
    private final Cache<String, Verified> verified =
            Caffeine.newBuilder().maximumSize(CACHED_TOKENS_MAX).build();

    /// @param load the load of the keys that confirm the token; it ends with them
    private record Verified(User user, String subject, long expiresAtMillis, long load) {}

    /// @param bySubject finds a user that is defined here, and not by its token
    JwtVerifier(
            RidgelineConfig.Jwt config,
            ProviderKeys keys,
            Function<String, Optional<User>> bySubject) {
        this.keys = keys;
        this.bySubject = bySubject;
        users = new TokenClaims(config);
        claimChecks =
                new JwtConsumerBuilder()
                        // The signature is verified first, to tell its failures apart.
                        .setSkipSignatureVerification()
                        .setExpectedIssuer(config.issuer().orElseThrow())
                        .setExpectedAudience(config.audience())
                        .setRequireExpirationTime()
                        .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS)
                        .build();
    }

    Authentication verify(String token) {
        KeySet current = keys.current();
        if (current == null) {
            return new Authentication.Unavailable(
                    "the keys of the identity provider are not loaded yet");
        }
        Verified known = verified.getIfPresent(token);
        if (known != null
                && known.load() == current.load()
                && System.currentTimeMillis() < known.expiresAtMillis()) {
            return accept(known);
        }
        try {
            return verify(token, current);
        } catch (InvalidJwtException e) {
            // The message of the exception itself contains the claims.
            return deny(
                    e.getErrorDetails().stream()
                            .map(ErrorCodeValidator.Error::getErrorMessage)
                            .findFirst()
                            .filter(_ -> e.getCause() == null)
                            .orElse("its claims are malformed"));
        } catch (JoseException | MalformedClaimException | ClassCastException _) {
            return deny("it is malformed");
        } catch (IllegalArgumentException e) {
            return deny(String.valueOf(e.getMessage()));
        }
    }

    private Authentication verify(String token, KeySet current)
            throws JoseException, InvalidJwtException, MalformedClaimException {
        JsonWebSignature header = parse(token);
        String algorithm = header.getAlgorithmHeaderValue();
        if (algorithm == null || !ALGORITHMS.contains(algorithm)) {
            return deny(
                    "its signature must use one of the algorithms "
                            + String.join(", ", ALGORITHMS));
        }
        String id = header.getKeyIdHeaderValue();
        List<ProviderKey> named =
                current.keys().stream()
                        .filter(key -> id == null || key.id() == null || id.equals(key.id()))
                        .toList();
        if (id != null && named.isEmpty()) {
            return keys.mayBeNew(id, current)
                    ? new Authentication.Unavailable(
                            "the token is signed with a key that is not loaded yet")
                    : deny("the identity provider does not publish the key of its signature");
        }
        ProviderKey signer =
                named.stream()
                        .sorted(Comparator.comparing(key -> !key.isForSignatures()))
                        .filter(key -> isSignedBy(token, key))
                        .findFirst()
                        .orElse(null);
        if (signer == null) {
            keys.requestLoad();
            return deny("the keys of the identity provider do not confirm its signature");
        }
        check(signer.isWeak(), "it is signed with an RSA key of fewer than 2048 bits");

        check(
                !signer.isForSignatures(),
                "it is signed with a key that is published for encryption");
        JwtClaims claims = claimChecks.processToClaims(token);
        check(!isLogin(header.getHeader("typ"), claims), "its type is not that of an access token");

        Verified result =
                new Verified(
                        users.user(claims.getClaimsMap()),
                        claims.hasClaim("sub") ? claims.getSubject() : "",
                        claims.getExpirationTime().getValueInMillis(),
                        current.load());
        verified.put(token, result);
        return accept(result);
    }

    private static JsonWebSignature parse(String token) throws JoseException {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setAlgorithmConstraints(
                new AlgorithmConstraints(
                        AlgorithmConstraints.ConstraintType.PERMIT,
                        ALGORITHMS.toArray(String[]::new)));
        signature.setCompactSerialization(token);
        return signature;
    }

    private static boolean isSignedBy(String token, ProviderKey key) {
        try {
            JsonWebSignature signature = parse(token);
            signature.setKey(key.key());
            // Weak keys are refused afterwards, with their reason.
            signature.setDoKeyValidation(!key.isWeak());
            return signature.verifySignature();
        } catch (JoseException | ClassCastException _) {
            // The key is for another algorithm.
            return false;
        }
    }

    private static boolean isLogin(@Nullable String type, JwtClaims claims) {
        return (type == null
                        || TYPES.contains(
                                type.toLowerCase(Locale.ROOT).replaceFirst("^application/", "")))
                && !(claims.getClaimValue("events") instanceof Map<?, ?> events
                        && events.containsKey(LOGOUT_EVENT));
    }

    private static void check(boolean isViolated, String problem) {
        if (isViolated) {
            throw new IllegalArgumentException(problem);
        }
    }

    private Authentication accept(Verified token) {
        return new Authentication.Accepted(bySubject.apply(token.subject()).orElse(token.user()));
    }

    private static Authentication deny(String reason) {
        return new Authentication.Denied("the JSON Web Token is not valid: " + reason);
    }
}

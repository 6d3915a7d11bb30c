package io.ridgeline.runtime.access;

import io.ridgeline.spi.transport.Credentials;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// Tokens with which a member vouches for a client certificate that it has verified. The console
/// needs them to call nodes for a user, since it cannot pass a certificate on. Thread-safe.
///
/// A token is `node:CLAIM:SIGNATURE`, both in Base64. The claim has four lines: the id of the
/// cluster, the identity of the member, the expiry in seconds since 1970, and the subject of the
/// certificate. If the transport has no identities, only the issuing process accepts the token.
public final class DelegatedLogins {
    static final String PREFIX = "node:";

    private static final String PURPOSE = "ridgeline-delegated-login";
    private static final Duration LIFETIME = Duration.ofMinutes(5);
    private static final String MAC = "HmacSHA256";
    private static final Pattern CLAIM =
            Pattern.compile("([^\\n]*)\\n([^\\n]*)\\n([0-9]{1,18})\\n(.*)", Pattern.DOTALL);

    private final String cluster;
    private final @Nullable Credentials keys;
    private final Predicate<String> isMember;
    private final InstantSource clock;
    private final byte[] secret = new byte[32];

    /// @param cluster the id of the cluster
    /// @param keys those of the transport; null if it has none
    /// @param isMember tests whether an identity belongs to a member
    public DelegatedLogins(
            String cluster,
            @Nullable Credentials keys,
            Predicate<String> isMember,
            InstantSource clock) {
        this.cluster = cluster;
        this.keys = keys;
        this.isMember = isMember;
        this.clock = clock;
        new SecureRandom().nextBytes(secret);
    }

    /// {@return a token for the owner of a verified certificate}
    public String issue(X500Principal subject) {
        byte[] claim =
                String.join(
                                "\n",
                                cluster,
                                keys == null ? "" : keys.self().identity(),
                                Long.toString(clock.instant().plus(LIFETIME).getEpochSecond()),
                                subject.getName())
                        .getBytes(StandardCharsets.UTF_8);
        Base64.Encoder base64 = Base64.getUrlEncoder();
        return PREFIX
                + base64.encodeToString(claim)
                + ":"
                + base64.encodeToString(keys == null ? mac(claim) : keys.sign(PURPOSE, claim));
    }

    /// {@return the subject that a member vouches for; empty if the token is not valid}
    Optional<X500Principal> verify(String token) {
        String[] parts = token.split(":", -1);
        if (parts.length != 3) {
            return Optional.empty();
        }
        try {
            byte[] claim = Base64.getUrlDecoder().decode(parts[1]);
            Matcher lines = CLAIM.matcher(new String(claim, StandardCharsets.UTF_8));
            boolean isValid =
                    lines.matches()
                            && lines.group(1).equals(cluster)
                            && Long.parseLong(lines.group(3)) > clock.instant().getEpochSecond()
                            && isSigned(
                                    lines.group(2), claim, Base64.getUrlDecoder().decode(parts[2]));
            return isValid ? Optional.of(new X500Principal(lines.group(4))) : Optional.empty();
        } catch (IllegalArgumentException _) {
            // Not Base64.
            return Optional.empty();
        }
    }

    private boolean isSigned(String identity, byte[] claim, byte[] signature) {
        if (keys == null) {
            return MessageDigest.isEqual(mac(claim), signature);
        }
        return (identity.equals(keys.self().identity()) || isMember.test(identity))
                && keys.verify(identity, PURPOSE, claim, signature);
    }

    private byte[] mac(byte[] claim) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(secret, MAC));
            return mac.doFinal(claim);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + MAC, e);
        }
    }
}

package io.ridgeline.runtime.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ridgeline.runtime.config.RidgelineConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Accepts the tokens of one identity provider for this cluster, and none that anybody else could
/// make.
class JwtVerifierTest {
    private static final String ISSUER = "https://login.example.org";

    private static final PublicJsonWebKey RSA = generate(() -> RsaJwkGenerator.generateJwk(2048));
    private static final PublicJsonWebKey EC =
            generate(() -> EcJwkGenerator.generateJwk(EllipticCurves.P256));

    private String published = "";
    private long nowNanos;
    private int loads;
    private final ProviderKeys keys =
            new ProviderKeys(
                    () -> {
                        loads++;
                        return published;
                    },
                    () -> nowNanos);
    private JwtVerifier verifier;

    private interface Generator {
        PublicJsonWebKey generate() throws JoseException;
    }

    private static PublicJsonWebKey generate(Generator generator) {
        try {
            PublicJsonWebKey key = generator.generate();
            key.setKeyId(key.getKeyType());
            return key;
        } catch (JoseException e) {
            throw new AssertionError(e);
        }
    }

    @BeforeEach
    void loadKeys() {
        publish(RSA, EC);
        configure();
    }

    private static String keySet(JsonWebKey... keys) {
        return new JsonWebKeySet(keys).toJson(JsonWebKey.OutputControlLevel.PUBLIC_ONLY);
    }

    private void publish(JsonWebKey... jwks) {
        publish(keySet(jwks));
    }

    private void publish(String content) {
        published = content;
        pass(Duration.ofHours(1));
    }

    private void pass(Duration time) {
        nowNanos += time.toNanos();
        keys.refresh();
    }

    /// @param settings keys below `ridgeline.auth.`, each followed by its value
    private void configure(String... settings) {
        Map<String, String> all =
                new HashMap<>(
                        Map.of(
                                "ridgeline.auth.jwt.keys",
                                "unused",
                                "ridgeline.auth.jwt.issuer",
                                ISSUER));
        for (int i = 0; i < settings.length; i += 2) {
            all.put("ridgeline.auth." + settings[i], settings[i + 1]);
        }
        RidgelineConfig.Auth auth = TestConfig.config(all).auth();
        verifier =
                new JwtVerifier(
                        auth.jwt(),
                        keys,
                        subject ->
                                subject.equals("system:serviceaccount:shop:orders")
                                        ? Optional.of(
                                                new User("orders", Set.of(Role.READER), List.of()))
                                        : Optional.empty());
    }

    private void hasRoles(String token, Role... roles) {
        assertThat(verifier.verify(token))
                .isEqualTo(
                        new Authentication.Accepted(new User("alice", Set.of(roles), List.of())));
    }

    private static JwtClaims claims() {
        JwtClaims claims = new JwtClaims();
        claims.setIssuer(ISSUER);
        claims.setAudience("ridgeline");
        claims.setSubject("alice");
        claims.setIssuedAtToNow();
        claims.setExpirationTimeMinutesInTheFuture(5);
        claims.setStringListClaim("groups", "staff", "admin", "ridgeline-writer");
        return claims;
    }

    private static String signed(
            JwtClaims claims, String algorithm, @Nullable Key key, String keyId) {
        try {
            JsonWebSignature signature = new JsonWebSignature();
            signature.setPayload(claims.toJson());
            signature.setAlgorithmHeaderValue(algorithm);
            signature.setKey(key);
            signature.setKeyIdHeaderValue(keyId);
            signature.setDoKeyValidation(false);
            if (algorithm.equals("none")) {
                signature.setAlgorithmConstraints(
                        org.jose4j.jwa.AlgorithmConstraints.ALLOW_ONLY_NONE);
            }
            return signature.getCompactSerialization();
        } catch (JoseException e) {
            throw new AssertionError(e);
        }
    }

    private static String token(Consumer<JwtClaims> change) {
        JwtClaims claims = claims();
        change.accept(claims);
        return signed(claims, "RS256", RSA.getPrivateKey(), RSA.getKeyId());
    }

    private void isDenied(String token, String reason) {
        assertThat(verifier.verify(token))
                .isInstanceOfSatisfying(
                        Authentication.Denied.class,
                        denied ->
                                assertThat(denied.reason())
                                        .containsIgnoringCase(reason)
                                        .doesNotContain("eyJ", "alice"));
    }

    @Test
    void theGroupsOfATokenAreRoles() {
        User alice = new User("alice", Set.of(Role.WRITER), List.of());
        assertThat(verifier.verify(token(_ -> {}))).isEqualTo(new Authentication.Accepted(alice));
        assertThat(verifier.verify(signed(claims(), "ES256", EC.getPrivateKey(), EC.getKeyId())))
                .isEqualTo(new Authentication.Accepted(alice));
    }

    @Test
    void groupsCanBeInANestedClaim() {
        configure("jwt.groups-claim", "realm_access/roles");
        String token =
                token(claims ->
                        claims.setClaim(
                                "realm_access", Map.of("roles", List.of("ridgeline-reader"))));
        assertThat(verifier.verify(token))
                .isEqualTo(
                        new Authentication.Accepted(
                                new User("alice", Set.of(Role.READER), List.of())));
    }

    @Test
    void aTokenCanLimitTheStreams() {
        String token = token(claims -> claims.setStringListClaim("ridgeline_streams", "orders-"));
        assertThat(verifier.verify(token))
                .isEqualTo(
                        new Authentication.Accepted(
                                new User("alice", Set.of(Role.WRITER), List.of("orders-"))));
    }

    /// An invalid limit must not mean "no limit".
    @Test
    void aMalformedLimitIsRefused() {
        isDenied(token(claims -> claims.setClaim("ridgeline_streams", "orders-")), "array");
        isDenied(token(claims -> claims.setClaim("ridgeline_streams", List.of())), "prefixes");
        isDenied(token(claims -> claims.setClaim("ridgeline_streams", List.of(7))), "array");
    }

    @Test
    void tokensForOthersAreRefused() {
        isDenied(token(claims -> claims.setIssuer("https://evil.example.org")), "iss");
        isDenied(token(claims -> claims.setAudience("another-service")), "aud");
        isDenied(token(claims -> claims.unsetClaim("aud")), "aud");
    }

    @Test
    void expiredTokensAreRefused() {
        isDenied(token(claims -> claims.setExpirationTimeMinutesInTheFuture(-5)), "exp");
        isDenied(token(claims -> claims.unsetClaim("exp")), "exp");
    }

    @Test
    void forgedTokensAreRefused() {
        PublicJsonWebKey other = generate(() -> RsaJwkGenerator.generateJwk(2048));
        isDenied(signed(claims(), "RS256", other.getPrivateKey(), RSA.getKeyId()), "signature");
        isDenied(signed(claims(), "none", null, RSA.getKeyId()), "");
        // The public key is known to everybody, and must not serve as a shared secret.
        HmacKey publicKey = new HmacKey(RSA.getPublicKey().getEncoded());
        isDenied(signed(claims(), "HS256", publicKey, RSA.getKeyId()), "");
        isDenied("a.b.c", "");
    }

    @Test
    void tokensOfAWithdrawnKeyAreRefused() {
        String token = token(_ -> {});
        hasRoles(token, Role.WRITER);
        publish(EC);
        assertThat(verifier.verify(token)).isInstanceOf(Authentication.Unavailable.class);
        pass(Duration.ofSeconds(3));
        isDenied(token, "does not publish the key");
    }

    @Test
    void onlyTheConfiguredClaimHasRoles() {
        String other = token(claims -> claims.setStringListClaim("groups", "ridgeline-admin"));
        String mapped =
                token(claims -> {
                    claims.setClaim("realm_access", Map.of("roles", List.of("staff")));
                    claims.setClaim("roleMappings", Map.of("staff", "ridgeline-admin"));
                });
        configure("jwt.groups-claim", "realm_access/roles");
        hasRoles(other);
        hasRoles(mapped);
    }

    @Test
    void aNewKeyIsLoadedWhenATokenNamesIt() {
        publish(EC);
        published = keySet(EC, RSA);
        String token = token(_ -> {});
        assertThat(verifier.verify(token)).isInstanceOf(Authentication.Unavailable.class);
        pass(Duration.ofSeconds(3));
        hasRoles(token, Role.WRITER);
    }

    @Test
    void unknownKeysCauseOneLoadInThreeSeconds() {
        int before = loads;
        for (int i = 0; i < 60; i++) {
            verifier.verify(signed(claims(), "ES256", EC.getPrivateKey(), "unknown-" + i));
            pass(Duration.ofMillis(100));
        }
        assertThat(loads - before).isEqualTo(2);
    }

    @Test
    void keysOfUnknownTypesAreSkipped() {
        publish(
                keySet(RSA)
                        .replace(
                                "[",
                                "[{\"kty\": \"AKP\", \"kid\": \"new\"}, {\"kty\": \"oct\", \"k\": \"AA\"}, {\"kty\": 7}, null, "));
        hasRoles(token(_ -> {}), Role.WRITER);
        assertThat(keys.problem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<html>Maintenance</html>",
                "",
                "OK",
                "{\"error\": \"busy\"}",
                "{\"keys\": ["
            })
    void anAnswerThatIsNotAKeySetKeepsThePreviousKeys(String answer) {
        publish(answer);
        hasRoles(token(_ -> {}), Role.WRITER);
        assertThat(keys.problem()).get().asString().contains("the previous keys remain in use");
    }

    @ParameterizedTest
    @CsvSource({"RSA,PS256", "EC,ES384", "Ed25519,EdDSA"})
    void everyKindOfKeyWorksInEveryKindOfFile(String kind, String algorithm) throws Exception {
        KeyPair pair =
                kind.equals("RSA")
                        ? new KeyPair(RSA.getPublicKey(), RSA.getPrivateKey())
                        : KeyPairGenerator.getInstance(kind).generateKeyPair();
        String base64 = Base64.getMimeEncoder().encodeToString(pair.getPublic().getEncoded());
        String jwk = JsonWebKey.Factory.newJwk(pair.getPublic()).toJson();
        for (String content :
                List.of(
                        "\uFEFF-----BEGIN PUBLIC KEY-----\r\n"
                                + base64
                                + "\r\n-----END PUBLIC KEY-----",
                        base64,
                        jwk,
                        Base64.getUrlEncoder()
                                .encodeToString(jwk.getBytes(StandardCharsets.UTF_8)))) {
            publish(EC);
            publish(content);
            hasRoles(signed(claims(), algorithm, pair.getPrivate(), "any"), Role.WRITER);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://example.org/roles", "\"https://example.org/roles\""})
    void aClaimCanBeNamedByAUrl(String setting) {
        configure("jwt.groups-claim", setting);
        hasRoles(
                token(claims ->
                        claims.setStringListClaim("https://example.org/roles", "ridgeline-reader")),
                Role.READER);
    }

    @Test
    void groupsCanBePathsButCountOnlyAtTheConfiguredPlace() {
        String token =
                token(claims ->
                        claims.setStringListClaim(
                                "groups",
                                "/ridgeline-reader",
                                "/team/ridgeline-admin",
                                "/apps/store/operator"));
        hasRoles(token, Role.READER);
        configure("jwt.group-prefix", "/apps/store/");
        hasRoles(token, Role.OPERATOR);
    }

    @Test
    void groupsCanBeWordsOfOneString() {
        hasRoles(
                token(claims -> claims.setClaim("groups", "openid ridgeline-reader")), Role.READER);
    }

    @Test
    void aTokenNeedsNoTimeOfIssue() {
        hasRoles(token(claims -> claims.unsetClaim("iat")), Role.WRITER);
    }

    @Test
    void aSubjectCanBeAUserThatIsDefinedHere() {
        assertThat(
                        verifier.verify(
                                token(claims ->
                                        claims.setSubject("system:serviceaccount:shop:orders"))))
                .isEqualTo(
                        new Authentication.Accepted(
                                new User("orders", Set.of(Role.READER), List.of())));
    }

    @Test
    void aWeakKeyIsRefused() {
        PublicJsonWebKey weak = generate(() -> RsaJwkGenerator.generateJwk(1024));
        publish(weak);
        isDenied(
                signed(claims(), "RS256", weak.getPrivateKey(), weak.getKeyId()),
                "fewer than 2048 bits");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"use\": \"enc\"", "\"key_ops\": [\"wrapKey\"]"})
    void aKeyForEncryptionIsRefused(String field) {
        publish(keySet(RSA).replace("[{", "[{" + field + ","));
        isDenied(token(_ -> {}), "published for encryption");
    }

    @Test
    void aLogoutTokenIsRefused() throws JoseException {
        hasRoles(withType("at+JWT"), Role.WRITER);
        isDenied(
                token(claims ->
                        claims.setClaim(
                                "events",
                                Map.of(
                                        "http://schemas.openid.net/event/backchannel-logout",
                                        Map.of()))),
                "its type");
        isDenied(withType("logout+jwt"), "its type");
    }

    private static String withType(String type) throws JoseException {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(claims().toJson());
        signature.setAlgorithmHeaderValue("RS256");
        signature.setHeader("typ", type);
        signature.setKey(RSA.getPrivateKey());
        return signature.getCompactSerialization();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "[]",
                "7",
                "null",
                "{\"alg\": 7}",
                "{\"alg\": \"RS256\", \"kid\": []}",
                "{\"alg\": \"RS256\", \"crit\": 7}"
            })
    void malformedHeadersAreDenied(String header) {
        isDenied(
                token(_ -> {})
                        .replaceFirst(
                                "^[^.]*",
                                Base64.getUrlEncoder()
                                        .withoutPadding()
                                        .encodeToString(header.getBytes(StandardCharsets.UTF_8))),
                "");
    }

    @Test
    void aProviderThatStallsAfterItsHeadersIsGivenUp() throws IOException {
        HttpServer server =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        0,
                        "/",
                        exchange -> {
                            exchange.sendResponseHeaders(200, 100);
                            exchange.getResponseBody().write('{');
                            exchange.getResponseBody().flush();
                        });
        server.start();
        try {
            URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
            assertThatThrownBy(() -> KeySource.download(address, Duration.ofSeconds(1)))
                    .hasMessage("no complete answer within 1 s");
        } finally {
            server.stop(0);
        }
    }
}

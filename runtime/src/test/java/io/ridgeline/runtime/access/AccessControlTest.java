package io.ridgeline.runtime.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.spi.config.ConfigurationException;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessControlTest {
    @TempDir Path folder;

    private static RidgelineConfig config(Map<String, String> properties) {
        return NodeConfiguration.of(
                        new SmallRyeConfigBuilder()
                                .withSources(new PropertiesConfigSource(properties, "test", 100))
                                .build(),
                        Map.of())
                .values();
    }

    private static Credentials token(String token) {
        return new Credentials(token, null);
    }

    @Test
    void withoutAuthenticationANodeIsForItsMachineOnly() {
        for (String host : List.of("0.0.0.0", "::", "192.0.2.1")) {
            assertThatThrownBy(() -> AccessControl.of(config(Map.of("ridgeline.host", host))))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("ridgeline.auth.users")
                    .hasMessageContaining("ridgeline.insecure=true");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost", "::1"})
    void loopbackAddressesAreSafe(String host) {
        AccessControl access = AccessControl.of(config(Map.of("ridgeline.host", host)));
        assertThat(access.warnings()).isEmpty();
        assertThat(access.authenticate(token("")))
                .isEqualTo(new Authentication.Accepted(User.ANYONE));
    }

    @Test
    void anInsecureNodeSaysSo() {
        AccessControl access =
                AccessControl.of(
                        config(Map.of("ridgeline.host", "0.0.0.0", "ridgeline.insecure", "true")));
        assertThat(access.warnings()).singleElement().asString().contains("insecure");
    }

    @Test
    void tokensWithoutEncryptionAreReported() {
        Path file = folder.resolve("users.properties");
        UserFile.addUser(file, "shop", "writer", null);
        Map<String, String> open =
                Map.of("ridgeline.host", "0.0.0.0", "ridgeline.auth.users", file.toString());
        assertThat(AccessControl.of(config(open)).warnings())
                .singleElement()
                .asString()
                .contains("unencrypted");
    }

    @Test
    void changedUsersTakeEffectAndMistakesDoNot() throws IOException {
        Path file = folder.resolve("users.properties");
        String first = UserFile.addUser(file, "first", "writer", null);
        AccessControl access =
                AccessControl.of(config(Map.of("ridgeline.auth.users", file.toString())));
        assertThat(access.authenticate(token(first))).isInstanceOf(Authentication.Accepted.class);
        assertThat(access.authenticate(token(""))).isInstanceOf(Authentication.Denied.class);

        String second = UserFile.addUser(file, "second", "writer", null);
        access.refresh();
        assertThat(access.authenticate(token(second))).isInstanceOf(Authentication.Accepted.class);

        Files.writeString(file, "second.rolls=writer\n");
        access.refresh();
        assertThat(access.authenticate(token(second))).isInstanceOf(Authentication.Accepted.class);

        Files.delete(file);
        access.refresh();
        assertThat(access.authenticate(token(second))).isInstanceOf(Authentication.Accepted.class);

        Files.writeString(file, "");
        access.refresh();
        assertThat(access.authenticate(token(second))).isInstanceOf(Authentication.Denied.class);
    }

    @Test
    void aMistakeInTheUsersDoesNotKeepOldKeys() throws Exception {
        Path file = folder.resolve("users.properties");
        UserFile.addUser(file, "shop", "writer", null);
        Path keys = folder.resolve("keys.pem");
        AccessControl access =
                AccessControl.of(
                        config(
                                Map.of(
                                        "ridgeline.auth.users",
                                        file.toString(),
                                        "ridgeline.auth.jwt.keys",
                                        keys.toString(),
                                        "ridgeline.auth.jwt.issuer",
                                        "https://login.example.org")));
        assertThat(access.authenticate(token("a.b.c")).toString()).contains("not loaded yet");

        Files.writeString(file, "shop.rolls=writer\n");
        byte[] key = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPublic().getEncoded();
        Files.writeString(
                keys,
                "-----BEGIN PUBLIC KEY-----\n"
                        + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PUBLIC KEY-----\n");
        access.refresh();
        assertThat(access.authenticate(token("a.b.c")).toString()).contains("signature");
    }

    @Test
    void certificatesAreIgnoredWithoutAnAuthorityForClients() throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("users"), "olga.roles=admin\nolga.certificate=CN=olga");
        AccessControl access =
                AccessControl.of(config(Map.of("ridgeline.auth.users", file.toString())));
        assertThat(access.authenticate(new Credentials("", new X500Principal("CN=olga"))))
                .isInstanceOf(Authentication.Denied.class);
    }
}

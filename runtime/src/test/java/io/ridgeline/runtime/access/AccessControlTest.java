package io.ridgeline.runtime.access;

import static io.ridgeline.runtime.access.TestConfig.config;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.config.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessControlTest {
    @TempDir Path folder;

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
    void beyondLoopbackLoginsNeedACertificateOrAMesh() {
        Path file = folder.resolve("users.properties");
        UserFile.addUser(file, "shop", "writer", null);
        Map<String, String> open =
                Map.of("ridgeline.host", "0.0.0.0", "ridgeline.auth.users", file.toString());
        assertThatThrownBy(() -> AccessControl.of(config(open)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("ridgeline.tls.certificate", "ridgeline.tls.mesh=true");
        for (Map<String, String> remedy :
                List.of(
                        Map.of("ridgeline.tls.mesh", "true"),
                        Map.of("ridgeline.tls.certificate", "node.p12"),
                        Map.of("ridgeline.host", "::1"))) {
            Map<String, String> settings = new HashMap<>(open);
            settings.putAll(remedy);
            assertThat(AccessControl.of(config(settings)).warnings()).isEmpty();
        }
    }

    @Test
    void changedUsersTakeEffect() throws IOException {
        Path file = folder.resolve("users.properties");
        String first = UserFile.addUser(file, "first", "writer", null);
        AccessControl access = withUsers(file);
        assertThat(access.authenticate(token(first))).isInstanceOf(Authentication.Accepted.class);
        assertThat(access.authenticate(token(""))).isInstanceOf(Authentication.Denied.class);

        String second = UserFile.addUser(file, "second", "writer", null);
        access.refreshUsers();
        assertThat(access.authenticate(token(second))).isInstanceOf(Authentication.Accepted.class);

        Files.writeString(file, "");
        access.refreshUsers();
        assertThat(access.authenticate(token(second))).isInstanceOf(Authentication.Denied.class);
    }

    private static AccessControl withUsers(Path file) {
        return AccessControl.of(config(Map.of("ridgeline.auth.users", file.toString())));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "bob.rolls=writer",
                "carl.token=secret",
                "carl.streams=\\u00zz",
                "<<<<<<< HEAD"
            })
    void aRevocationTakesEffectWhateverElseIsInTheFile(String mistake) throws IOException {
        Path file = folder.resolve("users.properties");
        String ann = UserFile.addUser(file, "ann", "writer", null);
        String bob = UserFile.addUser(file, "bob", "writer", null);
        AccessControl access = withUsers(file);

        Files.writeString(file, Files.readString(file).replaceAll("bob.token=.*", "") + mistake);
        access.refreshUsers();

        assertThat(access.authenticate(token(bob)))
                .isEqualTo(new Authentication.Denied("no user has this token"));
        assertThat(access.authenticate(token(ann))).isInstanceOf(Authentication.Accepted.class);
        assertThat(access.fileProblems()).anyMatch(problem -> problem.contains("user bob"));
    }

    @Test
    void aMisspeltLimitLocksItsUserOutInsteadOfLiftingTheLimit() throws IOException {
        Path file = folder.resolve("users.properties");
        String shop = UserFile.addUser(file, "shop", "writer", null);
        AccessControl access = withUsers(file);

        Files.writeString(file, "shop.stream=orders-", StandardOpenOption.APPEND);
        access.refreshUsers();

        assertThat(access.authenticate(token(shop))).isInstanceOf(Authentication.Denied.class);
        assertThatThrownBy(() -> withUsers(file)).hasMessageContaining("unknown property stream");
    }

    @Test
    void aFileThatCannotBeReadKeepsItsUsersAndIsAProblem() throws IOException {
        Path file = folder.resolve("users.properties");
        String shop = UserFile.addUser(file, "shop", "writer", null);
        AccessControl access = withUsers(file);

        Path away = Files.move(file, folder.resolve("away"));
        access.refreshUsers();
        assertThat(access.authenticate(token(shop))).isInstanceOf(Authentication.Accepted.class);
        assertThat(access.fileProblems())
                .singleElement()
                .asString()
                .contains("does not exist", "previous users remain valid");

        Files.move(away, file);
        access.refreshUsers();
        assertThat(access.fileProblems()).isEmpty();
    }

    @Test
    void commandsOverrideTheFile() {
        Path file = folder.resolve("users.properties");
        String ann = UserFile.addUser(file, "ann", "writer", null);
        String bob = UserFile.addUser(file, "bob", "writer", null);
        String eve = UserFile.addUser(file, "eve", "writer", null);
        AccessControl access = withUsers(file);
        Map<String, Account> accounts = access.fileAccounts();

        access.setManagedAccounts(
                Map.of(
                        "ann",
                                Optional.of(
                                        requireNonNull(accounts.get("ann"))
                                                .withToken(Account.hash("ann's"), Long.MAX_VALUE)),
                        "bob",
                                Optional.of(
                                        requireNonNull(accounts.get("bob"))
                                                .withToken(Account.hash("bob's"), 1)),
                        "eve", Optional.empty()));
        access.refreshUsers();

        assertThat(List.of(ann, "ann's", "bob's"))
                .allMatch(each ->
                        access.authenticate(token(each)) instanceof Authentication.Accepted);
        assertThat(List.of(bob, eve))
                .allMatch(each ->
                        access.authenticate(token(each)).toString().contains("overrides the file"));
    }

    @Test
    void loginsWaitForTheKeysOfTheProvider() throws Exception {
        Path keys = folder.resolve("keys.pem");
        AccessControl access =
                AccessControl.of(
                        config(
                                Map.of(
                                        "ridgeline.auth.jwt.keys",
                                        keys.toString(),
                                        "ridgeline.auth.jwt.issuer",
                                        "https://login.example.org")));

        access.refreshKeys();

        assertThat(access.authenticate(token("a.b.c")))
                .isInstanceOf(Authentication.Unavailable.class);
        assertThat(access.keyProblem()).get().asString().contains("keys.pem does not exist");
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

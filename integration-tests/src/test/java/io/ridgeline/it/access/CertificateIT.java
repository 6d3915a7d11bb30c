package io.ridgeline.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.restassured.RestAssured;
import io.ridgeline.admin.Admin;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Certificates that clients or consoles do not accept are reported with their cause.
@Tag("ci")
class CertificateIT {
    private static void succeeds(Command command) {
        Outcome outcome = command.run();
        assertThat(outcome.exit()).as("%s", outcome).isZero();
    }

    private static Node.Launcher with(Node.Launcher launcher, Path certificate) {
        return launcher.with("ridgeline.tls.certificate", certificate.toString())
                .with("ridgeline.tls.key", certificate.toString())
                .with("ridgeline.partitions", "1");
    }

    private static String get(Node node, String path) {
        // Vert.x drops connections that arrive while it reloads the certificate.
        return Awaitility.await()
                .ignoreExceptionsInstanceOf(IOException.class)
                .atMost(Duration.ofSeconds(30))
                .until(
                        () ->
                                RestAssured.given()
                                        .relaxedHTTPSValidation()
                                        .get("https://localhost:" + node.managementPort() + path)
                                        .asString(),
                        _ -> true);
    }

    /// Issues `tls.pem`, which is valid for 100 days.
    private static void issue(Path folder, int daysAgo) throws IOException {
        String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        succeeds(
                Command.of(
                        folder,
                        "bash",
                        "-ec",
                        """
                        openssl pkcs12 -export -in setup/ca.pem -inkey setup/ca.key -name ca -out ca.p12 -passout pass:secret
                        openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout next.pem -subj /CN=localhost -out request
                        "$0" -gencert -keystore ca.p12 -storepass secret -alias ca -infile request -rfc -ext san=dns:localhost -startdate "-$1d" -validity 100 >> next.pem
                        """,
                        keytool,
                        Integer.toString(daysAgo)));
        Files.move(
                folder.resolve("next.pem"),
                folder.resolve("tls.pem"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void aCertificateIsAFindingBeforeItExpiresAndNamedByClientsAfterwards() throws IOException {
        Path folder = TestEnvironment.folder(CertificateIT.class, "expiry");
        succeeds(Command.ridgeline(folder, "cluster", "init", "--nodes", "n1=localhost", "setup"));
        issue(folder, 90);
        try (Node node =
                with(Node.on(folder.resolve("data")), folder.resolve("tls.pem"))
                        .with("ridgeline.tls.reload", "1s")
                        .start()) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(get(node, "/q/health/well"))
                                    .contains("CERTIFICATE_EXPIRING", "CN=localhost expires at"));
            assertThat(get(node, "/q/metrics"))
                    .containsPattern("\nridgeline_certificate_expiry_timestamp_seconds [1-9]");

            issue(folder, 101);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> node.log().contains("CN=localhost expired at"));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> {
                        try (RidgelineClient client =
                                RidgelineClient.builder()
                                        .servers("localhost:" + node.port())
                                        .tls(folder.resolve("setup/ca.pem"))
                                        .failFast()
                                        .build()) {
                            assertThatThrownBy(Admin.of(client)::status)
                                    .hasMessageContaining("the server's certificate has expired");
                        }
                    });

            issue(folder, 70);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(get(node, "/q/health/well"))
                                    .contains("findings")
                                    .doesNotContain("CERTIFICATE_EXPIRING"));
        }
    }

    @Test
    void aConsoleThatDoesNotKnowTheAuthorityNamesItsKey() {
        Path folder = TestEnvironment.folder(CertificateIT.class, "console");
        succeeds(
                Command.ridgeline(
                        folder,
                        "cluster",
                        "init",
                        "--nodes",
                        "n1=localhost,n2=localhost:1",
                        "setup"));
        try (LocalCluster cluster = LocalCluster.of(folder, 2)) {
            cluster.numbers()
                    .forEach(each ->
                            with(
                                    cluster.launcher(each),
                                    folder.resolve("setup/n" + each + "/conf/tls.pem")));
            cluster.start();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(
                                            RestAssured.given()
                                                    .relaxedHTTPSValidation()
                                                    .header("X-Ridgeline-Console", "true")
                                                    .body("{}")
                                                    .post(
                                                            "https://localhost:"
                                                                    + cluster.node(1)
                                                                            .managementPort()
                                                                    + "/console/api/nodes")
                                                    .asString())
                                    .contains("not from an authority", "set ridgeline.console.ca"));
        }
    }
}

package io.ridgeline.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.restassured.RestAssured;
import io.restassured.path.json.JsonPath;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.admin.Users;
import io.ridgeline.api.v1.AuditRecord;
import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// A cluster with encryption and logins from the folders of `cluster init`, and its users.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("ci")
@Tag("slow")
class ClusterSetupIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Path FOLDER = TestEnvironment.folder(ClusterSetupIT.class, "cluster");
    private static final Path SETUP = FOLDER.resolve("setup");
    private static final int BASE_PORT = FreePorts.tcp(16);
    private static final Map<Integer, Command.Running> RUNNING = new HashMap<>();

    private static String admin;

    @BeforeAll
    static void start() throws IOException {
        String nodes =
                IntStream.rangeClosed(1, 3)
                        .mapToObj(n -> "n" + n + "=" + address(n))
                        .collect(Collectors.joining(","));
        succeeds(
                Command.ridgeline(
                        FOLDER,
                        "cluster",
                        "init",
                        "--nodes",
                        nodes,
                        "setup",
                        "--cores",
                        "4",
                        "-Dridgeline.partitions=4",
                        "-Dridgeline.monitoring.stuck-after=1s"));
        admin = Files.readString(SETUP.resolve("admin.token")).strip();
        for (int node = 1; node <= 3; node++) {
            copy("n" + node, FOLDER);
        }
        start(1, 2, 3);
    }

    @AfterAll
    static void stop() {
        RUNNING.values().forEach(Command.Running::close);
    }

    private static String address(int node) {
        return "localhost:" + (BASE_PORT + 4 * (node - 1));
    }

    private static Outcome succeeds(Command command) {
        Outcome outcome = command.run(PATIENCE);
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome;
    }

    private static void copy(String file, Path to) {
        succeeds(Command.of(FOLDER, "cp", "-r", SETUP.resolve(file).toString(), to.toString()));
    }

    private static void start(Integer... nodes) {
        for (int node : nodes) {
            RUNNING.put(node, Command.ridgeline(FOLDER.resolve("n" + node), "start").start());
        }
        for (int node : nodes) {
            Command.Running running = Objects.requireNonNull(RUNNING.get(node));
            running.awaitOutput("is ready");
            assertThat(running.err()).doesNotContain("ClientTls");
        }
    }

    private static void kill(int node) {
        Command.Running running = Objects.requireNonNull(RUNNING.remove(node));
        running.close();
        running.await(PATIENCE);
    }

    private static RidgelineClient client(int node, String token) {
        return RidgelineClient.builder()
                .servers(address(node))
                .tls(SETUP.resolve("ca.pem"))
                .token(token)
                .timeout(Duration.ofSeconds(30))
                .build();
    }

    private static Outcome command(String... words) {
        List<String> line = new ArrayList<>(List.of(words));
        line.addAll(List.of("--server", address(1), "--timeout", "60s"));
        return succeeds(
                Command.ridgeline(FOLDER, line)
                        .with("RIDGELINE_CA", SETUP.resolve("ca.pem").toString())
                        .with("RIDGELINE_TOKEN", admin));
    }

    /// {@return whether a node accepts a token} The client knows no other node at its first call.
    private static boolean accepts(int node, String token) {
        try (RidgelineClient client = client(node, token)) {
            return Admin.of(client).status().node().equals("n" + node);
        } catch (AccessDeniedException _) {
            return false;
        }
    }

    private static List<HealthFinding> findings() {
        try (RidgelineClient client = client(1, admin)) {
            return Admin.of(client).monitoring().nodes().byNode().values().stream()
                    .flatMap(node -> node.getFindingsList().stream())
                    .toList();
        }
    }

    @Test
    @Order(1)
    void theConsoleShowsThreeHealthyNodes() {
        // Vert.x drops connections that arrive while it reloads the certificate.
        Awaitility.await()
                .ignoreExceptionsInstanceOf(IOException.class)
                .atMost(PATIENCE)
                .untilAsserted(() -> {
                    JsonPath nodes =
                            RestAssured.given()
                                    .relaxedHTTPSValidation()
                                    .header("Authorization", "Bearer " + admin)
                                    .header("X-Ridgeline-Console", "true")
                                    .body("{}")
                                    .post(
                                            "https://localhost:"
                                                    + (BASE_PORT + 1)
                                                    + "/console/api/nodes")
                                    .jsonPath();
                    assertThat(nodes.getMap("failures")).isEmpty();
                    assertThat(nodes.getList("items.node")).containsExactly("n1", "n2", "n3");
                    // The speed and the free space of the disk are those of the machine.
                    assertThat(nodes.getList("items.findings.code.flatten()"))
                            .isSubsetOf("HOST_SICK", "DISK_SLOW", "DISK_FILLING");
                });
    }

    @Test
    void theClusterHasABucketForEveryTwoCores() {
        try (RidgelineClient client = client(1, admin)) {
            assertThat(Admin.of(client).layout().partitions())
                    .extracting(LayoutStatus.Partition::bucket)
                    .containsOnly(0, 1);
        }
    }

    @Test
    void statusSuggestsToSpreadCoordinatorsThatAreAllOnOneNode() {
        try (RidgelineClient client = client(1, admin)) {
            Awaitility.await()
                    .ignoreExceptionsInstanceOf(RidgelineException.class)
                    .atMost(PATIENCE)
                    .untilAsserted(() -> {
                        client.lineage()
                                .partitions()
                                .forEach(partition -> Admin.of(client).transfer(partition, "n2"));
                        assertThat(command("status").out())
                                .contains("n2 coordinates all partitions", "'ridgeline balance'");
                    });
            Admin.of(client).transfer(0, "n1");
            assertThat(command("status").out()).doesNotContain("'ridgeline balance'");
        }
    }

    @Test
    @Tag("long")
    @Order(2)
    void changesOfUsersReachANodeThatReturnsLater() {
        String leaver = command("user", "add", "leaver", "--role", "reader").out().strip();
        Awaitility.await().atMost(PATIENCE).until(() -> accepts(3, leaver));
        kill(3);

        JsonNode added =
                command(
                                "user",
                                "add",
                                "shop",
                                "--role",
                                "writer",
                                "--streams",
                                "orders-*",
                                "--json")
                        .json();
        assertThat(added.get("nodes")).hasToString("[\"n1\",\"n2\"]");
        assertThat(added.get("pendingNodes")).hasToString("[\"n3\"]");
        String first = added.get("token").asText();
        String second = command("user", "rotate", "shop", "--yes").out().strip();
        assertThat(command("user", "remove", "leaver", "--yes").err())
                .contains("Removed user leaver on n1, n2", "No answer from n3");
        // The third node must learn the changes from the disk of the second.
        kill(1);
        kill(2);
        start(2, 3);

        assertThat(accepts(3, leaver)).isFalse();
        assertThat(accepts(3, first)).isFalse();
        try (RidgelineClient shop = client(3, second)) {
            shop.append("orders-1").event("Placed", "{}").send();
        }
        start(1);
        assertThat(command("user", "list").out().lines().map(line -> line.replaceAll(" +", " ")))
                .containsExactly(
                        "user roles streams certificate or subject defined by",
                        "admin admin (all) - file",
                        "shop writer orders- - command");
        try (RidgelineClient client = client(1, admin)) {
            assertThat(
                            Admin.of(client)
                                    .monitoring()
                                    .auditRecords(ListAuditRecordsRequest.getDefaultInstance())
                                    .byNode()
                                    .values()
                                    .stream()
                                    .flatMap(List::stream))
                    .allMatch(record ->
                            record.getUser().equals("admin")
                                    && !record.getRequest().contains("sha256"))
                    .extracting(AuditRecord::getOperation)
                    .contains("AddUser", "RotateToken", "RemoveUser");
        }
    }

    @Test
    void aUserInTheFileOfOneNodeIsAFindingUntilItIsRemoved() {
        String token = Cli.addUser(FOLDER, FOLDER.resolve("n2/conf/users.properties"), "stray");
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(findings())
                                .anyMatch(finding ->
                                        finding.getCode().equals("USERS_DIFFER")
                                                && finding.getNode().equals("n1")
                                                && finding.getMessage()
                                                        .endsWith("node n2 in: stray")));
        assertThat(accepts(2, token)).isTrue();

        command("user", "remove", "stray", "--yes");

        Awaitility.await().atMost(PATIENCE).until(() -> !accepts(2, token));
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(findings())
                                .noneMatch(finding -> finding.getCode().equals("USERS_DIFFER")));
    }

    @Test
    void withoutAMajorityUsersCanBeRemovedButNotAdded() {
        String token = command("user", "add", "thief").out().strip();
        kill(2);
        kill(3);
        try (RidgelineClient client =
                RidgelineClient.builder()
                        .servers(address(1))
                        .tls(SETUP.resolve("ca.pem"))
                        .token(admin)
                        .timeout(Duration.ofSeconds(5))
                        .build()) {
            assertThatThrownBy(() ->
                            Admin.of(client)
                                    .users()
                                    .add(
                                            UserInfo.newBuilder().setName("late").build(),
                                            Users.newToken()))
                    .hasMessageContaining("needs 2; start the others");
            assertThatThrownBy(() -> Admin.of(client).users().remove("thief"))
                    .hasMessageContaining("in effect, but saved only on [n1]");
            assertThatThrownBy(() -> Admin.of(client).users().remove("admin"))
                    .hasMessageContaining("the last admin");
            assertThat(accepts(1, token)).isFalse();
        } finally {
            start(2, 3);
        }
        Awaitility.await().atMost(PATIENCE).until(() -> !accepts(3, token));
    }

    @Test
    @Tag("long")
    @Order(Integer.MAX_VALUE)
    void aFurtherNodeAndNewCertificatesTakeOneCommandEach() throws IOException {
        String token = command("user", "add", "early").out().strip();
        succeeds(
                Command.ridgeline(
                        FOLDER, "cluster", "add", "setup", "--nodes", "n4=" + address(4)));
        copy("n4", FOLDER);
        Files.writeString(
                FOLDER.resolve("n4/conf/ridgeline.properties"),
                "ridgeline.tls.reload=2s\n",
                StandardOpenOption.APPEND);
        start(4);
        command("node", "add", "n4", "--wait");
        assertThat(accepts(4, token)).isTrue();

        String before = Files.readString(SETUP.resolve("n4/conf/tls.pem"));
        succeeds(Command.ridgeline(FOLDER, "cluster", "renew", "setup"));
        assertThat(SETUP.resolve("n4/conf/tls.pem")).content().isNotEqualTo(before);
        copy("n4/conf/tls.pem", FOLDER.resolve("n4/conf"));
        Awaitility.await("the new certificate")
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(SETUP.resolve("n4/conf/tls.pem"))
                                .content()
                                .containsIgnoringWhitespaces(servedCertificate(4)));
        assertThat(accepts(4, token)).isTrue();
    }

    /// {@return the Base64 of the certificate that a node shows, which OpenSSL must accept}
    private static String servedCertificate(int node) {
        String out =
                succeeds(
                                Command.of(
                                        FOLDER,
                                        "bash",
                                        "-c",
                                        "openssl s_client -connect $0 -alpn h2 -CAfile setup/ca.pem -verify_hostname localhost -verify_return_error -x509_strict > served && openssl x509 -in served",
                                        address(node)))
                        .out();
        return out.substring(out.indexOf("-----BEGIN"), out.indexOf("-----END"));
    }
}

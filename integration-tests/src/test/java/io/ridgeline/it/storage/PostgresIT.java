package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.StatusRuntimeException;
import io.restassured.RestAssured;
import io.restassured.response.Response;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.process.TmpfsDisk;
import io.ridgeline.storage.postgres.ReplicatedDatabase;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Nodes that store their data in PostgreSQL.
@Processes
class PostgresIT {
    private static final Path PAGE = TestEnvironment.root().resolve("docs/operating/postgresql.md");
    private static final Path FOLDER = TestEnvironment.folder(PostgresIT.class, "database");
    private static final int EVENT_BYTES = 100_000;

    private static TestDatabase database;

    @BeforeAll
    static void start() {
        database = TestDatabase.start(FOLDER.resolve("server"), Map.of());
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    @Test
    void aNodeMovesFromFilesToPostgresAsTheManualSays() throws IOException, SQLException {
        Path folder = TestEnvironment.folder(PostgresIT.class, "moving");
        Map<String, String> admin = database.newSettings();
        for (String statement : block("sql create-database").split(";\n", -1)) {
            TestDatabase.execute(admin, statement);
        }
        StoredEvents before;
        try (Node files = Node.on(folder.resolve("data")).start()) {
            for (int i = 0; i < 50; i++) {
                files.events()
                        .append(
                                Requests.append(
                                        Requests.event(
                                                "s" + i % 7, "Started", "{\"by\": \"me\"}")));
            }
            before = StoredEvents.of(files.events());
            shell(folder, files, "sh export-events");
            assertThat(files.terminate().exit()).isZero();
        }

        String configured =
                block("properties use-database").replace("localhost:5432", database.address());
        Path configuration = Files.createDirectories(folder.resolve("conf"));
        Files.writeString(
                configuration.resolve("ridgeline.properties"),
                configured.replaceFirst("ridgeline.data=.*", ""));
        Outcome refused = Node.on(folder.resolve("data")).startExpectingFailure();
        assertThat(refused.err()).contains("file, which has the data of this node");

        Files.writeString(configuration.resolve("ridgeline.properties"), configured);
        try (Node postgres = Node.on(folder.resolve("data-postgres")).start()) {
            shell(folder, postgres, "sh import-events");
            assertThat(StoredEvents.of(postgres.events()).size()).isEqualTo(before.size());
            assertThat(Cli.inThisJvm(folder, postgres.port()).lines("streams"))
                    .extracting(stream -> stream.get("events").asInt())
                    .containsExactlyInAnyOrder(8, 7, 7, 7, 7, 7, 7);
            Map<String, String> own =
                    TestDatabase.with(
                            admin,
                            "url",
                            "jdbc:postgresql://%s/ridgeline".formatted(database.address()));
            requireVisibleToSql(own);
            Response health = wellness(postgres);
            assertThat(health.statusCode()).as(health.asString()).isEqualTo(200);
            health.then().body("checks.find { it.name == 'PostgreSQL' }.data.node", equalTo("n1"));
            requireReportOfBlockedQueries(postgres, own);
            assertThat(postgres.terminate().exit()).isZero();
        }
    }

    private static Response wellness(Node node) {
        return RestAssured.get(
                "http://127.0.0.1:%d/q/health/well".formatted(node.managementPort()));
    }

    private static void requireReportOfBlockedQueries(Node node, Map<String, String> admin)
            throws SQLException {
        try (Connection blocker = TestDatabase.connect(admin);
                Statement statement = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            statement.execute("LOCK TABLE ridgeline.owner");
            wellness(node)
                    .then()
                    .statusCode(503)
                    .body(
                            "checks.find { it.name == 'PostgreSQL' }.data.error",
                            equalTo("Read timed out"));
        }
        wellness(node).then().body("checks.find { it.name == 'PostgreSQL' }.status", equalTo("UP"));
    }

    private static String block(String header) {
        return CodeBlock.of(PAGE, header);
    }

    private static void shell(Path folder, Node node, String header) {
        String commands = block(header).replace("./ridgeline", TestEnvironment.script().toString());
        Outcome outcome =
                Command.fromManual(folder, commands)
                        .with("RIDGELINE_SERVER", "localhost:" + node.port())
                        .run();
        assertThat(outcome.exit()).as("%s", outcome).isZero();
    }

    private static void requireVisibleToSql(Map<String, String> admin) throws SQLException {
        String query = block("sql query-events").replace(";", "");
        Awaitility.await("all events in the view")
                .atMost(10, TimeUnit.SECONDS)
                .until(
                        () ->
                                TestDatabase.query(
                                        admin,
                                        "SELECT count(*) FROM (%s) AS found WHERE author = 'me'"
                                                .formatted(query)),
                        "50"::equals);
        // On such a small table, PostgreSQL would read all rows.
        TestDatabase.execute(admin, "ALTER DATABASE ridgeline SET enable_seqscan = off");
        String plan = TestDatabase.query(admin, "EXPLAIN (FORMAT JSON) " + query);
        assertThat(plan).contains("event_type");
    }

    @Test
    void threeNodesOnOneServerOutlastItsSwitchoverAndTheirRestart()
            throws IOException, SQLException {
        Path folder = TestEnvironment.folder(PostgresIT.class, "switchover");
        try (ReplicatedDatabase servers =
                        new ReplicatedDatabase(Files.createDirectories(folder.resolve("servers")));
                LocalCluster cluster =
                        LocalCluster.of(
                                folder,
                                3,
                                node ->
                                        node.with("ridgeline.partitions", "2")
                                                .with("ridgeline.storage.type", "postgres"))) {
            for (int number : cluster.numbers()) {
                servers.newSettings()
                        .forEach((key, value) ->
                                cluster.launcher(number)
                                        .with("ridgeline.storage.postgres." + key, value));
            }
            cluster.start();
            awaitAppend(cluster.node(1), 0);

            servers.switchOverBehindTheProxy();
            Awaitility.await("the health check finds the standby")
                    .atMost(Duration.ofMinutes(1))
                    .until(
                            () -> wellness(cluster.node(1)).asString(),
                            health -> health.contains("the server is a standby"));
            servers.redirectProxy();
            awaitAppend(cluster.node(1), 1);

            cluster.numbers().forEach(cluster::kill);
            cluster.start();
            awaitAppend(cluster.node(1), 2);
            assertThat(StoredEvents.of(cluster.node(1).events()).size()).isEqualTo(3);
            assertThat(cluster.logs()).doesNotContain("lost data");
        }
    }

    private static void awaitAppend(Node node, int number) {
        Awaitility.await("append " + number)
                .atMost(Duration.ofMinutes(1))
                .until(() -> append(node, number));
    }

    /// The node refuses new appends, loses nothing, and continues by itself.
    @Test
    void aFullDiskOfTheDatabaseIsAwaited() throws SQLException {
        Optional<TmpfsDisk> mounted = TmpfsDisk.mount(FOLDER.resolve("disk"), 40);
        assumeTrue(mounted.isPresent(), "no file system can be mounted here");
        try (TmpfsDisk disk = mounted.get()) {
            Map<String, String> admin = database.newSettings();
            TestDatabase.execute(
                    admin,
                    "CREATE TABLESPACE small LOCATION '%s'".formatted(FOLDER.resolve("disk")));
            TestDatabase.execute(admin, "CREATE DATABASE small TABLESPACE small");
            Node.Launcher launcher =
                    Node.on(TestEnvironment.folder(PostgresIT.class, "full").resolve("data"))
                            .with("ridgeline.storage.type", "postgres")
                            .with(
                                    "ridgeline.storage.postgres.url",
                                    "jdbc:postgresql://%s/small".formatted(database.address()))
                            .with("ridgeline.storage.postgres.username", "postgres");
            try (Node node = launcher.start()) {
                disk.fill();
                int acknowledged = 0;
                while (append(node, acknowledged)) {
                    acknowledged++;
                }
                // Not the append that has met the full disk: its outcome is open.
                GrpcError refusal =
                        GrpcError.by(() ->
                                node.events()
                                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                                        .append(
                                                Requests.append(
                                                        Requests.event("other", "Refused", "{}"))));
                assertThat(refusal.code()).isEqualTo("STORAGE_FULL");
                disk.free();
                int next = acknowledged;
                awaitAppend(node, next);
                assertThat(StoredEvents.of(node.events()).size()).isEqualTo(next + 1);
            }
            TestDatabase.execute(admin, "DROP DATABASE small WITH (FORCE)");
            TestDatabase.execute(admin, "DROP TABLESPACE small");
        }
    }

    /// {@return whether an append was acknowledged}
    private static boolean append(Node node, int number) {
        try {
            node.events()
                    .withDeadlineAfter(5, TimeUnit.SECONDS)
                    .append(
                            Requests.append(
                                    Requests.event(
                                            new UUID(7 << 12, Long.MIN_VALUE | number),
                                            "large",
                                            "Filled",
                                            "x".repeat(EVENT_BYTES))));
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }
}

package io.ridgeline.it.appends;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.ridgeline.admin.Admin;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.ChangeGroupAccessRequest;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.event.Slots;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Schemas in a cluster of four nodes, of which one does not hold the registry.
class SchemaIT {
    private static final Path EXAMPLE = TestEnvironment.root().resolve("examples/schema-evolution");
    private static final Path FOLDER = TestEnvironment.folder(SchemaIT.class, "cluster");
    private static final int PARTITIONS = 4;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static LocalCluster cluster;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.of(FOLDER, 4, SchemaIT::configured).start();
    }

    private static Node.Launcher configured(Node.Launcher node) {
        return node.replacing("ridgeline.partitions", Integer.toString(PARTITIONS));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static RidgelineClient connect(String servers) {
        return RidgelineClient.builder().servers(servers).timeout(PATIENCE).build();
    }

    /// Appends at one node, and repeats while that cannot decide.
    ///
    /// @return `ok`, or the error code
    private static String append(Node node, String type, int schemaId, String data) {
        AppendRequest request =
                Requests.append(
                        Requests.event("s", type, data).toBuilder().setSchemaId(schemaId).build());
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> {
                            try {
                                AppendResponse _ = node.events().append(request);
                                return "ok";
                            } catch (StatusRuntimeException e) {
                                return GrpcError.of(e).code();
                            }
                        },
                        Set.of("ok", "SCHEMA_MISMATCH")::contains);
    }

    @Test
    void allNodesEnforceTheFirstSchemaOfATypeAtOnceAndLeaveOtherTypesAlone() {
        try (RidgelineClient client = connect(cluster.addresses())) {
            cluster.nodes()
                    .forEach(node -> assertThat(append(node, "First", 2, "2")).isEqualTo("ok"));
            client.schemas().register("First", SchemaDefinition.jsonSchema("{\"maximum\": 1}"));
            for (Node node : cluster.nodes()) {
                assertThat(append(node, "First", 1, "2")).isEqualTo("SCHEMA_MISMATCH");
                assertThat(append(node, "First", 99, "1")).isEqualTo("SCHEMA_MISMATCH");
                assertThat(append(node, "Unregistered", 2, "2")).isEqualTo("ok");
            }
        }
    }

    /// Like the registry, the groups have a node without a replica, which has to ask for their log
    /// version.
    @Test
    void everyNodeTakesTheRequestsThatNeedAFinishedUpgrade() {
        for (Node node : cluster.nodes()) {
            try (RidgelineClient client = connect("127.0.0.1:" + node.port())) {
                client.group("claimed").create();
                String owner = "user" + node.port();
                assertThat(
                                ConsumerGroupsGrpc.newBlockingStub(node.channel())
                                        .changeGroupAccess(
                                                ChangeGroupAccessRequest.newBuilder()
                                                        .setGroup("claimed")
                                                        .setOwner(owner)
                                                        .build())
                                        .getStatus()
                                        .getOwner())
                        .isEqualTo(owner);
            }
        }
    }

    @Test
    @Tag("ci")
    void theExampleRunsAsItsReadmeSays() throws IOException {
        Outcome run =
                Command.of(
                                FOLDER,
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-classpath",
                                EXAMPLE.resolve("src/main/resources")
                                        + File.pathSeparator
                                        + System.getProperty("java.class.path"),
                                EXAMPLE.resolve(
                                                "src/main/java/com/example/orders/RollingChange.java")
                                        .toString(),
                                cluster.addresses())
                        .run();
        assertThat(run.exit()).as(run.err()).isZero();
        assertThat(Files.readString(EXAMPLE.resolve("README.md")))
                .contains("```text output\n" + run.out() + "```");
    }

    @Test
    @Tag("ci")
    void aNodeWithoutTheRegistryEnforcesItAlsoAfterItsCoordinatorIsKilled() {
        int partition = Slots.slotOf("$schemas") * PARTITIONS / Slots.COUNT;
        Node outsider =
                cluster.node(
                        cluster.numbers().stream()
                                .filter(number -> !cluster.partitionsOf(number).contains(partition))
                                .findFirst()
                                .orElseThrow());
        try (RidgelineClient client = connect(cluster.addresses())) {
            // More than one page.
            String padding = " ".repeat(200_000);
            client.schemas()
                    .register("Count", SchemaDefinition.jsonSchema("{\"maximum\": 1}" + padding));
            client.schemas()
                    .register("Count", SchemaDefinition.jsonSchema("{\"maximum\": 2}" + padding));
            assertThat(append(outsider, "Count", 2, "2")).isEqualTo("ok");
            assertThat(append(outsider, "Count", 1, "2")).isEqualTo("SCHEMA_MISMATCH");

            int coordinator = cluster.coordinatorOf(partition);
            cluster.kill(coordinator);
            try (RidgelineClient atOutsider = connect("127.0.0.1:" + outsider.port())) {
                assertThat(
                                atOutsider
                                        .schemas()
                                        .register(
                                                "Count",
                                                SchemaDefinition.jsonSchema("{\"maximum\": 3}"))
                                        .schemaId())
                        .isEqualTo(3);
            }
            cluster.restart(coordinator);
            for (Node node : cluster.nodes()) {
                assertThat(append(node, "Count", 3, "3")).isEqualTo("ok");
                assertThat(append(node, "Count", 0, "3")).isEqualTo("SCHEMA_MISMATCH");
                assertThat(append(node, "Count", 4, "3")).isEqualTo("SCHEMA_MISMATCH");
            }
        }
    }

    @Test
    @Tag("ci")
    void aSingleNodeHasTheSameSchemasAfterARestore() throws IOException {
        Cli cli = new Cli(FOLDER, cluster.node(1).port());
        Files.writeString(FOLDER.resolve("flag.avsc"), "\"boolean\"");
        assertThat(cli.json("schema", "register", "Flag", "flag.avsc").get("schemaId").asInt())
                .isEqualTo(1);
        for (Charset windows : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Files.writeString(FOLDER.resolve("marked.avsc"), "\uFEFF\"boolean\"", windows);
            assertThat(
                            cli.json("schema", "register", "Flag", "marked.avsc")
                                    .get("duplicate")
                                    .asBoolean())
                    .isTrue();
        }
        Files.writeString(
                FOLDER.resolve("flags.jsonl"),
                "{\"stream\":\"f\",\"type\":\"Flag\",\"data\":true}\n");
        assertThat(cli.run("import", "flags.jsonl").err()).contains("SCHEMA_MISMATCH");
        cli.lines("backup", "create", "backups");

        try (Node single =
                        configured(Node.on(FOLDER.resolve("restored")))
                                .with("ridgeline.schema.validation", "warn")
                                .start();
                RidgelineClient original = connect(cluster.addresses());
                RidgelineClient restored = connect("127.0.0.1:" + single.port())) {
            Cli atSingle = new Cli(FOLDER, single.port());
            atSingle.lines("restore", "backups");
            assertThat(restored.schemas().list("")).isEqualTo(original.schemas().list(""));
            assertThat(restored.schemas().rules()).isEqualTo(original.schemas().rules());
            assertThat(atSingle.run("schema", "show", "Flag", "1").out()).isEqualTo("\"boolean\"");

            assertThat(append(single, "Flag", 1, "\1")).isEqualTo("ok");
            assertThat(append(single, "Flag", 1, "\2")).isEqualTo("ok");
            assertThat(single.metric("ridgeline_schema_mismatches_total")).isEqualTo(1);
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> single.log().contains("accepting an append to stream s"));
            assertThat(
                            Admin.of(original)
                                    .monitoring()
                                    .auditRecords(ListAuditRecordsRequest.getDefaultInstance())
                                    .byNode()
                                    .values()
                                    .stream()
                                    .flatMap(List::stream)
                                    .map(record ->
                                            record.getOperation() + " " + record.getRequest()))
                    .contains("RegisterSchema type: \"Flag\" format: \"avro\"");
        }
    }
}

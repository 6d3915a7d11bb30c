package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.ReadStreamOptions;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.SegmentFiles;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A single node loses the newest record of each of its registers, and two tombstones.
@Processes
class DamagedStateIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /// @param isIndexed whether the entries are so old that only `storage repair` gives them up
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingActsOnAnOlderStateUntilAnOperatorAcceptsIt(boolean isIndexed) throws IOException {
        Path folder = TestEnvironment.folder(DamagedStateIT.class, "indexed-" + isIndexed);
        Path data = folder.resolve("data");
        Node.Launcher launcher =
                Node.on(data)
                        .with("ridgeline.partitions", "1")
                        .with("ridgeline.retention.interval", "1s")
                        .with("ridgeline.storage.file.segment-size", "64K")
                        .with("ridgeline.storage.file.index-events", isIndexed ? "16" : "10000");
        try (Node node = launcher.start();
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port())) {
            write(client);
            for (int i = 0; isIndexed && i < 200; i++) {
                client.append("filler").event("T", "1".repeat(1_000)).send();
            }
            node.terminate();
        }
        for (String text :
                List.of(
                        "order-kep",
                        "lost-schema",
                        "lost-group",
                        "$trim/closed-early",
                        "$trim/closed-last")) {
            // The release of a tombstone that was held for the groups may be in a later segment.
            int segmentsMax = text.endsWith("closed-last") ? 2 : 1;
            assertThat(SegmentFiles.damage(data, text)).as(text).isBetween(1, segmentsMax);
        }
        if (isIndexed) {
            assertThat(launcher.repairStorage().exit()).isZero();
        }

        try (Node node = launcher.start();
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port())) {
            assertThat(
                            Stream.of("closed-early", "closed-last")
                                    .map(stream -> count(client, stream)))
                    .containsOnly(0L);
            readCategory(node);
            Awaitility.await()
                    .atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(Cli.inThisJvm(folder, node.port()).run("health").out())
                                    .contains(
                                            "RETENTION_PAUSED",
                                            "SCHEMAS_DAMAGED",
                                            "GROUP_STOPPED",
                                            "LINK_REVISIONS_CHANGED"));
            overwriteRules(client);
            overwriteSchemas(client);
            client.groups().resume("mail");
            // The children inherit the history of the loss, which is no new one.
            Admin.of(client).changeLayout(LayoutChange.split(0));
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> !client.end(Source.key("$groups")).partitions().containsKey(0));
            node.kill();
        }
        try (Node node = launcher.start();
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port())) {
            assertThat(client.retention().doubts()).isEmpty();
            assertThat(client.groups().status("mail").pauseReason()).isEmpty();
            assertThat(client.schemas().resume()).isFalse();
            assertThat(count(client, "closed-last")).isZero();
        }
    }

    @Test
    void aRepairRebuildsATombstoneInPostgres() throws SQLException {
        Path folder = TestEnvironment.folder(DamagedStateIT.class, "postgres");
        Map<String, String> settings = TestDatabase.shared().newSettings();
        Node.Launcher launcher =
                Node.on(folder.resolve("data"))
                        .with("ridgeline.partitions", "1")
                        .with("ridgeline.storage.type", "postgres");
        settings.forEach(
                (name, value) -> launcher.with("ridgeline.storage.postgres." + name, value));
        try (Node node = launcher.start();
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port())) {
            appendTwo(client, "closed");
            client.trim("closed").tombstone().send();
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() ->
                            TestDatabase.query(settings, "SELECT count(*) FROM trimmed_stream")
                                    .equals("1"));
            node.terminate();
        }
        assertThat(
                        TestDatabase.execute(
                                settings,
                                "UPDATE entry SET encoded = set_byte(encoded, 60, get_byte(encoded, 60) # 1) WHERE kind = 8"))
                .isOne();
        List<String> options = new ArrayList<>(List.of("-Dridgeline.storage.type=postgres"));
        settings.forEach(
                (name, value) -> options.add("-Dridgeline.storage.postgres." + name + "=" + value));
        assertThat(launcher.repairStorage(options.toArray(String[]::new)).exit()).isZero();

        try (Node node = launcher.start();
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port())) {
            assertThatThrownBy(() -> appendTwo(client, "closed"))
                    .isInstanceOfSatisfying(
                            RidgelineException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.STREAM_DELETED));
        }
    }

    private static void readCategory(Node node) {
        KurrentDBClient kurrent =
                KurrentDBClient.create(
                        KurrentDBConnectionString.parseOrThrow(
                                "kurrentdb://127.0.0.1:"
                                        + node.port()
                                        + "?tls=false&defaultDeadline=60000"));
        try {
            assertThat(
                            kurrent.readStream(
                                            "$ce-order",
                                            ReadStreamOptions.get().fromEnd().backwards())
                                    .join()
                                    .getEvents())
                    .isNotEmpty();
        } finally {
            kurrent.shutdown().join();
        }
    }

    private static void write(RidgelineClient client) {
        Stream.of("closed-early", "closed-last").forEach(stream -> appendTwo(client, stream));
        client.trim("closed-early").tombstone().send();
        client.retention().set(RetentionRule.ofPrefix("order-").withMaxCount(1));
        client.retention().set(RetentionRule.ofPrefix("order-kep"));
        appendTwo(client, "order-kept");
        client.schemas().register("Paid", schema("first"));
        client.schemas().register("Paid", schema("lost-schema"));
        client.group("mail").type("Never").create();
        client.group("lost-group").type("Never").create();
        client.trim("closed-last").tombstone().send();
    }

    private static void overwriteRules(RidgelineClient client) {
        appendTwo(client, "order-1");
        client.retention().set(RetentionRule.ofPrefix("order-kep"));
        assertThat(client.retention().resume()).anyMatch(doubt -> doubt.contains("its rules"));
        Awaitility.await().atMost(PATIENCE).until(() -> count(client, "order-1") == 1);
        assertThat(count(client, "order-kept")).isEqualTo(2);
    }

    private static void overwriteSchemas(RidgelineClient client) {
        assertThatThrownBy(() -> client.schemas().register("Paid", schema("third")))
                .hasMessageContaining("ridgeline schema resume");
        client.schemas().register("Paid", 2, schema("lost-schema"));
        assertThat(client.schemas().resume()).isTrue();
        assertThat(client.schemas().register("Paid", schema("third")).schemaId()).isEqualTo(3);
    }

    private static SchemaDefinition schema(String title) {
        return SchemaDefinition.of(
                "json-schema",
                ("{\"title\":\"" + title + "\"}").getBytes(StandardCharsets.UTF_8),
                "");
    }

    private static void appendTwo(RidgelineClient client, String stream) {
        client.append(stream).event("T", "1").event("T", "2").send();
    }

    private static long count(RidgelineClient client, String stream) {
        return client.read(Source.stream(stream)).linearizable().stream().count();
    }
}

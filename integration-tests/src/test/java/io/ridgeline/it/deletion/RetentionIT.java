package io.ridgeline.it.deletion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.StreamMetadata;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionChange;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamRange;
import io.ridgeline.client.VersionConflictException;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import io.ridgeline.it.wire.KurrentDbCalls;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Retention on three nodes, of which the first uses PostgreSQL. Each test has streams and rules of
/// its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RetentionIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path folder = TestEnvironment.folder(RetentionIT.class, "cluster");
    private final TestDatabase database = TestDatabase.start(folder.resolve("postgres"), Map.of());
    private final LocalCluster cluster = cluster("nodes", 3);
    private final RidgelineClient client = connect(cluster);
    private int rounds;

    private LocalCluster cluster(String name, int nodes) {
        return LocalCluster.of(
                folder.resolve(name),
                nodes,
                node ->
                        node.with("ridgeline.partitions", "2")
                                .with("ridgeline.retention.interval", "1s")
                                .with("ridgeline.monitoring.stalled-after", "2s"));
    }

    private static RidgelineClient connect(LocalCluster cluster) {
        return RidgelineClient.builder()
                .servers(cluster.addresses())
                .timeout(PATIENCE)
                .readTimeout(PATIENCE)
                .build();
    }

    @BeforeAll
    void start() {
        Node.Launcher first = cluster.launcher(1).with("ridgeline.storage.type", "postgres");
        database.newSettings()
                .forEach((name, value) -> first.with("ridgeline.storage.postgres." + name, value));
        cluster.start();
        client.retention()
                .set(RetentionRule.ofPrefix("zz-round-").withMaxCount(1).ignoringGroups());
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
        database.close();
    }

    private void append(String stream, int count) {
        for (int i = 0; i < count; i++) {
            client.append(stream).event("Measured", "12").send();
        }
    }

    private List<Long> versions(String stream) {
        return client.read(Source.stream(stream)).linearizable().stream()
                .map(RecordedEvent::version)
                .toList();
    }

    private void awaitVersions(String stream, Long... expected) {
        until(() -> assertThat(versions(stream)).containsExactly(expected));
    }

    private static void until(ThrowingRunnable assertion) {
        Awaitility.await().atMost(PATIENCE).untilAsserted(assertion);
    }

    /// Returns once every rule has had the chance to delete the events so far: the marker's rule is
    /// the last of a round.
    private void awaitRound() {
        for (int i = 0; i < 2; i++) {
            String marker = "zz-round-" + rounds++;
            append(marker, 2);
            awaitVersions(marker, 1L);
        }
    }

    @Test
    void eachStreamFollowsItsLongestPrefix() {
        for (String stream :
                List.of("count-1", "count-long-1", "count-kept", "count-kept-too", "counter")) {
            append(stream, 4);
        }
        client.append("count-1")
                .partitionKey("other")
                .event("T", "1")
                .event("T", "2")
                .event("T", "3")
                .send();
        client.append("$$count-1")
                .event("$metadata", "{}")
                .event("$metadata", "{}")
                .event("$metadata", "{}")
                .send();
        client.retention().set(RetentionRule.ofPrefix("count-long-").withMaxCount(3));
        client.retention().set(RetentionRule.ofStream("count-kept"));
        client.retention().set(RetentionRule.ofPrefix("count-").withMaxCount(2));
        awaitRound();

        assertThat(
                        Stream.of(
                                        "count-1",
                                        "count-long-1",
                                        "count-kept",
                                        "count-kept-too",
                                        "counter",
                                        "$$count-1")
                                .map(stream -> versions(stream).size()))
                .containsExactly(2, 3, 4, 2, 4, 3);
        assertThat(client.range("count-1", "other")).isEqualTo(new StreamRange(1, 2));
        append("count-1", 1);
        awaitVersions("count-1", 3L, 4L);

        assertThat(client.retention().previewRemove(RetentionRule.ofStream("count-kept")).events())
                .isEqualTo(2);
        client.retention().remove(RetentionRule.ofStream("count-kept"));
        awaitVersions("count-kept", 2L, 3L);
    }

    @Test
    void eventsExpireByTheirCommitTime() {
        client.append("young-1")
                .event(EventData.json("Imported", "1").withCreated(Instant.EPOCH))
                .send();
        append("old-1", 2);
        append("old-closed", 1);
        client.trim("old-closed").tombstone().send();
        client.retention().set(RetentionRule.ofPrefix("young-").withMaxAge(Duration.ofDays(1)));
        client.retention().set(RetentionRule.ofPrefix("old-").withMaxAge(Duration.ofSeconds(1)));

        awaitVersions("old-1");
        assertThat(client.append("old-1").event("Measured", "1").send().lastVersion()).isEqualTo(2);
        awaitVersions("old-1");
        awaitRound();
        assertThat(versions("young-1")).containsExactly(0L);
    }

    @Test
    @Tag("ci")
    void aStreamThatWaitsForItsNextAttemptHoldsOnlyItsOwnEvents() {
        append("wait-good", 3);
        append("wait-bad", 3);
        try (GroupMember _ =
                client.group("patient")
                        .streamPrefix("wait-")
                        .shared()
                        .backoff(Duration.ofHours(1), Duration.ofHours(1))
                        .listener(new GroupMember.Listener() {})
                        .start(event -> {
                            if (event.stream().equals("wait-bad")) {
                                throw new IllegalStateException("not yet");
                            }
                        })) {
            until(() -> assertThat(client.groups().status("patient").retryingStreams()).isOne());
            RetentionRule rule = RetentionRule.ofPrefix("wait-").withMaxCount(1);
            client.retention().set(rule);

            awaitVersions("wait-good", 2L);
            awaitRound();
            assertThat(versions("wait-bad")).hasSize(3);
        }
        client.groups().delete("patient", false);
        awaitVersions("wait-bad", 2L);
    }

    @Test
    @Tag("ci")
    void aRuleWaitsForAGroupAndForItsParkedStreams() {
        client.group("slow").streamPrefix("held-").shared().attempts(1).create();
        append("held-good", 3);
        append("held-bad", 3);
        RetentionRule rule = RetentionRule.ofPrefix("held-").withMaxCount(1);
        RetentionChange preview = client.retention().previewSet(rule);
        assertThat(List.of(preview.events(), preview.waitingEvents())).containsExactly(0L, 4L);
        assertThat(preview.groups()).containsExactly("slow");
        client.retention().set(rule);
        until(() ->
                assertThat(cli().run("health").out())
                        .contains("RETENTION_STALLED", "group slow has not handled"));
        assertThat(versions("held-good")).hasSize(3);

        List<String> handled = new CopyOnWriteArrayList<>();
        AtomicBoolean isFixed = new AtomicBoolean();
        try (GroupMember _ =
                client.group("slow")
                        .listener(new GroupMember.Listener() {})
                        .start(event -> {
                            if (event.stream().equals("held-bad") && !isFixed.get()) {
                                throw new IllegalStateException("not yet");
                            }
                            handled.add(event.stream() + event.version());
                        })) {
            awaitVersions("held-good", 2L);
            awaitRound();
            assertThat(versions("held-bad")).hasSize(3);
            isFixed.set(true);
            client.groups().retry("slow", ParkedSelection.ALL);
            awaitVersions("held-bad", 2L);
        }
        assertThat(handled).hasSize(6);

        append("held-good", 2);
        client.retention().set(rule.ignoringGroups());
        awaitVersions("held-good", 4L);
        until(() -> assertThat(cli().run("health").out()).doesNotContain("RETENTION_STALLED"));
    }

    @Test
    void aRuleWaitsForTheParkedEventsOfAGroupByEvent() {
        append("queued", 6);
        try (GroupMember _ =
                client.group("queue")
                        .streamPrefix("queued")
                        .byEvent()
                        .attempts(1)
                        .listener(new GroupMember.Listener() {})
                        .start(event -> {
                            if (event.version() == 2 || event.version() == 4) {
                                throw new IllegalStateException("no");
                            }
                        })) {
            client.retention().set(RetentionRule.ofPrefix("queued").withMaxCount(1));
            awaitVersions("queued", 2L, 3L, 4L, 5L);
            client.groups().skip("queue", ParkedSelection.event("queued", "", 2), false);
            awaitVersions("queued", 4L, 5L);
            client.groups().skip("queue", ParkedSelection.ALL, false);
            awaitVersions("queued", 5L);
        }
    }

    @Test
    void aGroupHoldsBackOnlyWhatItSelects() {
        client.group("idle").source(Source.stream("some-held")).create();
        client.group("typed").streamPrefix("some-").type("Ordered").create();
        append("some-held", 2);
        client.append("some-mixed").event("Measured", "1").event("Ordered", "1").send();
        append("some-mixed", 2);
        append("some-free", 2);
        client.retention().set(RetentionRule.ofPrefix("some-").withMaxCount(1));
        try {
            awaitRound();
            assertThat(Stream.of("some-held", "some-mixed", "some-free").map(this::versions))
                    .containsExactly(List.of(0L, 1L), List.of(1L, 2L, 3L), List.of(1L));
        } finally {
            client.groups().delete("idle", false);
            client.groups().delete("typed", false);
        }
        awaitVersions("some-held", 1L);
        awaitVersions("some-mixed", 3L);
    }

    private void setAsKurrentDb(String stream, String json) {
        assertThat(
                        KurrentDbCalls.append(
                                cluster.node(3).channel(),
                                "$$" + stream,
                                "$metadata",
                                json.replace('\'', '"')))
                .isEqualTo(Status.Code.OK);
    }

    private void setOverHttp(String stream, String query, String json) {
        assertThat(
                        new Http(cluster.node(2).managementPort())
                                .with(json)
                                .put("/streams/" + stream + "/metadata" + query)
                                .statusCode())
                .isEqualTo(204);
    }

    @Test
    void metadataDeletesOnlyWhatATrimmerHasAskedFor() {
        Map<String, Integer> kept =
                Map.of(
                        "cart",
                        1,
                        "raised",
                        3,
                        "lowered",
                        3,
                        "inert",
                        4,
                        "planted",
                        4,
                        "exempt-1",
                        4,
                        "wiped",
                        4);
        client.retention().set(RetentionRule.ofPrefix("exempt-"));
        Stream.of("cart", "raised", "exempt-1", "wiped")
                .forEach(stream -> setAsKurrentDb(stream, "{'$maxCount':1}"));
        setAsKurrentDb("lowered", "{'$maxCount':3}");
        setOverHttp("raised", "", "{'$maxCount':3}");
        setOverHttp("lowered", "", "{'$maxCount':1}");
        setOverHttp("inert", "", "{'$maxCount':1}");
        client.erasures().erase(Erase.stream("wiped"));
        kept.keySet().forEach(stream -> append(stream, 4));
        client.append("cart").partitionKey("other").event("T", "1").event("T", "2").send();
        setOverHttp("planted", "", "{'$tb':2,'$maxCount':1}");
        setAsKurrentDb("planted", "{'$tb':2,'$maxCount':1,'owner':'ann'}");

        awaitRound();
        assertThat(kept)
                .allSatisfy(
                        (stream, count) -> assertThat(versions(stream)).as(stream).hasSize(count));
        assertThat(client.range("cart", "other")).isEqualTo(new StreamRange(0, 1));
        assertThat(client.retention().list()).map(RetentionRule::prefix).doesNotContain("cart");
    }

    @Test
    void metadataProtectsAStreamFromTheRuleOfItsPrefix() {
        client.retention().set(RetentionRule.ofPrefix("under-").withMaxCount(1));
        setAsKurrentDb("under-raised", "{'$maxCount':1}");
        setOverHttp("under-raised", "", "{'$maxCount':3}");
        setOverHttp("under-imported", "", "{'$maxCount':3}");
        setAsKurrentDb("under-imported", "{'$maxCount':3}");
        setAsKurrentDb("under-edited", "{'$maxCount':3,'owner':'ann'}");
        setAsKurrentDb("under-edited", "{'$maxCount':3,'owner':'bob'}");
        client.trim("$$under-edited").keepLast(1).send();
        List<String> streams = List.of("under-raised", "under-imported", "under-edited");
        streams.forEach(stream -> append(stream, 4));

        awaitRound();
        assertThat(streams).allSatisfy(stream -> assertThat(versions(stream)).hasSize(3));

        client.erasures().erase(Erase.stream("under-raised"));
        awaitVersions("under-raised", 3L);

        // No trimmer has asked for the imported limit, so it deletes nothing by itself.
        client.retention().remove(RetentionRule.ofPrefix("under-"));
        append("under-imported", 2);
        awaitRound();
        assertThat(versions("under-imported")).hasSize(5);
    }

    @Test
    void aRepeatCannotEnforceMetadataThatWasOnlyStored() {
        assertThat(
                        Stream.of("", "?enforce=true")
                                .map(query ->
                                        new Http(cluster.node(2).managementPort())
                                                .with("{'$maxCount':1}")
                                                .header("Idempotency-Key", "once")
                                                .put("/streams/repeated/metadata" + query)
                                                .statusCode()))
                .satisfiesExactly(
                        first -> assertThat(first).isEqualTo(204),
                        second -> assertThat(second).isBetween(400, 499));
    }

    @Test
    void everyFrontCanAskForLimits() {
        append("asked", 4);
        setOverHttp("asked", "?enforce=true", "{'$tb':1}");
        assertThat(versions("asked")).containsExactly(1L, 2L, 3L);
        assertThatThrownBy(
                        () -> client.retention().setMetadata("asked", "", "{}", Expect.noStream()))
                .isInstanceOf(VersionConflictException.class);
        assertThat(
                        client.retention()
                                .setMetadata("asked", "", "{\"$maxCount\":2}", Expect.version(0)))
                .isEqualTo(1);
        awaitVersions("asked", 2L, 3L);
        setAsKurrentDb("asked", "{'$maxAge':1}");
        awaitVersions("asked");
    }

    private Cli cli() {
        return Cli.inThisJvm(folder, cluster.node(2).port());
    }

    @Test
    void theCommandShowsWhatWouldGoAndAsks() {
        append("cli-1", 3);

        assertThat(
                        cli().json("retention", "set", "cli-*", "--max-count", "1", "--dry-run")
                                .get("deletes"))
                .hasToString(
                        "{\"events\":2,\"bytes\":4,\"streams\":[\"cli-1\"],\"waitingEvents\":0,\"groups\":[],\"complete\":true}");
        assertThat(cli().error(2, "retention", "set", "cli-", "--max-count", "1").toString())
                .contains("--yes", "deletes 2 events");
        assertThat(
                        cli().error(2, "retention", "set", "cli-", "--max-age", "90", "--yes")
                                .toString())
                .contains("as in 90d");
        assertThat(cli().error(2, "retention", "set", "", "--max-count", "1", "--yes").toString())
                .contains("use '*'");
        assertThat(client.retention().list()).noneMatch(rule -> rule.prefix().startsWith("cli"));

        cli().json("retention", "set", "cli-", "--max-count", "1", "--max-age", "90d", "--yes");
        assertThat(cli().run("retention", "list").out())
                .containsPattern("cli-\\* +the last 1 events for 90d");
        awaitVersions("cli-1", 2L);
        cli().json("retention", "remove", "cli-");
        append("cli-1", 1);
        awaitRound();
        assertThat(versions("cli-1")).containsExactly(2L, 3L);
        assertThat(cli().error(1, "retention", "remove", "cli-").toString()).contains("NOT_FOUND");
    }

    @Test
    void theMetadataOfKurrentDbLimitsItsStreamWithoutARule() {
        KurrentDBClient kurrent =
                KurrentDBClient.create(
                        KurrentDBConnectionString.parseOrThrow(
                                "kurrentdb://127.0.0.1:"
                                        + cluster.node(3).port()
                                        + "?tls=false&defaultDeadline=60000"));
        StreamMetadata lastTwo = new StreamMetadata();
        lastTwo.setMaxCount(2L);
        client.retention().set(RetentionRule.ofPrefix("snapshot-shared-").withMaxCount(2));
        client.retention().set(RetentionRule.ofStream("snapshot-fixed"));
        append("snapshot-1", 3);
        try {
            kurrent.setStreamMetadata("snapshot-1", lastTwo).join();
            kurrent.setStreamMetadata("snapshot-shared-1", lastTwo).join();
            assertThatThrownBy(() -> kurrent.setStreamMetadata("snapshot-fixed", lastTwo).join())
                    .hasMessageContaining("other limits");
            awaitVersions("snapshot-1", 1L, 2L);
            kurrent.setStreamMetadata("snapshot-1", new StreamMetadata()).join();
            kurrent.setStreamMetadata("snapshot-fixed", new StreamMetadata()).join();
        } finally {
            kurrent.shutdown().join();
        }

        assertThat(client.retention().list())
                .map(RetentionRule::prefix)
                .filteredOn(prefix -> prefix.startsWith("snapshot"))
                .containsExactly("snapshot-fixed", "snapshot-shared-");
    }

    @Test
    @Tag("ci")
    @Order(Order.DEFAULT + 1)
    void rulesSurviveATakeoverASplitAndARestoreAndStayHidden() {
        client.retention().set(RetentionRule.ofPrefix("moved-").withMaxCount(1));
        append("moved-1", 2);
        int partition = client.end(Source.key("$retention")).partitions().firstKey();
        int enforcing = cluster.coordinatorOf(partition);
        cluster.kill(enforcing);
        append("moved-1", 1);
        awaitVersions("moved-1", 2L);
        cluster.restart(enforcing);

        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(RidgelineException.class)
                .untilAsserted(() -> Admin.of(client).changeLayout(LayoutChange.split(partition)));
        until(() ->
                assertThat(client.end(Source.key("$retention")).partitions())
                        .doesNotContainKey(partition));
        append("moved-1", 1);
        awaitVersions("moved-1", 3L);
        assertThat(client.read(Source.all()).linearizable().stream())
                .map(RecordedEvent::stream)
                .doesNotContain("$retention");
        assertThat(versions("$retention")).isEmpty();

        cli().json("backup", "create", path("backup"), "--timeout", "60s");
        try (LocalCluster restored = cluster("restored", 1).start();
                RidgelineClient copy = connect(restored)) {
            Cli.inThisJvm(folder, restored.node(1).port())
                    .json("restore", path("backup"), "--timeout", "60s");
            assertThat(copy.retention().list()).isEqualTo(client.retention().list());
            copy.append("moved-1").event("Measured", "1").send();
            Cli onCopy = Cli.inThisJvm(folder, restored.node(1).port());
            until(() ->
                    assertThat(onCopy.run("health").out())
                            .contains("RETENTION_PAUSED", "restored"));
            assertThat(onCopy.run("retention", "list").err())
                    .contains("ridgeline retention resume");
            assertThat(copy.range("moved-1", "")).isEqualTo(new StreamRange(3, 4));
            assertThat(onCopy.json("retention", "resume").get("changed").asBoolean()).isTrue();
            until(() -> assertThat(copy.range("moved-1", "")).isEqualTo(new StreamRange(4, 4)));
        }
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }
}

package io.ridgeline.it.timers;

import static io.ridgeline.it.timers.TimerTesting.LONG;
import static io.ridgeline.it.timers.TimerTesting.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamPage;
import io.ridgeline.client.Tag;
import io.ridgeline.client.TimerChange;
import io.ridgeline.client.TimerListing;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Timers on three nodes, of which the first uses PostgreSQL. Each test has streams of its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TimersIT {
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private final Path folder = TestEnvironment.folder(TimersIT.class, "cluster");
    private final TestDatabase database = TestDatabase.start(folder.resolve("postgres"), Map.of());
    private final LocalCluster cluster = cluster("nodes", 3);
    private final TimerTesting store = TimerTesting.connect(cluster);
    private final RidgelineClient client = store.client();

    private LocalCluster cluster(String name, int nodes) {
        return LocalCluster.of(
                folder.resolve(name),
                nodes,
                node ->
                        node.with("ridgeline.partitions", "3")
                                .with("ridgeline.schema.validation", "enforce")
                                .with("ridgeline.retention.interval", "1s"));
    }

    @BeforeAll
    void start() {
        Node.Launcher first = cluster.launcher(1).with("ridgeline.storage.type", "postgres");
        database.newSettings()
                .forEach((name, value) -> first.with("ridgeline.storage.postgres." + name, value));
        cluster.start();
    }

    @AfterAll
    void stop() {
        store.close();
        cluster.close();
        database.close();
    }

    @Test
    void aTimerAppendsItsEventWithItsTagsItsCauseAndItsTrace() {
        EventData placed =
                EventData.json("Placed", "{}")
                        .withMetadata(
                                "{\"traceparent\":\"%s\",\"x\":{\"$correlationId\":1},\"$correlationId\":\"c\\\"1\"}"
                                        .formatted(TRACE)
                                        .getBytes(StandardCharsets.UTF_8));
        Instant dueAt = Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.MILLIS);
        AppendResult result =
                client.append("fired-1")
                        .event(placed)
                        .timer(TimerChange.at("payment", dueAt, "PaymentDue").withTag("order", "1"))
                        .send();

        store.awaitTypes("fired-1", "Placed", "PaymentDue");

        List<RecordedEvent> events = store.events("fired-1");
        assertThat(result.streams()).hasSize(1);
        assertThat(result.lastOrdinal()).isEqualTo(events.getFirst().ordinal());
        assertThat(result.lastSequence()).isEqualTo(events.getFirst().sequence());
        RecordedEvent due = events.getLast();
        assertThat(due.version()).isOne();
        assertThat(due.dataText()).isEqualTo("{}");
        assertThat(due.tags()).containsExactly(new Tag("order", "1"));
        assertThat(due.commitTime().orElseThrow()).isAfterOrEqualTo(dueAt.minusMillis(1));
        JsonNode metadata = Outcome.parse(due.metadataText());
        assertThat(metadata.properties())
                .map(member -> member.getKey() + "=" + member.getValue().asText())
                .containsExactly(
                        "traceparent=" + TRACE,
                        "$causationId=" + placed.id(),
                        "$correlationId=c\"1",
                        "$timer=payment");
        assertThat(store.pending("fired-1")).isEmpty();
    }

    @Test
    void aTimerIsSetAndCancelledOnlyTogetherWithItsEvents() {
        client.append("atomic-1").event("Placed", "{}").timer("payment", LONG, "PaymentDue").send();

        assertThatThrownBy(() ->
                        client.append("atomic-1")
                                .expect(Expect.noStream())
                                .event("Paid", "{}")
                                .cancelTimer("payment")
                                .timer("shipping", Duration.ZERO, "ShippingDue")
                                .send())
                .hasMessageContaining("atomic-1");
        assertThat(store.pending("atomic-1")).containsExactly("payment");

        client.append("atomic-1").cancelTimer("never set").send();
        client.append("atomic-1")
                .expect(Expect.version(0))
                .event("Paid", "{}")
                .cancelTimer("payment")
                .send();
        assertThat(store.pending("atomic-1")).isEmpty();
        assertThat(store.types("atomic-1")).containsExactly("Placed", "Paid");
    }

    @Test
    void settingATimerAgainReplacesItButARepeatArmsNothing() {
        EventData placed = EventData.json("Placed", "{}");
        client.append("again-1").timer("payment", LONG, "Replaced").send();
        Supplier<Append> request =
                () -> client.append("again-1").event(placed).timer("payment", Duration.ZERO, "Due");
        request.get().send();
        store.awaitTypes("again-1", "Placed", "Due");

        assertThat(request.get().send().isDuplicate()).isTrue();

        store.awaitRound("again-1");
        assertThat(store.types("again-1")).containsExactly("Placed", "Due");
        assertThat(store.pending("again-1")).isEmpty();
        assertThatThrownBy(() ->
                        client.append("again-1")
                                .event(placed)
                                .timer("payment", LONG, "Other")
                                .send())
                .hasMessageContaining("content");
    }

    @Test
    void readersAndConditionsSeeNoTimer() {
        client.append("hidden-1")
                .timer(TimerChange.after("payment", LONG, "PaymentDue").withTag("seat", "7"))
                .send();

        client.append("hidden-1").expectNone(Query.all(), Position.START).event("A", "{}").send();

        assertThat(client.read(Source.key("hidden-1")).linearizable().stream())
                .map(RecordedEvent::type)
                .containsExactly("A");
        assertThat(client.read(Source.all()).linearizable().stream())
                .noneMatch(event -> event.stream().startsWith("$timer"));
        assertThat(client.streams("", "", 1_000).streams())
                .map(StreamPage.Summary::stream)
                .contains("hidden-1")
                .noneMatch(name -> name.startsWith("$timer"));
        assertThat(client.get(client.timers().pending("hidden-1").getFirst().id())).isEmpty();
    }

    @Test
    void aTransactionOverSeveralKeysSetsTheTimersOfAllItsParts() {
        List<EventData> events =
                List.of(EventData.json("Debited", "{}"), EventData.json("Credited", "{}"));
        for (int attempt = 0; attempt < 2; attempt++) {
            client.appendAcross(
                            client.append("across-1")
                                    .event(events.get(0))
                                    .timer("t", Duration.ZERO, "Due"),
                            client.append("across-2").event(events.get(1)).timer("t", LONG, "Due"))
                    .send();
            store.awaitTypes("across-1", "Debited", "Due");
        }

        assertThat(store.pending("across-1")).isEmpty();
        assertThat(store.pending("across-2")).containsExactly("t");
        assertThat(store.events("across-2").getFirst().tags().getFirst().value()).endsWith("/2/2");
        assertThat(cli(cluster).run("transaction", "check").exit()).isZero();
    }

    @Test
    void theSchemaOfTheEventIsCheckedWhenTheTimerIsSet() {
        client.schemas()
                .register(
                        "NeedsAmount",
                        SchemaDefinition.jsonSchema(
                                "{\"type\":\"object\",\"required\":[\"amount\"]}"));

        until(() ->
                assertThatThrownBy(() ->
                                client.append("schema-1").timer("t", LONG, "NeedsAmount").send())
                        .hasMessageContainingAll("NeedsAmount", "amount"));
    }

    @Test
    void aTombstoneEndsTheTimersOfItsStreamButATrimDoesNot() {
        client.retention().set(RetentionRule.ofPrefix("trimmed-").withMaxCount(1));
        client.append("trimmed-1").event("A", "{}").timer("t", LONG, "Due").send();
        client.append("trimmed-1").event("B", "{}").send();
        client.append("deleted-1")
                .timer(TimerChange.after("t", Duration.ZERO, "Due").paused())
                .send();

        client.trim("deleted-1").tombstone().send();
        client.timers().resume();

        store.awaitTypes("trimmed-1", "B");
        assertThat(store.pending("trimmed-1")).containsExactly("t");
        assertThat(store.pending("deleted-1")).isEmpty();
        assertThatThrownBy(() -> client.append("deleted-1").timer("t", LONG, "Due").send())
                .hasMessageContaining("deleted-1");
        client.append("deleted-1").cancelTimer("t").send();
    }

    @Test
    void anErasureEndsTheTimersThatItSelectsAndDestroysTheirTags() {
        for (String stream : List.of("by-stream", "by-key", "by-tag", "by-id", "kept")) {
            client.append("erased-" + stream)
                    .timer(
                            TimerChange.after("t", LONG, "Due")
                                    .withTag("person", "secret-" + stream))
                    .send();
        }
        UUID id = client.timers().pending("erased-by-id").getFirst().id();

        for (Erase erase :
                List.of(
                        Erase.stream("erased-by-stream"),
                        Erase.key("erased-by-key"),
                        Erase.tag("person", "secret-by-tag"),
                        Erase.event(id))) {
            assertThat(client.erasures().preview(erase).events()).isOne();
            assertThat(client.erasures().erase(erase).events()).isOne();
            until(() -> assertThat(client.erasures().isFinished(erase)).isTrue());
        }

        assertThat(client.timers().list().stream().map(PendingTimer::stream))
                .filteredOn(stream -> stream.startsWith("erased-"))
                .containsExactly("erased-kept");
        assertThat(ByteSearch.inFiles(cluster.disk(2), "secret-kept")).isNotEmpty();
        assertThat(ByteSearch.inFiles(cluster.disk(2), "secret-by-")).isEmpty();
    }

    @Test
    void anOperatorFiresAndCancelsTimersUnderAudit() {
        client.append("operated-1").timer("a", LONG, "A").timer("b", LONG, "B").send();
        PendingTimer a = client.timers().find("operated-1", "", "a").orElseThrow();
        PendingTimer b = client.timers().find("operated-1", "", "b").orElseThrow();

        assertThat(client.timers().fire(a)).isTrue();
        assertThat(client.timers().cancel(b)).isTrue();
        client.append("operated-1").timer("b", LONG, "Later").send();

        assertThat(client.timers().fire(b)).isFalse();
        assertThat(store.types("operated-1")).containsExactly("A");
        assertThat(store.pending("operated-1")).containsExactly("b");
        assertThat(cli(cluster).run("audit").out()).contains("FireTimer", "CancelTimer");
    }

    @Test
    void aListHasEachTimerOnceAndCanLookBackToAnOrdinal() {
        Append many = client.append("listed-1").event("Placed", "{}");
        IntStream.range(0, 7).forEach(i -> many.timer("t" + i, LONG, "Due"));
        long ordinal = many.send().lastOrdinal();
        client.append("listed-1").cancelTimer("t0").timer("t7", LONG, "Due").send();
        TimerListing listing = client.timers().list().ofStream("listed-1", "");

        List<String> names = new ArrayList<>();
        String token = "";
        do {
            TimerListing.Page page = listing.page(token, 3);
            page.timers().forEach(timer -> names.add(timer.name()));
            token = page.nextPageToken();
        } while (!token.isEmpty());

        assertThat(names).containsExactlyInAnyOrder("t1", "t2", "t3", "t4", "t5", "t6", "t7");
        assertThat(listing.atOrdinal(ordinal).stream().map(PendingTimer::name))
                .containsExactlyInAnyOrder("t0", "t1", "t2", "t3", "t4", "t5", "t6");
        assertThat(listing.onlyDue().stream()).isEmpty();
    }

    @Test
    void aPausedTimerWaitsForAnOperatorAndHoldsUpNoOther() {
        client.append("paused-1").timer(TimerChange.at("t", Instant.EPOCH, "Due").paused()).send();

        store.awaitRound("paused-1");
        until(() ->
                assertThat(store.findings("TIMERS_PAUSED"))
                        .singleElement()
                        .asString()
                        .contains("imported"));
        assertThat(client.timers().pending("paused-1"))
                .singleElement()
                .matches(timer -> timer.isPaused() && timer.isDue());
        assertThat(client.timers().resume()).isEmpty();

        store.awaitTypes("paused-1", "Due");
        until(() -> assertThat(store.findings("TIMERS_PAUSED")).isEmpty());
    }

    /// Enough timers for a stored progress, from which each new coordinator continues.
    @Test
    @Order(Order.DEFAULT + 1)
    void eachTimerFiresOnceAcrossTakeoversASplitAndAMerge() {
        int partition = client.end(Source.key("moved-0")).partitions().firstKey();
        List<String> streams = new ArrayList<>();
        setMany(streams, Duration.ZERO, 3_300);
        setMany(streams, Duration.ofSeconds(3), 300);
        int coordinator = cluster.coordinatorOf(partition);
        cluster.kill(coordinator);
        cluster.restart(coordinator);
        setMany(streams, Duration.ofSeconds(2), 300);
        until(() -> Admin.of(client).changeLayout(LayoutChange.split(partition)));
        until(() -> assertThat(client.lineage().live()).doesNotContain(partition));
        setMany(streams, Duration.ofSeconds(2), 300);
        List<Integer> children = client.lineage().live().stream().sorted().toList().reversed();
        until(() ->
                Admin.of(client)
                        .changeLayout(LayoutChange.merge(children.get(0), children.get(1))));
        until(() -> assertThat(client.lineage().live()).doesNotContain(children.getFirst()));

        until(() ->
                assertThat(client.timers().list().stream())
                        .noneMatch(timer -> timer.stream().startsWith("moved-")));
        assertThat(
                        client.read(Source.all()).type("Moved").linearizable().stream()
                                .map(RecordedEvent::stream)
                                .sorted()
                                .toList())
                .isEqualTo(streams.stream().sorted().toList());
    }

    private void setMany(List<String> streams, Duration delay, int count) {
        List<CompletableFuture<AppendResult>> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            streams.add("moved-" + streams.size());
            results.add(client.append(streams.getLast()).timer("t", delay, "Moved").sendAsync());
        }
        results.forEach(CompletableFuture::join);
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void restoredTimersArePausedButNewOnesFire() {
        client.append("restored-1").timer("t", LONG, "Due").send();
        client.append("restored-2")
                .timer(TimerChange.at("t", Instant.EPOCH, "Due").paused())
                .send();
        String backup = folder.resolve("backup").toString();
        cli(cluster).json("backup", "create", backup, "--timeout", "60s");

        try (LocalCluster restored = cluster("restored", 1).start();
                TimerTesting copy = TimerTesting.connect(restored)) {
            cli(restored).json("restore", backup, "--timeout", "60s");

            assertThat(copy.client().timers().list().stream().map(PendingTimer::id))
                    .containsExactlyInAnyOrderElementsOf(
                            client.timers().list().stream().map(PendingTimer::id).toList());
            assertThat(copy.client().timers().list().stream()).allMatch(PendingTimer::isPaused);
            copy.awaitRound("restored-2");
            until(() ->
                    assertThat(copy.findings("TIMERS_PAUSED"))
                            .singleElement()
                            .asString()
                            .contains("restored"));
            assertThat(copy.types("restored-2")).isEmpty();

            assertThat(copy.client().timers().resume())
                    .singleElement()
                    .asString()
                    .contains("restored");

            copy.awaitTypes("restored-2", "Due");
            assertThat(copy.client().timers().list().stream())
                    .isNotEmpty()
                    .noneMatch(PendingTimer::isPaused);
        }
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void aScrubByTagKeepsAPendingTimerAndRemovesAnErasedOne() {
        for (String name : List.of("pending", "erased")) {
            client.append("scrubbed-1")
                    .timer(TimerChange.after(name, LONG, "Due").withTag("person", "scrub-" + name))
                    .send();
        }
        Path backup = folder.resolve("scrubbed");
        cli(cluster).json("backup", "create", backup.toString(), "--timeout", "60s");
        client.erasures().erase(Erase.tag("person", "scrub-erased"));

        Outcome scrub =
                cli(cluster)
                        .run(
                                "backup",
                                "scrub",
                                backup.toString(),
                                "--tag",
                                "person=scrub-pending",
                                "--yes",
                                "--timeout",
                                "60s");

        assertThat(scrub.exit()).as("%s", scrub).isZero();
        assertThat(store.pending("scrubbed-1")).containsExactly("pending");
        assertThat(ByteSearch.inBackups(backup, "scrub-pending")).isNotEmpty();
        assertThat(ByteSearch.inBackups(backup, "scrub-erased")).isEmpty();
    }

    private Cli cli(LocalCluster nodes) {
        return Cli.inThisJvm(folder, nodes.node(1).port());
    }
}

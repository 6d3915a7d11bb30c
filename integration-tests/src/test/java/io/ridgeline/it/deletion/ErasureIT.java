package io.ridgeline.it.deletion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.QuorumRecovery;
import io.ridgeline.admin.RecoveryPlan;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EraseResult;
import io.ridgeline.client.ErasureReceipt;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.VersionConflictException;
import io.ridgeline.it.events.TextCodec;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Erasure on three nodes, of which the first uses PostgreSQL. Each test has streams of its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ErasureIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path folder = TestEnvironment.folder(ErasureIT.class, "cluster");
    private final TestDatabase database = TestDatabase.start(folder.resolve("postgres"), Map.of());
    private final Map<String, String> databaseSettings = database.newSettings();
    private final LocalCluster cluster = cluster("nodes", 3);
    private final RidgelineClient client = connect(cluster);

    private LocalCluster cluster(String name, int nodes) {
        // Each search reads all segments. Those that an erasure ends early are packed before the
        // next one.
        return LocalCluster.of(
                folder.resolve(name),
                nodes,
                node ->
                        node.with("ridgeline.partitions", "2")
                                .with("ridgeline.storage.file.segment-size", "2M")
                                .with("ridgeline.storage.file.pack-after", "0s"));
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
        databaseSettings.forEach(
                (name, value) -> first.with("ridgeline.storage.postgres." + name, value));
        cluster.start();
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
        database.close();
    }

    private Cli cli() {
        return Cli.inThisJvm(folder, cluster.node(2).port());
    }

    private static void until(ThrowingRunnable assertion) {
        Awaitility.await().atMost(PATIENCE).untilAsserted(assertion);
    }

    private static EventData marked(String mark) {
        return EventData.json("Told", "\"" + mark + "-data\"")
                .withMetadata("\"" + mark + "-metadata\"")
                .withTag("said", mark + "-tag");
    }

    private List<RecordedEvent> read(Source source) {
        return client.read(source).linearizable().stream().toList();
    }

    private List<Boolean> erased(String stream) {
        return read(Source.stream(stream)).stream().map(RecordedEvent::isErased).toList();
    }

    private List<String> publicEvents() {
        return read(Source.all()).stream()
                .filter(event -> event.dataText().contains("PUBLIC"))
                .map(event ->
                        List.of(
                                        event,
                                        event.id(),
                                        event.ordinal(),
                                        event.tags(),
                                        event.metadataText(),
                                        event.dataText())
                                .toString())
                .toList();
    }

    /// {@return the nodes and tables that have a text}
    private List<String> placesWith(String text) {
        List<String> places = new ArrayList<>(ByteSearch.inTables(databaseSettings, text));
        cluster.numbers()
                .forEach(node -> places.addAll(ByteSearch.inFiles(cluster.disk(node), text)));
        return places;
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void nothingIsLeftOnAnyNodeOrInAnyBackup() {
        client.append("person-1").event(marked("SECRET")).event(marked("SECRET")).send();
        client.append("person-1")
                .event(EventData.json("Tiny", "\"SECRET\""))
                .event(marked("SECRET"))
                .send();
        client.trim("person-1").upTo(1).send();
        client.append("$$person-1").event("$metadata", "{\"name\":\"SECRET\"}").send();
        client.append("orders")
                .event(marked("PUBLIC"))
                .event(marked("SECRET").withTag("person", "SECRET-1"))
                .event(marked("PUBLIC"))
                .send();
        for (int i = 0; i < 4; i++) {
            client.appendAcross(
                            client.append("person-1").event(marked("SECRET")),
                            client.append("account-" + i).event(marked("PUBLIC")))
                    .send();
            // Whichever key is prepared first, the failed transaction leaves a copy in one of the
            // two.
            Append person = client.append("person-1").event(marked("SECRET"));
            Append conflicting =
                    client.append("account-" + i)
                            .expect(Expect.version(99))
                            .event(marked("PUBLIC"));
            assertThatThrownBy(() -> client.appendAcross(person, conflicting).send())
                    .isInstanceOf(VersionConflictException.class);
        }
        client.aggregates("", (text, event) -> text + event.dataText())
                .snapshots("text", new TextCodec())
                .snapshotEvery(1)
                .build()
                .load("orders");
        until(() ->
                assertThat(read(Source.stream("$snapshot/orders")))
                        .anyMatch(snapshot -> snapshot.dataText().contains("SECRET")));
        List<String> others = publicEvents();
        cli().json("backup", "create", path("backups"), "--timeout", "60s");
        until(() ->
                assertThat(placesWith("SECRET"))
                        .anyMatch(place -> place.startsWith("table "))
                        .anyMatch(place -> place.startsWith(cluster.disk(3).toString())));
        assertThat(ByteSearch.inBackups(folder.resolve("backups"), "SECRET")).isNotEmpty();

        cluster.kill(3);
        assertThat(
                        cli().json("erase", "--stream", "person-1", "--yes", "--timeout", "60s")
                                .get("events")
                                .asInt())
                .isEqualTo(9);
        assertThat(
                        cli().json("erase", "--tag", "person=SECRET-1", "--yes", "--timeout", "60s")
                                .get("events")
                                .asInt())
                .isOne();
        until(() ->
                assertThat(client.erasures().receipt().nodes())
                        .map(ErasureReceipt.NodeState::state)
                        .containsExactly(
                                ErasureReceipt.State.FINISHED,
                                ErasureReceipt.State.FINISHED,
                                ErasureReceipt.State.UNREACHABLE));
        Outcome unfinished = cli().run("erase", "--receipt");
        assertThat(unfinished.exit()).isOne();
        assertThat(unfinished.out()).contains("unreachable", "out of reach", "WAL");
        assertThat(placesWith("SECRET"))
                .isNotEmpty()
                .allMatch(place -> place.startsWith(cluster.disk(3).toString()));

        cluster.restart(3);
        // It does not need to be asked.
        until(() -> assertThat(placesWith("SECRET")).isEmpty());
        assertThat(
                        cli().json("erase", "--receipt", "--wait", "--timeout", "60s")
                                .at("/receipt/finished")
                                .asBoolean())
                .isTrue();
        cli().json("backup", "scrub", path("backups"), "--timeout", "60s");

        assertThat(placesWith("SECRET")).isEmpty();
        assertThat(ByteSearch.inBackups(folder.resolve("backups"), "SECRET")).isEmpty();
        assertThat(cluster.logs()).doesNotContain("SECRET");
        assertThat(cli().run("audit").out())
                .contains("Erase", "person-1")
                .doesNotContain("SECRET", "\"person-1\"");
        assertThat(publicEvents()).hasSize(6).containsExactlyInAnyOrderElementsOf(others);
        assertThat(erased("orders")).containsExactly(false, true, false);
        assertThat(cli().run("partition", "verify", "--all", "--timeout", "60s").exit()).isZero();

        try (LocalCluster restored = cluster("restored", 1).start();
                RidgelineClient copy = connect(restored)) {
            Cli.inThisJvm(folder, restored.node(1).port())
                    .json("restore", path("backups"), "--timeout", "60s");
            assertThat(copy.read(Source.stream("orders")).stream().map(RecordedEvent::isErased))
                    .containsExactly(false, true, false);
            assertThat(copy.erasures().erase(Erase.stream("orders")).events()).isEqualTo(2);
            until(() -> assertThat(copy.erasures().receipt().isFinished()).isTrue());
            assertThat(ByteSearch.inFiles(restored.disk(1), "SECRET")).isEmpty();
        }
    }

    @Test
    void readersGetPlaceholdersAtOnceAndVersionsAndRetriesContinue() {
        EventData first = marked("once").withTag("email", "a@example.org");
        AppendResult appended = client.append("user-1").event(first).event("Empty", "").send();
        RecordedEvent before = read(Source.stream("user-1")).getFirst();

        assertThat(client.erasures().preview(Erase.stream("user-1")))
                .isEqualTo(new EraseResult(2, 1, List.of("user-1"), false));
        assertThat(erased("user-1")).containsExactly(false, false);
        assertThat(client.erasures().erase(Erase.event(first.id())).events()).isOne();

        for (Node node : cluster.nodes()) {
            ReadResponse after =
                    node.events()
                            .readStream(
                                    ReadStreamRequest.newBuilder()
                                            .setStream("user-1")
                                            .setConsistency(Consistency.LINEARIZABLE)
                                            .build())
                            .next();
            assertThat(after.toString())
                    .contains("$skipped", "erased")
                    .doesNotContain("once", "example.org");
        }
        assertThat(read(Source.stream("user-1")).getFirst().ordinal()).isEqualTo(before.ordinal());
        assertThat(client.read(Source.all()).tag("email", "a@example.org").linearizable().stream())
                .isEmpty();
        assertThat(client.append("user-1").event(first).send().firstSequence())
                .isEqualTo(appended.firstSequence());
        assertThat(
                        client.append("user-1")
                                .expect(Expect.version(1))
                                .event(marked("later"))
                                .send()
                                .lastVersion())
                .isEqualTo(2);
        assertThat(client.erasures().erase(Erase.event(first.id())).events()).isZero();
        assertThat(client.erasures().erase(Erase.key("user-1")).events()).isEqualTo(2);
        assertThat(erased("user-1")).containsExactly(true, true, true);
    }

    @Test
    void subscribersAndGroupsGetNoticesOnlyIfTheyAsk() {
        List<String> subscribed = new CopyOnWriteArrayList<>();
        List<String> handled = new CopyOnWriteArrayList<>();
        List<String> unasked = new CopyOnWriteArrayList<>();
        for (String stream : List.of("patient-\"1", "patient-\"1", "visitor-1", "patient-\"1")) {
            client.append(stream).event(marked("x").withTag("ward", "7")).send();
        }

        try (Subscription _ =
                        client.subscribe(Source.all())
                                .streamPrefix("patient-")
                                .type("Cured")
                                .erasureNotices()
                                .start(event -> subscribed.add(event.dataText()));
                Subscription _ =
                        client.subscribe(Source.all()).start(event -> unasked.add(event.type()));
                GroupMember _ =
                        client.group("forgetful")
                                .streamPrefix("patient-")
                                .type("Cured")
                                .erasureNotices()
                                .start(event ->
                                        handled.add(
                                                event.isErasureNotice()
                                                        ? event.dataText()
                                                        : "cured"))) {
            assertThat(client.erasures().erase(Erase.tag("ward", "7")).events()).isEqualTo(4);
            client.append("patient-2").event("Cured", "1").send();

            String notice = "{\"stream\":\"patient-\\\"1\",\"versions\":[[0,2]]}";
            until(() -> assertThat(subscribed).containsExactlyInAnyOrder(notice, "1"));
            until(() -> assertThat(handled).containsExactly(notice, "cured"));
            until(() -> assertThat(unasked).contains("Cured"));
        }
        client.erasures().erase(Erase.tag("ward", "7"));
        assertThat(unasked).doesNotContain("$erasure");
        assertThat(
                        client
                                .read(Source.all())
                                .streamPrefix("patient-")
                                .type("None")
                                .erasureNotices()
                                .linearizable()
                                .stream())
                .hasSize(1);
        client.append("visitor-2").event(marked("x")).send();
        client.trim("visitor-2").tombstone().send();
        assertThat(client.erasures().erase(Erase.stream("visitor-2")).events()).isOne();
        assertThat(client.read(Source.key("visitor-2")).erasureNotices().linearizable().stream())
                .singleElement()
                .matches(RecordedEvent::isErasureNotice);
        assertThat(cli().run("streams").out()).contains("visitor-1").doesNotContain("$eras");
    }

    @Test
    void theErrorOfAParkedStreamIsErasedWithItsEvent() {
        client.append("parked-1").event(marked("QUOTED")).send();
        client.append("parked-2").event(marked("other")).send();
        List<String> handled = new CopyOnWriteArrayList<>();
        AtomicBoolean isFixed = new AtomicBoolean();
        Supplier<List<String>> errors =
                () ->
                        client.groups().parked("quoting", "", 10).streams().stream()
                                .map(ParkedStream::error)
                                .toList();
        try (GroupMember _ =
                client.group("quoting")
                        .streamPrefix("parked-")
                        .shared()
                        .attempts(1)
                        .listener(new GroupMember.Listener() {})
                        .start(event -> {
                            if (!isFixed.get()) {
                                throw new IllegalStateException("cannot parse " + event.dataText());
                            }
                            handled.add(event.stream());
                        })) {
            until(() ->
                    assertThat(errors.get())
                            .hasSize(2)
                            .allMatch(error -> error.contains("cannot parse")));

            assertThat(client.erasures().erase(Erase.tag("said", "QUOTED-tag")).events()).isOne();

            assertThat(errors.get()).map(String::isEmpty).containsExactly(true, false);
            isFixed.set(true);
            client.groups().retry("quoting", ParkedSelection.ALL);
            client.append("parked-1").event(marked("other")).send();
            until(() -> assertThat(handled).containsExactlyInAnyOrder("parked-1", "parked-2"));
        }
        until(() -> assertThat(client.erasures().receipt().isFinished()).isTrue());
        assertThat(placesWith("QUOTED")).isEmpty();
    }

    @Test
    @Tag("ci")
    void twoLargeErasuresAtOnceLeaveNoEventAndNoStreamWithoutANotice() {
        for (int batch = 0; batch < 5; batch++) {
            Append append = client.append("bulk-0").partitionKey("bulk");
            for (int i = 0; i < 500; i++) {
                append.stream("bulk-" + i % 250)
                        .event(EventData.json("Counted", "1").withTag("bulk", "yes"));
            }
            append.send();
        }
        CompletableFuture<EraseResult> byTag =
                CompletableFuture.supplyAsync(
                        () -> client.erasures().erase(Erase.tag("bulk", "yes")));
        long events = client.erasures().erase(Erase.key("bulk")).events() + byTag.join().events();

        assertThat(events).isGreaterThanOrEqualTo(2_500);
        assertThat(read(Source.key("bulk"))).hasSize(2_500).allMatch(RecordedEvent::isErased);
        assertThat(
                        client
                                .read(Source.all())
                                .streamPrefix("bulk-")
                                .type("$skipped")
                                .linearizable()
                                .stream())
                .hasSize(2_500);
        assertThat(
                        client.read(Source.key("bulk")).erasureNotices().linearizable().stream()
                                .filter(RecordedEvent::isErasureNotice)
                                .map(RecordedEvent::stream)
                                .distinct())
                .hasSize(250);
    }

    @Test
    void theCommandShowsWhatWouldGoAndAsks() {
        client.append("cli-1").event(marked("x")).send();

        assertThat(cli().run("erase", "--stream", "cli-1", "--dry-run").out())
                .contains("would erase 1 event in 1 stream (cli-1)");
        assertThat(cli().error(2, "erase", "--stream", "cli-1").toString())
                .contains("--yes", "1 event");
        assertThat(
                        cli().error(2, "erase", "--stream", "cli-1", "--key", "cli-1", "--yes")
                                .toString())
                .contains("one of");
        assertThat(
                        cli().error(
                                        2,
                                        "erase",
                                        "--tag",
                                        "said=x-tag",
                                        "--partition-key",
                                        "",
                                        "--yes")
                                .toString())
                .contains("is empty");
        for (String reserved : List.of("", "$groups")) {
            assertThat(cli().run("erase", "--key", reserved, "--yes").err())
                    .containsPattern("is empty|reserved");
        }
        assertThat(erased("cli-1")).containsExactly(false);

        assertThat(cli().run("erase", "--stream", "cli-1", "--yes", "--wait").out())
                .contains("erased: 1 event", "postgres  finished")
                .doesNotContain("Not all");

        client.trim("cli-1").keepLast(0).send();
        for (String option : List.of("--stream", "--key")) {
            for (String mode : List.of("--yes", "--receipt")) {
                assertThat(cli().error(1, "erase", option, "cil-1", mode).toString())
                        .contains("NOT_FOUND", "cil-1");
            }
            assertThat(cli().run("erase", option, "cli-1", "--yes").exit()).as("a repeat").isZero();
        }
    }

    @Test
    @Tag("ci")
    @Order(Order.DEFAULT + 2)
    void anErasureReachesThePartitionsBeforeASplit() {
        client.append("moved-1").event(marked("SPLIT")).send();
        int parent = client.end(Source.key("moved-1")).partitions().firstKey();
        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(RidgelineException.class)
                .untilAsserted(() -> Admin.of(client).changeLayout(LayoutChange.split(parent)));
        until(() ->
                assertThat(client.append("moved-1").event(marked("SPLIT")).send().partition())
                        .isNotEqualTo(parent));

        client.erasures().erase(Erase.stream("moved-1"));

        assertThat(erased("moved-1")).hasSizeGreaterThan(1).containsOnly(true);
        until(() -> assertThat(client.erasures().receipt().isFinished()).isTrue());
        assertThat(placesWith("SPLIT")).isEmpty();
        cli().json("backup", "create", path("later"), "--timeout", "60s");
        assertThat(ByteSearch.inBackups(folder.resolve("later"), "SPLIT")).isEmpty();
        new Cli(folder, cluster.node(2).port()).json("backup", "verify", "later", "--restore");
        assertThat(cli().run("partition", "verify", "--all", "--timeout", "60s").exit()).isZero();
    }

    @Test
    @Tag("ci")
    void aNodeWithoutReplicasErasesAndARemovedNodeKeepsNothing() {
        try (LocalCluster two =
                        LocalCluster.of(
                                        folder.resolve("leaving"),
                                        2,
                                        node ->
                                                node.with("ridgeline.partitions", "2")
                                                        .with("ridgeline.replicas", "1"))
                                .start();
                RidgelineClient other = connect(two)) {
            for (int i = 0; i < 8; i++) {
                other.append("left-" + i).event(marked("LEFT")).send();
            }
            assertThat(ByteSearch.inFiles(two.disk(2), "LEFT")).isNotEmpty();
            Cli first = Cli.inThisJvm(folder, two.node(1).port());
            until(() ->
                    assertThat(
                                    first.run("node", "remove", "n2", "--wait", "--timeout", "60s")
                                            .exit())
                            .isZero());
            assertThat(ByteSearch.inFiles(two.disk(2), "LEFT")).isEmpty();

            EraseRequest request =
                    EraseRequest.newBuilder()
                            .setTag(
                                    io.ridgeline.api.v1.Tag.newBuilder()
                                            .setKey("said")
                                            .setValue("LEFT-tag"))
                            .build();
            assertThat(
                            ErasureGrpc.newBlockingStub(two.node(2).channel())
                                    .erase(request)
                                    .getEvents())
                    .isEqualTo(8);
            until(() -> assertThat(other.erasures().receipt().isFinished()).isTrue());
            assertThat(ByteSearch.inFiles(two.disk(1), "LEFT")).isEmpty();
        }
    }

    @Test
    void anIdUnderSeveralKeysIsErasedUnderAllAndAmbiguousForALookup() {
        EventData event = marked("twin");
        List<String> keys = List.of("twin-1", "twin-2", "twin-3");
        keys.forEach(key -> client.append(key).event(event).send());

        assertThat(client.erasures().erase(Erase.event(event.id())).events()).isEqualTo(3);
        assertThat(keys).flatMap(this::erased).containsOnly(true);
        assertThatThrownBy(() -> client.get(event.id())).hasMessageContaining("both have an event");
        keys.subList(0, 2).forEach(key -> client.trim(key).keepLast(0).send());
        assertThat(client.get(event.id()).map(RecordedEvent::stream)).contains("twin-3");
    }

    @Test
    void aRequestCoversOnlyTheEventsBeforeItsFirstCall() {
        client.append("returning").event(marked("x")).send();
        String id =
                cli().json("erase", "--stream", "returning", "--yes", "--wait", "--timeout", "60s")
                        .get("id")
                        .asText();
        client.append("returning").event(marked("x")).send();
        Erase request = Erase.stream("returning").withId(id);

        assertThat(client.erasures().erase(request).events()).isZero();
        until(() -> assertThat(client.erasures().isFinished(request)).isTrue());
        Outcome withoutId = cli().run("erase", "--stream", "returning", "--receipt");
        assertThat(withoutId.exit()).isOne();
        assertThat(withoutId.out()).contains("NOT FINISHED: the selection still has 1 event;");
        assertThatThrownBy(() -> client.erasures().erase(Erase.key("returning").withId(id)))
                .hasMessageContaining("another selection");
        assertThat(erased("returning")).containsExactly(true, false);
        assertThat(read(Source.all())).noneMatch(event -> event.stream().startsWith("$erasure"));
    }

    @Test
    void aStreamThatIsOnlyNamedLikeSnapshotsOrLikeAnAggregateErasesNoSnapshot() {
        client.append("shop/7").partitionKey("shop").event(marked("x")).send();
        client.append("shop/7").partitionKey("shop/7").event(marked("x")).send();
        client.append("shop-snapshots/7")
                .event(marked("x"))
                .event(marked("x").withTag("axon-sequence", "0"))
                .send();
        client.erasures().erase(Erase.stream("shop/7"));
        client.erasures().erase(Erase.key("shop").keepingSnapshots());
        assertThat(erased("shop-snapshots/7")).containsExactly(false, false);

        assertThat(client.erasures().erase(Erase.key("shop")).exampleStreams())
                .containsExactly("shop-snapshots/7");
        assertThat(erased("shop-snapshots/7")).containsExactly(false, true);
    }

    @Test
    void anErrorThatIsReportedAfterTheErasureDoesNotOutliveTheReceipt() {
        client.append("late-1").event(marked("LATE")).send();
        CompletableFuture<EraseResult> erasure = new CompletableFuture<>();
        List<String> handled = new CopyOnWriteArrayList<>();
        try (GroupMember _ =
                client.group("late")
                        .streamPrefix("late-")
                        .shared()
                        .attempts(1)
                        .listener(new GroupMember.Listener() {})
                        .start(event -> {
                            if (erasure.isDone()) {
                                handled.add(event.type());
                                return;
                            }
                            erasure.complete(client.erasures().erase(Erase.stream("late-1")));
                            client.append("late-1").event("Next", "{}").send();
                            throw new IllegalStateException("cannot parse " + event.dataText());
                        })) {
            until(() ->
                    assertThat(
                                    handled.size()
                                            + client.groups()
                                                    .parked("late", "", 10)
                                                    .streams()
                                                    .size())
                            .isPositive());
        }
        until(() -> assertThat(client.erasures().receipt().isFinished()).isTrue());
        assertThat(placesWith("LATE-data")).isEmpty();
    }

    /// A search finds only events, so an erasure that is interrupted after them must leave nothing
    /// else. A restore up to their record stands for that interruption.
    @Test
    @Tag("ci")
    void anErasureThatEndsAfterItsEventsIsCompleteOnceItHasAReceipt() {
        client.appendAcross(
                        client.append("cut-1").event(marked("x")),
                        client.append("cut-2").event(marked("x")))
                .send();
        long erasedSequence = read(Source.stream("cut-1")).getFirst().sequence();
        int partition = read(Source.stream("cut-1")).getFirst().partition();
        client.erasures().erase(Erase.stream("cut-1"));

        List<Transaction> records = erasuresIn(partition, erasedSequence);
        assertThat(records)
                .map(record -> Erasure.of(record).events().isEmpty() ? "prepared copies" : "events")
                .containsExactly("prepared copies", "events");

        cli().json("backup", "create", path("cut"), "--timeout", "60s");
        String position =
                "%d:0:%d,%d:0:%d"
                        .formatted(
                                partition,
                                records.getLast().lastSequence(),
                                1 - partition,
                                Admin.of(client).backups().point(1 - partition).getLastSequence());
        try (LocalCluster restored = cluster("cut-restored", 1).start();
                RidgelineClient copy = connect(restored)) {
            Cli.inThisJvm(folder, restored.node(1).port())
                    .json("restore", path("cut"), "--to-position", position, "--timeout", "60s");
            until(() -> assertThat(copy.erasures().isFinished(Erase.stream("cut-1"))).isTrue());
            assertThat(copy.read(Source.key("cut-1")).erasureNotices().linearizable().stream())
                    .map(RecordedEvent::isErasureNotice)
                    .containsExactly(false, true);
        }
    }

    private List<Transaction> erasuresIn(int partition, long fromSequence) {
        BackupPoint point = Admin.of(client).backups().point(partition);
        return Admin.of(client)
                .backups()
                .read(point, fromSequence, point.getLastSequence())
                .stream()
                .map(stored -> Transaction.parse(stored.getPayload().asReadOnlyByteBuffer()))
                .filter(Erasure::isIn)
                .toList();
    }

    @Test
    void aTransactionWithAnErasedPartIsComplete() {
        client.appendAcross(
                        client.append("payer").event(marked("x")),
                        client.append("payee").event(marked("x")))
                .send();
        client.erasures().erase(Erase.stream("payer"));
        assertThat(cli().run("transaction", "check").out())
                .contains("all transactions are complete");
    }

    @Test
    @Tag("ci")
    void aRejoinRepeatsTheErasuresThatARecoveryHasUndone() {
        try (LocalCluster three = cluster("recovered", 3).start();
                RidgelineClient other = connect(three)) {
            List<String> streams = List.of("undone-1", "undone-2", "undone-3");
            streams.forEach(stream -> other.append(stream).event(marked("UNDONE")).send());
            until(() -> {
                GetStatusResponse status = three.status(3);
                assertThat(status.getSystemPartition().getLog().getVoter()).isTrue();
                assertThat(status.getPartitionsList()).allMatch(each -> each.getLog().getVoter());
                assertThat(
                                status.getPartitionsList().stream()
                                        .mapToLong(each -> each.getWatermark() + 1)
                                        .sum())
                        .isEqualTo(3);
            });
            three.kill(3);
            streams.forEach(stream -> other.erasures().erase(Erase.stream(stream)));
            three.kill(1);
            three.kill(2);
            three.launch(3);
            QuorumRecovery recovery = Admin.of(other).recovery();
            Supplier<RecoveryPlan> plan =
                    () -> recovery.plan(recovery.unavailablePartitions(), null);
            ConditionFactory retrying = Awaitility.await().atMost(PATIENCE).ignoreExceptions();
            retrying.untilAsserted(() -> assertThat(plan.get().steps()).hasSize(3));
            retrying.untilAsserted(
                    () -> assertThat(recovery.recover(plan.get(), "test")).isEmpty());
            three.awaitReady(3);
            three.launch(1);
            until(() -> assertThat(Admin.of(other).recovery().fencedPartitions("n1")).hasSize(3));

            Cli survivor = Cli.inThisJvm(folder, three.node(3).port());
            Outcome rejoin =
                    survivor.run(
                            "partition",
                            "rejoin",
                            "--yes",
                            "--all",
                            "--node",
                            "n1",
                            "--discard-events",
                            "--timeout",
                            "60s");

            assertThat(survivor.lines("read", "--all"))
                    .map(event -> event.get("type").asText())
                    .as("%s", rejoin)
                    .containsExactly("$skipped", "$skipped", "$skipped");
            assertThat(rejoin.out()).contains("the erasure of 3 events");
            assertThat(other.erasures().receipt().outOfReach())
                    .anyMatch(line -> line.contains("given up in a recovery"));
        }
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }
}

package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Reads across splits and merges. Unless a test moves them, no server holds all partitions, and
/// children are on other servers than some of their parents.
class SplitTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final List<String> STREAMS =
            IntStream.range(0, 40).mapToObj(i -> "s" + i).toList();

    private final InMemoryEventStore store = new InMemoryEventStore();
    private final List<FakeServer> servers =
            IntStream.range(0, 3).mapToObj(i -> new FakeServer(store, "n" + i)).toList();
    private final RidgelineClient client = RidgelineClient.connect(servers.get(0).address());
    private final Recorder recorder = new Recorder();

    private static final class Recorder implements EventHandler {
        final List<RecordedEvent> events = new CopyOnWriteArrayList<>();
        final List<Position> checkpoints = new CopyOnWriteArrayList<>();
        final List<String> ends = new CopyOnWriteArrayList<>();

        @Override
        public void onEvent(RecordedEvent event) {
            events.add(event);
        }

        @Override
        public void onCaughtUp(Position position) {
            checkpoints.add(position);
        }

        @Override
        public void onPartitionEnded(int partition, List<Integer> children) {
            ends.add(partition + " " + children + " after " + events.size());
        }

        void awaitCaughtUp() {
            await().atMost(PATIENCE).until(() -> !checkpoints.isEmpty());
        }

        void awaitEvents(int count) {
            await().atMost(PATIENCE).until(() -> events.size() >= count);
        }
    }

    SplitTest() {
        FakeServer.cluster(servers, List.of(Set.of(0, 3, 6), Set.of(1, 4, 7), Set.of(2, 5, 8)));
    }

    @AfterEach
    void close() {
        client.close();
        servers.forEach(FakeServer::close);
    }

    /// Appends the next version to each stream.
    private void appendRound() {
        STREAMS.forEach(stream -> store.append(stream, "T", 1));
    }

    /// Splits 0 into 4 and 5, merges 5 and 1 into 6, and splits 6, with a round after each.
    private void changeThreeTimes() {
        store.split(0);
        appendRound();
        store.merge(5, 1);
        appendRound();
        store.split(6);
        appendRound();
    }

    private static void assertVersions(List<RecordedEvent> events, long first, long last) {
        Map<String, List<Long>> found = new TreeMap<>();
        events.forEach(it ->
                found.computeIfAbsent(it.stream(), any -> new ArrayList<>()).add(it.version()));
        assertThat(found).containsOnlyKeys(STREAMS);
        assertThat(found.values())
                .containsOnly(LongStream.rangeClosed(first, last).boxed().toList());
    }

    private List<RecordedEvent> readAll(Position after) {
        return client.read(Source.all()).unordered().after(after).stream().toList();
    }

    private String streamIn(int partition) {
        return STREAMS.stream()
                .filter(it -> store.currentPartitionOf(it) == partition)
                .findFirst()
                .orElseThrow();
    }

    private void holdEverythingOnTheFirstServer() {
        FakeServer.cluster(servers, List.of(Set.of(0, 1, 2, 3, 4, 5, 6, 7, 8), Set.of(), Set.of()));
    }

    @Test
    void aReadWithAnOldMapKeepsTheOrderOfEachStream() {
        appendRound();
        client.lineage().partitions();
        changeThreeTimes();
        assertVersions(readAll(Position.START), 0, 3);
    }

    @Test
    void aReadResumesFromEachOfItsPositions() {
        appendRound();
        changeThreeTimes();
        List<RecordedEvent> before = new ArrayList<>();
        try (EventIterator events = client.read(Source.all()).unordered().iterator()) {
            while (events.hasNext()) {
                before.add(events.next());
                if (before.size() % 7 == 0) {
                    List<RecordedEvent> all = new ArrayList<>(before);
                    all.addAll(readAll(events.position()));
                    assertVersions(all, 0, 3);
                }
            }
        }
        assertVersions(before, 0, 3);
    }

    @Test
    void aPositionInAChildImpliesItsAncestorsButNotItsSibling() {
        appendRound();
        store.split(0);
        appendRound();
        assertThat(readAll(Position.parse("4:0:-1")))
                .extracting(RecordedEvent::partition)
                .containsOnly(1, 2, 3, 4, 5);
    }

    @Test
    void aSubscriptionFromTheEndGetsNewChildrenFromTheirStart() {
        appendRound();
        try (Subscription subscription =
                client.subscribe(Source.all()).unordered().fromEnd().start(recorder)) {
            recorder.awaitCaughtUp();
            changeThreeTimes();
            recorder.awaitEvents(3 * STREAMS.size());
            assertVersions(recorder.events, 1, 3);
            await().atMost(PATIENCE).until(() -> readAll(subscription.position()).isEmpty());
        }
    }

    @Test
    void aSubscriptionFromTheEndGetsNoOldEventsOfChildrenThatTheClientDidNotKnow() {
        client.lineage().partitions();
        changeThreeTimes();
        try (Subscription subscription =
                client.subscribe(Source.all()).unordered().fromEnd().start(recorder)) {
            recorder.awaitCaughtUp();
            assertThat(readAll(subscription.position())).isEmpty();
            appendRound();
            recorder.awaitEvents(STREAMS.size());
            assertVersions(recorder.events, 3, 3);
        }
    }

    @Test
    void aSubscriptionFromTheEndLosesNothingWhenItsOnlyNodeLacksAChild() {
        FakeServer.cluster(servers, List.of(Set.of(0, 1, 2, 3, 4), Set.of(5), Set.of()));
        appendRound();
        servers.forEach(FakeServer::freezeRouting);
        try (Subscription subscription =
                client.subscribe(Source.all()).unordered().fromEnd().start(recorder)) {
            recorder.awaitCaughtUp();
            store.split(0);
            appendRound();
            servers.forEach(FakeServer::thawRouting);
            recorder.awaitEvents(STREAMS.size());
            assertVersions(recorder.events, 1, 1);
            assertThat(subscription.done()).isNotDone();
        }
    }

    @Test
    void aNodeThatDoesNotKnowAChildYetIsAskedAgain() {
        store.split(0);
        appendRound();
        client.lineage().partitions();
        servers.forEach(it -> it.unreadable(4, ErrorCode.NOT_FOUND));
        CompletableFuture<Long> child =
                CompletableFuture.supplyAsync(
                        () -> client.read(Source.partition(4)).stream().count());
        try (Subscription subscription =
                client.subscribe(Source.all()).unordered().start(recorder)) {
            await().atMost(PATIENCE)
                    .until(() -> servers.stream().allMatch(it -> it.subscriptions() > 1));
            servers.forEach(it -> it.unreadable(-1));
            recorder.awaitCaughtUp();
            assertVersions(recorder.events, 0, 0);
            assertThat(subscription.done()).isNotDone();
        }
        assertThat(child).succeedsWithin(PATIENCE).isEqualTo((long) store.partition(4).size());
    }

    @Test
    void aSubscriptionToAPartitionNamesTheChildrenAndEnds() {
        appendRound();
        try (Subscription subscription = client.subscribe(Source.partition(0)).start(recorder)) {
            recorder.awaitCaughtUp();
            store.split(0);
            assertThat(subscription.done()).succeedsWithin(PATIENCE);
        }
        assertThat(recorder.ends).containsExactly("0 [4, 5] after " + store.partition(0).size());
    }

    @Test
    void anAnswerFromAnUnknownPartitionRefreshesTheMap() {
        String stream = streamIn(0);
        client.append(stream).event("T", "{}").send();
        int requests = servers.get(0).routingRequests();
        store.split(0);
        client.append(stream).event("T", "{}").send();
        await().atMost(PATIENCE).until(() -> servers.get(0).routingRequests() > requests);
    }

    @Test
    void theAnswerOfALaggingNodeDoesNotUndoASplit() {
        servers.get(0).freezeRouting();
        store.split(0);
        try (RidgelineClient other =
                RidgelineClient.connect(
                        servers.get(1).address() + "," + servers.get(0).address())) {
            Lineage known = other.lineage();
            servers.get(1).stop();
            servers.get(2).stop();
            assertThat(other.lineage()).isEqualTo(known).isEqualTo(store.lineage());
        }
    }

    @Test
    void aClientThatOnlyReadsNamesOnlyThePartitionOfTheStream() {
        holdEverythingOnTheFirstServer();
        List<String> streams = IntStream.range(0, 4).mapToObj(this::streamIn).toList();
        streams.forEach(stream -> client.append(stream).event("T", "{}").send());

        try (RidgelineClient reader = RidgelineClient.connect(servers.get(0).address())) {
            streams.forEach(stream ->
                    assertThat(reader.read(Source.stream(stream)).atLeast(Position.START).stream())
                            .hasSize(1));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> {
                        assertThat(
                                        reader
                                                .read(Source.stream(streams.get(2)))
                                                .atLeast(Position.START)
                                                .stream())
                                .hasSize(1);
                        assertThat(
                                        servers.get(0)
                                                .requiredPositions()
                                                .get(servers.get(0).requiredPositions().size() - 1)
                                                .getPartitionsList())
                                .extracting(PartitionPosition::getPartition)
                                .containsExactly(2);
                    });
        }
    }

    @Test
    void aSessionReadNamesItsWritesInAncestorsAndInUnknownPartitions() {
        holdEverythingOnTheFirstServer();
        String stream = streamIn(0);
        client.append(streamIn(1)).event("T", "{}").send();
        client.append(stream).event("T", "{}").send();
        servers.get(0).freezeRouting();
        store.split(0);
        int child = client.append(stream).event("T", "{}").send().partition();
        assertThat(client.read(Source.stream(stream)).atLeast(Position.START).stream()).hasSize(2);
        servers.get(0).thawRouting();
        await().atMost(PATIENCE).until(() -> client.lineage().partitions().contains(child));
        assertThat(client.read(Source.stream(stream)).atLeast(Position.START).stream()).hasSize(2);

        assertThat(servers.get(0).requiredPositions())
                .hasSize(2)
                .allSatisfy(required ->
                        assertThat(required.getPartitionsList())
                                .extracting(PartitionPosition::getPartition)
                                .containsExactly(0, child));
    }

    @Test
    void aLookupSearchesChildrenThatTheClientDidNotKnow() {
        String stream = streamIn(0);
        client.lineage().partitions();
        store.split(0);
        try (RidgelineClient writer = RidgelineClient.connect(servers.get(0).address())) {
            UUID id = writer.append(stream).event("T", "{}").send().eventIds().get(0);
            assertThat(client.get(id).map(RecordedEvent::stream)).contains(stream);
        }
        assertThat(client.get(new UUID(1, 2))).isEmpty();
    }

    @Test
    void theEndIncludesChildrenThatTheRoutingLacks() {
        servers.forEach(FakeServer::freezeRouting);
        changeThreeTimes();
        assertThat(client.end(Source.all()).partitions())
                .containsOnlyKeys(store.lineage().partitions());
    }

    @Test
    void aPositionAtATimeNamesNoDescendantOfAnUnfinishedPartition() {
        appendRound();
        changeThreeTimes();
        Instant later = Instant.parse("2030-01-01T00:00:00Z");
        client.append(streamIn(4)).event(EventData.json("T", "{}").withCreated(later)).send();
        assertVersions(
                readAll(client.positionAt(Source.all(), Instant.EPOCH)).stream()
                        .filter(it -> it.version() <= 3)
                        .toList(),
                0,
                3);
        assertThat(readAll(client.positionAt(Source.all(), later)))
                .extracting(RecordedEvent::created)
                .containsExactly(later);
    }

    @Test
    void aKeyContinuesAtLowerSequencesAndItsOffsetsAscend() {
        holdEverythingOnTheFirstServer();
        String key = streamIn(0);
        store.append(key, "T", 5);
        KeyOffsets offsets = client.key(key).offsets();
        assertThat(offsets.after(client.end(Source.key(key)))).isEqualTo(5);
        store.split(0);
        int child = store.currentPartitionOf(key);
        store.append(key, "T", 4);
        store.split(child);
        store.append(key, "T", 3);
        servers.get(0).breakReadsAfter(1);

        assertThat(offsets.before(7)).hasToString(child + ":0:1");
        assertThat(offsets.before(5)).hasToString("0:0:4");
        try (EventIterator events = client.read(Source.key(key)).from(3).iterator()) {
            for (long offset = 3; offset < 12; offset++) {
                assertThat(offsets.of(events.next())).isEqualTo(offset);
                assertThat(events.position()).isEqualTo(offsets.before(offset + 1));
            }
            assertThat(events.hasNext()).isFalse();
        }
    }
}

package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Uses four servers with the same store of four partitions. Server `i` has all partitions except
/// `i`.
@Tag("ci")
class SpreadClusterTest {
    private static final int COUNT = InMemoryEventStore.PARTITIONS;

    private final InMemoryEventStore store = new InMemoryEventStore();
    private final List<FakeServer> servers =
            IntStream.range(0, COUNT).mapToObj(i -> new FakeServer(store, "n" + i)).toList();
    private final RidgelineClient client;
    private final List<String> seen = Collections.synchronizedList(new ArrayList<>());
    private int appended;

    SpreadClusterTest() {
        List<Set<Integer>> held = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            Set<Integer> all = new TreeSet<>(Set.of(0, 1, 2, 3));
            all.remove(i);
            held.add(all);
        }
        FakeServer.cluster(servers, held);
        client = RidgelineClient.connect(servers.get(0).address());
    }

    @AfterEach
    void close() {
        client.close();
        servers.forEach(FakeServer::close);
    }

    /// Appends to many streams, so that no partition is empty.
    private void append(int count, String data) {
        for (int i = 0; i < count; i++) {
            client.append("s" + appended++ % 50).event("T" + i % 2, data).send();
        }
        for (int i = 0; i < COUNT; i++) {
            assertThat(store.partition(i)).isNotEmpty();
        }
    }

    private static String place(RecordedEvent event) {
        return event.partition() + ":" + event.sequence();
    }

    /// Requires each event of the store once, and those of a partition in order.
    private void assertComplete(List<String> places) {
        assertComplete(places, new int[COUNT]);
    }

    private void assertComplete(List<String> places, int[] from) {
        List<String> copy = List.copyOf(places);
        int count = 0;
        for (int i = 0; i < COUNT; i++) {
            int partition = i;
            List<String> wanted =
                    IntStream.range(from[i], store.partition(i).size())
                            .mapToObj(sequence -> partition + ":" + sequence)
                            .toList();
            assertThat(copy.stream().filter(it -> it.startsWith(partition + ":")))
                    .containsExactlyElementsOf(wanted);
            count += wanted.size();
        }
        assertThat(copy).hasSize(count);
    }

    private static List<String> readAll(RidgelineClient reader) {
        try (Stream<RecordedEvent> events = reader.read(Source.all()).unordered().stream()) {
            return events.map(SpreadClusterTest::place).toList();
        }
    }

    private RidgelineClient impatient() {
        return RidgelineClient.builder()
                .servers(servers.get(0).address())
                .timeout(Duration.ofSeconds(3))
                .readTimeout(Duration.ofSeconds(3))
                .build();
    }

    private static String big() {
        return "\"" + "x".repeat(200_000) + "\"";
    }

    @Nested
    class AReadOfAllPartitions {

        @Test
        void isOneCallAlthoughTheNodeLacksAPartition() {
            append(100, "1");
            try (RidgelineClient reader = RidgelineClient.connect(servers.get(0).address())) {
                assertComplete(readAll(reader));
            }

            assertThat(servers.get(0).readAlls()).containsExactly(List.of());
            assertThat(servers.subList(1, COUNT)).allMatch(it -> it.readAlls().isEmpty());
        }

        @ParameterizedTest
        @ValueSource(ints = {1, 2, 3})
        void findsTheOnlyNodeThatReachesAllPartitions(int connected) {
            append(100, "1");
            servers.stream().filter(it -> it != servers.get(connected)).forEach(FakeServer::cutOff);

            try (RidgelineClient reader = RidgelineClient.connect(servers.get(0).address())) {
                assertComplete(readAll(reader));
            }
        }

        @Test
        void failsAfterFewAttemptsIfNoNodeReachesAllPartitions() {
            append(100, "1");
            servers.forEach(FakeServer::cutOff);

            try (RidgelineClient reader = impatient()) {
                assertThatThrownBy(() -> readAll(reader))
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContaining("not here");
            }
            assertThat(servers).allSatisfy(it -> assertThat(it.readAlls()).hasSizeBetween(1, 20));
        }

        @Test
        void failsIfAPartitionStaysUnreadable() {
            append(100, "1");
            servers.forEach(it -> it.unreadable(2));

            try (RidgelineClient reader = impatient()) {
                assertThatThrownBy(() -> readAll(reader))
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContaining("not yet");
            }
        }

        @Test
        void continuesAfterLostConnections() {
            append(400, "1");
            servers.forEach(it -> it.breakReadsAfter(3));
            try (Stream<RecordedEvent> events = client.read(Source.all()).unordered().stream()) {
                assertComplete(events.map(SpreadClusterTest::place).toList());
            }
        }

        @Test
        void beginsAfterAPositionAndEndsAtItsLimit() {
            append(400, "1");
            Position behind = Position.parse("0:0:3,2:0:9");
            try (Stream<RecordedEvent> events =
                    client.read(Source.all()).unordered().after(behind).stream()) {
                assertComplete(
                        events.map(SpreadClusterTest::place).toList(), new int[] {4, 0, 10, 0});
            }
            try (Stream<RecordedEvent> events =
                    client.read(Source.all()).unordered().limit(37).stream()) {
                assertThat(events.map(SpreadClusterTest::place))
                        .hasSize(37)
                        .doesNotHaveDuplicates();
            }
        }

        @Test
        void endsWhenItIsClosed() {
            append(100, "1");
            EventIterator events = client.read(Source.all()).unordered().iterator();
            events.next();
            events.close();
            assertThat(events.hasNext()).isFalse();
        }
    }

    @Nested
    class ASubscriptionToAllPartitions {
        private final List<Position> checkpoints = Collections.synchronizedList(new ArrayList<>());
        private final CountDownLatch caughtUp = new CountDownLatch(1);
        private volatile int seenWhenCaughtUp = -1;

        private final EventHandler handler =
                new EventHandler() {
                    @Override
                    public void onEvent(RecordedEvent event) {
                        seen.add(place(event));
                    }

                    @Override
                    public void onCheckpoint(Position position) {
                        checkpoints.add(position);
                    }

                    @Override
                    public void onCaughtUp(Position position) {
                        if (seenWhenCaughtUp < 0) {
                            seenWhenCaughtUp = seen.size();
                        }
                        checkpoints.add(position);
                        caughtUp.countDown();
                    }
                };

        private void awaitCaughtUp() throws InterruptedException {
            assertThat(caughtUp.await(10, TimeUnit.SECONDS)).isTrue();
        }

        private void awaitAll(int count) {
            await().until(() -> seen.size() >= count);
            assertComplete(seen);
        }

        @Test
        void isOneCallThatCatchesUp() throws Exception {
            append(400, "1");
            try (Subscription subscription =
                    client.subscribe(Source.all()).unordered().start(handler)) {
                awaitCaughtUp();
                assertThat(seenWhenCaughtUp).isEqualTo(400);
                append(100, "2");
                awaitAll(500);
                assertThat(subscription.position().partitions()).hasSize(COUNT);
            }
            assertThat(servers.stream().mapToInt(FakeServer::subscriptions).sum()).isOne();
        }

        @Test
        void leavesANodeThatCannotFetch() {
            append(100, "1");
            servers.get(0).cutOff();

            try (RidgelineClient reader = RidgelineClient.connect(servers.get(0).address());
                    Subscription _ = reader.subscribe(Source.all()).unordered().start(handler)) {
                awaitAll(100);
            }
        }

        @Test
        void leavesASickNodeThatGoesSilent() throws Exception {
            append(100, "1");
            servers.get(0).stopReplicating();
            servers.get(0).sayItIsSick();

            try (RidgelineClient reader = RidgelineClient.connect(servers.get(0).address());
                    Subscription _ = reader.subscribe(Source.all()).unordered().start(handler)) {
                awaitCaughtUp();
                append(100, "2");
                awaitAll(200);
            }
        }

        @Test
        void continuesWhenNodesFailAndComeBack() throws Exception {
            append(200, "1");
            try (Subscription subscription =
                    client.subscribe(Source.all()).unordered().start(handler)) {
                awaitCaughtUp();
                for (FakeServer server : servers) {
                    server.stop();
                    append(100, "2");
                    server.restart();
                    append(20, "3");
                }
                awaitAll(680);
                assertThat(subscription.done()).isNotDone();
            }
        }

        @Test
        void continuesWhenANodeFailsWhileItReadsHistory() {
            servers.forEach(it -> it.eventsPerMessage(1));
            append(200, big());
            CountDownLatch go = new CountDownLatch(1);
            EventHandler slow =
                    event -> {
                        try {
                            go.await();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                        seen.add(place(event));
                    };
            try (Subscription subscription =
                    client.subscribe(Source.all()).unordered().start(slow)) {
                await().until(() -> servers.get(0).framesSent() > 0);
                assertThat(servers.stream().mapToInt(FakeServer::framesSent).sum()).isLessThan(200);
                servers.get(0).stop();
                go.countDown();
                awaitAll(200);
                assertThat(subscription.done()).isNotDone();
            }
        }

        @Test
        void fromTheEndReceivesOnlyNewEventsEvenIfANodeFails() throws Exception {
            append(100, "1");
            int[] before = IntStream.range(0, COUNT).map(i -> store.partition(i).size()).toArray();
            try (Subscription subscription =
                    client.subscribe(Source.all()).unordered().fromEnd().start(handler)) {
                awaitCaughtUp();
                assertThat(subscription.position().partitions())
                        .hasSize(COUNT)
                        .allSatisfy((partition, place) ->
                                assertThat(place.sequence()).isEqualTo(before[partition] - 1));
                append(50, "2");
                await().until(() -> seen.size() >= 50);
                servers.get(0).stop();
                append(50, "3");
                await().until(() -> seen.size() >= 100);
                assertComplete(seen, before);
                assertThat(subscription.done()).isNotDone();
            }
        }

        @Test
        void resumesAfterACheckpoint() throws Exception {
            append(300, "1");
            List<String> afterwards = Collections.synchronizedList(new ArrayList<>());
            try (Subscription subscription =
                    client.subscribe(Source.all())
                            .unordered()
                            .type("T1")
                            .checkpointEvents(1)
                            .start(handler)) {
                awaitCaughtUp();
                assertThat(seen).hasSize(150).doesNotHaveDuplicates();
                assertThat(checkpoints).isNotEmpty();
                assertThat(subscription.position().partitions()).hasSize(COUNT);
            }
            Position stored = checkpoints.get(checkpoints.size() - 1);
            Map<Integer, Long> ends = new HashMap<>();
            stored.partitions().forEach((partition, it) -> ends.put(partition, it.sequence()));
            for (int i = 0; i < COUNT; i++) {
                assertThat(ends).containsEntry(i, store.partition(i).size() - 1L);
            }
            try (Subscription subscription =
                    client.subscribe(Source.all())
                            .unordered()
                            .after(stored)
                            .start(event -> afterwards.add(event.dataText()))) {
                append(50, "2");
                await().until(() -> afterwards.size() >= 50);
                assertThat(afterwards).hasSize(50).containsOnly("2");
                assertThat(subscription.done()).isNotDone();
            }
        }

        @Test
        void canBeClosedByAnyThread() throws Exception {
            append(50, "1");
            Subscription subscription = client.subscribe(Source.all()).unordered().start(handler);
            awaitCaughtUp();
            subscription.close();
            subscription.done().get(10, TimeUnit.SECONDS);
        }

        @Test
        void endsWithTheClient() throws Exception {
            append(50, "1");
            Subscription subscription = client.subscribe(Source.all()).unordered().start(handler);
            awaitCaughtUp();
            client.close();
            await().until(subscription.done()::isDone);
        }
    }

    @Nested
    class ASinglePartition {
        /// {@return a stream of partition 0, which the first server does not have}
        private String streamOfPartitionZero() {
            return IntStream.range(0, 100)
                    .mapToObj(i -> "e" + i)
                    .filter(it -> InMemoryEventStore.partitionOf(it) == 0)
                    .findFirst()
                    .orElseThrow();
        }

        @Test
        void isReadFromANodeWithAReplica() {
            String stream = streamOfPartitionZero();
            for (int i = 0; i < 10; i++) {
                client.append(stream).event("T", Integer.toString(i)).send();
            }
            for (int i = 0; i < 3; i++) {
                assertThat(client.read(Source.stream(stream)).stream()).hasSize(10);
                assertThat(client.read(Source.stream(stream)).linearizable().stream()).hasSize(10);
                assertThat(client.read(Source.partition(0)).stream()).hasSize(10);
            }
            assertThat(servers.get(0).notReplicaErrors()).isLessThanOrEqualTo(3);
        }

        @Test
        void hasSubscriptionsThatMoveToAnotherReplica() {
            String stream = streamOfPartitionZero();
            client.append(stream).event("T", "0").send();
            try (Subscription subscription =
                    client.subscribe(Source.stream(stream)).start(it -> seen.add(place(it)))) {
                await().until(() -> seen.size() == 1);
                for (int i = 1; i < COUNT - 1; i++) {
                    servers.get(i).stop();
                    client.append(stream).event("T", Integer.toString(i)).send();
                }
                await().until(() -> seen.size() == COUNT - 1);
                assertThat(seen).doesNotHaveDuplicates();
                assertThat(subscription.done()).isNotDone();
            }
        }

        @Test
        void isListedEvenIfTheNodeHasNoReplica() {
            assertThat(client.lineage().partitions()).containsExactly(0, 1, 2, 3);
        }

        @Test
        void hasEventsThatAreFoundByIdAlone() {
            List<UUID> ids = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                ids.add(client.append("s" + i).event("T", "1").send().eventIds().get(0));
            }
            for (int i = 0; i < 40; i++) {
                assertThat(client.get(ids.get(i))).map(RecordedEvent::stream).contains("s" + i);
                assertThat(client.get(ids.get(i), "s" + i)).isPresent();
            }
            assertThat(client.get(EventIds.next())).isEmpty();
            assertThat(client.get(EventIds.next(), streamOfPartitionZero())).isEmpty();
            servers.get(1).stop();
            servers.get(2).stop();
            for (int i = 0; i < 40; i++) {
                assertThat(client.get(ids.get(i))).map(RecordedEvent::stream).contains("s" + i);
            }
            assertThat(client.get(EventIds.next())).isEmpty();
        }

        @Test
        void isSearchedByANodeThatReachesIt() {
            UUID id =
                    client.append(streamOfPartitionZero()).event("T", "1").send().eventIds().get(0);
            servers.get(0).cutOff();

            try (RidgelineClient reader = RidgelineClient.connect(servers.get(0).address())) {
                assertThat(reader.get(id)).isPresent();
            }
        }

        @Test
        void isNotAssumedToLackAnEventWhileItCannotBeRead() {
            append(60, "1");
            servers.forEach(FakeServer::cutOff);

            try (RidgelineClient hasty = impatient()) {
                assertThatThrownBy(() -> hasty.get(EventIds.next()))
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContaining("not here");
            }
        }
    }
}

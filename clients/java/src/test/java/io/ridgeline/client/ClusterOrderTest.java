package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static org.awaitility.Awaitility.await;

import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import io.ridgeline.client.internal.Feed;
import io.ridgeline.client.internal.Nodes;
import io.ridgeline.client.internal.OrdinalLayout;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Uses two servers with two partitions each, and ten events with the data 0 to 9 in ten streams.
class ClusterOrderTest {
    private static final List<Integer> ALL = IntStream.range(0, 10).boxed().toList();

    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer first = new FakeServer(store, "n1");
    private final FakeServer second = new FakeServer(store, "n2");
    private final List<FakeServer> servers = List.of(first, second);
    private final RidgelineClient client;
    private final List<AppendResult> results = new ArrayList<>();
    private final Recorder seen = new Recorder();

    private static final class Recorder implements EventHandler {
        final List<Integer> data = new CopyOnWriteArrayList<>();
        final List<String> checkpoints = new CopyOnWriteArrayList<>();
        final List<List<Integer>> stalls = new CopyOnWriteArrayList<>();

        @Override
        public void onEvent(RecordedEvent event) {
            data.add(Integer.valueOf(event.dataText()));
        }

        @Override
        public void onOpaqueCheckpoint(String checkpoint) {
            checkpoints.add(checkpoint);
        }

        @Override
        public void onStalled(List<Integer> partitions) {
            stalls.add(partitions);
        }
    }

    ClusterOrderTest() {
        FakeServer.cluster(servers, List.of(Set.of(0, 1), Set.of(2, 3)));
        client = RidgelineClient.connect(first.address());
        ALL.forEach(this::append);
    }

    @AfterEach
    void close() {
        client.close();
        servers.forEach(FakeServer::close);
    }

    private void append(int number) {
        results.add(client.append("s" + number).event("T" + number % 2, "" + number).send());
    }

    private long ordinal(int number) {
        return results.get(number).lastOrdinal();
    }

    private List<Integer> read(UnaryOperator<Read> how) {
        try (Stream<RecordedEvent> events = how.apply(client.read(Source.all())).stream()) {
            return events.map(it -> Integer.valueOf(it.dataText())).toList();
        }
    }

    private static void assertFails(ErrorCode code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RidgelineException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Nested
    class AnAppend {
        private long sentAfter(RidgelineClient writer, UnaryOperator<Append> how) {
            servers.forEach(server -> server.messages().clear());
            how.apply(writer.append("x").event("T", "0")).send();
            return servers.stream()
                    .flatMap(server -> server.messages().stream())
                    .findFirst()
                    .orElseThrow()
                    .getAppends(0)
                    .getAfterOrdinal();
        }

        @Test
        void hasTheOrdinalAndTimeOfItsLastEvent() {
            AppendResult result = client.append("x").event("T", "0").event("T", "1").send();
            RecordedEvent last = client.read(Source.stream("x")).backward().first().orElseThrow();
            assertThat(result.lastOrdinal()).isEqualTo(last.ordinal()).isGreaterThan(ordinal(9));
            assertThat(result.commitTime())
                    .isEqualTo(last.commitTime())
                    .contains(Instant.parse("2026-11-01T00:00:00.000320Z"));
        }

        @Test
        void followsTheLastWriteOrAHigherOrdinalThatItIsGiven() {
            assertThat(sentAfter(client, it -> it.after(5))).isEqualTo(ordinal(9));
            assertThat(sentAfter(client, it -> it.after(Long.MAX_VALUE).after(5)))
                    .isEqualTo(Long.MAX_VALUE);
            assertThat(sentAfter(client, it -> it))
                    .as("a given ordinal is not kept")
                    .isLessThan(Long.MAX_VALUE);
            assertThatIllegalArgumentException().isThrownBy(() -> client.append("x").after(-1));
        }

        @Test
        void followsTheEventsThatWereRead() {
            try (RidgelineClient other = RidgelineClient.connect(first.address())) {
                assertThat(other.read(Source.stream("s4")).first()).isPresent();
                assertThat(sentAfter(other, it -> it)).isEqualTo(ordinal(4));
                append(10);
                assertThat(other.get(results.get(10).eventIds().get(0), "s10")).isPresent();
                assertThat(sentAfter(other, it -> it)).isEqualTo(ordinal(10));
            }
        }

        @Test
        void acrossKeysGivesTheHighestOrdinalToAllParts() {
            AppendAcross across =
                    client.appendAcross(
                            client.append("x").event("T", "0"),
                            client.append("y").expect(Expect.noStream()));
            append(10);
            across.send();
            across.after(ordinal(10) + 5).send();
            assertThat(servers.stream().flatMap(server -> server.appendRequests().stream()))
                    .map(AppendRequest::getAfterOrdinal)
                    .containsExactlyInAnyOrder(
                            ordinal(10), ordinal(10), ordinal(10) + 5, ordinal(10) + 5);
        }

        @Test
        void ofMoreThan1024EventsContinuesInTheNextTick() {
            long time = InMemoryEventStore.NOW_ORDINAL;
            long last = time + (1 << 17) + 1;
            assertThat(
                            IntStream.of(0, 1_023, 1_024, 1_025)
                                    .mapToLong(place -> OrdinalLayout.ofEvent(last, 1_026, place)))
                    .containsExactly(time, time + 1_023, last - 1, last);
        }
    }

    @Nested
    class TheOrder {
        @Test
        void isByPartitionForEventsWithoutACommitTime() {
            byte[] bytes =
                    io.ridgeline.api.v1.RecordedEvent.newBuilder()
                            .setPartition(3)
                            .setSequence(7)
                            .build()
                            .toByteArray();
            RecordedEvent event = new RecordedEvent(bytes, 0, bytes.length);
            assertThat(event.ordinal()).isEqualTo((3L << 36) + 7);
            assertThat(event.commitTime()).isEmpty();
        }

        @Test
        void holdsForOtherSourcesAnyway() {
            assertThat(client.read(Source.stream("s4")).ordered().first()).isPresent();
            assertThatIllegalStateException()
                    .isThrownBy(() -> client.read(Source.stream("s4")).afterOrdinal(0));
        }
    }

    @Nested
    class ARead {

        @Test
        void isMergedByOneNodeWithoutAskingForTheOrder() {
            assertThat(read(it -> it)).isEqualTo(ALL);
            assertThat(first.readAlls()).containsExactly(List.of());
        }

        @Test
        void startsAtAnOrdinalOrATimeInBothDirections() {
            Instant time = results.get(7).commitTime().orElseThrow();
            assertThat(read(it -> it.afterOrdinal(ordinal(7)))).containsExactly(8, 9);
            assertThat(read(it -> it.afterOrdinal(ordinal(2)).backward())).containsExactly(1, 0);
            assertThat(read(it -> it.fromTime(time))).containsExactly(7, 8, 9);
            assertThat(read(it -> it.backward().fromTime(time).type("T1")))
                    .containsExactly(7, 5, 3, 1);
        }

        @Test
        void resumesAfterEachLostConnection() {
            servers.forEach(server -> server.breakReadsAfter(1));
            assertThat(read(Read::ordered)).isEqualTo(ALL);
            assertThat(read(it -> it.backward().limit(7))).containsExactly(9, 8, 7, 6, 5, 4, 3);
        }

        @Test
        void hasACheckpointAfterEachEventThatWorksInBothDirections() {
            for (boolean backward : List.of(false, true)) {
                Read read = client.read(Source.all()).ordered();
                try (EventIterator events = (backward ? read.backward() : read).iterator()) {
                    while (events.hasNext()) {
                        int split = Integer.parseInt(events.next().dataText()) + (backward ? 0 : 1);
                        String checkpoint = events.checkpoint();
                        assertThat(read(it -> it.fromCheckpoint(checkpoint)))
                                .isEqualTo(ALL.subList(split, 10));
                        assertThat(read(it -> it.fromCheckpoint(checkpoint).backward()))
                                .isEqualTo(ALL.subList(0, split).reversed());
                    }
                    assertThat(events.checkpoint()).doesNotContain(".");
                }
            }
        }

        @Test
        void hasAPositionOnlyIfItBeganAtOne() {
            EventIterator head = client.read(Source.all()).ordered().limit(4).iterator();
            head.forEachRemaining(event -> {});
            assertThat(read(it -> it.ordered().after(head.position())))
                    .isEqualTo(ALL.subList(4, 10));
            try (EventIterator tail =
                    client.read(Source.all()).afterOrdinal(ordinal(4)).iterator()) {
                assertThatIllegalStateException().isThrownBy(tail::position);
            }
        }

        @Test
        void goesBackwardWithoutAQuorumIfItIsLocal() {
            servers.forEach(server -> server.stall(List.of(2)));
            servers.forEach(server -> server.breakReadsAfter(1));
            assertThat(read(it -> it.backward().local())).isEqualTo(ALL.reversed());
            assertThat(read(it -> it.backward().local().afterOrdinal(ordinal(5)).limit(1)))
                    .containsExactly(4);
        }

        @Test
        void givesUpOnAPartitionWithoutAQuorum() {
            servers.forEach(server -> server.stall(List.of(2)));
            try (RidgelineClient hasty =
                    RidgelineClient.builder()
                            .servers(first.address())
                            .readTimeout(Duration.ofSeconds(2))
                            .build()) {
                // Connecting must not count towards the short timeout.
                hasty.lineage();
                assertFails(
                        ErrorCode.QUORUM_UNAVAILABLE,
                        () -> hasty.read(Source.all()).ordered().first());
            }
        }
    }

    @Nested
    class ASubscription {

        @Test
        void resumesAtAnotherNodeWhereItsEndWas() {
            try (Subscription running =
                    client.subscribe(Source.all()).ordered().fromEnd().start(seen)) {
                assertThat(running.checkpoint()).isEqualTo("c" + ordinal(9));
                first.stop();
                IntStream.range(10, 15).forEach(ClusterOrderTest.this::append);
                await().until(() -> seen.checkpoints.contains("c" + ordinal(14)));
                assertThat(seen.data).containsExactly(10, 11, 12, 13, 14);
                assertThat(seen.checkpoints).doesNotHaveDuplicates();
            }
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void learnsOfOtherNodesAlthoughItsOwnServesEverything(boolean ordered) {
            try (RidgelineClient reader = RidgelineClient.connect(first.address())) {
                SubscriptionBuilder builder = reader.subscribe(Source.all());
                try (Subscription subscription =
                        (ordered ? builder.ordered() : builder).start(seen)) {
                    // No server can tell when its answer has reached this client.
                    Nodes known =
                            assertThat(reader).extracting("nodes", type(Nodes.class)).actual();
                    await().until(() -> seen.data.size() == 10 && known.all().size() == 2);
                    first.stop();
                    append(10);
                    await().untilAsserted(() -> {
                        assertThat(subscription.done()).isNotDone();
                        assertThat(seen.data).hasSize(11);
                    });
                }
            }
        }

        @Test
        void endsWithTheCheckpointOfItsLimit() {
            Subscription limited =
                    client.subscribe(Source.all())
                            .fromCheckpoint("")
                            .limit(4)
                            .start(Upcasters.builder().build().before(seen));
            limited.done().join();
            assertThat(seen.checkpoints.getLast()).isEqualTo(limited.checkpoint());
            client.subscribe(Source.all())
                    .fromCheckpoint(limited.checkpoint())
                    .limit(6)
                    .start(seen)
                    .done()
                    .join();
            assertThat(seen.data).isEqualTo(ALL);
        }

        @Test
        void reportsAStallAndItsEnd() {
            first.stall(List.of(2));
            try (Subscription _ =
                    client.subscribe(Source.all()).afterOrdinal(ordinal(8)).start(seen)) {
                await().until(() -> !seen.stalls.isEmpty());
                first.stall(List.of());
                append(10);
                await().until(() -> seen.data.equals(List.of(9, 10)));
                assertThat(seen.stalls).containsExactly(List.of(2), List.of());
            }
        }

        @Test
        void leavesANodeThatStaysStalled() {
            List<String> calls = new ArrayList<>();
            Feed feed =
                    new Feed() {
                        @Override
                        public byte @Nullable [] next() {
                            return null;
                        }

                        @Override
                        public void changeNode() {
                            calls.add("changeNode");
                        }

                        @Override
                        public void close() {}
                    };
            StallReports reports = new StallReports(feed, seen);
            reports.onHeartbeat(List.of(2), 0);
            reports.onHeartbeat(List.of(2), Duration.ofSeconds(9).toNanos());
            assertThat(calls).isEmpty();
            reports.onHeartbeat(List.of(2), Duration.ofSeconds(10).toNanos());
            reports.onHeartbeat(List.of(), Duration.ofSeconds(11).toNanos());
            assertThat(calls).containsExactly("changeNode");
            assertThat(seen.stalls).containsExactly(List.of(2));
        }
    }
}

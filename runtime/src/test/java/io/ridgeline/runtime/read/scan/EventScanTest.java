package io.ridgeline.runtime.read.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.TestConfig;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.log.FakeReplica;
import io.ridgeline.runtime.read.log.FakeReplica.Fault;
import io.ridgeline.runtime.read.log.RemovalCounter;
import io.ridgeline.runtime.read.merge.MergeBuffers;
import io.ridgeline.runtime.read.merge.MergeContext;
import io.ridgeline.runtime.read.merge.MergeStops;
import io.ridgeline.runtime.read.merge.PageReadAhead;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.runtime.read.scan.ScanRequest.Source;
import io.ridgeline.runtime.read.scan.ScanRequest.Start;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.remote.RemoteNodes;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.time.NodeTime;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.storage.Direction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Every kind of scan gives all its events or an error, if its replica is rebuilt or recovered
/// between two pages. `ScanContractTest` of the server does the same for splits, trims and
/// erasures.
class EventScanTest {
    private static final ScanRequest.End NOW =
            new ScanRequest.End(false, "", Position.getDefaultInstance());

    static Stream<ScanRequest> requests() {
        List<ScanRequest> requests = new ArrayList<>();
        for (Source source :
                List.of(
                        new Source.OfStream(FakeReplica.STREAM),
                        new Source.OfKey("s", Query.ALL),
                        new Source.OfPartition(0),
                        new Source.Merged(List.of(), OrderStart.getDefaultInstance(), false))) {
            for (Filter filter :
                    List.of(
                            Filter.getDefaultInstance(),
                            Filter.newBuilder().addTypes("T").build())) {
                Supplier<EventFilter> compiled = () -> EventFilter.of(filter);
                requests.add(ScanRequest.endless(source, new Start.At(0), compiled));
                requests.add(
                        new ScanRequest(
                                source,
                                new Start.At(0),
                                Direction.FORWARD,
                                compiled,
                                Long.MAX_VALUE,
                                NOW));
                if (!(source instanceof Source.OfKey)) {
                    requests.add(
                            new ScanRequest(
                                    source,
                                    new Start.At(Long.MAX_VALUE),
                                    Direction.BACKWARD,
                                    compiled,
                                    Long.MAX_VALUE,
                                    NOW));
                }
            }
        }
        return requests.stream();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void noScanEndsEarlyAfterAFault(ScanRequest request) {
        for (Fault fault : Fault.values()) {
            Reader reader = new Reader(request);
            fault.strike(reader.replica);

            if (request.end() == null && fault.isReadableAfterwards()) {
                // A subscription follows the new log, and waits for the rest of it.
                reader.readRest();
                reader.replica.fill(0, FakeReplica.EVENTS);
                assertThat(reader.readRest()).as("%s", fault).isEqualTo(all(request));
            } else {
                assertThatThrownBy(reader::readRest, "%s", fault)
                        .isInstanceOfSatisfying(
                                RefusedException.class,
                                e -> assertThat(e.refusal().code()).isEqualTo(ErrorCode.NOT_READY));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("requests")
    void everyScanContinuesInALogThatWasRebuilt(ScanRequest request) {
        Reader reader = new Reader(request);
        reader.replica.delete();
        reader.replica.fill(0, FakeReplica.EVENTS);

        assertThat(reader.readRest()).isEqualTo(all(request));
    }

    @Test
    void aPositionStaysInTheHistoryInWhichItWasRead() {
        Reader reader = new Reader(requests().findFirst().orElseThrow());
        Fault.RECOVERED.strike(reader.replica);

        assertThat(reader.scan.reportPosition())
                .containsExactly(PartitionPosition.getDefaultInstance());
    }

    @ParameterizedTest
    @EnumSource(Direction.class)
    void aMergeThatContinuesAnotherDoesNotSearchTheLog(Direction direction) {
        FakeReplica replica = new FakeReplica();
        replica.fill(0, 100_000);
        MergeStops stops = new MergeStops();
        int step = direction == Direction.FORWARD ? 1 : -1;
        long next = 50_000;
        List<Integer> reads = new ArrayList<>();
        for (int page = 0; page < 3; page++) {
            OrderStart start =
                    OrderStart.newBuilder()
                            .setOrdinal(FakeReplica.event(next - step).ordinal())
                            .build();
            ScanRequest request =
                    new ScanRequest(
                            new Source.Merged(List.of(), start, false),
                            new Start.At(direction == Direction.FORWARD ? 0 : Long.MAX_VALUE),
                            direction,
                            () -> EventFilter.of(Filter.getDefaultInstance()),
                            2,
                            NOW);
            List<Long> sequences = new ArrayList<>();
            int before = replica.reads();
            try (EventScan scan =
                    begin(
                            replica,
                            stops,
                            request,
                            event -> sequences.add(event.content().sequence()))) {
                scan.step(1);
            }
            reads.add(replica.reads() - before);

            assertThat(sequences).containsExactly(next, next + step);
            next += 2L * step;
        }

        assertThat(reads.getFirst()).isGreaterThan(20);
        assertThat(reads.subList(1, 3)).allMatch(count -> count <= 8);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMergeReadsItsPageAgainAfterARemoval(boolean isCounted) {
        FakeReplica replica = new FakeReplica();
        replica.pageEntries = FakeReplica.EVENTS;
        List<Long> sequences = new ArrayList<>();
        ScanRequest request =
                ScanRequest.endless(
                        new Source.Merged(List.of(), OrderStart.getDefaultInstance(), false),
                        new Start.At(0),
                        () -> EventFilter.of(Filter.getDefaultInstance()));
        RemovalCounter removals = new RemovalCounter();
        if (isCounted) {
            removals.want();
        }
        try (EventScan scan =
                begin(
                        replica,
                        new MergeStops(),
                        removals,
                        request,
                        event -> !sequences.add(event.content().sequence()))) {
            scan.step(1);
            replica.firstVersion = 5;
            if (isCounted) {
                removals.add(FakeReplica.STREAM);
            } else {
                assertThat(removals.areWanted()).as("after a single step").isFalse();
            }
            scan.step(1);
        }

        assertThat(sequences).containsExactly(0L, 5L);
    }

    private static List<Long> all(ScanRequest request) {
        List<Long> all = LongStream.range(0, FakeReplica.EVENTS).boxed().toList();
        return request.direction() == Direction.FORWARD ? all : all.reversed();
    }

    private static EventScan begin(
            FakeReplica replica, MergeStops stops, ScanRequest request, ScanSink sink) {
        return begin(replica, stops, new RemovalCounter(), request, sink);
    }

    private static EventScan begin(
            FakeReplica replica,
            MergeStops stops,
            RemovalCounter removals,
            ScanRequest request,
            ScanSink sink) {
        PartitionTable table =
                new PartitionTable(
                        QuietLoop.CLUSTER, List.of(replica.partition), _ -> replica.partition.id());
        NodeContext node = QuietLoop.context(table);
        MergeContext merges =
                new MergeContext(
                        new LocalPartitions(node),
                        NodeTime.of(new NodeId("a"), WallClock.SYSTEM, new NodeThreads()),
                        new MergeBuffers(new MemoryShare(1 << 20)),
                        new PageReadAhead(Runnable::run),
                        stops,
                        removals,
                        1);
        ReadIndexes indexes =
                new ReadIndexes(
                        new RemoteNodes(TestConfig.faultTolerance(Map.of())),
                        ReadIndexes::submit,
                        node.addresses(),
                        Duration.ZERO);
        ScanContext context =
                new ScanContext(
                        merges,
                        indexes,
                        new RemovalSummaries(),
                        CallAccess.UNLIMITED,
                        System.nanoTime(),
                        () -> {},
                        null);
        return Objects.requireNonNull(new PendingScan(request, context).tryBegin(sink));
    }

    /// A scan that has delivered its first event.
    private static final class Reader {
        final FakeReplica replica = new FakeReplica();
        final List<Long> sequences = new ArrayList<>();
        final EventScan scan;

        Reader(ScanRequest request) {
            scan =
                    begin(
                            replica,
                            new MergeStops(),
                            request,
                            event -> !sequences.add(event.content().sequence()));
            assertThat(scan.step(1)).isEqualTo(LogMerge.Pause.YIELDED);
            assertThat(sequences).hasSize(1);
        }

        List<Long> readRest() {
            LogMerge.Pause pause = LogMerge.Pause.YIELDED;
            while (pause == LogMerge.Pause.YIELDED) {
                pause = scan.step(1);
            }
            return sequences;
        }
    }
}

package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.SplitPartition;
import io.ridgeline.api.v1.Trim;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.scan.EventScan;
import io.ridgeline.runtime.read.scan.PendingScan;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.read.scan.ScanRequest.Source;
import io.ridgeline.runtime.read.scan.ScanRequest.Start;
import io.ridgeline.runtime.read.scan.ScanSink;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Scans of every source, forward, backward and without an end, whose stream is split, trimmed or
/// erased between two pages. `EventScanTest` of the runtime does the same for rebuilds and
/// recoveries.
///
/// Runs on the node of the schema tests, since the tests of the default node expect no gaps.
@QuarkusTest
@TestProfile(SchemaApiTest.Enforcing.class)
class ScanContractTest {
    private static final int EVENTS = 30;
    private static final String DATA = "\"" + "x".repeat(3_000) + "\"";

    private final String stream = "scan" + UUID.randomUUID();
    private final ManagedChannel channel = TestNode.channel();
    private final List<Reader> readers = new ArrayList<>();
    private int partition;

    @Inject Node node;

    @BeforeEach
    void readTheFirstEvent() {
        await().until(() -> node.features().context().hasPartitions());
        for (int i = 0; i < EVENTS; i++) {
            partition = append();
        }
        Supplier<EventFilter> filter =
                () -> EventFilter.of(Filter.newBuilder().addStreamPrefixes(stream).build());
        ScanRequest.End now = new ScanRequest.End(true, "", Position.getDefaultInstance());
        for (Source source :
                List.of(
                        new Source.OfStream(new StreamKey(stream, stream)),
                        new Source.OfKey(stream, Query.ALL),
                        new Source.OfPartition(partition),
                        new Source.Merged(
                                List.of(partition), OrderStart.getDefaultInstance(), false),
                        new Source.Merged(List.of(), OrderStart.getDefaultInstance(), false),
                        new Source.Merged(List.of(), OrderStart.getDefaultInstance(), true))) {
            readers.add(new Reader(ScanRequest.endless(source, new Start.At(0), filter)));
            readers.add(
                    new Reader(
                            new ScanRequest(
                                    source,
                                    new Start.At(0),
                                    Direction.FORWARD,
                                    filter,
                                    Long.MAX_VALUE,
                                    now)));
            if (!(source instanceof Source.OfKey)) {
                readers.add(
                        new Reader(
                                new ScanRequest(
                                        source,
                                        new Start.At(Long.MAX_VALUE),
                                        Direction.BACKWARD,
                                        filter,
                                        Long.MAX_VALUE,
                                        now)));
            }
        }
    }

    @AfterEach
    void close() {
        readers.forEach(reader -> reader.scan.close());
        channel.shutdownNow();
    }

    private int append() {
        return EventStoreGrpc.newBlockingStub(channel)
                .append(Requests.append(Requests.event(stream, UUID.randomUUID(), DATA)))
                .getPosition()
                .getPartition();
    }

    private void split() {
        await().ignoreExceptions()
                .untilAsserted(() ->
                        AdminGrpc.newBlockingStub(channel)
                                .changeLayout(
                                        ChangeLayoutRequest.newBuilder()
                                                .setSplitPartition(
                                                        SplitPartition.newBuilder()
                                                                .setPartition(partition))
                                                .build()));
        await().until(() ->
                node.features().context().partitions().ofKey(stream).id().value() != partition);
        await().ignoreExceptions().until(() -> append() != partition);
    }

    private void trim(long lastVersion) {
        EventStoreGrpc.newBlockingStub(channel)
                .append(
                        AppendRequest.newBuilder()
                                .setTrim(
                                        Trim.newBuilder()
                                                .setId(Requests.bytes(UUID.randomUUID()))
                                                .setStream(stream)
                                                .setUpToVersion(lastVersion))
                                .build());
    }

    @Test
    void aSplitLosesNothingAndOnlyScansWithoutAnEndGoOnInTheChild() {
        split();

        for (Reader reader : readers) {
            boolean isNamed =
                    reader.request.source() instanceof Source.OfPartition
                            || (reader.request.source() instanceof Source.Merged merged
                                    && !merged.partitions().isEmpty());
            boolean goesOn = reader.isEndless() && !isNamed;
            reader.readUpTo(goesOn ? EVENTS : EVENTS - 1);
            assertThat(reader.versions())
                    .as("%s", reader.request)
                    .isEqualTo(versions(0, goesOn ? EVENTS + 1 : EVENTS));
            if (reader.isEndless()) {
                assertThat(reader.scan.isDone()).as("%s", reader.request).isEqualTo(isNamed);
            }
        }
    }

    /// The trims of a parent follow its end, so they are the first pages of a backward read.
    @Test
    void aBackwardReadOfAParentPassesItsLaterTrims() {
        split();
        trim(3);
        Partition parent = node.features().reads().partitions().partition(partition);
        await().until(() ->
                parent.published().lastSequence() > parent.published().lastVisibleSequence());
        trim(4);
        await().until(() ->
                parent.published().lastSequence() > parent.published().lastVisibleSequence() + 1);

        Reader reader =
                new Reader(
                        ScanRequest.of(
                                ReadPartitionRequest.newBuilder()
                                        .setPartition(partition)
                                        .setDirection(io.ridgeline.api.v1.Direction.BACKWARD)
                                        .build()));
        assertThat(reader.versions()).containsExactly(EVENTS - 1L);
    }

    /// A read that ends at an index sees only the trims up to it. An ordered, forward read ends at
    /// a time.
    @Test
    void aTrimTakesNoOtherEvents() {
        trim(19);

        for (Reader reader : readers) {
            reader.readUpTo(EVENTS - 1);
            if (reader.isEndless()
                    || (reader.request.source() instanceof Source.Merged merged
                            && merged.isOrdered()
                            && reader.request.direction() == Direction.FORWARD)) {
                assertThat(reader.versions())
                        .as("%s", reader.request)
                        .isSorted()
                        .doesNotHaveDuplicates()
                        .doesNotContain(10L, 19L)
                        .containsAll(versions(20, EVENTS));
            } else {
                assertThat(reader.versions())
                        .as("%s", reader.request)
                        .isEqualTo(versions(0, EVENTS));
            }
        }
    }

    @Test
    void noPageAfterAnErasureHasItsContent() {
        ErasureGrpc.newBlockingStub(channel)
                .erase(EraseRequest.newBuilder().setStream(stream).build());

        for (Reader reader : readers) {
            reader.readUpTo(EVENTS - 1);
            assertThat(reader.versions()).as("%s", reader.request).isEqualTo(versions(0, EVENTS));
            assertThat(reader.delivered.subList(5, EVENTS))
                    .as("%s", reader.request)
                    .map(Delivered::type)
                    .containsOnly("$skipped");
        }
    }

    private static List<Long> versions(long first, long end) {
        return LongStream.range(first, end).boxed().toList();
    }

    private record Delivered(long version, String type) {}

    /// A scan that has delivered its first event.
    private final class Reader {
        final ScanRequest request;
        final List<Delivered> delivered = new ArrayList<>();
        final EventScan scan;

        Reader(ScanRequest request) {
            this.request = request;
            ReadService reads = node.features().reads();
            PendingScan pending =
                    new PendingScan(
                            request,
                            reads.context(
                                    reads.scope(),
                                    CallAccess.UNLIMITED,
                                    Long.MAX_VALUE,
                                    () -> {},
                                    null));
            ScanSink sink =
                    event ->
                            delivered.add(
                                            new Delivered(
                                                    event.content().version(),
                                                    event.content().type()))
                                    && delivered.size() > 1;
            scan =
                    soon().until(
                                    () -> Optional.ofNullable(pending.tryBegin(sink)),
                                    Optional::isPresent)
                            .orElseThrow();
            soon().until(() -> {
                scan.step(1);
                return !delivered.isEmpty();
            });
        }

        boolean isEndless() {
            return request.end() == null;
        }

        /// Reads to the end, or else until a version has come.
        void readUpTo(long version) {
            soon().until(() -> {
                LogMerge.Pause pause = scan.step(1);
                while (pause == LogMerge.Pause.YIELDED) {
                    pause = scan.step(1);
                }
                return isEndless() ? versions().contains(version) : pause == LogMerge.Pause.DRAINED;
            });
        }

        /// {@return the versions, ascending if they came in the direction of the scan}
        List<Long> versions() {
            List<Long> versions = delivered.stream().map(Delivered::version).toList();
            return request.direction() == Direction.FORWARD ? versions : versions.reversed();
        }

        private static ConditionFactory soon() {
            return await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(2))
                    .atMost(Duration.ofSeconds(30));
        }
    }
}

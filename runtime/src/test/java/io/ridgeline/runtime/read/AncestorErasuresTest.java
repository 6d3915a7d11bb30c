package io.ridgeline.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.TestConfig;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.log.FakeReplica;
import io.ridgeline.runtime.read.log.RemovalCounter;
import io.ridgeline.runtime.read.merge.MergeBuffers;
import io.ridgeline.runtime.read.merge.MergeContext;
import io.ridgeline.runtime.read.merge.MergeStops;
import io.ridgeline.runtime.read.merge.PageReadAhead;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.runtime.read.scan.PendingScan;
import io.ridgeline.runtime.read.scan.RemovalSummaries;
import io.ridgeline.runtime.read.scan.ScanContext;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.remote.RemoteNodes;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.time.NodeTime;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Linearizable reads after a split, on a node whose replica of the parent never catches up. The
/// child's storage knows only keys, so each of its events may be the notice of an erasure.
class AncestorErasuresTest {
    private final Partition parent = new FakeReplica().partition;
    private final FakeReplica childLog = new FakeReplica();
    private final Partition child = QuietLoop.childOf(parent, new PartitionId(1), childLog);
    private final List<Partition> asked = new ArrayList<>();

    private ScanContext context(int eventsInChild) {
        childLog.fill(0, eventsInChild);
        QuietLoop.publish(child, 0, eventsInChild);
        NodeContext node =
                QuietLoop.context(
                        new PartitionTable(
                                QuietLoop.CLUSTER, List.of(parent, child), _ -> parent.id()));
        ReadIndexes indexes =
                new ReadIndexes(
                        new RemoteNodes(TestConfig.faultTolerance(Map.of())),
                        (partition, request) -> {
                            asked.add(partition);
                            if (partition.equals(child)) {
                                request.answer(
                                        new ReadIndexResult.Ready(
                                                child.id(),
                                                0,
                                                child.published().watermark(),
                                                eventsInChild - 1));
                            }
                        },
                        node.addresses(),
                        Duration.ZERO);
        // Without retries, the engine is asked on the calling thread.
        indexes.stop();
        MergeContext merges =
                new MergeContext(
                        new LocalPartitions(node),
                        NodeTime.of(new NodeId("a"), WallClock.SYSTEM, new NodeThreads()),
                        new MergeBuffers(new MemoryShare(1 << 20)),
                        new PageReadAhead(Runnable::run),
                        new MergeStops(),
                        new RemovalCounter(),
                        1);
        return new ScanContext(
                merges,
                indexes,
                new RemovalSummaries(),
                CallAccess.UNLIMITED,
                System.nanoTime(),
                () -> {},
                null);
    }

    private PendingScan readOfKey(String key, int eventsInChild) {
        return new PendingScan(
                ScanRequest.of(
                        ReadQueryRequest.newBuilder()
                                .setPartitionKey(key)
                                .setConsistency(Consistency.LINEARIZABLE)
                                .build()),
                context(eventsInChild));
    }

    @Test
    void aReadOfAKeyWaitsForTheParent() {
        assertThat(readOfKey("s", 1).tryBegin(_ -> true)).isNull();
        assertThat(asked).containsExactly(child, parent);
    }

    @Test
    void aLookupByIdWaitsForTheParent() {
        GetEventRequest request =
                GetEventRequest.newBuilder()
                        .setPartitionKey("s")
                        .setId(ByteString.copyFrom(new byte[16]))
                        .setConsistency(Consistency.LINEARIZABLE)
                        .build();

        assertThat(new EventLookupReading(request, context(1)).step(new NoOutput()))
                .isEqualTo(Reading.Step.WAIT);
        assertThat(asked).containsExactly(child, parent);
    }

    @Test
    void withoutANoticeTheParentIsNotAsked() {
        assertThat(readOfKey("s", 0).tryBegin(_ -> true)).isNotNull();
        assertThat(asked).containsExactly(child);
    }

    @Test
    void norForTheNoticeOfAnotherKey() {
        assertThat(readOfKey("other", 1).tryBegin(_ -> true)).isNotNull();
        assertThat(asked).containsExactly(child);
    }

    private static final class NoOutput implements ReadOutput<Object> {
        @Override
        public int pageBytes() {
            return 1;
        }

        @Override
        public boolean accept(StoredEvent event) {
            throw new AssertionError("unexpected event");
        }

        @Override
        public boolean hasOpenPage() {
            return false;
        }

        @Override
        public void send(Object notice) {
            throw new AssertionError("unexpected notice");
        }
    }
}

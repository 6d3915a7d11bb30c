package io.ridgeline.runtime.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.TracerProvider;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.lineage.SlotSet;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.time.NodeTime;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.runtime.trace.PhaseTimes;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.spi.transport.MessageHandler;
import io.ridgeline.spi.transport.Transport;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A shard loop without partitions, connections or listeners, for tests. Its node is `a`.
public final class QuietLoop {
    /// The id of its cluster.
    public static final UUID CLUSTER = new UUID(1, 2);

    private QuietLoop() {}

    /// {@return a loop that is not started yet}
    ///
    /// @param elsewhere the partitions that only other nodes have
    public static ShardLoop of(SortedMap<PartitionId, List<NodeId>> elsewhere) {
        return of(elsewhere, new NoLog());
    }

    static ShardLoop of(SortedMap<PartitionId, List<NodeId>> replicas, LogBucket log) {
        return of(replicas, log, ShardLoop.Timing.SYSTEM);
    }

    static ShardLoop of(
            SortedMap<PartitionId, List<NodeId>> replicas, LogBucket log, ShardLoop.Timing timing) {
        NodeTime time = NodeTime.of(new NodeId("a"), WallClock.SYSTEM, new NodeThreads());
        return new ShardLoop(
                0,
                log,
                new Silence(),
                new MemoryShare(1 << 20),
                new Deafness(),
                time,
                timing,
                ports ->
                        new Shard(
                                settings(replicas),
                                log,
                                ports,
                                new SplittableRandom(1),
                                time.clock(),
                                0));
    }

    /// {@return a partition of a quiet loop}
    public static Partition partition(PartitionId id) {
        return new Partition(id, of(new TreeMap<>()), List.of(), null);
    }

    /// {@return a partition of a quiet loop with a replica on this node, whose log is never read}
    public static Partition localPartition(PartitionId id, ShardLoop loop, List<NodeId> replicas) {
        return new Partition(id, loop, replicas, new UnusedReader());
    }

    /// {@return a partition of a quiet loop whose replica on this node has a log}
    public static Partition withLog(PartitionId id, LogReader reader) {
        return new Partition(id, of(new TreeMap<>()), List.of(new NodeId("a")), reader);
    }

    /// {@return a child that has begun with all slots of its parent, which has then ended}
    public static Partition childOf(Partition parent, PartitionId id, LogReader reader) {
        PartitionView state = parent.published();
        parent.publish(
                view(
                        state.history(),
                        state.watermark().index(),
                        new PartitionEnd(state.watermark(), state.lastSequence(), List.of(id))));
        Partition child = Partition.childOf(List.of(parent), id, SlotSet.of(_ -> true));
        child.onOpened(reader);
        child.onBegun();
        return child;
    }

    /// Publishes the state of a partition, like its shard.
    public static void publish(Partition partition, PartitionView state) {
        partition.publish(state);
    }

    /// Publishes a readable state, in which each entry has one event.
    public static void publish(Partition partition, int history, long lastIndex) {
        partition.publish(view(history, lastIndex, null));
    }

    private static PartitionView view(int history, long lastIndex, @Nullable PartitionEnd end) {
        return new PartitionView(
                null,
                1,
                history,
                new LogPosition(lastIndex, 1),
                lastIndex - 1,
                Role.FOLLOWING,
                true,
                SkippedEvents.NONE,
                List.of(),
                QuorumInUse.UNKNOWN,
                null,
                end,
                0);
    }

    /// Announces that the log of a partition is about to be deleted, like its shard.
    public static void announceDeletion(Partition partition) {
        partition.onDeleting();
    }

    private static ShardSettings settings(SortedMap<PartitionId, List<NodeId>> replicas) {
        return new ShardSettings(
                new Incarnation(new NodeId("a"), 1),
                0,
                CLUSTER,
                replicas,
                n -> new Quorum(n, n / 2 + 1, n / 2 + 1),
                AdaptationPolicy.OFF,
                Limits.DEFAULT,
                Timings.DEFAULT,
                Protocol.VERSIONS,
                false);
    }

    /// Stops a loop, and asserts that it had no internal error.
    public static void stop(ShardLoop loop) throws InterruptedException {
        loop.stop(TimeUnit.SECONDS.toNanos(1));
        assertThat(loop.awaitEnd(TimeUnit.SECONDS.toNanos(10))).isTrue();
        assertThat(loop.failure()).isNull();
    }

    /// A log that fails the test if it is read.
    public static class UnusedReader implements LogReader {
        @Override
        public List<Entry> entries(long firstIndex, long lastIndex, int bytesMax) {
            throw new AssertionError("unexpected read");
        }

        @Override
        public List<Entry> transactions(
                long sequence, Direction direction, long lastIndex, int bytesMax) {
            throw new AssertionError("unexpected read");
        }

        @Override
        public List<Entry> stream(
                StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
            throw new AssertionError("unexpected read");
        }

        @Override
        public Optional<EventLocation> event(String partitionKey, UUID id, long lastIndex) {
            throw new AssertionError("unexpected read");
        }

        @Override
        public Optional<EventLocation> event(UUID id, long lastIndex) {
            throw new AssertionError("unexpected read");
        }
    }

    /// A log without partitions.
    static class NoLog implements LogBucket {
        @Override
        public boolean isDirty() {
            return false;
        }

        @Override
        public void sync() {}

        @Override
        public boolean maintain() {
            return false;
        }

        @Override
        public long clientBytesFree() {
            return Long.MAX_VALUE;
        }

        @Override
        public SortedSet<PartitionId> partitions() {
            return Collections.unmodifiableSortedSet(new TreeSet<>());
        }

        @Override
        public PartitionLog open(PartitionId partition) {
            throw new AssertionError("there are no partitions");
        }

        @Override
        public void remove(PartitionId partition) {}

        @Override
        public void close() {}
    }

    private static final class Silence implements Transport {
        @Override
        public void start(MessageHandler handler) {}

        @Override
        public boolean send(NodeId to, Lane lane, ByteBuffer message) {
            return false;
        }

        @Override
        public void flush() {}

        @Override
        public int messageBytesMax() {
            return 1 << 20;
        }

        @Override
        public void close() {}
    }

    private static final class Deafness implements ShardLoopListener {
        @Override
        public void onEvent(ShardLoop loop, EngineEvent event) {}

        @Override
        public void onTurn(ShardLoop loop, int appends, int bytes) {}

        @Override
        public void onAnswered(ShardLoop loop, int appends, PhaseTimes times) {}

        @Override
        public Tracer tracer() {
            return TracerProvider.noop().get("");
        }

        @Override
        public void onSynced(ShardLoop loop, long nanos) {}

        @Override
        public void onLoopFailed(ShardLoop loop, Throwable failure) {}
    }

    /// {@return the context of node `a` with some partitions}
    public static NodeContext context(PartitionTable partitions) {
        return new NodeContext(
                new NodeId("a"),
                WallClock.SYSTEM,
                new NodeThreads(),
                () -> partitions,
                new Addresses(node -> node + ".example.org:8080"));
    }
}

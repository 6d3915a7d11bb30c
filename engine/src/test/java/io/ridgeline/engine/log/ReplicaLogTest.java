package io.ridgeline.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.MemoryBucket;
import io.ridgeline.engine.MemoryLog;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.Samples;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.HybridClock;
import io.ridgeline.engine.context.NodeClock;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.Placement;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.transport.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The log keeps its members and its own standing among them, which must follow every change.
class ReplicaLogTest {
    private static final PartitionId P = new PartitionId(1);
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    private final MemoryBucket bucket = new MemoryBucket(1);
    private final NodeA node = new NodeA();
    private final ReplicaLog log =
            new ReplicaLog(node, new Placement(List.of(A), true), bucket.open(P));
    private final Member self = new Member(A, log.storageId());
    private final Member other = new Member(B, new UUID(0, 0xB));

    private record Standing(
            List<NodeId> members, boolean isSole, boolean isNamed, boolean isVoter) {}

    private Standing standing() {
        return new Standing(
                List.copyOf(log.memberships().nodes()),
                log.replicas().isSole(),
                log.replicas().isNamed(),
                log.replicas().isVoter());
    }

    private static Entry configuration(long index, long epoch, Member... members) {
        Quorum all = new Quorum(members.length, members.length, members.length);
        return Entry.of(
                P,
                new LogPosition(index, epoch),
                EntryKind.CONFIGURATION,
                new Configuration(List.of(members), all, 1).encode());
    }

    @Test
    void aLayoutEndsTheClaimOfAnEmptyLogToBeTheOnlyOne() {
        assertThat(standing()).isEqualTo(new Standing(List.of(), true, false, true));

        log.replicas().place(List.of(A));

        assertThat(standing()).isEqualTo(new Standing(List.of(), false, false, false));
    }

    @Test
    void aMemberCountsFromItsConfigurationUntilItsRemovalIsConfirmed() {
        log.append(configuration(1, 1, self));
        assertThat(standing()).isEqualTo(new Standing(List.of(A), true, true, true));

        log.append(configuration(2, 1, other));
        assertThat(standing()).isEqualTo(new Standing(List.of(A, B), false, true, true));

        log.confirm(2);
        assertThat(standing()).isEqualTo(new Standing(List.of(B), false, false, false));
    }

    @Test
    void aDroppedConfigurationDoesNotCount() {
        log.append(configuration(1, 1, other));
        log.append(configuration(2, 1, self, other));
        assertThat(standing()).isEqualTo(new Standing(List.of(A, B), false, true, true));

        EpochStart start = new EpochStart(new Incarnation(B, 1), EpochStart.Reason.TAKEOVER);
        log.apply(
                new LogPosition(1, 1),
                List.of(Entry.of(P, new LogPosition(2, 2), EntryKind.EPOCH_START, start.encode())),
                2);

        assertThat(standing()).isEqualTo(new Standing(List.of(B), false, false, false));
    }

    @Test
    void aRepairRaisesTheClockToTheLastTransaction() {
        MemoryLog storage = bucket.log(P);
        Configuration configuration =
                new Configuration(List.of(self, other), new Quorum(2, 2, 2), Protocol.COMMIT_TIMES);
        log.append(
                Entry.of(
                        P, new LogPosition(1, 1), EntryKind.CONFIGURATION, configuration.encode()));
        long time = Ordinals.TIME_MIN + 500;
        Transaction transaction = Samples.request(1, 0).transaction();
        transaction.assign(0, new long[1]);
        Entry last = Entry.of(P, new LogPosition(2, 1), transaction.committedAt(time));
        log.append(last);
        storage.confirm(last.position());
        storage.damage(2, 2);
        NodeA restarted = new NodeA();
        ReplicaLog reopened =
                new ReplicaLog(restarted, new Placement(List.of(A, B), true), storage);
        assertThat(restarted.clock().now()).isLessThan(time);

        reopened.restore(last);

        assertThat(restarted.clock().now()).isEqualTo(time);
    }

    /// A shard runs all timers that are due before it takes any message, such as the repair.
    @Test
    void aSearchForDamageBeginsInALaterTurn() {
        log.repair().search();

        assertThat(node.wakeAt).isGreaterThan(node.now).isLessThan(Long.MAX_VALUE);
    }

    @Test
    void repeatedSearchesDoNotKeepARepairFromAskingTheNextReplica() {
        NodeId c = new NodeId("c");
        log.replicas().place(List.of(A, B, c));
        log.append(configuration(1, 1, self, other, new Member(c, new UUID(0, 0xC))));
        Transaction transaction = Samples.request(1, 0).transaction();
        transaction.assign(0, new long[1]);
        Entry last = Entry.of(P, new LogPosition(2, 1), transaction);
        log.append(last);
        MemoryLog storage = bucket.log(P);
        storage.confirm(last.position());
        storage.damage(2, 2);
        NodeA restarted = new NodeA();
        Repair repair =
                new ReplicaLog(restarted, new Placement(List.of(A, B, c), true), storage).repair();

        for (int i = 0; i < 15; i++) {
            repair.search();
            restarted.now += Timings.DEFAULT.resendNanos() / 10;
            repair.onTimer(restarted.now);
        }

        assertThat(restarted.recipients).containsExactly(B, c);
    }

    @Test
    void anEntryThatArrivesAgainIsNoLoadOnTheDisk() {
        Entry entry = configuration(1, 1, self, other);

        log.apply(LogPosition.NONE, List.of(entry), 1);
        log.apply(LogPosition.NONE, List.of(entry), 1);

        assertThat(node.appendedBytes).isEqualTo(entry.lengthBytes());
    }

    @Test
    void aFormattedLogIsNotNamed() {
        log.replicas().place(List.of(A, B));
        log.append(configuration(1, 1, self, other));

        log.format();

        assertThat(standing()).isEqualTo(new Standing(List.of(), false, false, false));
    }

    /// The context of node `a`, which only notes some effects.
    private static final class NodeA implements ReplicaContext {
        private final NodeClock clock = new HybridClock(0, () -> 0, () -> 0);
        private final List<NodeId> recipients = new ArrayList<>();
        private int appendedBytes;
        private long now;
        private long wakeAt = Long.MAX_VALUE;

        @Override
        public NodeClock clock() {
            return clock;
        }

        @Override
        public long ceiling() {
            return 0;
        }

        @Override
        public void raiseCeiling(long time) {}

        @Override
        public void sendClosed(NodeId to, ClosedTime closed) {}

        @Override
        public PartitionId partition() {
            return P;
        }

        @Override
        public ShardSettings settings() {
            return new ShardSettings(
                    new Incarnation(A, 1),
                    0,
                    new UUID(8, 8),
                    new TreeMap<>(),
                    n -> new Quorum(n, n, n),
                    AdaptationPolicy.OFF,
                    Limits.DEFAULT,
                    Timings.DEFAULT,
                    Protocol.VERSIONS,
                    false);
        }

        @Override
        public Lineage lineage() {
            throw new AssertionError("there are no splits");
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public long watermarkDueAt(NodeId to) {
            return 0;
        }

        @Override
        public void announceReader() {}

        @Override
        public void onWriteConfirmed() {}

        @Override
        public RandomGenerator random() {
            return new Random(1);
        }

        @Override
        public boolean isShuttingDown() {
            return false;
        }

        @Override
        public long appendBytesFree() {
            return clientBytesFree();
        }

        @Override
        public long clientBytesFree() {
            return Long.MAX_VALUE;
        }

        @Override
        public long replicatedBytesFree() {
            return Long.MAX_VALUE;
        }

        @Override
        public void reserveDisk(long bytes) {}

        @Override
        public void wakeBy(long atNanos) {
            wakeAt = Math.min(wakeAt, atNanos);
        }

        @Override
        public void touch() {}

        @Override
        public void onAppended(int bytes) {
            appendedBytes += bytes;
        }

        @Override
        public void awaitSync() {}

        @Override
        public void announceReadIndex(ReadIndexResult.@Nullable Ready index) {}

        @Override
        public void publish() {}

        @Override
        public void send(NodeId to, Lane lane, Message message) {
            recipients.add(to);
        }

        @Override
        public void piggybackWatermark(NodeId to) {}

        @Override
        public void record(EngineEvent event) {}

        @Override
        public void halt(String reason, Cause cause) {}
    }
}

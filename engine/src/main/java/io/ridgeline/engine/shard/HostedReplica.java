package io.ridgeline.engine.shard;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.NodeClock;
import io.ridgeline.engine.context.Ports;
import io.ridgeline.engine.forward.Forwarding;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.message.Sync.PartitionSyncRequest;
import io.ridgeline.engine.peer.PeerSet;
import io.ridgeline.engine.replica.PartitionReplica;
import io.ridgeline.engine.replica.ReplicaHost;
import io.ridgeline.engine.replica.SharedBudgets;
import io.ridgeline.engine.replica.StatusReporter;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.reshard.Resharding;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Placement;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.transport.Lane;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A replica and its place in the shard's turn.
final class HostedReplica implements ReplicaHost {
    private final Services shard;
    private final ReplicaLifecycle lifecycle;
    private final ReplicaScheduler scheduler;
    private final PartitionId partition;
    final PartitionReplica replica;
    final StatusReporter reporter;
    private boolean isTouched;
    private boolean isPublishDue;
    private boolean isObsolete;
    private boolean isRemoved;
    private @Nullable PartitionView lastPublished;
    private long timerAt = Long.MAX_VALUE;

    /// The parts of the shard that all of its replicas use.
    record Services(
            ShardSettings settings,
            Ports ports,
            RandomGenerator random,
            SharedBudgets budgets,
            ReplicaScheduler scheduler,
            ReplicaTable replicas,
            PeerSet peers,
            Forwarding forwarding,
            Resharding resharding,
            NodeClock clock,
            Ceiling ceiling,
            ClosedTimeExchange closedTimes) {}

    HostedReplica(
            Services shard,
            ReplicaLifecycle lifecycle,
            PartitionId partition,
            Placement placement,
            PartitionLog storage) {
        this.shard = shard;
        this.lifecycle = lifecycle;
        this.scheduler = shard.scheduler();
        this.partition = partition;
        this.replica = new PartitionReplica(this, shard.peers(), placement, storage);
        this.reporter = new StatusReporter(replica);
    }

    /// Passes an input to the replica. An error stops it.
    void call(Consumer<PartitionReplica> input) {
        if (isRemoved) {
            return;
        }
        try {
            input.accept(replica);
        } catch (RuntimeException e) {
            onFailure(e);
        }
    }

    /// Contains an error: it stops only the partition if the others are not affected.
    void onFailure(RuntimeException failure) {
        if (failure instanceof StorageException storage
                && storage.kind() != StorageException.Kind.DAMAGED) {
            lifecycle.onStorageFailed(storage);
            return;
        }
        record(new EngineEvent.Violation(partition, failure));
        halt(String.valueOf(failure.getMessage()), Cause.PARTITION_STOPPED);
    }

    /// {@return whether the log is to be deleted}
    boolean isObsolete() {
        return isObsolete;
    }

    /// Ignores all further inputs.
    void onRemoved() {
        isRemoved = true;
    }

    void onTimer() {
        timerAt = Long.MAX_VALUE;
        call(each -> each.onTimer(now()));
    }

    void endTurn() {
        isTouched = false;
        if (isRemoved) {
            return;
        }
        call(each -> each.role().endTurn());
        if (isPublishDue) {
            isPublishDue = false;
            PartitionView state = reporter.view();
            // Usually the watermark has moved, which saves the comparison of all other fields.
            if (lastPublished == null
                    || state.watermark().index() != lastPublished.watermark().index()
                    || !state.equals(lastPublished)) {
                lastPublished = state;
                shard.ports().published(partition, state);
            }
        }
    }

    /// {@return the time at which the replica's timer is due}
    long timerAt() {
        return timerAt;
    }

    @Override
    public void wakeBy(long atNanos) {
        if (atNanos < timerAt) {
            timerAt = atNanos;
            scheduler.wake(this, atNanos);
        }
    }

    @Override
    public void touch() {
        if (!isTouched) {
            isTouched = true;
            scheduler.touch(this);
        }
    }

    @Override
    public void remove() {
        replica.halt("being deleted", Cause.PARTITION_STOPPED);
        isObsolete = true;
        lifecycle.updateLogsSoon();
    }

    @Override
    public Lineage lineage() {
        return shard.resharding().lineage();
    }

    @Override
    public boolean hasReplica(PartitionId other) {
        return shard.replicas().get(other) != null;
    }

    @Override
    public boolean hasBegun(PartitionId child) {
        return shard.resharding().hasBegun(child);
    }

    @Override
    public void onAppended(int bytes) {
        lifecycle.onAppended(bytes);
    }

    @Override
    public void awaitSync() {
        scheduler.awaitSync(this);
    }

    @Override
    public void publish() {
        isPublishDue = true;
        shard.resharding().onChanged(partition);
        touch();
    }

    @Override
    public void announceReadIndex(ReadIndexResult.@Nullable Ready index) {
        shard.ports().readIndexAnnounced(partition, index);
    }

    @Override
    public void digestChanged() {
        shard.peers().sendDigest(replica);
    }

    @Override
    public void logMoved() {
        shard.peers().onLogMoved(replica);
    }

    @Override
    public void piggybackWatermark(NodeId to) {
        shard.peers().piggybackWatermark(to, replica);
    }

    @Override
    public void queuePage(Incarnation sender, PartitionSyncRequest request) {
        scheduler.queuePage(this, sender, request);
    }

    @Override
    public void send(NodeId to, Lane lane, Message message) {
        shard.peers().send(to, lane, message);
    }

    @Override
    public void forward(ExecuteTransaction request, NodeId to) {
        shard.forwarding().forward(request, to);
    }

    @Override
    public void forward(ReadIndexRequest request, NodeId to) {
        shard.forwarding().forward(request, to);
    }

    @Override
    public void record(EngineEvent event) {
        shard.ports().record(event);
    }

    @Override
    public void halt(String reason, Cause cause) {
        replica.halt(reason, cause);
    }

    @Override
    public PartitionId partition() {
        return partition;
    }

    @Override
    public ShardSettings settings() {
        return shard.settings();
    }

    @Override
    public long now() {
        return scheduler.now();
    }

    @Override
    public NodeClock clock() {
        return shard.clock();
    }

    @Override
    public long ceiling() {
        return shard.ceiling().saved();
    }

    @Override
    public void raiseCeiling(long time) {
        shard.ceiling().raise(time, this);
    }

    @Override
    public void sendClosed(NodeId to, ClosedTime closed) {
        shard.closedTimes().send(to, closed);
    }

    @Override
    public long watermarkDueAt(NodeId to) {
        return shard.closedTimes().watermarkDueAt(partition, to);
    }

    @Override
    public void announceReader() {
        shard.closedTimes().announceReader();
    }

    @Override
    public void onWriteConfirmed() {
        shard.closedTimes().onWriteConfirmed();
    }

    @Override
    public RandomGenerator random() {
        return shard.random();
    }

    @Override
    public boolean isShuttingDown() {
        return lifecycle.isStopping();
    }

    @Override
    public boolean isPackingBehind() {
        return lifecycle.isPackingBehind();
    }

    @Override
    public long clientBytesFree() {
        return lifecycle.clientBytesFree();
    }

    @Override
    public long appendBytesFree() {
        return lifecycle.appendBytesFree();
    }

    @Override
    public long replicatedBytesFree() {
        return lifecycle.replicatedBytesFree();
    }

    @Override
    public void reserveDisk(long bytes) {
        lifecycle.reserveDisk(bytes);
    }

    @Override
    public SharedBudgets budgets() {
        return shard.budgets();
    }
}

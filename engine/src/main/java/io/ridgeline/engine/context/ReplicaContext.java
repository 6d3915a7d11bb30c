package io.ridgeline.engine.context;

import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.transport.Lane;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The surroundings of one replica: its settings, the time, and ways to act. Implemented by the
/// shard and called on its thread.
public interface ReplicaContext {

    /// {@return the partition of the replica}
    PartitionId partition();

    /// {@return the settings of the shard}
    ShardSettings settings();

    /// {@return the splits and merges of the newest layout}
    Lineage lineage();

    /// {@return this node}
    default NodeId self() {
        return settings().self().node();
    }

    /// {@return the limits of the shard}
    default Limits limits() {
        return settings().limits();
    }

    /// {@return the timings of the shard}
    default Timings timings() {
        return settings().timings();
    }

    /// {@return the time of the current input, in nanoseconds}
    long now();

    /// {@return the source of commit times}
    NodeClock clock();

    /// {@return the time up to which this node may grant horizons} It is durable (O8).
    long ceiling();

    /// Has the ceiling raised to a time. The replica's role is told once that is durable.
    void raiseCeiling(long time);

    /// Gathers a closed time for a node that has asked for it, which may be this one.
    void sendClosed(NodeId to, ClosedTime closed);

    /// {@return the time until which a new watermark may wait for another message to a node; the
    /// present if its readers have lately waited for new events}
    long watermarkDueAt(NodeId to);

    /// Asks the coordinators to tell this node of commits at once, because a read waits for one.
    void announceReader();

    /// Notes that this coordinator has confirmed a write of a client.
    void onWriteConfirmed();

    /// {@return the source of jitter and nonces}
    RandomGenerator random();

    /// {@return whether the node is shutting down}
    boolean isShuttingDown();

    /// {@return the number of bytes of client writes for which the disk has space}
    long clientBytesFree();

    /// {@return the part of [#clientBytesFree] that new events may take}
    long appendBytesFree();

    /// {@return the part of [#clientBytesFree] that events from a coordinator may take}
    long replicatedBytesFree();

    /// Takes disk space out of [#clientBytesFree] for all partitions of the shard. A negative
    /// number returns it.
    void reserveDisk(long bytes);

    /// Schedules the replica's timer for this time at the latest.
    void wakeBy(long atNanos);

    /// Calls the replica at the end of this turn, so that it sends the messages that it has
    /// gathered.
    void touch();

    /// Counts an entry that was appended to the log as load on the disk (U3).
    void onAppended(int bytes);

    /// Calls the replica after the next sync.
    void awaitSync();

    /// Tells readers at the end of this turn what has changed: watermark, coordinator or role.
    void publish();

    /// Tells readers at once up to where they may serve linearizable reads; null if they must ask.
    void announceReadIndex(ReadIndexResult.@Nullable Ready index);

    /// Gathers a message to another node. It leaves at the end of the turn.
    void send(NodeId to, Lane lane, Message message);

    /// Asks the replica for its watermark when something else is sent to the node anyway.
    void piggybackWatermark(NodeId to);

    /// Reports an event to logs, metrics and tests.
    void record(EngineEvent event);

    /// Stops the partition, because going on could do harm.
    ///
    /// @param cause what writers are told whose outcome is not known
    void halt(String reason, Cause cause);
}

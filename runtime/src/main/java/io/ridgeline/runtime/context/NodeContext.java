package io.ridgeline.runtime.context;

import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.time.NodeTime;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.spi.NodeId;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Everything that a feature needs from its node. It exists before the node has joined its cluster.
/// Thread-safe.
public final class NodeContext {
    private final NodeId self;
    private final Supplier<@Nullable PartitionTable> partitions;
    private final Addresses addresses;
    private final NodeThreads threads;
    private final WallClock wallClock;
    private final PeerMessages peerMessages = new PeerMessages();
    private final NodeTime time;
    private volatile boolean stopping;

    /// @param partitions returns null until the node has opened its partitions
    public NodeContext(
            NodeId self,
            WallClock wallClock,
            NodeThreads threads,
            Supplier<@Nullable PartitionTable> partitions,
            Addresses addresses) {
        this.wallClock = wallClock;
        this.threads = threads;
        this.self = self;
        this.partitions = partitions;
        this.addresses = addresses;
        time = NodeTime.of(self, wallClock, threads);
    }

    /// {@return the name of this node}
    public NodeId self() {
        return self;
    }

    /// {@return all partitions of the cluster}
    ///
    /// @throws RefusedException while the node is starting
    public PartitionTable partitions() {
        return Require.started(partitions.get());
    }

    /// {@return whether the node has opened its partitions}
    public boolean hasPartitions() {
        return partitions.get() != null;
    }

    /// {@return the addresses at which clients reach the nodes}
    public Addresses addresses() {
        return addresses;
    }

    /// {@return the source of timers and pools}
    public NodeThreads threads() {
        return threads;
    }

    /// {@return the messages to and from other nodes}
    public PeerMessages peerMessages() {
        return peerMessages;
    }

    /// {@return the time of day}
    public WallClock wallClock() {
        return wallClock;
    }

    /// {@return the clock, and the closed times for ordered readers}
    public NodeTime time() {
        return time;
    }

    /// {@return whether the node has begun to stop}
    public boolean isStopping() {
        return stopping;
    }

    /// Throws [RefusedException] if the node has begun to stop.
    public void requireNotStopping() {
        if (stopping) {
            throw new RefusedException(Refusal.stopping());
        }
    }

    /// Lets the features refuse new requests. Those in progress continue.
    public void markStopping() {
        stopping = true;
    }
}

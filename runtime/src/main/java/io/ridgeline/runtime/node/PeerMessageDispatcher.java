package io.ridgeline.runtime.node;

import io.ridgeline.engine.message.FrameReader;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.runtime.access.users.UserReplica;
import io.ridgeline.runtime.cluster.Hello;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.cluster.Peers;
import io.ridgeline.runtime.context.PeerMessages;
import io.ridgeline.runtime.health.HostHealth;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.ShardInput;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.trace.TracedWrite;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.spi.transport.MessageHandler;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/// Passes messages of other nodes to their receivers: frames of the engine to the shard of the same
/// bucket, greetings to [Peers], and the rest to the features.
///
/// Drops messages if their memory is exhausted, or if the shards do not exist yet. That is no worse
/// than a loss in the network, after which the engine sends again.
final class PeerMessageDispatcher implements MessageHandler {
    private static final Logger LOG = Logger.getLogger(PeerMessageDispatcher.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Peers peers;
    private final PeerMessages features;
    private final UserReplica users;
    private final MemoryShare memory;
    private final HostHealth health;
    private final Map<NodeId, MalformedMessages> malformed = new HashMap<>();
    private final SortedSet<NodeId> connected = new TreeSet<>();
    private volatile List<ShardLoop> loops = List.of();

    /// The malformed messages of a peer.
    private static final class MalformedMessages {
        /// The number of messages since the last log line.
        long unlogged;

        /// The earliest time for the next log line.
        long nextLogNanos;

        MalformedMessages(long nextLogNanos) {
            this.nextLogNanos = nextLogNanos;
        }
    }

    /// @param memory the memory for messages that wait for their shard
    PeerMessageDispatcher(
            Peers peers,
            PeerMessages features,
            UserReplica users,
            HostHealth health,
            MemoryShare memory) {
        this.health = health;
        this.users = users;
        this.features = features;
        this.peers = peers;
        this.memory = memory;
    }

    /// Passes messages to these loops from now on.
    void attach(List<ShardLoop> started, PartitionTable opened) {
        features.register(PeerMessageType.TRACE, (_, message) -> onTracedWrite(opened, message));
        synchronized (connected) {
            loops = List.copyOf(started);
            connected.forEach(this::notifyConnected);
        }
    }

    /// {@return the connected peers, sorted}
    List<NodeId> connected() {
        synchronized (connected) {
            return List.copyOf(connected);
        }
    }

    /// Inline execution blocks for at most one sync of a fast disk.
    @Override
    public boolean mayBlock() {
        return false;
    }

    @Override
    public void onMessage(NodeId from, Lane lane, ByteBuffer message) {
        try {
            PeerMessageType type = PeerMessageType.of(message);
            if (type == PeerMessageType.HELLO) {
                peers.onHello(from, message);
                if (peers.isCompatible(from)) {
                    users.onHello(from);
                    features.setKnowsNewTypes(from, Hello.knowsNewTypes(message));
                }
                return;
            }
            if (peers.isIncompatible(from)) {
                return;
            }
            if (type == null) {
                onFrame(from, message);
            } else if (type != PeerMessageType.USERS || peers.isCompatible(from)) {
                features.deliver(type, from, message);
            }
        } catch (MalformedDataException e) {
            onMalformed(from, e);
        }
    }

    /// Malformed messages come in bursts, so logging is throttled per peer.
    private void onMalformed(NodeId from, MalformedDataException cause) {
        long now = System.nanoTime();
        long more;
        synchronized (malformed) {
            MalformedMessages known =
                    malformed.computeIfAbsent(from, _ -> new MalformedMessages(now));
            if (now - known.nextLogNanos < 0) {
                known.unlogged++;
                return;
            }
            more = known.unlogged;
            known.unlogged = 0;
            known.nextLogNanos = now + LOG_INTERVAL_NANOS;
        }
        LOG.warnf(
                "dropped a malformed message from node %s: %s%s",
                from,
                cause.getMessage(),
                more == 0 ? "" : " (and " + more + " more since the last line)");
    }

    private void onTracedWrite(PartitionTable partitions, ByteBuffer message) {
        int length = message.remaining();
        long arrivedAt = System.nanoTime();
        TracedWrite write = TracedWrite.decode(message);
        Partition partition = partitions.get(write.partition());
        if (partition != null && memory.tryTake(length)) {
            ShardLoop loop = partition.loop();
            loop.submit((_, _) -> {
                memory.release(length);
                loop.traces().onAnnounced(write, arrivedAt);
            });
        }
    }

    private void onFrame(NodeId from, ByteBuffer message) {
        int length = message.remaining();
        FrameReader frame = new FrameReader(message.duplicate());
        int bucket = frame.header().bucket();
        boolean isReadOnly = frame.hasOnlyReads();
        List<ShardLoop> running = loops;
        if (bucket >= running.size()) {
            return;
        }
        if (!memory.tryTake(length)) {
            return;
        }
        long arrivedAt = System.nanoTime();
        ShardLoop loop = running.get(bucket);
        loop.activity().addNetworkBytes(length);
        loop.submitOrRun(
                new ShardInput() {
                    @Override
                    public void apply(Shard shard, long nowNanos) {
                        memory.release(length);
                        shard.onMessage(from, message, Math.max(0, nowNanos - arrivedAt), nowNanos);
                    }

                    @Override
                    public int bytes() {
                        return length;
                    }

                    @Override
                    public boolean isReadOnly() {
                        return isReadOnly;
                    }
                });
    }

    @Override
    public void onConnected(NodeId peer) {
        peers.onConnected(peer);
        synchronized (connected) {
            if (connected.add(peer)) {
                notifyConnected(peer);
            }
        }
    }

    private void notifyConnected(NodeId peer) {
        loops.forEach(loop -> loop.submit((shard, now) -> shard.onConnected(peer, now)));
    }

    @Override
    public void onDisconnected(NodeId peer) {
        users.onDisconnected(peer);
        health.onDisconnected(peer);
        synchronized (connected) {
            connected.remove(peer);
            loops.forEach(loop -> loop.submit((shard, now) -> shard.onDisconnected(peer, now)));
        }
    }
}

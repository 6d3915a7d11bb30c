package io.ridgeline.engine.peer;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.context.NodeClock;
import io.ridgeline.engine.context.NodeMap;
import io.ridgeline.engine.context.Ports;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.message.NodeMessage;
import io.ridgeline.engine.message.NodeMessage.Clocks;
import io.ridgeline.engine.message.NodeMessage.CopyingBucket;
import io.ridgeline.engine.message.NodeMessage.DigestEntry;
import io.ridgeline.engine.message.NodeMessage.Heartbeat;
import io.ridgeline.engine.replica.PartitionReplica;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.transport.Lane;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// All other nodes: exchanges heartbeats with them, and decides from these which are alive.
public final class PeerSet implements FailureDetector {
    private final ShardSettings settings;
    private final Ports ports;
    private final Collection<PartitionReplica> replicas;
    private final PeerListener listener;
    private final LongSupplier clock;
    private final NodeClock nodeClock;
    private final NodeId self;
    private final NodeMap<Peer> peers = new NodeMap<>();

    /// Coordinators whose log has moved since the last heartbeat, and before it.
    private Map<PartitionId, PartitionReplica> moved = new HashMap<>();

    private Map<PartitionId, PartitionReplica> movedBefore = new HashMap<>();
    private long heartbeatAt = Long.MAX_VALUE;
    private long diskStalledNanos;
    private boolean isCopying;
    private Set<NodeId> sick = Set.of();
    private Set<NodeId> preferred = Set.of();
    private Set<NodeId> full = Set.of();

    /// @param replicas a live view of the replicas of the shard
    /// @param clock the time of the shard's current input
    public PeerSet(
            ShardSettings settings,
            Ports ports,
            Collection<PartitionReplica> replicas,
            PeerListener listener,
            LongSupplier clock,
            NodeClock nodeClock) {
        this.nodeClock = nodeClock;
        this.settings = settings;
        this.ports = ports;
        this.replicas = replicas;
        this.listener = listener;
        this.clock = clock;
        this.self = settings.self().node();
    }

    /// Adds the nodes that are known at the start, and begins to send heartbeats.
    public void start(Collection<NodeId> nodes) {
        nodes.stream().filter(node -> !node.equals(self)).forEach(this::peer);
        if (!peers.isEmpty()) {
            heartbeatAt = clock.getAsLong();
        }
    }

    private Peer peer(NodeId node) {
        Peer peer = peers.get(node);
        if (peer == null) {
            peer = new Peer(node, settings, ports, listener::onForwardDropped, clock.getAsLong());
            peers.put(node, peer);
        }
        return peer;
    }

    // ---- messages ----

    /// Gathers a message to a node.
    public void send(NodeId to, Lane lane, Message message) {
        peer(to).send(lane, message);
    }

    /// Sends the messages that were gathered.
    public void flush() {
        for (Peer peer : peers.values()) {
            peer.flush();
        }
    }

    /// Has a replica's watermark sent to a node with the next write of any partition.
    public void piggybackWatermark(NodeId to, PartitionReplica replica) {
        peer(to).piggybackWatermark(replica);
    }

    /// {@return whether a forwarded request of a node is new, not a copy}
    public boolean isNewForward(NodeId from, long requestId) {
        return peer(from).isNewForward(requestId);
    }

    /// A frame has arrived.
    ///
    /// @param startedAt the start time of the sender's process
    /// @return the sender; null if its frame must be ignored, because a newer incarnation of the
    ///   node exists (H8, R-CO-4, R-ER-2)
    public @Nullable Incarnation onFrame(NodeId from, long startedAt) {
        if (from.equals(self)) {
            recordRefused(from, "another node under this node's name");
            return null;
        }
        Peer peer = peer(from);
        long now = clock.getAsLong();
        Incarnation known = peer.incarnation();
        if (known != null && known.startedAt() == startedAt) {
            peer.onHeard(known, now);
            reviewHeard(peer);
            return known;
        }
        Incarnation sender = new Incarnation(from, startedAt);
        if (known != null && startedAt < known.startedAt()) {
            recordRefused(from, "incarnation " + sender + ", newest is " + known);
            peer.send(Lane.CONTROL, new NodeMessage.OutdatedIncarnation(known.startedAt()));
            return null;
        }
        if (peer.onHeard(sender, now)) {
            peer.sendDigests(replicas);
            listener.onNewIncarnation(from);
        }
        reviewHeard(peer);
        return sender;
    }

    private void recordRefused(NodeId from, String reason) {
        ports.record(new EngineEvent.MessageRefused(null, from, "frame", reason));
    }

    private void reviewHeard(Peer peer) {
        if (!peer.isAlive() && peer.review(clock.getAsLong())) {
            ports.record(new EngineEvent.PeerChanged(peer.node(), true));
            listener.onContactChanged();
        }
    }

    // ---- heartbeats ----

    /// A heartbeat has arrived.
    public void onHeartbeat(Incarnation sender, Heartbeat heartbeat) {
        Peer peer = peer(sender.node());
        long now = clock.getAsLong();
        boolean claimsKnown = peer.claimsKnown(now);
        boolean diskSlow = peer.isDiskSlow();
        if (peer.onHeartbeat(heartbeat)) {
            boolean knowsUs = heartbeat.echoStartedAt() == settings.self().startedAt();
            for (DigestEntry entry : heartbeat.digest()) {
                listener.onDigest(sender, entry, knowsUs);
            }
        }
        boolean changed = peer.review(now);
        if (changed || claimsKnown != peer.claimsKnown(now) || diskSlow != peer.isDiskSlow()) {
            listener.onContactChanged();
        }
    }

    /// The clocks of another node have arrived.
    ///
    /// @param waitedNanos the time since then, in which that wall clock has moved on
    public void onClocks(NodeId sender, Clocks clocks, long waitedNanos) {
        nodeClock.onPeerWall(sender, clocks.wallMicros() + waitedNanos / 1_000);
        nodeClock.raise(clocks.latest());
    }

    /// Has a replica's digest sent to all nodes until each has acknowledged it.
    public void sendDigest(PartitionReplica replica) {
        for (Peer peer : peers.values()) {
            peer.sendDigest(replica);
        }
    }

    /// The log or watermark of a coordinator has moved. Its digest is sent once it stops moving,
    /// because until then its writes tell the others where it is.
    public void onLogMoved(PartitionReplica replica) {
        if (!peers.isEmpty()) {
            moved.put(replica.partition(), replica);
        }
    }

    /// Reports the state of this node's disk in the next heartbeats.
    ///
    /// @param stalledNanos the duration of the last sync if it was slow, else 0; −1 if the disk
    ///   failed
    public void setDiskStalled(long stalledNanos) {
        diskStalledNanos = stalledNanos;
    }

    /// Reports with the next heartbeats whether the bucket is being copied from another node.
    public void setCopying(boolean copying) {
        isCopying = copying;
    }

    /// Another node is copying the bucket.
    public void onCopying(NodeId sender) {
        peer(sender).onCopying(clock.getAsLong());
    }

    /// Replaces the nodes that should not coordinate.
    public void setSick(Set<NodeId> nodes) {
        sick = Set.copyOf(nodes);
        listener.onContactChanged();
    }

    /// Replaces the nodes of the zone that should coordinate.
    public void setPreferred(Set<NodeId> nodes) {
        if (!preferred.equals(nodes)) {
            preferred = Set.copyOf(nodes);
            listener.onContactChanged();
        }
    }

    /// Replaces the peers whose disk has no space for new events.
    public void setFull(Set<NodeId> nodes) {
        full = Set.copyOf(nodes);
    }

    @Override
    public Set<NodeId> fullPeers() {
        return full;
    }

    /// {@return the time of the next heartbeat}
    public long nextHeartbeatNanos() {
        return heartbeatAt;
    }

    /// Sends heartbeats if they are due, and notices silent nodes.
    public void onTimer() {
        long now = clock.getAsLong();
        if (heartbeatAt > now) {
            return;
        }
        long late = now - heartbeatAt;
        if (late > settings.timings().detectorNanos() / 2) {
            onPaused(late);
        }
        heartbeatAt = now + settings.timings().heartbeatNanos();
        sendDigestsAtRest();
        Clocks clocks = new Clocks(nodeClock.latest(), nodeClock.ownWallMicros());
        boolean changed = false;
        for (Peer peer : peers.values()) {
            boolean wasAlive = peer.isAlive();
            boolean claimsKnown = peer.claimsKnown(now);
            changed |= peer.review(now);
            changed |= claimsKnown != peer.claimsKnown(now);
            if (wasAlive != peer.isAlive()) {
                ports.record(new EngineEvent.PeerChanged(peer.node(), peer.isAlive()));
                if (!peer.isAlive()) {
                    listener.onSilent(peer.node());
                }
            }
            peer.send(Lane.CONTROL, clocks);
            if (isCopying) {
                peer.send(Lane.CONTROL, new CopyingBucket());
            }
            peer.send(Lane.CONTROL, peer.heartbeat(diskStalledNanos, now));
        }
        if (changed) {
            listener.onContactChanged();
        }
    }

    private void sendDigestsAtRest() {
        movedBefore.keySet().removeAll(moved.keySet());
        for (PartitionReplica replica : new TreeMap<>(movedBefore).values()) {
            if (replica.isSendingMuch()) {
                // The digest would overtake the entries, and make the follower ask for copies.
                moved.put(replica.partition(), replica);
            } else if (replica.isCoordinating()) {
                sendDigest(replica);
            }
        }
        Map<PartitionId, PartitionReplica> cleared = movedBefore;
        cleared.clear();
        movedBefore = moved;
        moved = cleared;
    }

    /// The shard was paused, so that silence shows nothing yet.
    public void onPaused(long pausedNanos) {
        ports.record(new EngineEvent.Paused(pausedNanos));
        long now = clock.getAsLong();
        peers.values().forEach(peer -> peer.restartDetection(now));
    }

    // ---- connections ----

    /// There is a connection to a node.
    public void onConnected(NodeId node) {
        Peer peer = peer(node);
        if (heartbeatAt == Long.MAX_VALUE) {
            heartbeatAt = clock.getAsLong();
        }
        peer.setConnected(true);
    }

    /// There is no connection to a node any more.
    public void onDisconnected(NodeId node) {
        Peer peer = peer(node);
        peer.setConnected(false);
        listener.onSilent(node);
        if (peer.review(clock.getAsLong())) {
            listener.onContactChanged();
        }
    }

    // ---- failure detection ----

    @Override
    public boolean isAlive(NodeId node) {
        Peer peer = peers.get(node);
        return node.equals(self) || (peer != null && peer.isAlive());
    }

    @Override
    public boolean isInContact(NodeId node) {
        Peer peer = peers.get(node);
        return node.equals(self) || (peer != null && peer.isInContact());
    }

    @Override
    public boolean isConnected(NodeId node) {
        Peer peer = peers.get(node);
        return peer != null && peer.isConnected();
    }

    @Override
    public boolean isDiskSlow(NodeId node) {
        Peer peer = peers.get(node);
        return peer != null && peer.isDiskSlow();
    }

    @Override
    public boolean isCopying(NodeId node) {
        Peer peer = peers.get(node);
        return peer != null && peer.isCopying(clock.getAsLong());
    }

    @Override
    public boolean isSick(NodeId node) {
        return sick.contains(node);
    }

    @Override
    public boolean isPreferred(NodeId node) {
        return preferred.contains(node);
    }

    @Override
    public boolean claimsKnown(NodeId node) {
        Peer peer = peers.get(node);
        return peer == null || peer.claimsKnown(clock.getAsLong());
    }

    @Override
    public @Nullable ProtocolVersions versionsOf(NodeId node) {
        if (node.equals(self)) {
            return settings.versions();
        }
        Peer peer = peers.get(node);
        return peer == null ? null : peer.versions();
    }

    @Override
    public @Nullable Incarnation incarnationOf(NodeId node) {
        if (node.equals(self)) {
            return settings.self();
        }
        Peer peer = peers.get(node);
        return peer == null ? null : peer.incarnation();
    }
}

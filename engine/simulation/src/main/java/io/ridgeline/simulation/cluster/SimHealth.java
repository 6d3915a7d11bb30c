package io.ridgeline.simulation.cluster;

import io.ridgeline.engine.health.HealthMessage;
import io.ridgeline.engine.health.HostLoad;
import io.ridgeline.engine.health.HostMonitor;
import io.ridgeline.engine.health.HostState;
import io.ridgeline.simulation.time.EventQueue;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/// The [HostMonitor] of one process, driven as the runtime does it: beside the shard, so that only
/// a pause of the process holds it up.
public final class SimHealth {
    private static final long SLOW_NANOS = 40_000_000;
    private static final long PAUSED_POLL_NANOS = 20_000_000;

    private final SimCluster cluster;
    private final EventQueue queue;
    private final SimNode node;
    private final int generation;
    private final List<SimNode> peers;
    private final HostMonitor monitor;
    private HostLoad load = HostLoad.NONE;
    private Set<NodeId> sick = Set.of();
    private Set<NodeId> fullPeers = Set.of();

    SimHealth(SimCluster cluster, SimNode node) {
        this.cluster = cluster;
        this.node = node;
        queue = cluster.queue();
        generation = node.generation();
        peers = cluster.nodes().stream().filter(peer -> peer != node).toList();
        monitor = new HostMonitor(node.id(), SLOW_NANOS, node.nowNanos());
        runAfter(0, this::tick);
    }

    /// Sets the load that the process measures from now on.
    public void setLoad(HostLoad measured) {
        load = measured;
    }

    /// Announces that the node is about to stop.
    public void onStopping() {
        monitor.onStopping();
    }

    /// {@return the diagnosis}
    public HostState state() {
        return monitor.diagnosis().state();
    }

    /// {@return whether the node sends its callers away}
    public boolean isAvoided() {
        return monitor.shouldBeAvoided(false);
    }

    void onSynced(long nanos) {
        monitor.onSync(nanos, node.nowNanos());
    }

    void onDisconnected(SimNode peer) {
        monitor.onDisconnected(peer.id());
    }

    private void runAfter(long nanos, Runnable task) {
        queue.after(
                nanos,
                () -> {
                    if (node.generation() != generation) {
                        return;
                    }
                    if (node.isPaused()) {
                        runAfter(PAUSED_POLL_NANOS, task);
                    } else {
                        task.run();
                    }
                });
    }

    private void tick() {
        monitor.onRunningSync(node.runningSyncNanos(), node.nowNanos());
        if (node.shard() != null) {
            monitor.setBehind(node.shard().isBehind());
            monitor.setDiskFull(node.shard().isDiskFull());
        }
        HealthMessage probe =
                monitor.onTimer(peers.stream().map(SimNode::id).toList(), load, node.nowNanos());
        peers.forEach(peer -> send(peer, probe));
        Set<NodeId> current = monitor.sickNodes();
        if (!current.equals(sick)) {
            sick = current;
            cluster.coverage().count("sickNodesChanged");
            cluster.log(node, () -> "takes " + current + " for sick; " + monitor.diagnosis());
            node.submit((shard, now) -> shard.onSickNodes(current, now));
        }
        Set<NodeId> full = monitor.fullPeers();
        if (!full.equals(fullPeers)) {
            fullPeers = full;
            node.submit((shard, _) -> shard.onFullPeers(full));
        }
        runAfter(HostMonitor.INTERVAL_NANOS, this::tick);
    }

    private void send(SimNode to, HealthMessage message) {
        SimHealth receiver = to.health();
        if (receiver == null || !cluster.isConnected(node, to)) {
            return;
        }
        ByteWriter out = new ByteWriter(64);
        message.encode(out);
        ByteBuffer bytes = out.finish();
        cluster.network()
                .transitNanos(node.index(), to.index())
                .ifPresent(nanos -> receiver.runAfter(nanos, () -> receiver.receive(node, bytes)));
    }

    private void receive(SimNode from, ByteBuffer bytes) {
        HealthMessage message = HealthMessage.decode(new ByteReader(bytes));
        HealthMessage answer = monitor.onMessage(from.id(), message, node.nowNanos());
        if (answer != null) {
            send(from, answer);
        }
    }
}

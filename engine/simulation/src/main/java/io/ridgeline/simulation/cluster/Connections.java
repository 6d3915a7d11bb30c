package io.ridgeline.simulation.cluster;

import io.ridgeline.simulation.network.SimNetwork;
import io.ridgeline.simulation.time.EventQueue;
import io.ridgeline.simulation.time.SeededRandom;
import java.util.List;

/// Connections between nodes, as a transport plugin reports them. They open while a link works in
/// both directions, and are lost some time after it fails or the peer's process ends.
final class Connections {
    private static final long TICK_NANOS = 300_000_000;

    private final EventQueue queue;
    private final SimNetwork network;
    private final List<SimNode> nodes;
    private final SeededRandom random;

    /// For each pair, the process generation of `to` that `from` is connected to; 0 without a
    /// connection.
    private final int[] connected;

    Connections(EventQueue queue, SimNetwork network, List<SimNode> nodes, SeededRandom random) {
        this.queue = queue;
        this.network = network;
        this.nodes = nodes;
        this.random = random;
        this.connected = new int[nodes.size() * nodes.size()];
        queue.after(TICK_NANOS, this::tick);
    }

    boolean isConnected(int from, int to) {
        return connected[from * nodes.size() + to] != 0;
    }

    void onStarted(SimNode node) {
        for (SimNode peer : nodes) {
            if (peer != node) {
                connected[node.index() * nodes.size() + peer.index()] = 0;
                check(node, peer);
                check(peer, node);
            }
        }
    }

    void onEnded(SimNode node) {
        int expectedGeneration = node.generation();
        for (SimNode peer : nodes) {
            // The peer notices soon, or, as after a power failure, only later.
            if (peer != node && random.chance(0.6)) {
                queue.after(
                        random.between(100_000L, 20_000_000L),
                        () -> {
                            if (node.generation() == expectedGeneration) {
                                disconnect(peer, node);
                            }
                        });
            }
        }
    }

    private void tick() {
        for (SimNode from : nodes) {
            for (SimNode to : nodes) {
                if (from != to) {
                    check(from, to);
                }
            }
        }
        queue.after(TICK_NANOS, this::tick);
    }

    private void check(SimNode from, SimNode to) {
        if (!from.isUp()) {
            return;
        }
        int place = from.index() * nodes.size() + to.index();
        boolean dead =
                network.isCut(from.index(), to.index()) && network.isCut(to.index(), from.index());
        boolean works =
                to.isUp()
                        && !network.isCut(from.index(), to.index())
                        && !network.isCut(to.index(), from.index());
        if (works && connected[place] != to.generation()) {
            disconnect(from, to);
            connected[place] = to.generation();
            from.submit((shard, now) -> shard.onConnected(to.id(), now));
        } else if ((dead || !to.isUp()) && random.chance(0.3)) {
            disconnect(from, to);
        }
    }

    private void disconnect(SimNode from, SimNode to) {
        int place = from.index() * nodes.size() + to.index();
        if (connected[place] != 0 && from.isUp()) {
            connected[place] = 0;
            from.submit((shard, now) -> shard.onDisconnected(to.id(), now));
            SimHealth health = from.health();
            if (health != null) {
                health.onDisconnected(to);
            }
        }
    }
}

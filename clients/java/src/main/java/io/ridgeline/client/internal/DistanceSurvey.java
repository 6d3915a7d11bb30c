package io.ridgeline.client.internal;

import io.ridgeline.api.v1.EventStoreGrpc;
import java.util.HashSet;
import java.util.Set;

/// Moves the requests that any node can serve to a node near this client.
///
/// The distance of a node is the shortest time that it has taken to answer a probe. The other nodes
/// are probed only if the one in use is far, so a client in one data centre sends a probe or two in
/// all. Runs on the client's event loop, in the ticks of the [Watchdog].
final class DistanceSurvey {
    /// Programs that end within a second gain nothing from further connections.
    private static final int FIRST_AFTER_TICKS = 10;

    private static final int ROUND_EVERY_TICKS = 100;

    /// The first ones include the handshake, and code that is not compiled yet.
    private static final int PROBES_PER_ROUND = 5;

    private final Nodes nodes;
    private final Probes probes;
    private final Set<Node> probing = new HashSet<>();
    private int ticksLeft = FIRST_AFTER_TICKS;

    DistanceSurvey(Nodes nodes, Probes probes) {
        this.nodes = nodes;
        this.probes = probes;
    }

    void tick() {
        ticksLeft = Math.max(0, ticksLeft - 1);
        if (ticksLeft > 0 || nodes.all().size() == 1 || nodes.map().hasOneNode()) {
            return;
        }
        ticksLeft = ROUND_EVERY_TICKS;
        Node used = nodes.any(System.nanoTime());
        if (used != null && !used.isNear()) {
            measure(used, () -> compareWithOthers(used));
        }
    }

    private void compareWithOthers(Node used) {
        if (used.isNear()) {
            return;
        }
        for (Node other : nodes.all()) {
            if (other != used) {
                measure(other, () -> moveIfNearer(other));
            }
        }
    }

    /// Probes a node a few times in a row, or until it turns out to be near.
    ///
    /// @param onWell runs if its last answer says that it is well
    private void measure(Node node, Runnable onWell) {
        if (probing.add(node)) {
            probe(node, PROBES_PER_ROUND, onWell);
        }
    }

    private void probe(Node node, int left, Runnable onWell) {
        long sentAt = System.nanoTime();
        probes.ask(
                node,
                EventStoreGrpc.getGetRoutingMethod(),
                NodeSurvey.PROBE,
                answer -> {
                    node.noteTrip(System.nanoTime() - sentAt);
                    if (left > 1 && !node.isNear()) {
                        probe(node, left - 1, onWell);
                        return;
                    }
                    probing.remove(node);
                    if (!answer.getSick()) {
                        onWell.run();
                    }
                },
                failure -> probing.remove(node));
    }

    private void moveIfNearer(Node node) {
        long now = System.nanoTime();
        Node used = nodes.any(now);
        if (used != null
                && used.isMuchFartherThan(node)
                && node.isUsable(now)
                && !node.isShunned()) {
            nodes.use(node);
            used.calls.abandonEndless("another node is nearer");
        }
    }
}

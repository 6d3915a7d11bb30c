package io.ridgeline.client.internal;

import io.grpc.Status;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetRoutingRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the nodes that serve this client much worse than others, and *shuns* them: they get
/// requests only as a last resort, and subscriptions and members move away.
///
/// A node whose answers are slow is probed. It is shunned if it says that its host is sick, or if
/// its answers to probes are late while those of another node are not, as on a bad link to this
/// client. It is used again once it says that it is well, and after ten punctual seconds. Nothing
/// is sent while all answers are quick. Runs on the client's event loop, in the ticks of the
/// [Watchdog].
final class NodeSurvey {
    private static final System.Logger LOG = System.getLogger(NodeSurvey.class.getName());
    static final GetRoutingRequest PROBE =
            GetRoutingRequest.newBuilder().setHealthOnly(true).build();
    private static final int WITNESSES_MAX = 4;

    private static final int EVICT_EVERY_TICKS = 100;

    private final Nodes nodes;
    private final Probes probes;
    private final Map<Node, ProbeHistory> histories = new HashMap<>();

    private int ticks;

    NodeSurvey(Nodes nodes, Probes probes) {
        this.nodes = nodes;
        this.probes = probes;
    }

    /// {@return whether a node is shunned, and needs further ticks to recover}
    boolean tick(long nowNanos) {
        List<Node> all = nodes.all();
        if (all.size() == 1) {
            return false;
        }
        for (Node node : all) {
            ProbeHistory history = historyOf(node);
            history.tick(node.calls.takeBytes(), nowNanos);
            boolean isStuck = node.calls.isStuck();
            if (node.takeSuspicion() || isStuck || node.isShunned()) {
                history.watch();
            }
        }
        for (Node node : all) {
            judge(node, historyOf(node));
        }
        ticks = (ticks + 1) % EVICT_EVERY_TICKS;
        if (ticks == 0 && all.stream().anyMatch(node -> !node.isShunned() && !node.hasFailed())) {
            // Calls that have come back as a last resort would stay for good.
            all.stream()
                    .filter(Node::isShunned)
                    .forEach(node -> node.calls.abandonEndless("other nodes are better"));
        }
        for (Node node : all) {
            if (historyOf(node).beginProbe(nowNanos)) {
                probe(node, historyOf(node));
            }
        }
        return all.stream().anyMatch(Node::isShunned);
    }

    private ProbeHistory historyOf(Node node) {
        return histories.computeIfAbsent(node, any -> new ProbeHistory());
    }

    private void judge(Node node, ProbeHistory history) {
        if (node.isShunned()) {
            if (history.hasRecovered()) {
                LOG.log(System.Logger.Level.INFO, "{0} answers well again", node.address);
                node.setShunned(false);
            }
        } else if (history.isSuspicious()) {
            List<Node> witnesses = witnessesOf(node);
            witnesses.forEach(witness -> historyOf(witness).watch());
            if (history.saysSick() && witnesses.stream().anyMatch(it -> historyOf(it).isWell())) {
                shun(node, "it is sick, behind or stopping");
            } else if (history.isOftenLate()
                    // A single node can have two addresses: the given and the advertised one.
                    && !nodes.map().hasOneNode()
                    && witnesses.stream().anyMatch(it -> historyOf(it).isPunctual())) {
                history.doubt();
                shun(node, "its answers are much later than those of other nodes");
            }
        }
    }

    private List<Node> witnessesOf(Node suspect) {
        List<Node> others = new ArrayList<>(nodes.all());
        others.removeIf(node -> node == suspect || node.isShunned());
        // Dead nodes must not keep all the places.
        others.sort((one, other) -> Boolean.compare(one.isUnreachable(), other.isUnreachable()));
        return others.subList(0, Math.min(others.size(), WITNESSES_MAX));
    }

    private void shun(Node node, String reason) {
        LOG.log(System.Logger.Level.INFO, "leaving {0}: {1}", node.address, reason);
        node.setShunned(true);
        node.calls.abandonEndless(reason);
    }

    private void probe(Node node, ProbeHistory history) {
        probes.ask(
                node,
                EventStoreGrpc.getGetRoutingMethod(),
                PROBE,
                answer -> history.onAnswer(answer.getSick(), System.nanoTime()),
                (Status.Code failure) -> history.onFailure());
    }
}

package io.ridgeline.client.internal;

import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.MemberStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Ends the calls to a node that has stopped answering, so that they are repeated elsewhere. A
/// frozen process, or a link that drops packets, closes no connection.
///
/// A node that keeps calls waiting is probed. If it does not answer that either, other nodes are
/// asked as witnesses. Its calls end as soon as a witness has lost it, too; or, if the witnesses
/// still hear it, after a few seconds. Without a witness there is no better place for them.
///
/// The [NodeSurvey] deals with nodes that answer slowly, or say that they are sick, and the
/// [DistanceSurvey] with those that are far away.
///
/// Time is counted in ticks, so that a pause of this process does not count against a node.
/// Everything but [#wake] runs on the client's event loop.
public final class Watchdog {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int PROBE_AFTER_TICKS = 5;

    /// The pause between the probes of a node that only has idle subscriptions.
    private static final int PROBE_AFTER_TICKS_MAX = 50;

    private static final int WITNESSES_AFTER_TICKS = 5;
    private static final int WITNESSES_EVERY_TICKS = 2;
    private static final int WITNESSES_MAX = 3;
    private static final int UNREACHABLE_AFTER_TICKS = 30;

    private static final String ALIVE = "alive";

    private final EventLoop loop;
    private final Nodes nodes;
    private final Probes probes;
    private final NodeSurvey survey;
    private final DistanceSurvey distances;
    private final Map<Node, Watch> watches = new HashMap<>();
    private final AtomicBoolean ticking = new AtomicBoolean();

    public Watchdog(EventLoop loop, Nodes nodes) {
        this.loop = loop;
        this.nodes = nodes;
        probes = new Probes(loop, nodes);
        survey = new NodeSurvey(nodes, probes);
        distances = new DistanceSurvey(nodes, probes);
    }

    /// Watches the nodes until no call waits any more.
    public void wake() {
        if (!ticking.get() && !nodes.isClosed() && ticking.compareAndSet(false, true)) {
            try {
                Timers.after(loop, TICK_NANOS, this::tick);
            } catch (RejectedExecutionException e) {
                // The client was closed, which ends all calls.
            }
        }
    }

    private void tick() {
        ticking.set(false);
        for (Node node : nodes.all()) {
            if (watches.computeIfAbsent(node, Watch::new).tick()) {
                wake();
            }
        }
        distances.tick();
        if (survey.tick(System.nanoTime())) {
            wake();
        }
    }

    /// {@return whether a witness has lost the node at an address} An address that no member
    /// advertises, such as a forwarded port, is taken for that of a lost member if there is one.
    static boolean hasLost(GetStatusResponse witness, String address) {
        List<MemberStatus> members = witness.getMembersList();
        List<MemberStatus> there =
                members.stream().filter(each -> each.getClientAddress().equals(address)).toList();
        return (there.isEmpty() ? members : there)
                .stream().anyMatch(each -> !each.getState().equals(ALIVE));
    }

    private final class Watch {
        private final Node node;

        /// The witnesses that have not answered yet.
        private final Set<Node> asked = new HashSet<>();

        private int probeAfterTicks = PROBE_AFTER_TICKS;
        private int quietTicks;
        private boolean isProbing;

        /// The ticks for which both calls and a probe have been waiting.
        private int suspectTicks;

        Watch(Node node) {
            this.node = node;
        }

        /// {@return whether calls wait for the node}
        boolean tick() {
            if (node.calls.takeRequested()) {
                probeAfterTicks = PROBE_AFTER_TICKS;
            }
            boolean isWaiting = node.calls.isWaiting();
            if (node.calls.takeHeard() || !isWaiting || nodes.all().size() == 1) {
                clear();
            } else if (isProbing) {
                if (++suspectTicks >= WITNESSES_AFTER_TICKS
                        && suspectTicks % WITNESSES_EVERY_TICKS == 0) {
                    askWitnesses();
                }
            } else if (++quietTicks >= probeAfterTicks) {
                probe();
            }
            return isWaiting;
        }

        private void clear() {
            quietTicks = 0;
            suspectTicks = 0;
        }

        private void probe() {
            isProbing = true;
            probes.ask(
                    node,
                    EventStoreGrpc.getGetRoutingMethod(),
                    GetRoutingRequest.getDefaultInstance(),
                    answer -> {
                        if (answer.getSick()) {
                            // A node that is cut off accepts subscriptions, but gets no events for
                            // them.
                            node.suspect();
                        }
                        onProbed(Status.Code.OK);
                    },
                    this::onProbed);
        }

        private void onProbed(Status.Code result) {
            isProbing = false;
            if (result != Status.Code.DEADLINE_EXCEEDED) {
                clear();
                probeAfterTicks = Math.min(2 * probeAfterTicks, PROBE_AFTER_TICKS_MAX);
                node.endSilence();
            }
        }

        private void askWitnesses() {
            List<Node> others = new ArrayList<>(nodes.all());
            others.remove(node);
            // At random, so that dead nodes do not keep all the places.
            Collections.shuffle(others);
            for (Node witness : others.subList(0, Math.min(others.size(), WITNESSES_MAX))) {
                if (asked.add(witness)) {
                    probes.ask(
                            witness,
                            AdminGrpc.getGetStatusMethod(),
                            GetStatusRequest.getDefaultInstance(),
                            status -> onWitness(witness, status),
                            failure -> asked.remove(witness));
                }
            }
        }

        private void onWitness(Node witness, GetStatusResponse status) {
            asked.remove(witness);
            if (!isProbing || suspectTicks < WITNESSES_AFTER_TICKS) {
                return;
            }
            if (hasLost(status, node.address)) {
                abandon(
                        "it does not answer, and node "
                                + status.getNode()
                                + " reports a lost member");
            } else if (suspectTicks >= UNREACHABLE_AFTER_TICKS) {
                abandon("it does not answer, although other nodes do");
            }
        }

        private void abandon(String reason) {
            clear();
            node.beginSilence(System.nanoTime());
            nodes.avoid(node);
            node.calls.abandon(reason);
        }
    }
}

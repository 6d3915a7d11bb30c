package io.ridgeline.runtime.context;

import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Asks the other nodes whether they trust a time that this one doubts, as it does after a long
/// stop. One thread at a time may call it.
///
/// A request is empty. An answer is the u64 time that the node has last trusted, or 0 while it has
/// a doubt.
final class ClockWitnesses {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final NodeContext context;
    private final PeerRequests<Long> requests;
    private final Map<NodeId, Long> answers = new ConcurrentHashMap<>();
    private volatile long trustedMicros;
    private long askAtNanos = System.nanoTime();

    ClockWitnesses(NodeContext context, PeerMessageType type) {
        this.context = context;
        PeerRequests.Responder responder =
                (_, reply) ->
                        reply.accept(out -> {
                            out.u64(trustedMicros);
                            return true;
                        });
        requests = new PeerRequests<>(context, type, Lane.CONTROL, responder, (_, in) -> in.u64());
    }

    /// Takes the state of this node's clock, and asks the others while that has a doubt.
    void onState(RetentionClock.State state) {
        trustedMicros = state.lead() == 0 ? state.wall() : 0;
        if (state.lead() == 0) {
            answers.clear();
        } else if (System.nanoTime() - askAtNanos >= 0) {
            askAtNanos = System.nanoTime() + INTERVAL.toNanos();
            for (NodeId node : context.time().clock().peers()) {
                if (context.peerMessages().knowsNewTypes(node)) {
                    CompletableFuture<?> _ =
                            requests.ask(node, INTERVAL, _ -> {})
                                    .thenAccept(micros -> answers.put(node, micros));
                }
            }
        }
    }

    /// {@return the time that a majority trusts; 0 if there is none}
    long confirmedMicros(int nodes) {
        return RetentionClock.witnessed(List.copyOf(answers.values()), nodes);
    }
}

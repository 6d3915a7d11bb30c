package io.ridgeline.kurrentdb.discovery;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kurrent.dbclient.proto.gossip.GossipOuterClass.EndPoint;
import io.ridgeline.kurrentdb.call.ClientErrors;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.health.DiagnosisText;
import io.ridgeline.runtime.health.HostHealth;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.topology.Member;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends clients from a node that is sick, behind or about to stop to the leader that [Gossip]
/// names. They would stay for as long as their calls succeed, and some even after that.
///
/// Only one call of each connection is refused, and none of a connection that was opened after the
/// node had begun to send callers away. A client that cannot follow is therefore still served.
public final class Redirects extends ServerTransportFilter {
    /// The time at which the connection was opened or last redirected.
    private static final Attributes.Key<AtomicLong> CHOSEN_AT = Attributes.Key.create("chosen-at");

    private static final Metadata.Key<String> REQUIRES_LEADER =
            Metadata.Key.of("requires-leader", Metadata.ASCII_STRING_MARSHALLER);

    private final Node node;

    public Redirects(Node node) {
        this.node = node;
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        return connection.toBuilder().set(CHOSEN_AT, new AtomicLong(System.nanoTime())).build();
    }

    /// Ends a new call with `not-leader` if its client asks for the leader, and can move.
    ///
    /// @return whether the call has ended
    public boolean refuse(ServerCall<?, ?> call, Metadata headers) {
        if (!FrontCall.shouldMove(node, call.getAuthority())
                || !"true".equalsIgnoreCase(headers.get(REQUIRES_LEADER))) {
            return false;
        }
        HostHealth health = node.features().health();
        AtomicLong chosenAt = Objects.requireNonNull(call.getAttributes().get(CHOSEN_AT));
        long chosenNanos = chosenAt.get();
        if (chosenNanos - health.avoidedSinceNanos() >= 0) {
            return false;
        }
        RunningNode running = Objects.requireNonNull(node.running());
        NodeId leader = successor(running, health);
        EndPoint target = leader == null ? null : Gossip.endPointOf(running.clientAddress(leader));
        if (target == null || !chosenAt.compareAndSet(chosenNanos, System.nanoTime())) {
            return false;
        }
        NodeId self = running.self().node();
        StatusRuntimeException error =
                ClientErrors.of(
                        Status.UNAVAILABLE.withDescription(
                                "node %s sends its callers away, because %s; nothing was written; continue at node %s"
                                        .formatted(
                                                self,
                                                DiagnosisText.evidence(health.diagnosis()),
                                                leader)),
                        "not-leader",
                        Map.of(
                                "leader-endpoint-host",
                                target.getAddress(),
                                "leader-endpoint-port",
                                Integer.toString(target.getPort())));
        call.close(error.getStatus(), Objects.requireNonNull(error.getTrailers()));
        return true;
    }

    /// A node that is cut off does not know the leader, but any other node is better than itself.
    private static @Nullable NodeId successor(RunningNode running, HostHealth health) {
        return Stream.concat(
                        Stream.ofNullable(Gossip.leaderOf(running, health)),
                        running.members().stream().map(Member::node))
                .filter(each -> !health.isAvoided(each))
                .findFirst()
                .orElse(null);
    }
}

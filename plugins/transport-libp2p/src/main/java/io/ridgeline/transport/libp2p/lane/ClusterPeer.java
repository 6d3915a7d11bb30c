package io.ridgeline.transport.libp2p.lane;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.MessageHandler;
import io.ridgeline.transport.libp2p.host.P2pConnection;
import io.ridgeline.transport.libp2p.host.P2pHost;
import io.ridgeline.transport.libp2p.multiformats.PeerId;
import io.ridgeline.transport.libp2p.noise.HandshakeFailure;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Another node of the cluster and its connections. One connection carries the lanes: the one that
/// both sides prefer. When another takes over, queued messages are dropped, and the handler is
/// notified of a new connection.
final class ClusterPeer {
    private final NodeId node;
    private final PeerId peerId;
    private final P2pHost host;
    private final PeerNotifier notifier;
    private final Executor executor;
    private final long queueBytesMax;

    private final Map<P2pConnection, PeerLink> links = new LinkedHashMap<>();
    private final Map<HandshakeFailure, Long> failures = new EnumMap<>(HandshakeFailure.class);
    private CompletionStage<?> previous = CompletableFuture.completedFuture(null);
    private volatile @Nullable PeerLink activeLink;
    private long connectionsOpened;
    private long violations;
    private long bytesSent;
    private long bytesReceived;
    private long roundTripNanos = -1;

    ClusterPeer(
            NodeId node,
            PeerId peerId,
            P2pHost host,
            MessageHandler handler,
            Executor executor,
            long queueBytesMax) {
        this.node = node;
        this.peerId = peerId;
        this.host = host;
        this.notifier = new PeerNotifier(node, handler);
        this.executor = executor;
        this.queueBytesMax = queueBytesMax;
    }

    NodeId node() {
        return node;
    }

    PeerId peerId() {
        return peerId;
    }

    /// {@return the link that carries the lanes; null if there is no connection}
    @Nullable PeerLink activeLink() {
        return activeLink;
    }

    synchronized Optional<PeerLink> link(P2pConnection connection) {
        return Optional.ofNullable(links.get(connection));
    }

    synchronized void onOpened(P2pConnection connection) {
        connectionsOpened++;
        MessageDispatcher dispatcher = new MessageDispatcher(notifier, executor);
        links.put(connection, new PeerLink(host, connection, dispatcher, queueBytesMax));
        chooseLink();
    }

    synchronized void onClosed(P2pConnection connection, String reason) {
        PeerLink link = links.remove(connection);
        if (link == null) {
            return;
        }
        violations += connection.isClosedForViolation() ? 1 : 0;
        P2pConnection.Traffic traffic = connection.traffic();
        bytesSent += traffic.bytesSent();
        bytesReceived += traffic.bytesReceived();
        // Cleared first, so that nothing is sent after the handler has been notified.
        if (link.equals(activeLink)) {
            activeLink = null;
        }
        link.end(reason);
        chooseLink();
        if (activeLink == null) {
            previous = previous.thenRunAsync(notifier::onDisconnected, executor);
        }
    }

    private @Nullable PeerLink preferred() {
        return host.connection(peerId).map(links::get).orElse(null);
    }

    private void chooseLink() {
        PeerLink next = preferred();
        PeerLink current = activeLink;
        if (next == null || next.equals(current)) {
            // The listener call for the preferred connection may still be pending.
            return;
        }
        if (next.hasEnded()) {
            // Closed, so that the node reconnects.
            next.connection()
                    .close(
                            "its lanes were closed in favour of another connection, which has"
                                    + " ended");
            return;
        }
        if (current != null) {
            current.end("another connection took over");
        }
        activeLink = next;
        next.begin(previous);
        previous = next.dispatcher().done();
    }

    synchronized void onFailed(HandshakeFailure failure) {
        failures.merge(failure, 1L, Long::sum);
    }

    synchronized TransportMetrics.PeerMetrics metrics() {
        long sent = bytesSent;
        long received = bytesReceived;
        for (P2pConnection each : links.keySet()) {
            P2pConnection.Traffic traffic = each.traffic();
            sent += traffic.bytesSent();
            received += traffic.bytesReceived();
            roundTripNanos =
                    traffic.roundTripNanos() >= 0 ? traffic.roundTripNanos() : roundTripNanos;
        }
        PeerLink current = activeLink;
        return new TransportMetrics.PeerMetrics(
                node,
                peerId,
                links.size(),
                connectionsOpened,
                violations,
                sent,
                received,
                roundTripNanos,
                current == null ? 0 : current.queuedBytes(),
                failures);
    }
}

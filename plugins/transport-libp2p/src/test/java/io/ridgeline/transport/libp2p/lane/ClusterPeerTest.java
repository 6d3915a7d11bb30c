package io.ridgeline.transport.libp2p.lane;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.transport.libp2p.host.P2pConnection;
import io.ridgeline.transport.libp2p.host.P2pHost;
import io.ridgeline.transport.libp2p.host.StreamPromise;
import io.ridgeline.transport.libp2p.identity.IdentityKey;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Ends two connections to a peer in each order. The host prefers the newer one.
class ClusterPeerTest {
    private final Deque<P2pConnection> open = new ArrayDeque<>();
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final RecordingHandler handler = new RecordingHandler();
    private final P2pConnection older = connection();
    private final P2pConnection newer = connection();
    private final ClusterPeer peer =
            new ClusterPeer(
                    new NodeId("p"),
                    IdentityKey.generate().peerId(),
                    host(),
                    handler,
                    tasks::add,
                    TestCluster.QUEUE_BYTES);

    private static <T> T fake(Class<T> type, InvocationHandler calls) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    private P2pHost host() {
        return fake(
                P2pHost.class,
                (_, method, _) ->
                        method.getName().equals("connection")
                                ? Optional.ofNullable(open.peekLast())
                                : new StreamPromise<>(
                                        new CompletableFuture<>(), new CompletableFuture<>()));
    }

    @SuppressWarnings("ReferenceEquality") // implements equals
    private static P2pConnection connection() {
        return fake(
                P2pConnection.class,
                (self, method, arguments) ->
                        switch (method.getName()) {
                            case "hashCode" -> System.identityHashCode(self);
                            case "equals" -> self == arguments[0];
                            case "traffic" -> new P2pConnection.Traffic(0, 0, -1);
                            default -> false;
                        });
    }

    private void open(P2pConnection connection) {
        open.add(connection);
        peer.onOpened(connection);
    }

    private void close(P2pConnection connection) {
        open.remove(connection);
        peer.onClosed(connection, "closed");
    }

    /// Runs the newest task first, since an executor need not keep their order.
    private void run() {
        for (Runnable next = tasks.pollLast(); next != null; next = tasks.pollLast()) {
            next.run();
        }
    }

    private void openBoth() {
        open(older);
        run();
        open(newer);
        run();
    }

    @Test
    void theEndOfAReplacedConnectionIsNoDisconnect() {
        openBoth();
        close(older);
        run();
        assertThat(handler.events).containsExactly("+p", "+p");

        close(newer);
        run();
        assertThat(handler.events).containsExactly("+p", "+p", "-p");
    }

    @Test
    void theDisconnectIsReportedIfTheReplacedConnectionEndsLast() {
        openBoth();
        close(newer);
        close(older);
        run();

        assertThat(handler.events).containsExactly("+p", "+p", "-p");
    }

    @Test
    void theDisconnectIsReportedEvenIfTheLastConnectionNeverStarted() {
        open(older);
        run();
        open(newer);
        close(older);
        close(newer);
        run();

        assertThat(handler.events).containsExactly("+p", "-p");
    }

    @Test
    void theDisconnectFollowsAllMessagesAndPrecedesTheNextConnection() {
        open(older);
        run();
        peer.link(older)
                .orElseThrow()
                .dispatcher()
                .add(Lane.CONTROL, ByteBuffer.allocate(0), () -> handler.events.add("message"));
        close(older);
        open(newer);
        run();

        assertThat(handler.events).containsExactly("+p", "message", "-p", "+p");
    }

    @Test
    void aConnectionThatWasNeverReportedHasNoDisconnect() {
        open(older);
        close(older);
        run();

        assertThat(handler.events).isEmpty();
    }
}

package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A connection drops its packets while new ones work, as after the loss of a NAT entry.
@Tag("ci")
class DeadConnectionTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile List<Socket> dead = List.of();

    @Test
    void aClientWithOneAddressRepeatsAnAppendOnANewConnection() throws IOException {
        try (FakeServer server = new FakeServer(new InMemoryEventStore(), "n1");
                ServerSocket relay = new ServerSocket(0, 10, LOOPBACK);
                RidgelineClient client =
                        RidgelineClient.connect("127.0.0.1:" + relay.getLocalPort())) {
            String address = server.address();
            int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
            Thread.ofVirtual().start(() -> accept(relay, port));
            client.append("a").event("T", "1").send();
            dead = List.copyOf(sockets);

            // Keepalive needs 15 seconds.
            client.append("a").event("T", "2").timeout(Duration.ofSeconds(12)).send();

            assertThat(server.messages()).hasSize(2);
            assertThat(sockets).hasSizeGreaterThan(dead.size());
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private void accept(ServerSocket relay, int port) {
        try {
            while (true) {
                Socket near = relay.accept();
                Socket far = new Socket(LOOPBACK, port);
                sockets.addAll(List.of(near, far));
                Thread.ofVirtual().start(() -> copy(near, far));
                Thread.ofVirtual().start(() -> copy(far, near));
            }
        } catch (IOException _) {
            // The test has ended.
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] bytes = new byte[8_192];
        try {
            for (int count; (count = from.getInputStream().read(bytes)) > 0; ) {
                if (!dead.contains(from)) {
                    to.getOutputStream().write(bytes, 0, count);
                }
            }
        } catch (IOException _) {
            // The test has ended.
        }
    }
}

package io.ridgeline.storage.postgres;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Leads connections to a database on this machine, as a load balancer does.
final class TcpProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();
    private volatile int targetPort;

    TcpProxy(TestDatabase target) throws IOException {
        leadTo(target);
        Thread.ofPlatform().daemon().start(this::accept);
    }

    /// Changes the target of new connections. Open ones stay as they are.
    void leadTo(TestDatabase target) {
        targetPort = target.port();
    }

    synchronized void refuseNewConnections() {
        targetPort = 0;
    }

    /// {@return the settings of a storage that connects through the proxy}
    Map<String, String> route(Map<String, String> settings) {
        return TestDatabase.with(
                settings,
                "url",
                "jdbc:postgresql://127.0.0.1:%d/postgres".formatted(listener.getLocalPort()));
    }

    /// {@return the number of connections so far}
    int accepted() {
        return accepted.get();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                connect(listener.accept());
            } catch (IOException e) {
                // The proxy is closed, or the target is down.
            }
        }
    }

    private synchronized void connect(Socket client) throws IOException {
        try {
            if (listener.isClosed() || targetPort == 0) {
                throw new IOException("the proxy has no target");
            }
            Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
            accepted.incrementAndGet();
            copy(client, server);
            copy(server, client);
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    private void copy(Socket from, Socket to) throws IOException {
        sockets.add(from);
        from.setTcpNoDelay(true);
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    try (from;
                            to) {
                        from.getInputStream().transferTo(to.getOutputStream());
                    } catch (IOException e) {
                        // One side has ended the connection.
                    } finally {
                        sockets.remove(from);
                    }
                });
    }

    @Override
    public synchronized void close() throws IOException {
        listener.close();
        cutConnections();
    }

    /// Ends the open connections. The server notices that only when it uses them.
    synchronized void cutConnections() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}

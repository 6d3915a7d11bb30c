package io.ridgeline.it.chaos;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/// A TCP proxy between the nodes. Each node reaches each other one through a separate port, so that
/// links can be cut in one or both directions, slowed down and reset.
///
/// A cut link loses no data, as TCP would send it again: the bytes wait in buffers until the link
/// is restored.
public final class NetworkProxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int RETRANSMISSION_MILLIS = 400;

    /// The direction of the data, whichever node opened the connection.
    private record Direction(int from, int to) {}

    private final Object lock = new Object();
    private final Set<Direction> cut = ConcurrentHashMap.newKeySet();
    private final Map<Direction, Integer> delayMillis = new ConcurrentHashMap<>();
    private final Set<Direction> lossy = ConcurrentHashMap.newKeySet();
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /// {@return the proxy port through which node `from` reaches node `to`, which listens on
    /// `port`}
    public int link(int from, int to, int port) {
        try {
            ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            listeners.add(listener);
            Thread.ofVirtual().start(() -> accept(listener, from, to, port));
            return listener.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Stops all data in one direction.
    public void cut(int from, int to) {
        cut.add(new Direction(from, to));
    }

    /// Delays all data in one direction.
    public void slow(int from, int to, int millis) {
        delayMillis.put(new Direction(from, to), millis);
    }

    /// Stalls a tenth of the data in one direction, as TCP does after it has lost a packet.
    public void lose(int from, int to) {
        lossy.add(new Direction(from, to));
    }

    /// Restores all links.
    public void heal() {
        synchronized (lock) {
            cut.clear();
            delayMillis.clear();
            lossy.clear();
            lock.notifyAll();
        }
    }

    /// Resets all connections, like a router that has lost its state.
    public void reset() {
        open.forEach(NetworkProxy::abort);
    }

    private void accept(ServerSocket listener, int from, int to, int port) {
        while (!closed) {
            try {
                Socket dialler = listener.accept();
                Thread.ofVirtual().start(() -> connect(dialler, from, to, port));
            } catch (IOException e) {
                return;
            }
        }
    }

    private void connect(Socket dialler, int from, int to, int port) {
        try {
            // On a cut link, not even a refused connection is noticed.
            awaitOpen(new Direction(from, to));
            Socket target = new Socket();
            target.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 5_000);
            for (Socket each : new Socket[] {dialler, target}) {
                each.setTcpNoDelay(true);
                open.add(each);
            }
            Thread.ofVirtual().start(() -> pump(dialler, target, new Direction(from, to)));
            Thread.ofVirtual().start(() -> pump(target, dialler, new Direction(to, from)));
        } catch (IOException | InterruptedException e) {
            abort(dialler);
        }
    }

    private void pump(Socket in, Socket out, Direction direction) {
        byte[] chunk = new byte[CHUNK_BYTES];
        try {
            InputStream source = in.getInputStream();
            OutputStream sink = out.getOutputStream();
            for (int length; (length = source.read(chunk)) > 0; ) {
                if (lossy.contains(direction) && ThreadLocalRandom.current().nextInt(10) == 0) {
                    Thread.sleep(RETRANSMISSION_MILLIS);
                }
                Integer delay = delayMillis.get(direction);
                if (delay != null) {
                    Thread.sleep(delay);
                }
                awaitOpen(direction);
                sink.write(chunk, 0, length);
            }
            awaitOpen(direction);
        } catch (IOException | InterruptedException e) {
            // Closing the sockets informs the other end.
        } finally {
            abort(in);
            abort(out);
            open.remove(in);
            open.remove(out);
        }
    }

    private void awaitOpen(Direction direction) throws InterruptedException {
        synchronized (lock) {
            while (cut.contains(direction) && !closed) {
                lock.wait();
            }
        }
    }

    private static void abort(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            // Already closed.
        }
    }

    @Override
    public void close() {
        closed = true;
        heal();
        for (ServerSocket listener : listeners) {
            try {
                listener.close();
            } catch (IOException e) {
                // Already closed.
            }
        }
        reset();
    }
}

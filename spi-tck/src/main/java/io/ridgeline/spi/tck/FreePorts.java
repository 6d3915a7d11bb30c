package io.ridgeline.spi.tck;

import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Finds free ports for test servers. A process gets each port only once.
///
/// All ports are below 32,768. Linux uses higher ones for outgoing connections, which could take
/// the port before the server listens, or while it restarts.
public final class FreePorts {
    private static final int COUNT = 4_400;

    /// Up to four JVMs that run tests at the same time, and number themselves in this property,
    /// share no ports.
    private static final int FIRST =
            15_000 + COUNT * Math.floorMod(Integer.getInteger("ridgeline.fork", 0), 4);

    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private FreePorts() {}

    private interface Listener {
        Closeable listen(int port) throws IOException;
    }

    /// {@return a free TCP port of the loopback interface}
    public static int tcp() {
        return tcp(1);
    }

    /// {@return the first of several consecutive free TCP ports of the loopback interface}
    public static int tcp(int count) {
        return free(count, port -> new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
    }

    /// {@return a free UDP port of the loopback interface}
    public static int udp() {
        return free(1, port -> new DatagramSocket(port, InetAddress.getLoopbackAddress()));
    }

    private static int free(int count, Listener listener) {
        for (int i = 0; i < COUNT; i++) {
            int first = FIRST + Math.floorMod(NEXT.getAndAdd(count), COUNT);
            if (IntStream.range(first, first + count).allMatch(port -> isFree(port, listener))) {
                return first;
            }
        }
        throw new AssertionError("no free port from " + FIRST + " to " + (FIRST + COUNT - 1));
    }

    private static boolean isFree(int port, Listener listener) {
        try (Closeable _ = listener.listen(port)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}

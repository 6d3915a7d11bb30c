package io.ridgeline.spi.tck;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Finds free ports for test servers. A process gets each port only once.
///
/// On Linux, the last 3,000 TCP ports are reserved: a socket stays bound to it without listening.
/// The system then gives it to no outgoing connection and to no other test, also while its server
/// restarts. The server must set `SO_REUSEADDR`, as those of Java do by default.
///
/// All ports are below 32,768. Linux uses higher ones for outgoing connections, and KurrentDB's
/// Java client refuses them in a list of nodes.
public final class FreePorts {
    /// Only Linux lets a server listen on a port to which another socket is bound.
    private static final boolean CAN_RESERVE = "Linux".equals(System.getProperty("os.name"));

    /// Keeps the sockets from being collected and closed.
    private static final Queue<Socket> RESERVATIONS = new ConcurrentLinkedQueue<>();

    private static final int COUNT = 4_400;

    /// A long run would otherwise use up its ports.
    private static final int RESERVED_MAX = 3_000;

    /// Up to four JVMs that run tests at the same time, and number themselves in this property,
    /// share no ports.
    private static final int FIRST =
            15_000 + COUNT * Math.floorMod(Integer.getInteger("ridgeline.fork", 0), 4);

    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private FreePorts() {}

    private interface Claim {
        /// @throws IOException if one of the ports is in use
        void take(int first, int count) throws IOException;
    }

    /// {@return a free TCP port of the loopback interface}
    public static int tcp() {
        return tcp(1);
    }

    /// {@return the first of several consecutive free TCP ports of the loopback interface}
    public static int tcp(int count) {
        return search(count, CAN_RESERVE ? FreePorts::reserve : FreePorts::probeTcp);
    }

    /// {@return a free UDP port of the loopback interface}
    public static int udp() {
        return search(
                1, (port, _) -> new DatagramSocket(port, InetAddress.getLoopbackAddress()).close());
    }

    private static int search(int count, Claim claim) {
        for (int i = 0; i < COUNT; i++) {
            int first = FIRST + Math.floorMod(NEXT.getAndAdd(count), COUNT);
            if (first + count <= FIRST + COUNT && succeeds(claim, first, count)) {
                return first;
            }
        }
        throw new AssertionError("no free port from " + FIRST + " to " + (FIRST + COUNT - 1));
    }

    private static boolean succeeds(Claim claim, int first, int count) {
        try {
            claim.take(first, count);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static void probeTcp(int first, int count) throws IOException {
        for (int port = first; port < first + count; port++) {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        }
    }

    /// Reserves all ports or none.
    private static void reserve(int first, int count) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int port = first; port < first + count; port++) {
                Socket socket = new Socket();
                sockets.add(socket);
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                // Set after binding, so that binding fails on the reservation of another JVM.
                socket.setReuseAddress(true);
            }
        } catch (IOException e) {
            for (Socket socket : sockets) {
                socket.close();
            }
            throw e;
        }
        RESERVATIONS.addAll(sockets);
        while (RESERVATIONS.size() > RESERVED_MAX) {
            RESERVATIONS.remove().close();
        }
    }
}

package io.ridgeline.runtime.node.service;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Checks and chooses the ports of a node before it starts. The gRPC server neither reports a port
/// that it has chosen, nor fails if its port is in use. Thread-safe.
public final class ListenPorts {
    /// Only Linux lets a server listen on a port to which another socket is bound.
    private static final boolean CAN_RESERVE = "Linux".equals(System.getProperty("os.name"));

    /// Keeps the sockets from being collected and closed.
    private static final Map<Integer, Socket> RESERVATIONS = new ConcurrentHashMap<>();

    private ListenPorts() {}

    /// Checks that a port can be used.
    ///
    /// @param option the option that sets the port, for the error message
    public static void check(String host, int port, String option) throws BindException {
        bind(host, port, option, false);
    }

    /// {@return a port that can be used} On Linux, a chosen port stays bound, so that the system
    /// gives it to no other process until it is [released][#release].
    ///
    /// @param port 0 to choose one
    public static int reserve(String host, int port, String option) throws BindException {
        return bind(host, port, option, port == 0 && CAN_RESERVE);
    }

    /// Gives a chosen port back to the system.
    public static void release(int port) {
        Socket socket = RESERVATIONS.remove(port);
        if (socket != null) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /// Does not listen, or a client that waits for the node would take this socket for it.
    private static int bind(String host, int port, String option, boolean staysBound)
            throws BindException {
        try {
            Socket socket = new Socket();
            try {
                socket.setReuseAddress(true);
                socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
                return socket.getLocalPort();
            } finally {
                if (staysBound && socket.isBound()) {
                    RESERVATIONS.put(socket.getLocalPort(), socket);
                } else {
                    socket.close();
                }
            }
        } catch (IOException e) {
            throw new BindException(
                    "cannot listen on %s:%s: %s; check --host and %s"
                            .formatted(host, port, e.getMessage(), option));
        }
    }
}

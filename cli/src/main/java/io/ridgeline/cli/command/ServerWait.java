package io.ridgeline.cli.command;

import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.output.Units;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/// Waits for a node that is being started or restarted, until its port accepts connections. Other
/// problems, such as a wrong certificate, do not pass by waiting; the client explains them at once.
final class ServerWait {
    private static final int CONNECT_MILLIS = 100;
    private static final Duration PAUSE = Duration.ofMillis(100);

    private ServerWait() {}

    /// Returns as soon as not all servers refuse connections.
    ///
    /// @param servers valid addresses, separated by commas
    /// @throws UserError after the timeout
    static void await(String servers, Duration timeout, Terminal terminal) {
        long started = System.nanoTime();
        for (boolean isFirst = true; allRefuse(servers); isFirst = false) {
            if (System.nanoTime() - started >= timeout.toNanos()) {
                throw new UserError(
                        ErrorCode.UNAVAILABLE.name(),
                        "cannot reach " + servers + ": no connection is accepted",
                        Map.of("outcome", Outcome.NOTHING_HAPPENED.name()));
            } else if (isFirst) {
                terminal.note(
                        "waiting up to %s for a node at %s"
                                .formatted(Units.duration(timeout.toMillis() / 1e3), servers));
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private static boolean allRefuse(String servers) {
        for (String server : servers.split(",", -1)) {
            int colon = server.lastIndexOf(':');
            try {
                for (InetAddress host : InetAddress.getAllByName(server.substring(0, colon))) {
                    if (!refuses(
                            new InetSocketAddress(
                                    host, Integer.parseInt(server.substring(colon + 1))))) {
                        return false;
                    }
                }
            } catch (UnknownHostException _) {
                return false;
            }
        }
        return true;
    }

    private static boolean refuses(InetSocketAddress address) {
        // The default kind of socket reports a timeout without trying, if this thread had to wait
        // for a processor.
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, CONNECT_MILLIS);
            return false;
        } catch (IOException e) {
            // A host without IPv6 fails in another way for the second address of localhost.
            return !(e instanceof SocketTimeoutException);
        }
    }
}

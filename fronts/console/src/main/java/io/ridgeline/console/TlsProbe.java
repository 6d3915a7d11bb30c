package io.ridgeline.console;

import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// Finds out whether a node that accepts both kinds of connections can call the members with TLS.
/// While a cluster moves to TLS, some members have no certificate at first, and some accept only
/// TLS at the end. Thread-safe.
final class TlsProbe {
    private static final Duration VALIDITY = Duration.ofSeconds(5);
    private static final int TIMEOUT_MILLIS = 1_000;

    private long nextProbeNanos = System.nanoTime();
    private boolean allAcceptTls;

    /// {@return whether no member that answers has failed a recent handshake} May block.
    ///
    /// @param addresses those of the members for clients, as host:port
    /// @param trusted returns the certificates that members are verified with
    synchronized boolean allAcceptTls(
            List<String> addresses, Supplier<List<X509Certificate>> trusted) {
        if (System.nanoTime() - nextProbeNanos >= 0) {
            SSLSocketFactory sockets = NodeCertificates.sockets(trusted.get());
            allAcceptTls = addresses.stream().noneMatch(each -> lacksTls(sockets, each));
            nextProbeNanos = System.nanoTime() + VALIDITY.toNanos();
        }
        return allAcceptTls;
    }

    private static boolean lacksTls(SSLSocketFactory sockets, String address) {
        HostAndPort member = HostAndPort.parseAuthority(address, 0);
        if (member == null || member.port() == 0) {
            return false;
        }
        try (SSLSocket socket = (SSLSocket) sockets.createSocket()) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(member.host(), member.port()), TIMEOUT_MILLIS);
            return !shakesHands(socket);
        } catch (IOException _) {
            // A member that does not answer fails either kind of call.
            return false;
        }
    }

    private static boolean shakesHands(SSLSocket socket) throws IOException {
        try {
            socket.startHandshake();
            return true;
        } catch (SSLException | SocketException _) {
            return false;
        }
    }
}

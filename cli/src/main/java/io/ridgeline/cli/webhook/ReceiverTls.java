package io.ridgeline.cli.webhook;

import io.netty.util.NetUtil;
import io.ridgeline.cli.command.InputFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// Encrypts connections to a receiver, and verifies its certificate and name. Thread-safe.
final class ReceiverTls {
    /// Null for the JVM's default, whose certificates are loaded only for `https`.
    private final @Nullable SSLSocketFactory sockets;

    /// @param authority trusted certificates in PEM; null for those that the JVM trusts
    ReceiverTls(@Nullable Path authority) throws IOException {
        sockets = authority == null ? null : trusting(authority).getSocketFactory();
    }

    private static SSLContext trusting(Path file) throws IOException {
        byte[] pem = InputFiles.text(file).getBytes(StandardCharsets.UTF_8);
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate each :
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(pem))) {
                store.setCertificateEntry("ca" + store.size(), each);
            }
            if (store.size() == 0) {
                throw new CertificateException("none");
            }
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException _) {
            throw new FileSystemException(
                    file.toString(), null, "has no valid certificates in PEM");
        }
    }

    /// {@return an encrypted socket on top of a connected one, after the handshake}
    Socket secure(Socket plain, ReceiverUrl url) throws IOException {
        SSLSocketFactory factory =
                sockets == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : sockets;
        // Certificates have no dot at the end of a name.
        String host = url.host().replaceFirst("\\.$", "");
        SSLSocket socket = (SSLSocket) factory.createSocket(plain, host, url.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        if (!NetUtil.isValidIpV4Address(host) && !NetUtil.isValidIpV6Address(host)) {
            // By itself, the JDK sends only names that contain a dot.
            parameters.setServerNames(List.of(new SNIHostName(host)));
        }
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }
}

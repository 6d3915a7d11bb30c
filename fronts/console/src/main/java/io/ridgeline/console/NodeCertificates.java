package io.ridgeline.console;

import io.ridgeline.admin.OperationException;
import io.ridgeline.client.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// The certificates with which a front verifies nodes before it sends them a user's token.
final class NodeCertificates {
    private NodeCertificates() {}

    /// {@return the chain of this node, and the authorities in a file or else those of the JVM}
    static List<X509Certificate> trusted(List<X509Certificate> ownChain, Optional<String> file) {
        try {
            return Stream.concat(
                            ownChain.stream(),
                            file.isPresent() ? read(Path.of(file.get())) : ofJvm())
                    .toList();
        } catch (IOException | GeneralSecurityException e) {
            throw new OperationException(
                    ErrorCode.NOT_READY,
                    "cannot load the trusted certificates (%s); check ridgeline.console.ca"
                            .formatted(e));
        }
    }

    /// {@return a factory of sockets that trust only the given certificates}
    static SSLSocketFactory sockets(List<X509Certificate> trusted) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate each : trusted) {
                store.setCertificateEntry(Integer.toString(store.size()), each);
            }
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("the JDK has no TLS", e);
        }
    }

    private static Stream<X509Certificate> read(Path file)
            throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(X509Certificate.class::cast);
        }
    }

    private static Stream<X509Certificate> ofJvm() throws GeneralSecurityException {
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);
        return Stream.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
    }
}

package io.ridgeline.runtime.config;

import java.nio.file.Path;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Translates the keys for encryption into those of Quarkus, whose TLS registry loads the files.
///
/// The registry gets no `reload-period`, because it would start a reload in each period, on a new
/// thread if the previous one has not ended. The node has a timer of its own.
public final class TlsProperties {
    /// The name of the node's configuration in the TLS registry.
    public static final String NAME = "ridgeline";

    private static final String PREFIX = "quarkus.tls." + NAME + ".";

    private TlsProperties() {}

    /// {@return the properties for Quarkus; none if connections are not encrypted}
    public static SortedMap<String, String> of(RidgelineConfig.Tls tls) {
        SortedMap<String, String> properties = new TreeMap<>();
        tls.certificate()
                .ifPresent(certificate -> {
                    if (isPkcs12(certificate)) {
                        properties.put(PREFIX + "key-store.p12.path", certificate);
                        properties.put(
                                PREFIX + "key-store.p12.password", tls.password().orElse(""));
                    } else {
                        properties.put(PREFIX + "key-store.pem.0.cert", certificate);
                        properties.put(PREFIX + "key-store.pem.0.key", tls.key().orElse(""));
                    }
                    // Otherwise the management port is plain, and the node adds TLS to it.
                    if (!tls.mesh()) {
                        properties.put("quarkus.management.tls-configuration-name", NAME);
                    }
                });
        tls.clientCa().ifPresent(ca -> properties.put(PREFIX + "trust-store.pem.certs", ca));
        return properties;
    }

    /// {@return the files that the registry loads}
    public static List<Path> files(RidgelineConfig.Tls tls) {
        return Stream.of(tls.certificate(), tls.key(), tls.clientCa())
                .flatMap(Optional::stream)
                .map(Path::of)
                .toList();
    }

    /// {@return whether the name of a certificate file is that of a PKCS12 file}
    static boolean isPkcs12(String file) {
        String name = file.toLowerCase(Locale.ROOT);
        return name.endsWith(".p12") || name.endsWith(".pfx");
    }

    /// {@return the certificate in the key store of a node, and its issuers}
    public static List<X509Certificate> chain(KeyStore store) {
        try {
            List<X509Certificate> chain = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                Certificate[] certificates = store.getCertificateChain(alias);
                if (certificates != null) {
                    Stream.of(certificates).map(X509Certificate.class::cast).forEach(chain::add);
                }
            }
            return chain;
        } catch (KeyStoreException e) {
            throw new IllegalStateException("the key store is not loaded", e);
        }
    }
}

package io.ridgeline.server.setup;

import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.config.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A certificate for a development cluster: for this machine only, from an authority whose key is
/// not kept.
public final class DevCertificate {
    /// The file is as secret as this folder is.
    private static final String PASSWORD = "development";

    private static final Duration LIFE = Duration.ofDays(3650);

    private final Path folder;
    private final Path store;
    private final Path authority;

    /// @param cluster the folder of the cluster
    public DevCertificate(Path cluster) {
        folder = cluster.resolve("tls");
        store = folder.resolve("node.p12");
        authority = folder.resolve("ca.pem");
    }

    /// {@return the file that clients need to verify the certificate; empty if the cluster has
    /// none}
    public static Optional<Path> authority(Path cluster) {
        return Optional.of(new DevCertificate(cluster).authority).filter(Files::exists);
    }

    /// Creates the certificate if it does not exist.
    ///
    /// @return the settings of nodes that use it
    public SortedMap<String, String> create() throws IOException {
        if (!Files.exists(authority)) {
            PrivateFiles.folder(folder);
            try {
                issue(Instant.now());
            } catch (GeneralSecurityException e) {
                throw new ConfigurationException(
                        "--tls: cannot create a certificate: " + e.getMessage(), e);
            }
        }
        return new TreeMap<>(
                Map.of(
                        "ridgeline.tls.certificate",
                        store.toString(),
                        "ridgeline.tls.password",
                        PASSWORD));
    }

    private void issue(Instant now) throws IOException, GeneralSecurityException {
        Authority issuer = Authority.create(now);
        // It is also valid for localhost and 127.0.0.1.
        String pem = issuer.issue("development", "::1", now, LIFE).pem();
        X509Certificate own = Pem.certificates(pem).getFirst();
        KeyStore keys = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        keys.setKeyEntry(
                "node",
                Pem.privateKey(pem, own.getPublicKey()),
                PASSWORD.toCharArray(),
                new X509Certificate[] {own});
        try (OutputStream out = Files.newOutputStream(store)) {
            keys.store(out, PASSWORD.toCharArray());
        }
        Files.writeString(authority, Pem.of(issuer.chain()));
    }
}

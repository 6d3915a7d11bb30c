package io.ridgeline.it.process;

import io.smallrye.certs.CertificateGenerator;
import io.smallrye.certs.CertificateRequest;
import io.smallrye.certs.Format;
import io.smallrye.certs.PemCertificateFiles;
import java.nio.file.Path;

/// Certificates for a node on this machine and for a client of it, which change with each
/// [#replace].
public final class Certificates {
    private final Path folder;
    private final String clientName;
    private PemCertificateFiles files;

    /// @param folder receives the files
    /// @param clientName the common name of the client
    public Certificates(Path folder, String clientName) {
        this.folder = folder;
        this.clientName = clientName;
        this.files = generate();
    }

    private PemCertificateFiles generate() {
        try {
            return (PemCertificateFiles)
                    new CertificateGenerator(folder, true)
                            .generate(
                                    new CertificateRequest()
                                            .withName("node")
                                            .withCN(clientName)
                                            .withFormat(Format.PEM)
                                            .withClientCertificate()
                                            .withSubjectAlternativeName("DNS:localhost")
                                            .withSubjectAlternativeName("IP:127.0.0.1"))
                            .getFirst();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /// Replaces all files by new ones with the same names.
    public void replace() {
        files = generate();
    }

    /// {@return a launcher for a node with these certificates}
    public Node.Launcher configure(Node.Launcher launcher) {
        return launcher.with("ridgeline.tls.certificate", files.certFile().toString())
                .with("ridgeline.tls.key", files.keyFile().toString())
                .with("ridgeline.tls.client-ca", files.serverTrustFile().toString())
                .with("ridgeline.tls.reload", "1s");
    }

    /// {@return the certificate of the node}
    public Path certificate() {
        return files.certFile();
    }

    /// {@return the private key of the node}
    public Path key() {
        return files.keyFile();
    }

    /// {@return what clients verify the node with}
    public Path authority() {
        return files.trustFile();
    }

    /// {@return the certificate of the client}
    public Path clientCertificate() {
        return files.clientCertFile();
    }

    /// {@return the private key of the client}
    public Path clientKey() {
        return files.clientKeyFile();
    }
}

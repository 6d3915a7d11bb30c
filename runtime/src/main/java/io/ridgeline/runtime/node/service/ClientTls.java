package io.ridgeline.runtime.node.service;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.ridgeline.runtime.config.TlsProperties;
import io.ridgeline.runtime.monitoring.SecurityChecks;
import io.ridgeline.spi.config.ConfigurationException;
import io.vertx.core.Vertx;
import io.vertx.core.net.TrustOptions;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The encryption of connections from clients. New connections use the certificates that the TLS
/// registry has read last.
///
/// The registry serves Quarkus' own servers. The gRPC server of Netty needs a context of its own.
@Singleton
final class ClientTls {
    private static final Logger LOG = Logger.getLogger(ClientTls.class);

    private final Vertx vertx;
    private final @Nullable ReloadableSslContext context;
    private volatile List<X509Certificate> certificates = List.of();

    ClientTls(TlsConfigurationRegistry registry, Vertx vertx) {
        this.vertx = vertx;
        context =
                registry.get(TlsProperties.NAME)
                        .map(configuration -> new ReloadableSslContext(load(configuration)))
                        .orElse(null);
    }

    /// {@return the context for new connections; empty if they are not encrypted}
    Optional<SslContext> context() {
        return Optional.ofNullable(context);
    }

    /// {@return the certificate that new connections get, and its issuers; none if they are not
    /// encrypted}
    List<X509Certificate> certificates() {
        return certificates;
    }

    void onUpdate(@Observes CertificateUpdatedEvent event) {
        if (context == null || !event.name().equals(TlsProperties.NAME)) {
            return;
        }
        try {
            context.replace(load(event.tlsConfiguration()));

        } catch (ConfigurationException e) {
            LOG.errorf("the previous certificate remains in use: %s", e.getMessage());
        }
    }

    private SslContext load(TlsConfiguration configuration) {
        try {
            SslContextBuilder builder =
                    SslContextBuilder.forServer(
                            configuration.getKeyStoreOptions().getKeyManagerFactory(vertx));
            TrustOptions trust = configuration.getTrustStoreOptions();
            if (trust != null) {
                // Clients with a token need no certificate.
                builder.trustManager(trust.getTrustManagerFactory(vertx))
                        .clientAuth(ClientAuth.OPTIONAL);
            }
            SslContext loaded = GrpcSslContexts.configure(builder).build();
            List<X509Certificate> chain = TlsProperties.chain(configuration.getKeyStore());
            if (!chain.equals(certificates)) {
                if (!certificates.isEmpty()) {
                    LOG.info("new connections use the new certificate");
                }
                SecurityChecks.certificateProblem(chain, Instant.now())
                        .ifPresent(problem ->
                                LOG.warnf("%s; renew it (ridgeline.tls.certificate)", problem));
            }
            certificates = chain;
            return loaded;
        } catch (Exception e) {
            throw new ConfigurationException(
                    "cannot use the files of ridgeline.tls.*: " + e.getMessage(), e);
        }
    }
}

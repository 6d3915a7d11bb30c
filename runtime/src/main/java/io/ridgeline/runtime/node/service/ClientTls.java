package io.ridgeline.runtime.node.service;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.config.TlsProperties;
import io.ridgeline.runtime.monitoring.SecurityChecks;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.spi.config.ConfigurationException;
import io.vertx.core.Vertx;
import io.vertx.core.net.TrustOptions;
import jakarta.enterprise.event.Event;
import jakarta.inject.Singleton;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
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
    private final Event<CertificateUpdatedEvent> updates;
    private final @Nullable TlsConfiguration configuration;
    private final AtomicBoolean isReloading = new AtomicBoolean();
    private final @Nullable ReloadableSslContext context;
    private volatile List<X509Certificate> certificates = List.of();

    ClientTls(
            TlsConfigurationRegistry registry,
            Vertx vertx,
            Event<CertificateUpdatedEvent> updates) {
        this.vertx = vertx;
        this.updates = updates;
        configuration = registry.get(TlsProperties.NAME).orElse(null);
        context = configuration == null ? null : new ReloadableSslContext(load(configuration));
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

    /// Starts to look for renewed files, unless connections are not encrypted.
    void startReloading(RidgelineConfig.Tls settings, NodeThreads threads) {
        // Each event loop builds the server.
        if (configuration == null || context == null || isReloading.getAndSet(true)) {
            return;
        }
        new CertificateReloader(TlsProperties.files(settings), () -> reload(configuration, context))
                .start(threads.timer("tls"), settings.reload());
    }

    private void reload(TlsConfiguration configuration, ReloadableSslContext context) {
        if (!configuration.reload()) {
            throw new ConfigurationException(
                    "cannot read the files of ridgeline.tls.*; check their content and permissions");
        }
        context.replace(load(configuration));
        // Returns when Quarkus' own servers use the new files.
        updates.fire(new CertificateUpdatedEvent(TlsProperties.NAME, configuration));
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

package io.ridgeline.runtime.node.quarkus;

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
import io.ridgeline.runtime.node.service.Encryption;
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
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The encryption of connections from clients. New connections use the certificates that the TLS
/// registry has read last.
///
/// The registry serves Quarkus' own servers. The gRPC server of Netty needs a context of its own.
@Singleton
final class ClientTls implements Encryption {
    private static final Logger LOG = Logger.getLogger(ClientTls.class);

    private final Vertx vertx;
    private final Event<CertificateUpdatedEvent> updates;
    private final @Nullable TlsConfiguration configuration;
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

    @Override
    public Optional<SslContext> context() {
        return Optional.ofNullable(context);
    }

    @Override
    public List<X509Certificate> certificates() {
        return certificates;
    }

    @Override
    public void startReloading(RidgelineConfig.Tls settings, NodeThreads threads) {
        if (configuration == null || context == null) {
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

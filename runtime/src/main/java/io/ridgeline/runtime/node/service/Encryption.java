package io.ridgeline.runtime.node.service;

import io.netty.handler.ssl.SslContext;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.thread.NodeThreads;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/// The encryption of connections from clients. The defaults are those without any.
public interface Encryption {
    /// Plain connections.
    Encryption NONE = new Encryption() {};

    /// {@return the context for new connections; empty if they are not encrypted}
    default Optional<SslContext> context() {
        return Optional.empty();
    }

    /// {@return the certificate that new connections get, and its issuers; none if they are not
    /// encrypted}
    default List<X509Certificate> certificates() {
        return List.of();
    }

    /// Starts to look for renewed files, unless connections are not encrypted.
    default void startReloading(RidgelineConfig.Tls settings, NodeThreads threads) {}
}

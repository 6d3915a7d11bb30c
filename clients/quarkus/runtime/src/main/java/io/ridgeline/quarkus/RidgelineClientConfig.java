package io.ridgeline.quarkus;

import io.quarkus.runtime.annotations.ConfigPhase;
import io.quarkus.runtime.annotations.ConfigRoot;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The configuration of the client. */
@ConfigMapping(prefix = "quarkus.ridgeline")
@ConfigRoot(phase = ConfigPhase.RUN_TIME)
public interface RidgelineClientConfig {
    /**
     * The addresses of nodes, as HOST:PORT, separated by commas. Without them, dev mode and tests
     * start a node.
     */
    Optional<String> servers();

    /** The timeout of an append or a short call, including retries. */
    @WithDefault("10s")
    Duration timeout();

    /** The timeout of a read that makes no progress. */
    @WithDefault("30s")
    Duration readTimeout();

    /** The token to log in with. */
    Optional<String> token();

    /** The encryption of connections. */
    Tls tls();

    /** The encryption of connections. */
    interface Tls {
        /** Whether to encrypt connections. Each of the files switches it on, too. */
        @WithDefault("false")
        @WithConverter(SwitchConverter.class)
        boolean enabled();

        /** The certificate of a private authority, in PEM. */
        Optional<Path> ca();

        /** The client certificate to log in with, in PEM. */
        Optional<Path> certificate();

        /** The private key of the client certificate, unless it is in the same file. */
        Optional<Path> key();
    }
}

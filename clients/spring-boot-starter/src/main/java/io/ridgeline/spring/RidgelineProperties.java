package io.ridgeline.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties that begin with {@code ridgeline}.
 *
 * @param servers Addresses of nodes, as HOST:PORT.
 * @param timeout Timeout of an append or a short call, including retries.
 * @param readTimeout Timeout of a read that makes no progress.
 * @param token Token to log in with.
 * @param tls Encryption of connections.
 * @param local A node in a child process.
 */
@ConfigurationProperties("ridgeline")
public record RidgelineProperties(
        @DefaultValue("localhost:8080") List<String> servers,
        @DefaultValue("10s") Duration timeout,
        @DefaultValue("30s") Duration readTimeout,
        @Nullable String token,
        @DefaultValue Tls tls,
        @DefaultValue Local local) {
    /**
     * The encryption of connections.
     *
     * @param enabled Whether to encrypt connections. Each of the files switches it on, too.
     * @param ca Certificate of a private authority, in PEM.
     * @param certificate Client certificate to log in with, in PEM.
     * @param key Private key of the client certificate, unless it is in the same file.
     */
    public record Tls(
            boolean enabled, @Nullable Path ca, @Nullable Path certificate, @Nullable Path key) {}

    /**
     * A node in a child process, for development and tests.
     *
     * @param enabled Whether to start a node and connect to it.
     * @param command The ridgeline command. By default, the one on the PATH.
     * @param folder Folder that keeps the events between runs. By default, they are deleted.
     * @param settings Configuration keys of the node, such as ridgeline.partitions.
     */
    public record Local(
            boolean enabled,
            @Nullable Path command,
            @Nullable Path folder,
            @DefaultValue Map<String, String> settings) {}

    /// Leaves the token out.
    @Override
    public String toString() {
        return "RidgelineProperties" + servers;
    }
}

package io.ridgeline.adapter;

import io.ridgeline.client.RidgelineClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The settings of a client, which all frameworks offer under the same names.
///
/// @param servers `HOST:PORT`, several separated by commas
/// @param timeout of an append or a short call, including retries
/// @param readTimeout of a read that makes no progress
/// @param token the login; null for none
/// @param tls the encryption
public record ClientSettings(
        String servers, Duration timeout, Duration readTimeout, @Nullable String token, Tls tls) {
    /// The encryption of connections. Each of the files switches it on, too.
    ///
    /// @param enabled whether to encrypt connections
    /// @param ca the certificate of a private authority, in PEM
    /// @param certificate a client certificate, in PEM
    /// @param key its private key; null if it is in the same file
    public record Tls(
            boolean enabled, @Nullable Path ca, @Nullable Path certificate, @Nullable Path key) {}

    /// {@return a builder with these settings}
    ///
    /// @throws IllegalArgumentException for an invalid address, or a key without a certificate
    public RidgelineClient.Builder toBuilder() {
        RidgelineClient.Builder builder =
                RidgelineClient.builder()
                        .servers(servers)
                        .timeout(timeout)
                        .readTimeout(readTimeout);
        if (token != null && !token.isBlank()) {
            builder.token(token.strip());
        }
        if (tls.enabled()) {
            builder.tls();
        }
        if (tls.ca() != null) {
            builder.tls(tls.ca());
        }
        if (tls.certificate() != null) {
            builder.certificate(
                    tls.certificate(), Objects.requireNonNullElse(tls.key(), tls.certificate()));
        } else if (tls.key() != null) {
            throw new IllegalArgumentException(
                    "tls.key is " + tls.key() + ", but tls.certificate is not set");
        }
        return builder;
    }

    /// Leaves the token out.
    @Override
    public String toString() {
        return "ClientSettings[" + servers + "]";
    }
}

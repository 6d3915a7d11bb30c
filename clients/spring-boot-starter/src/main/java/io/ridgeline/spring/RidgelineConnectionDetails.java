package io.ridgeline.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/// The way to a cluster. A bean of this type replaces the properties for addresses, login and
/// encryption.
public interface RidgelineConnectionDetails extends ConnectionDetails {
    /// {@return `HOST:PORT`, several separated by commas}
    String servers();

    /// {@return the token to log in with; null for none}
    default @Nullable String token() {
        return null;
    }

    /// {@return the encryption of connections; none by default}
    default RidgelineProperties.Tls tls() {
        return new RidgelineProperties.Tls(false, null, null, null);
    }
}

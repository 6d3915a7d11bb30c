package io.ridgeline.runtime.provider;

import io.ridgeline.spi.Provider;
import io.ridgeline.spi.quorum.QuorumPolicyProvider;
import io.ridgeline.spi.schema.SchemaFormatProvider;
import io.ridgeline.spi.storage.EventStorageProvider;
import io.ridgeline.spi.topology.TopologyProvider;
import io.ridgeline.spi.transport.TransportProvider;

/// The kinds of providers, each with an SPI interface. Anybody can implement them.
public enum ProviderKind {
    /// Stores events.
    STORAGE("storage", EventStorageProvider.class),
    /// Sends messages between nodes.
    TRANSPORT("transport", TransportProvider.class),
    /// Finds the members of the cluster.
    TOPOLOGY("topology", TopologyProvider.class),
    /// Decides how many replicas must agree.
    QUORUM("quorum", QuorumPolicyProvider.class),
    /// Understands a schema language. All providers of this kind are active.
    SCHEMA("schema", SchemaFormatProvider.class);

    private final String key;
    private final Class<? extends Provider> contract;

    ProviderKind(String key, Class<? extends Provider> contract) {
        this.key = key;
        this.contract = contract;
    }

    /// {@return the name of the kind in configuration keys}
    public String key() {
        return key;
    }

    /// {@return the key that selects a provider}
    public String typeKey() {
        return "ridgeline." + key + ".type";
    }

    /// {@return the prefix of the keys of a provider}
    public String prefix(String id) {
        return "ridgeline." + key + "." + id;
    }

    /// {@return the SPI interface of the kind}
    public Class<? extends Provider> contract() {
        return contract;
    }
}

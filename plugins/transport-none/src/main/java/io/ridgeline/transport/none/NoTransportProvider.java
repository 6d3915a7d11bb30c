package io.ridgeline.transport.none;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.topology.Topology;
import io.ridgeline.spi.transport.Credentials;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.spi.transport.MessageHandler;
import io.ridgeline.spi.transport.Transport;
import io.ridgeline.spi.transport.TransportIdentity;
import io.ridgeline.spi.transport.TransportProvider;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// Provides a transport without connections, for clusters of a single node:
/// `ridgeline.transport.type=none`.
public final class NoTransportProvider implements TransportProvider {

    /// Called by [java.util.ServiceLoader].
    public NoTransportProvider() {}

    @Override
    public String id() {
        return "none";
    }

    @Override
    public int spiMajor() {
        return 2;
    }

    @Override
    public List<ConfigKey> keys() {
        return List.of();
    }

    @Override
    public Transport create(ProviderContext context, Topology topology) {
        int members = topology.view().members().size();
        if (members > 1) {
            throw new ConfigurationException(
                    "ridgeline.transport.type",
                    id(),
                    "a transport such as libp2p, since the cluster has " + members + " members");
        }
        return new NoTransport();
    }

    @Override
    public Optional<TransportIdentity> identity(ProviderContext context) {
        return Optional.empty();
    }

    @Override
    public TransportIdentity createIdentity(ProviderContext context) {
        throw new ConfigurationException(
                "ridgeline.transport.type", id(), "a transport with identities, such as libp2p");
    }

    @Override
    public Optional<Credentials> credentials(ProviderContext context) {
        return Optional.empty();
    }

    private static final class NoTransport implements Transport {
        private static final int MESSAGE_BYTES_MAX = 64 << 20;

        @Override
        public void start(MessageHandler handler) {
            // There are no peers.
        }

        @Override
        public boolean send(NodeId to, Lane lane, ByteBuffer message) {
            if (message.remaining() > MESSAGE_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "the message has "
                                + message.remaining()
                                + " bytes; the limit is "
                                + MESSAGE_BYTES_MAX);
            }
            return false;
        }

        @Override
        public void flush() {
            // There are no messages.
        }

        @Override
        public int messageBytesMax() {
            return MESSAGE_BYTES_MAX;
        }

        @Override
        public void close() {
            // There are no connections.
        }
    }
}

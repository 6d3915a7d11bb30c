package io.ridgeline.transport.libp2p;

import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.config.ProviderConfig;
import io.ridgeline.spi.topology.Topology;
import io.ridgeline.spi.transport.Credentials;
import io.ridgeline.spi.transport.Transport;
import io.ridgeline.spi.transport.TransportIdentity;
import io.ridgeline.spi.transport.TransportProvider;
import io.ridgeline.transport.libp2p.identity.AdvertisedIdentity;
import io.ridgeline.transport.libp2p.identity.IdentityFile;
import io.ridgeline.transport.libp2p.identity.IdentityKey;
import io.ridgeline.transport.libp2p.lane.IdentityKeyCredentials;
import io.ridgeline.transport.libp2p.lane.Libp2pTransport;
import io.ridgeline.transport.libp2p.lane.TransportOptions;
import io.ridgeline.transport.libp2p.tcp.HostOptions;
import io.ridgeline.transport.libp2p.yamux.YamuxLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The libp2p transport: `ridgeline.transport.type=libp2p`. Members of the topology need a PeerId
/// as identity and a multiaddr as address.
public final class Libp2pTransportProvider implements TransportProvider {
    private static final String FOLDER = "transport-libp2p";
    private static final String IDENTITY_FILE = "identity.key";
    private static final long QUEUE_BYTES_MAX = 16 << 20;
    private static final Duration RECONNECT_DELAY_MIN = Duration.ofMillis(100);
    private static final Duration RECONNECT_DELAY_MAX = Duration.ofSeconds(3);
    private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(10);

    @Override
    public String id() {
        return "libp2p";
    }

    @Override
    public int spiMajor() {
        return 2;
    }

    @Override
    public List<ConfigKey> keys() {
        return List.of(
                new ConfigKey(
                        "listen",
                        "0.0.0.0:4001",
                        "Listen address for other nodes, host:port; port 0 selects a free port."),
                new ConfigKey(
                        "identity-file",
                        "",
                        "File with the node's private key, readable by its owner only; created at"
                                + " the first start. Default: transport-libp2p/identity.key in the data"
                                + " folder."),
                ConfigKey.expert(
                        "handshake-timeout",
                        "10s",
                        "Time limit from a TCP connection until messages can be exchanged."));
    }

    @Override
    public Transport create(ProviderContext context, Topology topology) {
        ProviderConfig config = context.config();
        TransportOptions options =
                new TransportOptions(QUEUE_BYTES_MAX, RECONNECT_DELAY_MIN, RECONNECT_DELAY_MAX);
        return new Libp2pTransport(identityKey(context), hostOptions(config), options, topology);
    }

    @Override
    public Optional<TransportIdentity> identity(ProviderContext context) {
        InetSocketAddress listen = listen(context.config());
        try {
            return Optional.of(AdvertisedIdentity.of(identityFile(context).load(), listen));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    @Override
    public TransportIdentity createIdentity(ProviderContext context) {
        InetSocketAddress listen = listen(context.config());
        try {
            return AdvertisedIdentity.of(identityFile(context).create(), listen);
        } catch (FileAlreadyExistsException e) {
            throw unusable(new IOException(e.getFile() + " already exists", e));
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    @Override
    public Optional<Credentials> credentials(ProviderContext context) {
        IdentityKey key = identityKey(context);
        InetSocketAddress listen = listen(context.config());
        try {
            return Optional.of(new IdentityKeyCredentials(key, AdvertisedIdentity.of(key, listen)));
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    private static IdentityFile identityFile(ProviderContext context) {
        String configured = context.config().text("identity-file");
        return new IdentityFile(
                configured.isEmpty()
                        ? context.dataFolder().resolve(FOLDER).resolve(IDENTITY_FILE)
                        : Path.of(configured));
    }

    private static IdentityKey identityKey(ProviderContext context) {
        try {
            return identityFile(context).loadOrCreate();
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    private static ConfigurationException unusable(IOException e) {
        return new ConfigurationException(
                "cannot use the identity of this node: " + e.getMessage(), e);
    }

    private static HostOptions hostOptions(ProviderConfig config) {
        HostOptions defaults = HostOptions.of(listen(config));
        Duration handshake = config.duration("handshake-timeout");
        return new HostOptions(
                defaults.listen(),
                defaults.loopThreads(),
                defaults.connectTimeout(),
                handshake,
                handshake.dividedBy(2),
                KEEP_ALIVE_INTERVAL,
                defaults.keepAliveTimeout(),
                defaults.connectionsMax(),
                defaults.halfOpenMax(),
                defaults.halfOpenPerAddressMax(),
                defaults.streamsMax(),
                YamuxLimits.DEFAULT);
    }

    private static InetSocketAddress listen(ProviderConfig config) {
        String text = config.text("listen");
        int colon = text.lastIndexOf(':');
        String expected = "host:port, such as 0.0.0.0:4001 or [::]:4001";
        if (colon <= 0) {
            throw invalid("listen", config, expected);
        }
        String host = text.substring(0, colon).replace("[", "").replace("]", "");
        try {
            InetSocketAddress address =
                    new InetSocketAddress(host, Integer.parseInt(text.substring(colon + 1)));
            if (address.isUnresolved()) {
                throw invalid(
                        "listen", config, expected + ", with a host name that can be resolved");
            }
            return address;
        } catch (IllegalArgumentException _) {
            throw invalid("listen", config, expected);
        }
    }

    private static ConfigurationException invalid(
            String name, ProviderConfig config, String expected) {
        return new ConfigurationException(
                "ridgeline.transport.libp2p." + name, config.text(name), expected);
    }
}

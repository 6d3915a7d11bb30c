package io.ridgeline.topology.gossip;

import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.topology.Topology;
import io.ridgeline.spi.topology.TopologyProvider;
import io.ridgeline.spi.transport.Credentials;
import io.ridgeline.spi.transport.TransportIdentity;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Discovers the members of the cluster by gossip: `ridgeline.topology.type=gossip`. A node starts
/// with a few seeds, or finds others on the local network by mDNS.
public final class GossipTopologyProvider implements TopologyProvider {
    private static final System.Logger LOG =
            System.getLogger(GossipTopologyProvider.class.getName());
    private static final String PREFIX = "ridgeline.topology.gossip.";
    private static final String FOLDER = "topology-gossip";

    /// For [java.util.ServiceLoader].
    public GossipTopologyProvider() {}

    @Override
    public String id() {
        return "gossip";
    }

    @Override
    public int spiMajor() {
        return 2;
    }

    @Override
    public List<ConfigKey> keys() {
        return GossipOptions.KEYS;
    }

    @Override
    public Topology create(
            ProviderContext context,
            String cluster,
            ProtocolVersions versions,
            Optional<Credentials> transportCredentials) {
        Credentials credentials =
                transportCredentials.orElseThrow(() ->
                        new ConfigurationException(
                                "ridgeline.topology.type",
                                id(),
                                "gossip with a transport that has an identity, such as"
                                        + " ridgeline.transport.type=libp2p"));
        GossipOptions options = GossipOptions.of(context.config());
        requireSelfAllowed(context, credentials.self().identity(), options.allow());
        DatagramSocket socket = bind(options.listen());
        try {
            return createTopology(context, cluster, versions, credentials, options, socket);
        } catch (RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private static void requireSelfAllowed(
            ProviderContext context, String identity, AllowList allow) {
        if (!allow.isEmpty() && !identity.equals(allow.identityOf(context.node()))) {
            throw new ConfigurationException(
                    PREFIX + "allow",
                    context.config().text("allow"),
                    "a list that contains this node: " + context.node() + "=" + identity);
        }
    }

    private static Topology createTopology(
            ProviderContext context,
            String cluster,
            ProtocolVersions versions,
            Credentials credentials,
            GossipOptions options,
            DatagramSocket socket) {
        long nowNanos = System.nanoTime();
        SavedMembershipFile file =
                new SavedMembershipFile(
                        context.dataFolder().resolve(FOLDER), cluster, context.node());
        SavedMembership saved = file.load().orElse(SavedMembership.EMPTY);
        List<HostPort> others = new ArrayList<>(options.seeds());
        saved.others().forEach(each -> others.add(each.state().gossip()));
        HostPort gossip = advertisedGossip(options, socket, others);
        MemberState configured =
                new MemberState(
                        context.node(),
                        credentials.self().identity(),
                        transportAddress(options, credentials),
                        gossip,
                        options.labels(),
                        0,
                        System.currentTimeMillis(),
                        List.of(),
                        versions);
        requireFitsDatagram(configured, cluster, credentials, options);
        DroppedGossipLog dropLog =
                new DroppedGossipLog(text -> LOG.log(System.Logger.Level.WARNING, text), nowNanos);
        Membership membership =
                new Membership(
                        cluster, configured, credentials, options, saved, file, dropLog, nowNanos);
        if (!membership.own().labels().equals(options.labels())) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "ignoring {0}labels = {1}: this node founded the cluster with {2}, and labels"
                            + " of founders cannot be changed",
                    PREFIX,
                    options.labels(),
                    membership.own().labels());
        }
        MdnsDiscovery mdns = options.mdns() ? mdns(cluster, context, gossip) : null;
        GossipTopology topology =
                new GossipTopology(
                        membership,
                        dropLog,
                        socket,
                        seeds(options.seeds(), mdns),
                        mdns == null ? () -> {} : mdns::close,
                        options.interval());
        try {
            return topology.start();
        } catch (InterruptedException e) {
            topology.close();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for other nodes", e);
        }
    }

    private static Supplier<List<HostPort>> seeds(
            List<HostPort> configured, @Nullable MdnsDiscovery mdns) {
        return () -> {
            if (mdns == null) {
                return configured;
            }
            List<HostPort> all = new ArrayList<>(configured);
            all.addAll(mdns.endpoints());
            return all;
        };
    }

    private static MdnsDiscovery mdns(String cluster, ProviderContext context, HostPort gossip) {
        try {
            return new MdnsDiscovery(cluster)
                    .start(
                            context.node().name(),
                            InetAddress.getByName(gossip.host()),
                            gossip.port());
        } catch (UnknownHostException e) {
            throw new ConfigurationException(
                    PREFIX + "advertise-gossip",
                    gossip.toString(),
                    "a host name that can be resolved: " + e.getMessage(),
                    e);
        }
    }

    private static DatagramSocket bind(HostPort listen) {
        try {
            return new DatagramSocket(
                    new InetSocketAddress(InetAddress.getByName(listen.host()), listen.port()));
        } catch (IOException e) {
            throw new ConfigurationException(
                    PREFIX + "listen",
                    listen.toString(),
                    "an address of this machine with a free UDP port: " + e.getMessage(),
                    e);
        }
    }

    private static HostPort advertisedGossip(
            GossipOptions options, DatagramSocket socket, List<HostPort> others) {
        HostPort advertised = options.advertiseGossip();
        if (advertised != null) {
            return advertised;
        }
        InetAddress bound = socket.getLocalAddress();
        InetAddress address = bound.isAnyLocalAddress() ? LocalAddress.detect(others) : bound;
        return new HostPort(address.getHostAddress().replaceAll("%.*", ""), socket.getLocalPort());
    }

    private static String transportAddress(GossipOptions options, Credentials credentials) {
        TransportIdentity self = credentials.self();
        String address = options.advertise();
        if (address.isEmpty()) {
            address = self.addresses().isEmpty() ? "" : self.addresses().getFirst();
        }
        if (!credentials.canReach(self.identity(), address)) {
            throw new ConfigurationException(
                    PREFIX + "advertise",
                    address,
                    "an address at which other nodes can reach the transport of this node, such as"
                            + " /dns4/db1.example.org/tcp/4001");
        }
        return address;
    }

    /// The state of a member must fit into one datagram, together with its vote.
    private static void requireFitsDatagram(
            MemberState configured,
            String cluster,
            Credentials credentials,
            GossipOptions options) {
        int votes = Long.BYTES * options.founders();
        try {
            SignedMemberState signed = SignedMemberState.sign(configured, cluster, credentials);
            int bytes = signed.bytes().length + signed.signature().length + votes;
            int bytesMax = new DatagramCodec(cluster, options.key()).stateBytesMax();
            if (bytes > bytesMax) {
                throw new IllegalArgumentException(
                        "name, addresses and labels take "
                                + bytes
                                + " bytes, the limit is "
                                + bytesMax);
            }
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(
                    "the description of this node does not fit into one datagram: "
                            + e.getMessage()
                            + "; shorten "
                            + PREFIX
                            + "labels or "
                            + PREFIX
                            + "advertise",
                    e);
        }
    }
}

package io.ridgeline.topology.gossip;

import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.config.ProviderConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The configuration below `ridgeline.topology.gossip`.
///
/// @param listen the local address for datagrams
/// @param advertise the address of the transport for other nodes, in its notation; empty for the
///   address that it listens on
/// @param advertiseGossip the address for datagrams from other nodes; null for the address of the
///   socket
/// @param seeds addresses of nodes to contact first
/// @param mdns whether to discover nodes on the local network
/// @param allow the nodes that may join
/// @param key null if datagrams are not authenticated
/// @param labels the placement labels of this node
/// @param founders the number of members that found the cluster; 0 if this node joins an existing
///   one; [#NO_FOUNDERS] if it does so without looking for its founders
/// @param interval the time between two exchanges
/// @param suspectAfter the silence after which a member is suspect
record GossipOptions(
        HostPort listen,
        String advertise,
        @Nullable HostPort advertiseGossip,
        List<HostPort> seeds,
        boolean mdns,
        AllowList allow,
        @Nullable ClusterKey key,
        SortedMap<String, String> labels,
        int founders,
        Duration interval,
        Duration suspectAfter) {
    static final int NO_FOUNDERS = -1;

    static final List<ConfigKey> KEYS =
            List.of(
                    new ConfigKey(
                            "listen", "0.0.0.0:4002", "Local UDP address for gossip, host:port."),
                    new ConfigKey(
                            "advertise-gossip",
                            "",
                            "Address of this node for gossip, host:port, if others need a different"
                                    + " one."),
                    new ConfigKey(
                            "advertise",
                            "",
                            "Address of this node's transport, such as /dns4/db1/tcp/4001, if"
                                    + " others need a different one than it listens on."),
                    new ConfigKey(
                            "seeds",
                            "",
                            "Nodes to contact first, host:port,…; not needed once members are"
                                    + " known."),
                    new ConfigKey(
                            "mdns",
                            "false",
                            "Whether to discover nodes on the local network by multicast DNS."),
                    new ConfigKey(
                            "allow",
                            "",
                            "Nodes that may join, name=identity,…; empty for every node with the"
                                    + " cluster key."),
                    new ConfigKey(
                            "cluster-key-file",
                            "",
                            "A file with at least 32 random bytes in base64, the same on all"
                                    + " nodes, readable by its owner only."),
                    new ConfigKey(
                            "labels",
                            "",
                            "Placement labels of this node, such as zone=a,rack=7; fixed for"
                                    + " founders once the cluster is founded."),
                    new ConfigKey(
                            "founders",
                            "0",
                            "Number of nodes that found the cluster, the same on all of them, up to"
                                    + " 64; 0 for a node that joins later; none if it joins after"
                                    + " founders were taken off the allow list."),
                    ConfigKey.expert("interval", "1s", "Time between two exchanges, 50ms to 1m."),
                    ConfigKey.expert(
                            "suspect-after",
                            "10s",
                            "Silence after which a member is suspect; at least three"
                                    + " intervals."));

    private static final String PREFIX = "ridgeline.topology.gossip.";
    private static final String ENDPOINT_FORMAT = "host:port, such as db1.example.org:4002";
    private static final int FOUNDERS_MAX = 64;
    private static final Pattern LABEL =
            Pattern.compile("([a-z][a-z0-9-]{0,62})=([A-Za-z0-9._-]{1,63})");

    GossipOptions {
        seeds = List.copyOf(seeds);
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    /// Reads and checks the configuration.
    ///
    /// @throws ConfigurationException if a value is invalid
    static GossipOptions of(ProviderConfig config) {
        AllowList allow =
                parsed(config, "allow", "name=identity, separated by commas", AllowList::parse);
        ClusterKey key = key(config);
        if (allow.isEmpty() && key == null) {
            throw new ConfigurationException(
                    "any node could join the cluster: set "
                            + PREFIX
                            + "allow to the names and identities of the nodes, or "
                            + PREFIX
                            + "cluster-key-file to a file with a secret that they share");
        }
        String advertised = config.text("advertise-gossip");
        Duration interval = config.duration("interval");
        if (interval.compareTo(Duration.ofMillis(50)) < 0
                || interval.compareTo(Duration.ofMinutes(1)) > 0) {
            throw invalid(config, "interval", "50ms to 1m", null);
        }
        Duration suspectAfter = config.duration("suspect-after");
        if (suspectAfter.compareTo(interval.multipliedBy(3)) < 0) {
            throw invalid(
                    config, "suspect-after", "at least three times " + PREFIX + "interval", null);
        }
        return new GossipOptions(
                parsed(config, "listen", ENDPOINT_FORMAT, HostPort::parse),
                config.text("advertise").trim(),
                advertised.isBlank()
                        ? null
                        : parsed(
                                config,
                                "advertise-gossip",
                                ENDPOINT_FORMAT,
                                GossipOptions::remoteEndpoint),
                parsed(
                        config,
                        "seeds",
                        ENDPOINT_FORMAT + ", separated by commas",
                        GossipOptions::seeds),
                config.flag("mdns"),
                allow,
                key,
                parsed(config, "labels", "labels such as zone=a,rack=7", GossipOptions::labels),
                config.text("founders").equals("none")
                        ? NO_FOUNDERS
                        : (int) config.number("founders", 0, FOUNDERS_MAX),
                interval,
                suspectAfter);
    }

    private static @Nullable ClusterKey key(ProviderConfig config) {
        String file = config.text("cluster-key-file");
        if (file.isBlank()) {
            return null;
        }
        try {
            return ClusterKey.load(Path.of(file));
        } catch (IOException e) {
            throw invalid(
                    config,
                    "cluster-key-file",
                    "a readable file with the cluster key: " + e.getMessage(),
                    e);
        }
    }

    private static HostPort remoteEndpoint(String text) {
        HostPort endpoint = HostPort.parse(text.trim());
        if (endpoint.port() == 0) {
            throw new IllegalArgumentException("port 0 cannot be reached");
        }
        return endpoint;
    }

    private static List<HostPort> seeds(String text) {
        List<HostPort> seeds = new ArrayList<>();
        if (!text.isBlank()) {
            for (String part : text.split(",", -1)) {
                seeds.add(remoteEndpoint(part));
            }
        }
        return seeds;
    }

    private static SortedMap<String, String> labels(String text) {
        SortedMap<String, String> labels = new TreeMap<>();
        if (!text.isBlank()) {
            for (String part : text.split(",", -1)) {
                Matcher label = LABEL.matcher(part.trim());
                if (!label.matches()) {
                    throw new IllegalArgumentException("\"" + part + "\" is not a label");
                }
                if (labels.put(label.group(1), label.group(2)) != null) {
                    throw new IllegalArgumentException(label.group(1) + " occurs twice");
                }
            }
        }
        return labels;
    }

    private static <T> T parsed(
            ProviderConfig config, String name, String expected, Function<String, T> parser) {
        try {
            return parser.apply(config.text(name).trim());
        } catch (IllegalArgumentException e) {
            throw invalid(config, name, expected + " (" + e.getMessage() + ")", e);
        }
    }

    private static ConfigurationException invalid(
            ProviderConfig config, String name, String expected, @Nullable Exception cause) {
        return new ConfigurationException(PREFIX + name, config.text(name), expected, cause);
    }
}

package io.ridgeline.server.setup;

import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.server.command.UsageException;
import io.ridgeline.server.setup.Host.Port;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The configuration of one node of a cluster that finds its members by gossip, so that a further
/// node changes no file of the others.
final class NodeSettings {
    static final String CONFIGURATION = "conf/ridgeline.properties";
    static final String IDENTITY = "conf/identity.key";
    static final String CLUSTER_KEY = "conf/cluster.key";
    static final String USERS = "conf/users.properties";

    /// The key is in the same file as its certificate, so that a running node never reads one
    /// without the other.
    static final String CERTIFICATE = "conf/tls.pem";

    static final String AUTHORITY = "conf/ca.pem";

    private static final String GOSSIP = "ridgeline.topology.gossip.";
    private static final Set<String> FILES =
            Set.of(IDENTITY, CLUSTER_KEY, USERS, CERTIFICATE, AUTHORITY);

    private final Map<String, String> values = new LinkedHashMap<>();

    /// @param seeds the nodes to contact first
    /// @param founders their number if this is one of them; else 0
    /// @param shared further keys
    /// @throws UsageException if one of those is a key that this class sets
    NodeSettings(Host host, List<Host> seeds, int founders, Map<String, String> shared) {
        values.put("ridgeline.node", host.node());
        values.put("ridgeline.host", host.listenAddress());
        values.put("ridgeline.port", Integer.toString(host.port(Port.CLIENTS)));
        values.put("ridgeline.management-port", Integer.toString(host.port(Port.MANAGEMENT)));
        values.put("ridgeline.advertise", host.endpoint(Port.CLIENTS));
        values.put("ridgeline.auth.users", USERS);
        values.put("ridgeline.tls.certificate", CERTIFICATE);
        values.put("ridgeline.tls.key", CERTIFICATE);
        values.put("ridgeline.console.ca", AUTHORITY);
        values.put("ridgeline.transport.type", "libp2p");
        values.put("ridgeline.transport.libp2p.listen", host.listenEndpoint(Port.TRANSPORT));
        values.put("ridgeline.transport.libp2p.identity-file", IDENTITY);
        values.put("ridgeline.topology.type", "gossip");
        values.put(GOSSIP + "listen", host.listenEndpoint(Port.GOSSIP));
        values.put(GOSSIP + "advertise", host.multiaddr());
        values.put(GOSSIP + "advertise-gossip", host.endpoint(Port.GOSSIP));
        values.put(GOSSIP + "cluster-key-file", CLUSTER_KEY);
        values.put(
                GOSSIP + "seeds",
                seeds.stream()
                        .map(seed -> seed.endpoint(Port.GOSSIP))
                        .collect(Collectors.joining(",")));
        values.put(GOSSIP + "founders", Integer.toString(founders));
        if (!host.zone().isEmpty()) {
            values.put(GOSSIP + "labels", "zone=" + host.zone());
        }
        shared.forEach((key, value) -> {
            if (!key.startsWith("ridgeline.")) {
                throw new UsageException("-D" + key + ": keys start with ridgeline.");
            } else if (values.putIfAbsent(key, value) != null) {
                throw new UsageException(
                        "-D"
                                + key
                                + ": this command sets the key itself; edit "
                                + CONFIGURATION
                                + " of the node afterwards");
            }
        });
    }

    /// {@return the text of the file}
    String text() {
        return "# Paths are relative to the folder above this one. 'ridgeline config show' lists all keys.\n"
                + lines(values);
    }

    /// {@return the lines of a properties file}
    static String lines(Map<String, String> properties) {
        return properties.entrySet().stream()
                .map(each ->
                        each.getKey()
                                + "="
                                + each.getValue()
                                        .replace("\\", "\\\\")
                                        .replace("\n", "\\n")
                                        .replace("\r", "\\r")
                                + "\n")
                .collect(Collectors.joining());
    }

    /// {@return the configuration that the node will have in a folder}
    ///
    /// @throws io.ridgeline.spi.config.ConfigurationException if it is not valid
    NodeConfiguration load(Path folder) {
        Map<String, String> resolved = new LinkedHashMap<>(values);
        resolved.replaceAll(
                (_, value) -> FILES.contains(value) ? folder.resolve(value).toString() : value);
        return NodeConfiguration.of(
                new SmallRyeConfigBuilder()
                        .withSources(new PropertiesConfigSource(resolved, "command line", 100))
                        .build(),
                Map.of());
    }
}

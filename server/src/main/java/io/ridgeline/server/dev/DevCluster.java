package io.ridgeline.server.dev;

import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.node.service.ListenPorts;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.server.setup.DevCertificate;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.transport.TransportIdentity;
import io.ridgeline.spi.transport.TransportProvider;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The folder of a development cluster. It has a subfolder for each node, with the name of the
/// node.
///
/// @param folder the absolute path
record DevCluster(DevArguments arguments, Path folder) {
    private static final int NODES = 3;
    private static final int BASE_PORT = 8080;
    private static final int PORT_STEP = 10;

    /// Creates the nodes, or loads those of an existing cluster, and writes the configuration of
    /// each.
    ///
    /// @throws ConfigurationException if the arguments do not fit the existing cluster
    List<DevNode> prepare() throws IOException {
        List<DevNode> found = existing();
        int wanted = arguments.nodes().orElse(found.isEmpty() ? NODES : found.size());
        if (!found.isEmpty() && wanted != found.size()) {
            throw new ConfigurationException(
                    "--nodes %d: the cluster in %s has %d nodes; choose another folder with --data"
                            .formatted(wanted, folder, found.size()));
        }
        SortedMap<String, String> settings = new TreeMap<>();
        if (!found.isEmpty()) {
            settings.putAll(found.getFirst().userSettings());
        }
        settings.putAll(arguments.settings());
        if (arguments.tls()) {
            settings.putAll(new DevCertificate(folder).create());
        }
        List<DevNode> nodes =
                withPorts(found, wanted).stream().map(node -> node.with(settings)).toList();
        List<String> members = new ArrayList<>();
        for (DevNode node : nodes) {
            TransportIdentity identity = identity(node);
            members.add(
                    node.name()
                            + "="
                            + identity.addresses().getFirst()
                            + "#"
                            + identity.identity());
        }
        for (DevNode node : nodes) {
            node.save(String.join(",", members));
        }
        return nodes;
    }

    private List<DevNode> existing() throws IOException {
        List<DevNode> found = new ArrayList<>();
        for (int i = 1; DevNode.exists(folder.resolve("n" + i)); i++) {
            found.add(DevNode.load(folder.resolve("n" + i)));
        }
        return found;
    }

    private List<DevNode> withPorts(List<DevNode> found, int wanted) throws IOException {
        if (!found.isEmpty() && arguments.basePort().isEmpty()) {
            return found;
        }
        int base = arguments.basePort().orElse(BASE_PORT);
        List<Integer> ports = base == 0 ? freePorts(3 * wanted) : List.of();
        List<DevNode> nodes = new ArrayList<>();
        for (int i = 0; i < wanted; i++) {
            String name = "n" + (i + 1);
            int first = base + i * PORT_STEP;
            List<Integer> nodePorts =
                    base == 0
                            ? ports.subList(3 * i, 3 * i + 3)
                            : List.of(first, first + 1, first + 2);
            nodes.add(
                    new DevNode(
                            name,
                            folder.resolve(name),
                            nodePorts.get(0),
                            nodePorts.get(1),
                            nodePorts.get(2),
                            Collections.emptySortedMap()));
        }
        return nodes;
    }

    private static List<Integer> freePorts(int count) throws IOException {
        String host = InetAddress.getLoopbackAddress().getHostAddress();
        Set<Integer> ports = new LinkedHashSet<>();
        while (ports.size() < count) {
            ports.add(ListenPorts.reserve(host, 0, "--base-port"));
        }
        return List.copyOf(ports);
    }

    /// All identities must exist before the first node starts, since they are part of the
    /// configuration of every node.
    private TransportIdentity identity(DevNode node) throws IOException {
        Files.createDirectories(node.data());
        NodeConfiguration configuration =
                NodeConfiguration.of(
                        new SmallRyeConfigBuilder()
                                .withSources(
                                        new PropertiesConfigSource(
                                                node.settings(), "command line", 400))
                                .build(),
                        Map.of());
        return configuration
                .provider(ProviderKind.TRANSPORT, TransportProvider.class)
                .call((provider, context) ->
                        provider.identity(context)
                                .orElseGet(() -> provider.createIdentity(context)));
    }
}

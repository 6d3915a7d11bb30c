package io.ridgeline.topology.fixed;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigFiles;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.topology.ClusterView;
import io.ridgeline.spi.topology.Member;
import io.ridgeline.spi.topology.Topology;
import io.ridgeline.spi.topology.TopologyProvider;
import io.ridgeline.spi.transport.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Takes the members of the cluster from the configuration: `ridgeline.topology.type=static`.
public final class StaticTopologyProvider implements TopologyProvider {
    private static final String MEMBERS = "members";
    private static final String FILE = "members-file";
    private static final String IDENTITY_IN_ADDRESS = "/p2p/";
    private static final Pattern LABEL =
            Pattern.compile("([a-z][a-z0-9-]*)=([A-Za-z0-9._-]{1,63})");
    private static final String KEY = "ridgeline.topology.static." + MEMBERS;

    /// Called by [java.util.ServiceLoader].
    public StaticTopologyProvider() {}

    @Override
    public String id() {
        return "static";
    }

    @Override
    public int spiMajor() {
        return 2;
    }

    @Override
    public List<ConfigKey> keys() {
        return List.of(
                new ConfigKey(
                        MEMBERS,
                        "",
                        "All nodes of the cluster, this one included, separated by commas. Each node"
                                + " is written as name=address or name=address#identity, unless"
                                + " the address itself has the identity, such as"
                                + " /dns4/db1/tcp/4001/p2p/12D3K…; labels may follow, such as"
                                + " ;zone=a. Empty for a cluster of this node only."),
                new ConfigKey(
                        FILE,
                        "",
                        "A file with the members, one on each line, in place of the list. Changes"
                                + " take effect within seconds, without a restart."));
    }

    @Override
    public Topology create(
            ProviderContext context,
            String cluster,
            ProtocolVersions versions,
            Optional<Credentials> credentials) {
        String members = context.config().text(MEMBERS);
        String file = context.config().text(FILE);
        if (file.isBlank()) {
            return new StaticTopology(view(context.node(), members));
        }
        if (!members.isBlank()) {
            throw new ConfigurationException(KEY, members, "no value, because " + FILE + " is set");
        }
        return new FileTopology(() -> read(context.node(), file));
    }

    private static ClusterView read(NodeId self, String file) {
        try {
            List<String> lines =
                    ConfigFiles.readText(Path.of(file))
                            .lines()
                            .map(String::strip)
                            .filter(line -> !line.isBlank() && !line.startsWith("#"))
                            .toList();
            if (lines.isEmpty()) {
                throw new ConfigurationException("it is empty");
            }
            return view(self, String.join(",", lines));
        } catch (IOException | ConfigurationException e) {
            throw new ConfigurationException(
                    "ridgeline.topology.static." + FILE,
                    file,
                    "a readable file with one member on each line (" + e.getMessage() + ")",
                    e);
        }
    }

    private static ClusterView view(NodeId self, String text) {
        if (text.isBlank()) {
            return new ClusterView(self, List.of(new Member(self, "", "", Map.of())));
        }
        List<Member> members = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            members.add(member(part.trim(), text));
        }
        if (members.stream().noneMatch(member -> member.node().equals(self))) {
            throw new ConfigurationException(KEY, text, "a list that contains this node, " + self);
        }
        try {
            return new ClusterView(self, members);
        } catch (IllegalArgumentException e) {
            throw invalid(text, e.getMessage(), e);
        }
    }

    private static Member member(String part, String text) {
        String[] pieces = part.split(";", -1);
        String node = pieces[0];
        int equals = node.indexOf('=');
        int hash = node.indexOf('#', equals + 1);
        if (equals < 1) {
            throw invalid(text, "\"" + part + "\" has no name", null);
        }
        String address = node.substring(equals + 1, hash < 0 ? node.length() : hash).trim();
        String identity = hash < 0 ? "" : node.substring(hash + 1).trim();
        int inAddress = address.lastIndexOf(IDENTITY_IN_ADDRESS);
        if (inAddress >= 0) {
            String named = address.substring(inAddress + IDENTITY_IN_ADDRESS.length());
            if (!identity.isEmpty() && !identity.equals(named)) {
                throw invalid(text, "\"" + part + "\" has two identities", null);
            }
            identity = named;
            address = address.substring(0, inAddress);
        }
        if (address.isEmpty()) {
            throw invalid(text, "\"" + part + "\" has no address", null);
        }
        try {
            return new Member(
                    new NodeId(node.substring(0, equals).trim()),
                    address,
                    identity,
                    labels(List.of(pieces).subList(1, pieces.length), text));
        } catch (IllegalArgumentException e) {
            throw invalid(text, e.getMessage(), e);
        }
    }

    private static Map<String, String> labels(List<String> pieces, String text) {
        Map<String, String> labels = new TreeMap<>();
        for (String piece : pieces) {
            Matcher label = LABEL.matcher(piece.trim());
            if (!label.matches()) {
                throw invalid(text, "\"" + piece + "\" is not a label such as zone=a", null);
            }
            if (labels.put(label.group(1), label.group(2)) != null) {
                throw invalid(text, "a node has the label " + label.group(1) + " twice", null);
            }
        }
        return labels;
    }

    private static ConfigurationException invalid(
            String text, @Nullable String reason, @Nullable Throwable cause) {
        return new ConfigurationException(
                KEY,
                text,
                "name=address, name=address#identity, either with labels such as ;zone=a,"
                        + " separated by commas: "
                        + reason,
                cause);
    }

    private record StaticTopology(ClusterView view) implements Topology {
        @Override
        public void onChange(Consumer<ClusterView> listener) {
            // The view never changes.
        }

        @Override
        public void close() {
            // There are no resources to free.
        }
    }
}

package io.ridgeline.server.dev;

import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.spi.config.ConfigFiles;
import io.ridgeline.spi.config.PrivateFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/// A node of a development cluster.
///
/// @param folder the folder with its configuration, data and log
/// @param port the port for clients
/// @param managementPort the port for the HTTP API, the console, health and metrics
/// @param clusterPort the port for other nodes
/// @param userSettings the settings from `-D` options. They are saved, since some of them must
///   never change.
record DevNode(
        String name,
        Path folder,
        int port,
        int managementPort,
        int clusterPort,
        SortedMap<String, String> userSettings) {
    private static final String MEMBERS = "ridgeline.topology.static.members";
    private static final String FILE = "ridgeline.properties";
    private static final String LISTEN = "ridgeline.transport.libp2p.listen";
    private static final String PORT = "ridgeline.port";
    private static final String MANAGEMENT_PORT = "ridgeline.management-port";

    DevNode {
        userSettings = Collections.unmodifiableSortedMap(new TreeMap<>(userSettings));
    }

    /// {@return whether a folder contains a node}
    static boolean exists(Path folder) {
        return Files.isRegularFile(folder.resolve(FILE));
    }

    /// {@return the node in a folder}
    static DevNode load(Path folder) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(ConfigFiles.readText(folder.resolve(FILE))));
        String listen = properties.getProperty(LISTEN, "");
        SortedMap<String, String> settings = new TreeMap<>();
        properties
                .stringPropertyNames()
                .forEach(key -> settings.put(key, properties.getProperty(key)));
        settings.remove(MEMBERS);
        try {
            DevNode node =
                    new DevNode(
                            folder.getFileName().toString(),
                            folder,
                            Integer.parseInt(properties.getProperty(PORT, "")),
                            Integer.parseInt(properties.getProperty(MANAGEMENT_PORT, "")),
                            Integer.parseInt(listen.substring(listen.lastIndexOf(':') + 1)),
                            Collections.emptySortedMap());
            settings.keySet().removeAll(node.settings().keySet());
            return node.with(settings);
        } catch (NumberFormatException e) {
            throw new IOException(
                    folder.resolve(FILE) + " does not contain the ports of the node", e);
        }
    }

    /// {@return the node with other user settings}
    DevNode with(SortedMap<String, String> other) {
        return new DevNode(name, folder, port, managementPort, clusterPort, other);
    }

    boolean hasConsole() {
        String key = "ridgeline.console.enabled";
        return !System.getenv()
                        .getOrDefault(NodeConfiguration.environmentVariable(key), "")
                        .equals("false")
                && !"false".equals(userSettings.get(key));
    }

    Path data() {
        return folder.resolve("data");
    }

    Path log() {
        return folder.resolve("log");
    }

    Path config() {
        return folder.resolve(FILE);
    }

    /// {@return the configuration of the node without the list of members}
    SortedMap<String, String> settings() {
        SortedMap<String, String> settings = new TreeMap<>(userSettings);
        settings.put("ridgeline.node", name);
        settings.put("ridgeline.data", data().toString());
        settings.put("ridgeline.host", "127.0.0.1");
        settings.put(PORT, Integer.toString(port));
        settings.put(MANAGEMENT_PORT, Integer.toString(managementPort));
        settings.put("ridgeline.transport.type", "libp2p");
        settings.put(LISTEN, "127.0.0.1:" + clusterPort);
        return settings;
    }

    /// Writes the configuration file. The node can also be started manually with it.
    ///
    /// @param members the value of the key for the members of the cluster
    void save(String members) throws IOException {
        SortedMap<String, String> settings = settings();
        settings.put(MEMBERS, members);
        StringBuilder text =
                new StringBuilder(
                                "# Written by ridgeline dev at each start. To start the node manually:\n")
                        .append("# ridgeline start --config ")
                        .append(config())
                        .append('\n');
        settings.forEach((key, value) ->
                text.append(key).append('=').append(value.replace("\\", "\\\\")).append('\n'));
        PrivateFiles.folder(folder);
        Files.writeString(config(), text, StandardCharsets.UTF_8);
    }

    /// Starts a process for the node.
    ///
    /// @param ridgeline the start script, or a native executable
    Process start(Path ridgeline) {
        ProcessBuilder builder =
                new ProcessBuilder(
                        ridgeline.toString(), "start", "--json", "--config", config().toString());
        withoutOwnSettings(builder.environment());
        builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()));
        try {
            return builder.start();
        } catch (IOException e) {
            throw new IllegalStateException("cannot start a node: " + e.getMessage(), e);
        }
    }

    /// Environment variables have priority over the file. Those of the user's shell must not give
    /// all nodes the same port.
    private void withoutOwnSettings(Map<String, String> environment) {
        settings()
                .keySet()
                .forEach(key -> environment.remove(NodeConfiguration.environmentVariable(key)));
    }
}

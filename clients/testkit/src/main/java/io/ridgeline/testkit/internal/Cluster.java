package io.ridgeline.testkit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The nodes of one store, numbered from 1. Each keeps its ports, identity and folder through
/// restarts. The host knows which of them run.
///
/// @param calls reaches the [NodeHost]
/// @param isTemporary whether the folder is deleted at the end
/// @param settings the configuration keys of each node
/// @param ports the reserved ports
public record Cluster(
        BiFunction<String, Object[], @Nullable Object> calls,
        Path folder,
        boolean isTemporary,
        List<Map<String, String>> settings,
        List<Integer> ports) {
    private static final String HOST = "127.0.0.1";
    private static final String PORT = "ridgeline.port";
    private static final String MANAGEMENT_PORT = "ridgeline.management-port";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /// Small files make a start cheap. A busy machine must not look like a sick host, and
    /// partitions move only if a test makes them.
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "ridgeline.partitions", "4",
                    "ridgeline.storage.file.segment-size", "1M",
                    "ridgeline.health.slow", "2s",
                    "ridgeline.health.warm-up", "false",
                    "ridgeline.timings.hand-back", "0s");

    /// Chooses the ports and folders of the nodes, and starts none of them.
    ///
    /// @param folder keeps the data between runs; null for a temporary one
    /// @throws IllegalArgumentException if a setting is one that this class chooses
    public static Cluster create(
            BiFunction<String, Object[], @Nullable Object> calls,
            int nodes,
            @Nullable Path folder,
            Map<String, String> settings) {
        Cluster cluster;
        try {
            Path root =
                    folder == null
                            ? Files.createTempDirectory("ridgeline-")
                            : Files.createDirectories(folder.toAbsolutePath());
            cluster =
                    new Cluster(calls, root, folder == null, new ArrayList<>(), new ArrayList<>());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the folder of the nodes", e);
        }
        try {
            for (Map<String, String> own : cluster.chooseSettings(nodes)) {
                own.keySet().stream()
                        .filter(settings::containsKey)
                        .findFirst()
                        .ifPresent(key -> {
                            throw new IllegalArgumentException(
                                    key + " cannot be set, because the test kit chooses it");
                        });
                Map<String, String> all = new TreeMap<>(DEFAULTS);
                all.putAll(settings);
                all.putAll(own);
                cluster.settings.add(all);
            }
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /// A single node has the name and the folder that it has under `LocalRidgeline`, so that either
    /// opens the data of the other.
    private List<Map<String, String>> chooseSettings(int nodes) {
        List<Map<String, String>> all = new ArrayList<>();
        List<String> members = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            Map<String, String> own = new TreeMap<>();
            Path home = nodes == 1 ? folder : folder.resolve("n" + node);
            own.put("ridgeline.data", home.resolve("data").toString());
            own.put("ridgeline.host", HOST);
            // A reset could not empty a database.
            own.put("ridgeline.storage.type", "file");
            own.put(PORT, reservePort());
            own.put(MANAGEMENT_PORT, reservePort());
            if (nodes > 1) {
                String port = reservePort();
                String identity = home.resolve("identity.key").toString();
                own.put("ridgeline.node", "n" + node);
                own.put("ridgeline.transport.type", "libp2p");
                own.put("ridgeline.transport.libp2p.listen", HOST + ":" + port);
                own.put("ridgeline.transport.libp2p.identity-file", identity);
                members.add(
                        "n"
                                + node
                                + "=/ip4/"
                                + HOST
                                + "/tcp/"
                                + port
                                + "/p2p/"
                                + host().identity(identity));
            }
            all.add(own);
        }
        if (nodes > 1) {
            all.forEach(
                    own -> own.put("ridgeline.topology.static.members", String.join(",", members)));
        }
        return all;
    }

    private String reservePort() {
        int port = host().reservePort();
        ports.add(port);
        return Integer.toString(port);
    }

    private NodeHost host() {
        return NodeHost.of(calls);
    }

    private String setting(int node, String key) {
        return settings.get(node - 1).getOrDefault(key, "");
    }

    /// No two nodes have the same port.
    private String id(int node) {
        return setting(node, PORT);
    }

    /// {@return the numbers of all nodes}
    public List<Integer> nodes() {
        return IntStream.rangeClosed(1, settings.size()).boxed().toList();
    }

    /// {@return the numbers of those that run}
    public List<Integer> running() {
        return nodes().stream().filter(node -> host().isRunning(id(node))).toList();
    }

    /// {@return whether more than half of the nodes run}
    public boolean hasMajority() {
        return running().size() > settings.size() / 2;
    }

    /// {@return the gRPC addresses, separated by commas}
    public String servers() {
        return nodes().stream()
                .map(node -> HOST + ":" + setting(node, PORT))
                .collect(Collectors.joining(","));
    }

    /// {@return the address of a node's management port}
    public String managementAddress(int node) {
        return HOST + ":" + setting(node, MANAGEMENT_PORT);
    }

    private Path logFile(int node) {
        return folder.resolve("n" + node + ".log");
    }

    /// {@return the log of a node, over all its runs}
    public String log(int node) {
        return LogFiles.read(logFile(node));
    }

    /// Starts nodes together. If a majority runs then, it waits until all of that are ready.
    ///
    /// @param lead the time by which their clocks are ahead of the system's
    /// @throws IllegalStateException if one fails; none of them runs then
    public void start(List<Integer> nodes, Duration lead) {
        int current = 0;
        try {
            for (int node : nodes) {
                current = node;
                host().start(id(node), settings.get(node - 1), logFile(node).toString(), lead);
            }
            Deadline deadline = new Deadline(PATIENCE);
            List<Integer> awaited = hasMajority() ? running() : List.of();
            for (int node : awaited) {
                current = node;
                if (!deadline.await(() -> host().isReady(id(node)))) {
                    throw new IllegalStateException(
                            "it is not ready after %d s; its log ends with:%n%s"
                                    .formatted(PATIENCE.toSeconds(), LogFiles.tail(logFile(node))));
                }
            }
        } catch (IllegalStateException e) {
            nodes.forEach(this::crash);
            throw new IllegalStateException(
                    "cannot start node " + current + " of Ridgeline: " + e.getMessage(), e);
        }
    }

    /// Ends a node without a handover. Idempotent.
    public void crash(int node) {
        host().crash(id(node));
    }

    /// Sets the clocks of the running nodes, and waits for the work that is due.
    ///
    /// @param lead the time by which they are ahead of the system's clock
    /// @throws IllegalStateException if that work does not end
    public void setLead(Duration lead) {
        List<String> ids = running().stream().map(this::id).toList();
        ids.forEach(id -> host().setLead(id, lead));
        Instant time = Instant.now().plus(lead);
        Deadline deadline = new Deadline(PATIENCE);
        if (!deadline.await(() -> ids.stream().allMatch(id -> host().hasReached(id, time)))
                || !deadline.await(() -> ids.stream().anyMatch(host()::runDueWork))) {
            throw new IllegalStateException(
                    "the clock was advanced, but the work that is due has not ended within %d s; see TestStore.log"
                            .formatted(PATIENCE.toSeconds()));
        }
    }

    /// Ends all nodes, and deletes their data and logs.
    public void wipe() {
        nodes().forEach(this::crash);
        for (int node : nodes()) {
            delete(Path.of(setting(node, "ridgeline.data")));
            delete(logFile(node));
        }
    }

    /// Ends all nodes, and frees their ports. Deletes the folder if it is a temporary one.
    public void close() {
        try {
            nodes().forEach(this::crash);
            ports.forEach(host()::releasePort);
        } finally {
            if (isTemporary) {
                delete(folder);
            }
        }
    }

    private static void delete(Path root) {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + root, e);
        }
    }
}

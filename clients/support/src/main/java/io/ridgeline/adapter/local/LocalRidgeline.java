package io.ridgeline.adapter.local;

import io.ridgeline.launcher.ChildProcess;
import io.ridgeline.launcher.ReadyNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node or a cluster in child processes, on free ports of the loopback interface. It stops when
/// it is closed, or when this JVM shuts down.
///
/// ```java
/// try (LocalRidgeline store = LocalRidgeline.builder().start();
///         RidgelineClient client = RidgelineClient.connect(store.servers())) { … }
/// ```
///
/// Ridgeline must be installed: see [#findCommand]. It finds its own Java runtime, so the
/// application can use an older one.
public final class LocalRidgeline implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(LocalRidgeline.class.getName());

    /// The ports of a cluster are below those that the system would choose, which KurrentDB's Java
    /// client refuses in a list of nodes.
    private static final int FIRST_PORT = 12_000;

    private static final int PORTS_END = 15_000;

    /// The distance between the ports of two nodes of `ridgeline dev`.
    private static final int PORTS_PER_NODE = 10;

    /// The first start in a checkout builds Ridgeline.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final Set<String> LAUNCHER_VARIABLES =
            Set.of(
                    "RIDGELINE_HEAP",
                    "RIDGELINE_JAVA_OPTS",
                    "RIDGELINE_EXECUTABLE",
                    "RIDGELINE_CACHES");

    private final Path folder;
    private final boolean temporary;
    private final ChildProcess process;
    private final Thread shutdownHook = new Thread(this::stop, "ridgeline-local-stop");
    private volatile List<ReadyNode> nodes = List.of();

    private LocalRidgeline(Builder builder) throws IOException {
        Path command = builder.command == null ? findCommand() : builder.command.toAbsolutePath();
        temporary = builder.folder == null;
        folder =
                builder.folder == null
                        ? Files.createTempDirectory("ridgeline-")
                        : Files.createDirectories(builder.folder.toAbsolutePath());
        List<String> line = new ArrayList<>(List.of(command.toString()));
        if (builder.nodes == 1) {
            line.addAll(List.of("start", "--port", "0", "--management-port", "0"));
        } else {
            line.addAll(List.of("dev", "--data", ".", "--nodes", Integer.toString(builder.nodes)));
            line.addAll(
                    List.of(
                            "--base-port",
                            Integer.toString(freePorts(builder.nodes * PORTS_PER_NODE))));
        }
        line.add("--json");
        builder.settings.forEach((key, value) -> line.add("-D" + key + "=" + value));
        ProcessBuilder launcher =
                new ProcessBuilder(line)
                        .directory(folder.toFile())
                        .redirectOutput(folder.resolve("output").toFile())
                        .redirectError(folder.resolve("log").toFile());
        launcher.environment().keySet().removeIf(LocalRidgeline::isApplicationSetting);
        try {
            process = ChildProcess.start(launcher, STOP_TIMEOUT);
        } catch (IOException e) {
            deleteTemporaryFolder();
            throw e;
        }
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /// A node would take these variables for its own.
    private static boolean isApplicationSetting(String variable) {
        return variable.startsWith("QUARKUS_")
                || (variable.startsWith("RIDGELINE_") && !LAUNCHER_VARIABLES.contains(variable));
    }

    /// {@return a builder for one node with four partitions, whose data is deleted at the end}
    public static Builder builder() {
        return new Builder();
    }

    /// {@return the `ridgeline` command on the `PATH`}
    ///
    /// @throws IllegalStateException if there is none
    public static Path findCommand() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(it -> Path.of(it, "ridgeline").toAbsolutePath())
                .filter(it -> Files.isRegularFile(it) && Files.isExecutable(it))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException(
                                "the command ridgeline is not on the PATH: install a release and add its folder bin"));
    }

    /// {@return the addresses for a client, separated by commas}
    public String servers() {
        return nodes.stream()
                .map(node -> "127.0.0.1:" + node.port())
                .collect(Collectors.joining(","));
    }

    /// {@return the address of the web console}
    public URI console() {
        return URI.create("http://localhost:" + nodes.get(0).managementPort() + "/console/");
    }

    /// {@return the folder with data and logs}
    public Path folder() {
        return folder;
    }

    private static int freePorts(int count) throws IOException {
        return ThreadLocalRandom.current()
                .ints(100, FIRST_PORT, PORTS_END - count)
                .filter(first ->
                        IntStream.range(first, first + count).allMatch(LocalRidgeline::isFree))
                .findFirst()
                .orElseThrow(() ->
                        new IOException("no free ports from " + FIRST_PORT + " to " + PORTS_END));
    }

    private static boolean isFree(int port) {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void awaitReady() throws IOException {
        nodes = process.awaitReady(START_TIMEOUT);
    }

    /// Stops the processes and waits for their end. Deletes the folder if it is a temporary one.
    @Override
    public void close() {
        stop();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down.
        }
    }

    private synchronized void stop() {
        process.close();
        deleteTemporaryFolder();
    }

    private void deleteTemporaryFolder() {
        if (!temporary || !Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot delete " + folder, e);
        }
    }

    /// Configures and starts the processes.
    public static final class Builder {
        private final Map<String, String> settings =
                new TreeMap<>(Map.of("ridgeline.partitions", "4"));
        private @Nullable Path command;
        private @Nullable Path folder;
        private int nodes = 1;

        private Builder() {}

        /// Sets the `ridgeline` command; null for [LocalRidgeline#findCommand].
        public Builder command(@Nullable Path path) {
            command = path;
            return this;
        }

        /// Sets a folder that keeps the events between runs; null for a temporary one.
        public Builder folder(@Nullable Path path) {
            folder = path;
            return this;
        }

        /// Sets the number of nodes, 1 to 7.
        public Builder nodes(int count) {
            nodes = count;
            return this;
        }

        /// Sets configuration keys of the nodes, such as `ridgeline.partitions`.
        public Builder settings(Map<String, String> values) {
            settings.putAll(values);
            return this;
        }

        /// Starts the nodes, and waits until all are ready.
        ///
        /// @throws IllegalStateException if that fails; the message has the end of the log
        public LocalRidgeline start() {
            LocalRidgeline started = null;
            try {
                started = new LocalRidgeline(this);
                started.awaitReady();
                LOG.log(
                        System.Logger.Level.INFO,
                        "Ridgeline runs at {0}, with its console at {1}",
                        started.servers(),
                        started.console());
                return started;
            } catch (IOException e) {
                if (started != null) {
                    started.close();
                }
                throw new IllegalStateException("cannot start Ridgeline: " + e.getMessage(), e);
            }
        }
    }
}

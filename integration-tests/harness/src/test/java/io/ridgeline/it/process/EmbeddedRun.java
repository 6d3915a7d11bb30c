package io.ridgeline.it.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.ridgeline.testkit.internal.Deadline;
import io.ridgeline.testkit.internal.Hosts;
import io.ridgeline.testkit.internal.NodeHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/// A node in this JVM, on the host of the test kit.
///
/// @param logFile also identifies it at the host
record EmbeddedRun(Path logFile, JsonNode description) implements NodeRun {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private static NodeHost host() {
        return NodeHost.of(Hosts.shared());
    }

    /// {@return whether it can have these settings}
    static boolean supports(Map<String, String> settings) {
        return settings.keySet().stream().noneMatch(host()::needsServer);
    }

    /// Starts a node without waiting until it is ready.
    ///
    /// @param folder receives the log
    /// @param port 0 for one that the system chooses, like the next; it stays reserved for restarts
    static EmbeddedRun launch(
            Path folder, Map<String, String> settings, int port, int managementPort) {
        int grpc = port == 0 ? host().reservePort() : port;
        int http = managementPort == 0 ? host().reservePort() : managementPort;
        Map<String, String> all = new TreeMap<>(settings);
        all.put("ridgeline.port", Integer.toString(grpc));
        all.put("ridgeline.management-port", Integer.toString(http));
        try {
            Path output = Files.createDirectories(folder.resolve("output"));
            String log = Files.createTempFile(output, "node-", ".err").toString();
            host().start(log, all, log, Duration.ZERO);
            return new EmbeddedRun(
                    Path.of(log),
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("node", all.getOrDefault("ridgeline.node", "n1"))
                            .put("port", grpc)
                            .put("managementPort", http));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String id() {
        return logFile.toString();
    }

    @Override
    public JsonNode awaitReady() {
        try {
            if (!new Deadline(START_TIMEOUT).await(() -> host().isReady(id()))) {
                throw new IllegalStateException("it is not ready in time");
            }
            return description;
        } catch (IllegalStateException e) {
            kill();
            throw new AssertionError("the node did not start: " + e.getMessage() + "\n" + log(), e);
        }
    }

    @Override
    public String log() {
        try {
            return new String(Files.readAllBytes(logFile), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isRunning() {
        return host().isRunning(id());
    }

    @Override
    public void kill() {
        host().crash(id());
    }

    /// Throws if the node has failed, for which a process has an exit code.
    @Override
    public Outcome terminate() {
        try {
            boolean _ = host().isReady(id());
        } finally {
            host().stop(id());
        }
        return new Outcome(0, "", log());
    }

    @Override
    public Command.Running process() {
        throw new AssertionError("this node runs in the test's JVM; add @Processes to the test");
    }
}

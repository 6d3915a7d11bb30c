package io.ridgeline.compatibility;

import static java.util.stream.Collectors.joining;

import io.ridgeline.launcher.ChildProcess;
import io.ridgeline.launcher.ReadyNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;

/// A cluster that `ridgeline dev` runs.
final class DevCluster implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

    private final Path nodesOut;
    private final ChildProcess dev;
    private List<ReadyNode> nodes = List.of();

    /// Starts the cluster, without waiting for it.
    ///
    /// @param arguments the command line, which must include `--json`
    DevCluster(Programs programs, List<String> arguments) throws IOException {
        Path out = programs.folder().resolve("dev.out");
        Path err = programs.folder().resolve("dev.err");
        nodesOut = Files.writeString(programs.folder().resolve("nodes.out"), "");
        // Replaces the start script, which would build the checkout and create caches in it.
        Path script = programs.folder().resolve("start-node");
        Files.writeString(
                script,
                "#!/usr/bin/env bash\nexec %s \"$@\" > >(tee -a %s)\n"
                        .formatted(
                                programs.serverCommand().stream()
                                        .map(DevCluster::quoted)
                                        .collect(joining(" ")),
                                quoted(nodesOut.toString())));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        dev = programs.start(arguments, out, err, "-Dridgeline.script=" + script);
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    void awaitReady() throws IOException {
        nodes = dev.awaitReady(START_TIMEOUT);
    }

    /// {@return the output of `ridgeline dev` so far}
    Json output() throws IOException {
        return Json.parseLines(dev.output());
    }

    /// {@return the output of `ridgeline start` of all nodes so far}
    Json nodeOutput() throws IOException {
        return Json.parseLines(Files.readString(nodesOut));
    }

    /// {@return the address for clients of a node, counted from 1}
    String server(int node) {
        return "localhost:" + nodes.get(node - 1).port();
    }

    List<String> managementPorts() {
        return nodes.stream().map(node -> Integer.toString(node.managementPort())).toList();
    }

    /// Kills the first process of a node, counted from 1.
    void kill(int node) throws IOException {
        long pid = Long.parseLong(output().texts(".pid").get(node - 1));
        dev.process()
                .children()
                .filter(each -> each.pid() == pid)
                .forEach(ProcessHandle::destroyForcibly);
    }

    /// Stops the cluster as Ctrl-C does.
    ///
    /// @return the exit code
    int stop() throws InterruptedException {
        dev.terminate();
        return dev.process().waitFor();
    }

    @Override
    public void close() {
        dev.close();
    }
}

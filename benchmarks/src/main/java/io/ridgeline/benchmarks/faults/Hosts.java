package io.ridgeline.benchmarks.faults;

import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.benchmarks.process.SlowDisk;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.launcher.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// A cluster as `ridgeline cluster init` sets it up, with one node on each host of a [Network].
final class Hosts {
    private final Path checkout;
    private final Path work;
    private final Network network = new Network();
    private final Map<Integer, ChildProcess> nodes = new ConcurrentHashMap<>();

    private boolean isClosed;

    Hosts(Path checkout, Path work) {
        this.checkout = checkout;
        this.work = work;
    }

    /// @param roundTrip between two of the three hosts
    /// @param redirects whether sick nodes redirect KurrentDB's client
    void start(Duration roundTrip, boolean redirects) throws IOException {
        compile("slow-disk", "-shared");
        network.create();
        if (roundTrip.isPositive()) {
            network.delay(compile("delay-relay", "-pie"), roundTrip);
        }
        String members =
                Network.HOSTS.stream()
                        .map(host -> "n" + host + "=" + Network.address(host))
                        .collect(Collectors.joining(","));
        Processes.run(
                List.of(
                        script(),
                        "cluster",
                        "init",
                        "--nodes",
                        members,
                        "-Dridgeline.kurrentdb.redirects=" + redirects,
                        work.resolve("cluster").toString()));
        for (int host : Network.HOSTS) {
            slowDisk(host, Duration.ZERO);
            launch(host);
        }
        for (int host : Network.HOSTS) {
            awaitReady(host);
        }
    }

    private Path compile(String name, String kind) throws IOException {
        Path source = checkout.resolve("benchmarks/src/main/c/" + name + ".c");
        Path built = work.resolve(name);
        Processes.run(
                List.of(
                        "gcc",
                        "-O2",
                        "-Wall",
                        "-fPIC",
                        kind,
                        "-o",
                        built.toString(),
                        source.toString()));
        return built;
    }

    private String script() {
        return checkout.resolve("ridgeline").toString();
    }

    private synchronized void launch(int host) throws IOException {
        if (isClosed) {
            throw new IOException("interrupted");
        }
        ProcessBuilder builder =
                new ProcessBuilder(Network.on(host, List.of(script(), "start", "--json")))
                        .directory(work.resolve("cluster/n" + host).toFile())
                        .redirectOutput(file(host, "out").toFile())
                        .redirectError(
                                ProcessBuilder.Redirect.appendTo(file(host, "log").toFile()));
        builder.environment().put("LD_PRELOAD", work.resolve("slow-disk").toString());
        builder.environment().put("SLOW_DISK", file(host, "delay").toString());
        nodes.put(host, Processes.startNodes(builder));
    }

    private void awaitReady(int host) throws IOException {
        Processes.awaitNodes(node(host));
    }

    private Path file(int host, String extension) {
        return work.resolve("n" + host + "." + extension);
    }

    private ChildProcess node(int host) {
        return Objects.requireNonNull(nodes.get(host));
    }

    void requireAllRunning() throws IOException {
        for (int host : Network.HOSTS) {
            if (!node(host).process().isAlive()) {
                throw new IOException("n" + host + " has ended; see " + file(host, "log"));
            }
        }
    }

    Network network() {
        return network;
    }

    void slowDisk(int host, Duration sync) throws IOException {
        SlowDisk.set(file(host, "delay"), sync);
    }

    void pause(int host, Duration duration) throws IOException {
        String script =
                "kill -STOP %1$d; sleep %2$s; kill -CONT %1$d"
                        .formatted(node(host).process().pid(), duration.toMillis() / 1e3);
        Processes.run(List.of("sh", "-c", script));
    }

    void restart(int host) throws IOException {
        node(host).close();
        launch(host);
        awaitReady(host);
    }

    /// Ends all faults.
    void heal() throws IOException {
        network.heal();
        for (int host : Network.HOSTS) {
            slowDisk(host, Duration.ZERO);
        }
    }

    static String servers() {
        return Network.HOSTS.stream()
                .map(host -> Network.address(host) + ":8080")
                .collect(Collectors.joining(","));
    }

    Path authority() {
        return work.resolve("cluster/ca.pem");
    }

    String token() {
        try {
            return Files.readString(work.resolve("cluster/admin.token")).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RidgelineClient connect() {
        return RidgelineClient.builder().servers(servers()).tls(authority()).token(token()).build();
    }

    /// Ends the nodes and removes the network when this process exits.
    ///
    /// @param keepsFiles says then whether to keep the logs and the data
    void closeAtExit(BooleanSupplier keepsFiles) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(keepsFiles.getAsBoolean())));
    }

    private void cleanUp(boolean keepsFiles) {
        try {
            close();
            if (keepsFiles) {
                System.err.println("The logs are in " + work);
            } else {
                Processes.delete(work);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void close() throws IOException {
        isClosed = true;
        nodes.values().forEach(ChildProcess::kill);
        nodes.values().forEach(ChildProcess::close);
        network.close();
    }
}

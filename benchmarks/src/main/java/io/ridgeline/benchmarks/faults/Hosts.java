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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A cluster as `ridgeline cluster init` sets it up, with one node on each host of a [Network].
final class Hosts {
    private final Path checkout;
    private final Path work;
    private final List<String> zones;
    private final List<Integer> hosts;
    private final Network network = new Network();
    private final Map<Integer, ChildProcess> nodes = new ConcurrentHashMap<>();

    private boolean isClosed;

    /// Three hosts without zones.
    Hosts(Path checkout, Path work) {
        this(checkout, work, List.of("", "", ""));
    }

    /// @param zones the zone of each host
    Hosts(Path checkout, Path work, List<String> zones) {
        this.checkout = checkout;
        this.work = work;
        this.zones = zones;
        this.hosts = IntStream.rangeClosed(1, zones.size()).boxed().toList();
    }

    /// {@return a new folder on the disk of a checkout, whose benchmarks need not be built}
    static Path createWorkFolder(Path checkout) throws IOException {
        return Files.createTempDirectory(
                Files.createDirectories(checkout.resolve("benchmarks/target")), "hosts");
    }

    /// @param roundTrip between any two hosts
    /// @param redirects whether sick nodes redirect KurrentDB's client
    void start(Duration roundTrip, boolean redirects) throws IOException {
        network.create(hosts);
        if (roundTrip.isPositive()) {
            network.delay(compile("delay-relay", "-pie"), roundTrip, hosts, hosts);
        }
        startNodes(redirects);
    }

    /// @param home the zone of the application
    /// @param roundTrip the distance between two zones
    void startInRegions(String home, Function<Set<String>, Duration> roundTrip) throws IOException {
        network.create(hosts);
        Path relay = compile("delay-relay", "-pie");
        SortedMap<String, List<Integer>> regions = new TreeMap<>();
        zones.forEach(zone -> regions.put(zone, hostsIn(zone)));
        regions.put(
                home,
                Stream.concat(hostsIn(home).stream(), Stream.of(Network.APPLICATION)).toList());
        for (Map.Entry<String, List<Integer>> one : regions.entrySet()) {
            for (Map.Entry<String, List<Integer>> other :
                    regions.headMap(one.getKey()).entrySet()) {
                network.delay(
                        relay,
                        roundTrip.apply(Set.of(one.getKey(), other.getKey())),
                        one.getValue(),
                        other.getValue());
            }
        }
        startNodes(false);
    }

    private List<Integer> hostsIn(String zone) {
        return hosts.stream().filter(host -> zones.get(host - 1).equals(zone)).toList();
    }

    /// Drops all packets between the hosts of a zone and the rest, the application included.
    void cutOff(String zone) throws IOException {
        List<Integer> others = new ArrayList<>(hosts);
        others.removeAll(hostsIn(zone));
        others.add(Network.APPLICATION);
        for (int lost : hostsIn(zone)) {
            for (int other : others) {
                network.drop(other, lost, 100);
                network.drop(lost, other, 100);
            }
        }
    }

    /// Runs a command of the CLI as `admin`.
    void ridgeline(String... arguments) throws IOException {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "env",
                                "RIDGELINE_SERVER=" + servers(),
                                "RIDGELINE_CA=" + authority(),
                                "RIDGELINE_TOKEN=" + token(),
                                script()));
        line.addAll(List.of(arguments));
        Processes.run(line);
    }

    private void startNodes(boolean redirects) throws IOException {
        compile("slow-disk", "-shared");
        String members = hosts.stream().map(this::member).collect(Collectors.joining(","));
        Processes.run(
                List.of(
                        script(),
                        "cluster",
                        "init",
                        "--nodes",
                        members,
                        "-Dridgeline.kurrentdb.redirects=" + redirects,
                        work.resolve("cluster").toString()));
        for (int host : hosts) {
            slowDisk(host, Duration.ZERO);
            launch(host);
        }
        for (int host : hosts) {
            awaitReady(host);
        }
    }

    private String member(int host) {
        String zone = zones.get(host - 1);
        return "n" + host + "=" + Network.address(host) + (zone.isEmpty() ? "" : "/" + zone);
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
        for (int host : hosts) {
            slowDisk(host, Duration.ZERO);
        }
    }

    String servers() {
        return hosts.stream()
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

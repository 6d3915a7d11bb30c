package io.ridgeline.benchmarks.comparison;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ridgeline.admin.Admin;
import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.launcher.ChildProcess;
import io.ridgeline.launcher.ReadyNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One node of Ridgeline, or a cluster of several, with the load of `ridgeline bench`.
public final class RidgelineCluster implements AutoCloseable {
    private static final String EVENT_BYTES = "256";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String script;
    private final int seconds;
    private final int warmUpSeconds;
    private final ChildProcess child;
    private final List<ReadyNode> nodes;

    /// Starts the nodes and waits until they are ready.
    ///
    /// @param root the root directory of the project
    /// @param options further options of the nodes
    public RidgelineCluster(
            Path root, Path folder, int nodes, int seconds, int warmUpSeconds, String... options)
            throws IOException {
        this.script = root.resolve("ridgeline").toString();
        this.seconds = seconds;
        this.warmUpSeconds = warmUpSeconds;
        List<String> command = new ArrayList<>(List.of(script));
        String data = folder.resolve("data").toString();
        if (nodes == 1) {
            command.addAll(List.of("start", "--data", data, "--port", "0"));
            command.addAll(List.of("--management-port", "0"));
        } else {
            command.addAll(List.of("dev", "--nodes", Integer.toString(nodes), "--data", data));
            command.addAll(List.of("--base-port", "0"));
        }
        command.addAll(List.of(options));
        command.add("--json");
        child = Processes.startNodes(Processes.withOutput(command, folder.resolve("nodes")));
        this.nodes = new ArrayList<>(Processes.awaitNodes(child));
    }

    /// Starts the nodes of a checkout once its caches of the JVM are trained, which would disturb
    /// the measurements.
    static RidgelineCluster trained(Path checkout, Path folder, int nodes, int seconds)
            throws IOException {
        Processes.run(
                List.of(
                        "env",
                        "RIDGELINE_CACHES=wait",
                        checkout.resolve("ridgeline").toString(),
                        "--version"));
        return new RidgelineCluster(checkout, folder, nodes, seconds, 0);
    }

    /// Makes a follower the first node. Otherwise chance would decide whether readers and HTTP
    /// begin at the coordinator, which is faster.
    public void putCoordinatorLast() {
        try (RidgelineClient client = connect()) {
            // It waits for the first takeover.
            client.append("first").event("Started", "{}").send();
            String coordinator = Admin.of(client).layout().partitions().getFirst().coordinator();
            nodes.sort(Comparator.comparing(node -> node.name().equals(coordinator)));
        }
    }

    /// {@return the addresses of all nodes, as the client library takes them}
    public String servers() {
        return nodes.stream().map(RidgelineCluster::address).collect(Collectors.joining(","));
    }

    /// {@return the gRPC port of the first node}
    int port() {
        return nodes.getFirst().port();
    }

    /// {@return the HTTP port of the first node}
    public int managementPort() {
        return nodes.getFirst().managementPort();
    }

    /// {@return the address of the node with a name}
    String server(String name) {
        return address(
                nodes.stream().filter(node -> node.name().equals(name)).findAny().orElseThrow());
    }

    private static String address(ReadyNode node) {
        return "localhost:" + node.port();
    }

    private List<String> bench(String what, String... more) {
        List<String> command = new ArrayList<>(List.of(script, "bench", what, "--yes", "--json"));
        command.addAll(List.of("--server", servers(), "--size", EVENT_BYTES));
        command.addAll(List.of("--warm-up", Integer.toString(warmUpSeconds)));
        command.addAll(List.of(more));
        return command;
    }

    private Measurement measure(String what) throws IOException {
        return Measurement.parse(
                Processes.run(bench(what, "--seconds", Integer.toString(seconds))));
    }

    /// {@return the size of the objects that a single node uses, after a garbage collection}
    long liveHeapBytes() throws IOException {
        String jcmd = Path.of(Processes.java()).resolveSibling("jcmd").toString();
        String histogram =
                Processes.run(
                                List.of(
                                        jcmd,
                                        Long.toString(child.process().pid()),
                                        "GC.class_histogram"))
                        .strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    /// {@return the bytes that a single node has had written to the disk so far}
    long bytesWritten() throws IOException {
        String name = "write_bytes: ";
        return Files.readAllLines(Path.of("/proc", Long.toString(child.process().pid()), "io"))
                .stream()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.substring(name.length())))
                .sum();
    }

    /// Sends a signal to a single node.
    void signal(String signal) throws IOException {
        Processes.signal(child.process(), signal);
    }

    /// Ends a single node at once, unless it has ended.
    void kill() {
        child.kill();
    }

    /// {@return the CPU time that all nodes have taken so far}
    double cpuSeconds() {
        ProcessHandle main = child.process().toHandle();
        return Stream.concat(Stream.of(main), main.descendants())
                .mapToDouble(Processes::cpuSeconds)
                .sum();
    }

    /// {@return the process of each node, by its name}
    Map<String, List<ProcessHandle>> processes() throws IOException {
        Map<String, List<ProcessHandle>> all = new TreeMap<>();
        for (ReadyNode node : nodes) {
            // Only `ridgeline dev` reports process ids.
            long pid = JSON.readTree(node.json()).path("pid").asLong(child.process().pid());
            all.put(node.name(), List.of(ProcessHandle.of(pid).orElseThrow()));
        }
        return all;
    }

    /// Measures bulk appends.
    Measurement load() throws IOException {
        return measure("bulk");
    }

    /// Measures reading all events that were written so far.
    Measurement replay() throws IOException {
        // The median time of `ridgeline bench read` is not that of an append.
        return new Measurement(measure("read").perSecond(), 0);
    }

    /// {@return the sum of a metric over all nodes}
    ///
    /// @param metric the beginning of its lines
    double counter(String metric) throws IOException {
        double sum = 0;
        // The upgrade to HTTP/2 sometimes fails on a busy machine.
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (ReadyNode node : nodes) {
                URI metrics =
                        URI.create(
                                "http://localhost:%d/q/metrics".formatted(node.managementPort()));
                HttpRequest request =
                        HttpRequest.newBuilder(metrics).timeout(Duration.ofSeconds(10)).build();
                sum +=
                        http.send(request, BodyHandlers.ofLines())
                                .body()
                                .filter(line -> line.startsWith(metric))
                                .mapToDouble(line ->
                                        Double.parseDouble(
                                                line.substring(line.lastIndexOf(' ') + 1)))
                                .sum();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
        return sum;
    }

    @Override
    public void close() {
        child.close();
    }

    /// {@return a client with a long timeout} A short interruption must not end a run of several
    /// hours.
    public RidgelineClient connect() {
        return RidgelineClient.builder().servers(servers()).timeout(Duration.ofMinutes(1)).build();
    }
}

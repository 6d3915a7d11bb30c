package io.ridgeline.it.process;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.AdminGrpc.AdminBlockingStub;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.EventStoreGrpc.EventStoreBlockingStub;
import io.ridgeline.api.v1.EventStoreGrpc.EventStoreStub;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node that is ready. It runs in this JVM, unless the test has [Processes], or its settings need
/// a process.
public final class Node implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final int CONNECTION_BYTES = 8 << 10;
    private static final Duration STALL_PATIENCE = Duration.ofSeconds(10);

    private final NodeRun running;
    private final Path data;
    private final JsonNode ready;
    private final ManagedChannel channel;

    /// The headers of each call: none, or the login.
    private final Map<String, String> headers;

    /// The authority of the node's certificate; null for channels without TLS.
    private final @Nullable Path authority;

    /// Whether the node's cluster is undisturbed; false for a node that the test starts itself.
    private final BooleanSupplier isClusterUndisturbed;

    /// Whether the test has ended or paused this node.
    private volatile boolean isDisturbed;

    private Node(
            NodeRun running,
            JsonNode ready,
            Launcher launcher,
            BooleanSupplier isClusterUndisturbed) {
        this.isClusterUndisturbed = isClusterUndisturbed;
        this.headers = launcher.headers;
        this.authority = launcher.authority;
        this.running = running;
        this.data = launcher.data;
        this.ready = ready;
        this.channel = newChannel();
    }

    /// {@return a launcher for a node with this data directory and free ports}
    public static Launcher on(Path data) {
        return new Launcher(data);
    }

    /// {@return the port for clients}
    public int port() {
        return ready.get("port").asInt();
    }

    /// {@return the port for health checks and metrics}
    public int managementPort() {
        return ready.get("managementPort").asInt();
    }

    /// {@return the data directory}
    public Path data() {
        return data;
    }

    /// {@return the process} Like everything that measures one, it needs [Processes].
    public ProcessHandle process() {
        return running.process().process().toHandle();
    }

    /// {@return the JSON line that the node printed when it was ready}
    public JsonNode ready() {
        return ready;
    }

    /// {@return the log so far}
    public String log() {
        return running.log();
    }

    /// {@return a channel to the node, which is closed with this object}
    public ManagedChannel channel() {
        return channel;
    }

    /// {@return another connection to the node, which the caller must close}
    public ManagedChannel newChannel() {
        Metadata metadata = new Metadata();
        headers.forEach((name, value) ->
                metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        return NettyChannelBuilder.forAddress("127.0.0.1", port(), credentials())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(metadata))
                .maxInboundMessageSize(64 << 20)
                .build();
    }

    private ChannelCredentials credentials() {
        if (authority == null) {
            return InsecureChannelCredentials.create();
        }
        try {
            return TlsChannelCredentials.newBuilder().trustManager(authority.toFile()).build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return a stub for the event store, with a deadline of one minute for each call}
    ///
    /// While all nodes of a [LocalCluster] run with direct links, only a stall of the machine can
    /// cost it its quorum. The stub then repeats a call that is refused for that reason.
    public EventStoreBlockingStub events() {
        return EventStoreGrpc.newBlockingStub(channel)
                .withInterceptors(new QuorumRetries(isClusterUndisturbed, STALL_PATIENCE))
                .withDeadlineAfter(60, SECONDS);
    }

    /// {@return a stub for bidirectional streams}
    public EventStoreStub eventsAsync() {
        return EventStoreGrpc.newStub(channel);
    }

    /// {@return a stub for the administration service, with a deadline of one minute for each call}
    public AdminBlockingStub admin() {
        return AdminGrpc.newBlockingStub(channel).withDeadlineAfter(60, SECONDS);
    }

    /// {@return the sum of a metric over all series with the given labels; 0 if there are none}
    ///
    /// @param labels such as `node="n1"`
    public double metric(String name, String... labels) {
        return sum(metrics(), name, labels);
    }

    /// {@return whether clients have no memory but that of plain connections, and of this request}
    public boolean holdsNoCall() {
        String metrics = metrics();
        return sum(metrics, "ridgeline_memory_used_bytes", "use=\"subscriptions\"")
                < (sum(metrics, "ridgeline_client_connections") + 1) * CONNECTION_BYTES;
    }

    private static double sum(String metrics, String name, String... labels) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
                .filter(line -> Stream.of(labels).allMatch(line::contains))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /// Tests poll this, and a request of REST Assured costs far more than the node's answer.
    private String metrics() {
        URI address = URI.create("http://127.0.0.1:" + managementPort() + "/q/metrics");
        HttpRequest.Builder request = HttpRequest.newBuilder(address).header("Accept", "*/*");
        headers.forEach(request::header);
        return HTTP.sendAsync(request.build(), BodyHandlers.ofString()).join().body();
    }

    /// {@return the resident memory of the process, in bytes}
    public long residentBytes() {
        return memory("VmRSS:");
    }

    /// {@return the resident memory without pages of files, in bytes}
    public long anonymousBytes() {
        return memory("RssAnon:");
    }

    /// {@return the memory in use, in bytes: the objects that survive a garbage collection, and
    /// everything outside the heap}
    ///
    /// The whole heap must have been touched at the start, as [Launcher#touchingHeap] arranges. A
    /// native executable does not collect garbage on request, so all its resident memory counts.
    public long usedBytes() {
        if (TestEnvironment.isNative()) {
            return anonymousBytes();
        }
        jcmd("GC.run");
        double unused =
                metric("jvm_memory_committed_bytes", "area=\"heap\"")
                        - metric("jvm_memory_used_bytes", "area=\"heap\"");
        return anonymousBytes() - (long) unused;
    }

    /// {@return the JVM's table of the objects that survive a garbage collection, by class}
    public String heapHistogram() {
        return jcmd("GC.class_histogram").out();
    }

    private Outcome jcmd(String command) {
        return Command.of(
                        data.resolveSibling(""),
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(process().pid()),
                        command)
                .run(Duration.ofSeconds(60));
    }

    /// {@return the number of threads}
    public int threads() {
        return entries("task");
    }

    /// {@return the number of open files and sockets}
    public int openFiles() {
        return entries("fd");
    }

    /// {@return the number of open files and sockets whose path does not contain a text}
    public int openFilesExcept(String text) {
        try (Stream<Path> descriptors = Files.list(proc().resolve("fd"))) {
            return (int) descriptors.filter(each -> isOpenWithout(each, text)).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isOpenWithout(Path descriptor, String text) {
        try {
            return !Files.readSymbolicLink(descriptor).toString().contains(text);
        } catch (IOException _) {
            // The node has closed it since the folder was listed.
            return false;
        }
    }

    private int entries(String folder) {
        try (Stream<Path> files = Files.list(proc().resolve(folder))) {
            return (int) files.count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path proc() {
        return Path.of("/proc", Long.toString(process().pid()));
    }

    private long memory(String field) {
        try {
            return Files.readAllLines(proc().resolve("status")).stream()
                    .filter(line -> line.startsWith(field))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Kills the node with `kill -9`. In this JVM, it cuts the connections, and closes the files.
    public void kill() {
        isDisturbed = true;
        channel.shutdownNow();
        running.kill();
    }

    /// Stops the node in order, as SIGTERM does.
    public Outcome terminate() {
        isDisturbed = true;
        Outcome outcome = running.terminate();
        channel.shutdownNow();
        return outcome;
    }

    /// Sends a signal, such as `STOP`, to the process.
    public void signal(String name) {
        isDisturbed = !name.equals("CONT");
        running.process().signal(name);
    }

    /// {@return whether the node runs, and the test has not paused it}
    boolean isUndisturbed() {
        return !isDisturbed && running.isRunning();
    }

    @Override
    public void close() {
        kill();
    }

    /// Settings for starting a node, which can be used repeatedly.
    public static final class Launcher {
        private static final String SLOW = "ridgeline.health.slow";
        private static final String WARM_UP = "ridgeline.health.warm-up";
        private static final String HAND_BACK = "ridgeline.timings.hand-back";
        private static final String SEGMENT_SIZE = "ridgeline.storage.file.segment-size";
        private final Path data;
        private final Map<String, String> environment = new HashMap<>();
        private final List<String> options = new ArrayList<>();
        private final List<String> processOptions = new ArrayList<>();
        private Map<String, String> headers = Map.of();
        private @Nullable Path authority;
        private Path folder;
        private boolean isJson = true;
        private int managementPort;
        private int port;
        private @Nullable Path checkout;

        private Launcher(Path data) {
            this.data = data;
            // The directory next to the data has no `conf/`, unlike the root of the project.
            folder = Objects.requireNonNull(data.toAbsolutePath().getParent());
        }

        /// Sets the working directory.
        public Launcher in(Path other) {
            folder = other;
            return this;
        }

        /// Sets a configuration key.
        public Launcher with(String key, String value) {
            options.add("-D" + key + "=" + value);
            return this;
        }

        /// {@return a copy with another value for a configuration key}
        public Launcher replacing(String key, String value) {
            return without(key).with(key, value);
        }

        /// {@return a copy without a configuration key}
        public Launcher without(String key) {
            Launcher other = new Launcher(data);
            other.folder = folder;
            other.port = port;
            other.checkout = checkout;
            other.headers = headers;
            other.authority = authority;
            other.environment.putAll(environment);
            other.options.addAll(options);
            other.processOptions.addAll(processOptions);
            other.options.removeIf(option -> option.startsWith("-D" + key + "="));
            return other;
        }

        /// Adds command-line options for `start`.
        public Launcher options(String... more) {
            options.addAll(List.of(more));
            return this;
        }

        /// Sets an environment variable.
        public Launcher environment(String name, String value) {
            environment.put(name, value);
            return this;
        }

        /// Makes the JVM touch the whole heap at its start. Otherwise, the resident memory grows
        /// with every part of the heap that is used for the first time.
        public Launcher touchingHeap() {
            return environment(
                    "RIDGELINE_JAVA_OPTS",
                    TestEnvironment.jvmOptions() + " -Xms256m -XX:+AlwaysPreTouch");
        }

        /// Lets partitions stay where they are while no node fails. Otherwise, the oldest node
        /// would get back those that another one was faster to take over when the cluster was
        /// founded.
        public Launcher withoutHandBack() {
            return with(HAND_BACK, "0s");
        }

        /// Sets the number of event loops of each port, if the node is a process. In this JVM, it
        /// has one.
        public Launcher eventLoops(int count) {
            processOptions.add("-Dquarkus.grpc.server.instances=" + count);
            return this;
        }

        /// Lets the node take itself for sick as readily as in production.
        public Launcher noticingSlowness() {
            return with(SLOW, "40ms");
        }

        /// Lets the node stop and return as slowly as in production.
        public Launcher warmingUp() {
            return with(WARM_UP, "true");
        }

        /// Lets a sick node keep its partitions and its callers.
        public Launcher withoutHandOver() {
            return with("ridgeline.health.hand-over", "false");
        }

        /// Makes the channels of the [Node], and its requests for metrics, log in with a token.
        public Launcher loggingIn(String token) {
            headers = Map.of("authorization", "Bearer " + token);
            return this;
        }

        /// Makes the channels of the [Node] use TLS, and trust the authority in a file.
        public Launcher trusting(Path file) {
            authority = file;
            return this;
        }

        /// Makes the node print its messages for people. Only [#launch] works with that.
        public Launcher withoutJson() {
            isJson = false;
            return this;
        }

        /// Sets the HTTP port, which is random by default.
        public Launcher managementPort(int wanted) {
            managementPort = wanted;
            return this;
        }

        /// Sets the client port, which is random by default.
        public Launcher port(int wanted) {
            port = wanted;
            return this;
        }

        /// Starts nodes with the release in another checkout.
        ///
        /// @param other its directory, or null for the release to test
        public Launcher release(@Nullable Path other) {
            checkout = other;
            return this;
        }

        /// Starts a node and waits until it is ready.
        public Node start() {
            return await(run());
        }

        /// Waits until a launched process is ready.
        public Node await(Command.Running running) {
            return await(new ProcessRun(running));
        }

        private Node await(NodeRun running) {
            return await(running, () -> false);
        }

        Node await(NodeRun running, BooleanSupplier isClusterUndisturbed) {
            return new Node(running, running.awaitReady(), this, isClusterUndisturbed);
        }

        /// Starts a node without waiting until it is ready, in this JVM if that is possible.
        NodeRun run() {
            Optional<Map<String, String>> settings =
                    NodeScope.wantsProcesses() || TestEnvironment.runsProcesses()
                            ? Optional.empty()
                            : embeddedSettings();
            if (settings.isPresent()) {
                return NodeScope.track(
                        EmbeddedRun.launch(folder, settings.get(), port, managementPort));
            }
            if (!NodeScope.isOfCi() && !TestEnvironment.runsProcesses()) {
                throw new AssertionError(
                        "the settings of this node need a process; give its test the tag ci");
            }
            return NodeScope.track(new ProcessRun(launch()));
        }

        /// {@return the configuration keys; empty if the node needs a process}
        private Optional<Map<String, String>> embeddedSettings() {
            Map<String, String> settings = new TreeMap<>();
            settings.put("ridgeline.data", folder.resolve(data).toString());
            for (String option : allOptions()) {
                if (!option.startsWith("-D")) {
                    return Optional.empty();
                }
                String[] parts = option.substring("-D".length()).split("=", 2);
                settings.put(parts[0], parts[1]);
            }
            return Optional.of(settings)
                    .filter(_ -> checkout == null && environment.isEmpty())
                    .filter(EmbeddedRun::supports);
        }

        /// Starts a process without waiting until it is ready.
        public Command.Running launch() {
            return command().start();
        }

        /// Starts a node that is expected to fail.
        public Outcome startExpectingFailure() {
            return command().run(Duration.ofSeconds(60));
        }

        /// Runs `storage verify` on the data of a stopped node.
        public Outcome verifyStorage() {
            return Command.ridgeline(
                            folder,
                            List.of("storage", "verify", "--json", "--data", data.toString()))
                    .with(environment)
                    .run(Duration.ofMinutes(5));
        }

        /// Runs `storage repair` on the data of a stopped node.
        public Outcome repairStorage(String... more) {
            List<String> arguments = new ArrayList<>();
            arguments.addAll(
                    List.of("storage", "repair", "--yes", "--json", "--data", data.toString()));
            arguments.addAll(List.of(more));
            return Command.ridgeline(folder, arguments)
                    .with(environment)
                    .run(Duration.ofMinutes(5));
        }

        private boolean isSet(String key) {
            return options.stream().anyMatch(option -> option.startsWith("-D" + key + "="));
        }

        private Command command() {
            List<String> arguments = new ArrayList<>();
            arguments.addAll(List.of("start", "--data", data.toString()));
            if (isJson) {
                arguments.add("--json");
            }
            arguments.addAll(
                    List.of(
                            "--port",
                            Integer.toString(port),
                            "--management-port",
                            Integer.toString(managementPort)));
            arguments.addAll(processOptions);
            arguments.addAll(allOptions());
            Command command =
                    checkout == null
                            ? Command.ridgeline(folder, arguments)
                            : Command.ridgelineOf(checkout, folder, arguments);
            return command.with(environment);
        }

        /// {@return the options of the test, after the defaults for tests}
        private List<String> allOptions() {
            List<String> arguments = new ArrayList<>();
            // On a machine that is full of tests, any node may be starved, and so be sick, or need
            // long to warm up. Earlier releases lack these keys.
            if (checkout == null && isSet("ridgeline.transport.type")) {
                if (!isSet(SLOW)) {
                    arguments.add("-D" + SLOW + "=2s");
                }
                if (!isSet(WARM_UP)) {
                    arguments.add("-D" + WARM_UP + "=false");
                }
                // Partitions that move in the background race with the steps of a test.
                if (!isSet(HAND_BACK) && !NodeScope.wantsProcesses()) {
                    arguments.add("-D" + HAND_BACK + "=0s");
                }
            }
            if (!TestEnvironment.segmentSize().isEmpty() && !isSet(SEGMENT_SIZE)) {
                arguments.add("-D" + SEGMENT_SIZE + "=" + TestEnvironment.segmentSize());
            }
            arguments.addAll(options);
            return arguments;
        }
    }
}

package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.Processes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Apache Kafka with an fsync after each append. With several brokers, all of them have each event,
/// and an append waits for a majority.
final class Kafka implements Contender {
    /// Any UUID, in Base64.
    private static final String CLUSTER_ID = "cmlkZ2VsaW5lLWJlbmNoMQ";

    /// Each partition has its own file and fsyncs, so that more of them are slower.
    private static final int PARTITIONS = 1;

    private static final int BULK_CALLERS = 64;
    private static final int BULK_EVENTS = 100;

    private final String classpath;
    private final int seconds;
    private final int warmUpSeconds;
    private final List<Integer> ports = new ArrayList<>();
    private final List<Integer> controllerPorts = new ArrayList<>();
    private final List<Process> brokers = new ArrayList<>();

    /// Starts the brokers and waits until they are ready.
    ///
    /// @param root the root directory of the project
    Kafka(Path root, Path folder, int nodes, int seconds, int warmUpSeconds) throws IOException {
        Path target = root.resolve("benchmarks/kafka/target");
        this.classpath = target + "/lib/*:" + target + "/classes";
        this.seconds = seconds;
        this.warmUpSeconds = warmUpSeconds;
        for (int i = 0; i < nodes; i++) {
            ports.add(Processes.freePort());
            controllerPorts.add(Processes.freePort());
        }
        try {
            startBrokers(folder);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private void startBrokers(Path folder) throws IOException {
        for (int i = 0; i < ports.size(); i++) {
            Path config = folder.resolve("kafka-%d.properties".formatted(i));
            Files.writeString(config, config(i, folder));
            String file = config.toString();
            Processes.run(java("kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", file));
            Path output = folder.resolve("kafka-%d.log".formatted(i));
            brokers.add(Processes.start(java("kafka.Kafka", file), output));
        }
        for (int i = 0; i < ports.size(); i++) {
            int port = ports.get(i);
            Processes.awaitReady("Kafka", brokers.get(i), () -> isListening(port));
        }
    }

    private String config(int node, Path folder) {
        int nodes = ports.size();
        String voters =
                IntStream.range(0, nodes)
                        .mapToObj(i -> i + "@localhost:" + controllerPorts.get(i))
                        .collect(Collectors.joining(","));
        return """
        process.roles=broker,controller
        node.id=%d
        controller.quorum.voters=%s
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://localhost:%d,CONTROLLER://localhost:%d
        log.dirs=%s
        log.flush.interval.messages=1
        num.partitions=%d
        default.replication.factor=%d
        min.insync.replicas=%d
        """
                .formatted(
                        node,
                        voters,
                        ports.get(node),
                        controllerPorts.get(node),
                        folder.resolve("kafka-" + node),
                        PARTITIONS,
                        nodes,
                        nodes / 2 + 1);
    }

    private static boolean isListening(int port) {
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /// Kafka's scripts use the same heap.
    private List<String> java(String mainClass, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Processes.java());
        command.addAll(List.of("-Xms1g", "-Xmx1g", "-Dslf4j.internal.verbosity=ERROR"));
        command.addAll(List.of("-cp", classpath, mainClass));
        command.addAll(List.of(arguments));
        return command;
    }

    private Measurement measure(String... arguments) throws IOException {
        String servers =
                ports.stream().map(port -> "localhost:" + port).collect(Collectors.joining(","));
        List<String> command = java("io.ridgeline.benchmarks.kafka.KafkaLoad", servers);
        command.addAll(List.of(Integer.toString(warmUpSeconds), Integer.toString(seconds)));
        command.addAll(List.of(arguments));
        return Measurement.parse(Processes.run(command));
    }

    @Override
    public String name() {
        return "Kafka";
    }

    @Override
    public Measurement append(int callers, int round) throws IOException {
        return measure(Integer.toString(callers), "1");
    }

    @Override
    public Measurement load(int round) throws IOException {
        return measure(Integer.toString(BULK_CALLERS), Integer.toString(BULK_EVENTS));
    }

    @Override
    public Measurement replay() throws IOException {
        return measure();
    }

    /// Kills the brokers, because the last ones would wait half a minute for the others.
    @Override
    public void close() {
        brokers.forEach(Process::destroyForcibly);
        brokers.forEach(broker -> broker.onExit().join());
    }
}

package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.baseline.Coordinator;
import io.ridgeline.benchmarks.baseline.Follower;
import io.ridgeline.benchmarks.process.Processes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Three nodes of the baseline, a replicated log without any other features.
final class BaselineCluster implements RatedContender {
    private static final List<String> JVM_OPTIONS =
            List.of(
                    "-Xms256m",
                    "-Xmx256m",
                    "-XX:+UseSerialGC",
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow");

    /// As in the warm-up of `ridgeline bench`.
    private static final int WARM_UP_CALLERS = 64;

    private static final int BULK_CALLERS = 64;
    private static final int BULK_EVENTS = 100;

    private final Path folder;
    private final int seconds;
    private final int warmUpSeconds;
    private final List<Process> nodes = new ArrayList<>();
    private final BaselineLoad load;

    BaselineCluster(Path folder, int seconds, int warmUpSeconds) throws IOException {
        this.folder = folder;
        this.seconds = seconds;
        this.warmUpSeconds = warmUpSeconds;
        try {
            String first = start(Follower.class);
            String second = start(Follower.class);
            load = new BaselineLoad(Integer.parseInt(start(Coordinator.class, first, second)));
        } catch (IOException e) {
            nodes.forEach(Processes::stop);
            throw e;
        }
    }

    /// Starts a node, which prints its port when it is ready.
    private String start(Class<?> node, String... followerPorts) throws IOException {
        Path data = folder.resolve("baseline-" + nodes.size());
        Path output = Path.of(data + ".log");
        List<String> command = new ArrayList<>();
        command.add(Processes.java());
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), node.getName()));
        command.add(data.toString());
        command.addAll(List.of(followerPorts));
        Process process = Processes.start(command, output);
        nodes.add(process);
        Processes.awaitReady("the baseline", process, () -> read(output).endsWith("\n"));
        return read(output).strip();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String name() {
        return "baseline";
    }

    @Override
    public Measurement append(int callers, int round) throws IOException {
        load.append(Math.max(callers, WARM_UP_CALLERS), warmUpSeconds / 2.0);
        load.append(callers, warmUpSeconds / 2.0);
        double cpuSeconds = cpuSeconds();
        Measurement result = load.append(callers, seconds);
        return result.withCpuSeconds(cpuSeconds() - cpuSeconds, result.perSecond() * seconds);
    }

    @Override
    public Measurement appendAtRate(int perSecond) throws IOException {
        load.append(WARM_UP_CALLERS, warmUpSeconds / 2.0);
        load.appendAtRate(perSecond, warmUpSeconds / 2.0);
        return load.appendAtRate(perSecond, seconds);
    }

    private double cpuSeconds() {
        return nodes.stream().map(Process::toHandle).mapToDouble(Processes::cpuSeconds).sum();
    }

    @Override
    public Measurement load(int round) throws IOException {
        load.appendBatches(BULK_CALLERS, BULK_EVENTS, warmUpSeconds);
        return load.appendBatches(BULK_CALLERS, BULK_EVENTS, seconds);
    }

    @Override
    public Measurement replay() {
        load.replay(warmUpSeconds);
        return load.replay(seconds);
    }

    @Override
    public void close() {
        load.close();
        nodes.forEach(Processes::stop);
    }
}

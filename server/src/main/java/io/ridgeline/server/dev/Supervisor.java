package io.ridgeline.server.dev;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Starts and stops the node processes, and reports those that die. Thread-safe.
final class Supervisor {
    private static final long STOP_SECONDS = 20;
    private static final int LOG_LINES = 3;

    private final Path ridgeline;
    private final DevOutput output;
    private final Map<String, Process> running = new HashMap<>();
    private boolean stopping;

    /// @param ridgeline the start script, or a native executable
    Supervisor(Path ridgeline, DevOutput output) {
        this.ridgeline = ridgeline;
        this.output = output;
    }

    /// A started process of a node.
    ///
    /// @param ready completes when the node is ready; fails with the last log lines if the process
    ///   ends before
    record NodeProcess(DevNode node, Process process, CompletableFuture<Void> ready) {}

    /// Starts the process of a node. If the node is running, its process is stopped first.
    NodeProcess start(DevNode node) throws InterruptedException {
        Process old = running(node.name());
        if (old != null) {
            terminate(List.of(old));
        }
        Process process;
        synchronized (this) {
            if (stopping) {
                throw new IllegalStateException("the cluster is stopping");
            }
            process = node.start(ridgeline);
            running.put(node.name(), process);
        }
        CompletableFuture<Void> ready = new CompletableFuture<>();
        Thread.ofVirtual().start(() -> watch(node, process, ready));
        return new NodeProcess(node, process, ready);
    }

    /// A node prints a single line when it is ready. Its output ends with the process.
    private void watch(DevNode node, Process process, CompletableFuture<Void> ready) {
        try (BufferedReader out = process.inputReader()) {
            if (out.readLine() != null) {
                ready.complete(null);
            }
            int exit = process.waitFor();
            boolean wasStopped;
            synchronized (this) {
                // A process that is stopped deliberately is removed from the map first.
                wasStopped = !running.remove(node.name(), process);
            }
            boolean endedEarly =
                    ready.completeExceptionally(
                            new IllegalStateException(
                                    "%s ended with exit code %d before it was ready: %s (log: %s)"
                                            .formatted(
                                                    node.name(),
                                                    exit,
                                                    lastLines(node.log()),
                                                    node.log())));
            if (!wasStopped && !endedEarly) {
                output.died(node, process.pid(), exit);
            }
        } catch (IOException | InterruptedException e) {
            ready.completeExceptionally(e);
        }
    }

    private static String lastLines(Path log) {
        try {
            List<String> lines = Files.readAllLines(log);
            return String.join(
                    " | ", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
        } catch (IOException _) {
            return "no log";
        }
    }

    /// Kills the process of a node, which is reported like any other death.
    void kill(String node) {
        Process process = running(node);
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /// {@return whether the node has a running process}
    boolean runs(DevNode node) {
        return running(node.name()) != null;
    }

    private synchronized @Nullable Process running(String node) {
        return running.get(node);
    }

    /// Stops all nodes, and prevents further starts. Blocks until all processes have ended.
    void stop() {
        List<Process> all;
        synchronized (this) {
            stopping = true;
            all = new ArrayList<>(running.values());
        }
        try {
            terminate(all);
        } catch (InterruptedException e) {
            all.forEach(Process::destroyForcibly);
            Thread.currentThread().interrupt();
        }
    }

    private void terminate(List<Process> processes) throws InterruptedException {
        synchronized (this) {
            running.values().removeAll(processes);
        }
        processes.forEach(Process::destroy);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS);
        for (Process process : processes) {
            if (!process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                process.destroyForcibly().waitFor();
            }
        }
    }
}

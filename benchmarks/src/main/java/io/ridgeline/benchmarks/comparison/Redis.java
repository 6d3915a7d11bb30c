package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Redis with `appendfsync always`. With replicas, an append waits for one of them.
final class Redis implements Contender {
    private final List<Process> servers = new ArrayList<>();
    private final int port = Processes.freePort();
    private final int replicas;
    private final int seconds;
    private final int warmUpSeconds;
    private int streams;

    Redis(Path folder, int nodes, int seconds, int warmUpSeconds) throws IOException {
        this.replicas = nodes > 1 ? 1 : 0;
        this.seconds = seconds;
        this.warmUpSeconds = warmUpSeconds;
        for (int i = 0; i < nodes; i++) {
            Path data = Files.createDirectory(folder.resolve("redis-" + i));
            int own = i == 0 ? port : Processes.freePort();
            List<String> command = new ArrayList<>(List.of("redis-server", "--save", ""));
            command.addAll(List.of("--port", Integer.toString(own), "--dir", data.toString()));
            command.addAll(List.of("--appendonly", "yes", "--appendfsync", "always"));
            if (i > 0) {
                command.addAll(List.of("--replicaof", "127.0.0.1 " + port));
            }
            Process server = Processes.start(command, data.resolve("log"));
            servers.add(server);
            Processes.awaitReady("Redis", server, () -> answers(own, "PONG", "ping"));
        }
        String others = Integer.toString(nodes - 1);
        Processes.awaitReady(
                "replication of Redis",
                servers.getFirst(),
                () -> answers(port, others, "wait", others, "1000"));
    }

    private static boolean answers(int port, String expected, String... command) {
        List<String> all = new ArrayList<>(List.of("redis-cli", "-p", Integer.toString(port)));
        all.addAll(List.of(command));
        try {
            return Processes.run(all).strip().equals(expected);
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public String name() {
        return "Redis";
    }

    @Override
    public Measurement append(int callers, int round) throws IOException {
        streams = callers;
        return RedisLoad.append(port, callers, seconds, warmUpSeconds, replicas);
    }

    @Override
    public @Nullable Measurement load(int round) {
        return null;
    }

    @Override
    public Measurement replay() throws IOException {
        return RedisLoad.read(port, streams, seconds);
    }

    @Override
    public void close() {
        servers.forEach(Processes::stop);
    }
}

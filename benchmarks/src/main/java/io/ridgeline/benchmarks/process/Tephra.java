package io.ridgeline.benchmarks.process;

import io.ridgeline.benchmarks.calls.TephraConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A server of Tephra, an event store in Rust that does not replicate, with its default settings.
public final class Tephra implements AutoCloseable {
    private final int port = Processes.freePort();
    private final Process process;
    private final List<TephraConnection> connections = new ArrayList<>();

    /// Starts the server, and waits until it answers.
    public Tephra(Path program, Path folder) throws IOException {
        String data = folder.resolve("tephra").toString();
        process =
                Processes.start(
                        List.of(
                                program.toString(),
                                "--bind",
                                "127.0.0.1:" + port,
                                "--data-dir",
                                data),
                        folder.resolve("tephra.log"));
        Processes.awaitReady("Tephra", process, this::answers);
    }

    private boolean answers() {
        try (var _ = new TephraConnection(port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    public ProcessHandle process() {
        return process.toHandle();
    }

    /// {@return new connections, which are closed with the server}
    public List<TephraConnection> connect(int count) throws IOException {
        List<TephraConnection> opened = new ArrayList<>();
        while (opened.size() < count) {
            opened.add(new TephraConnection(port));
        }
        connections.addAll(opened);
        return opened;
    }

    @Override
    public void close() throws IOException {
        for (TephraConnection connection : connections) {
            connection.close();
        }
        Processes.stop(process);
    }
}

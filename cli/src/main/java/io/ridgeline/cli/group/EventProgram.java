package io.ridgeline.cli.group;

import io.ridgeline.admin.json.JsonLines;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.Delivery;
import io.ridgeline.client.RecordedEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs the user's program for an event. Thread-safe.
///
/// Its output passes through this process. So parallel runs do not mix their lines, and a closed
/// pipe is a failure of the member, not of the program.
final class EventProgram {
    /// The node keeps 500 characters, including the exit code.
    private static final int ERROR_CHARS_MAX = 470;

    private static final int LINE_BYTES_MAX = 1 << 20;
    private static final long POLL_MILLIS_MAX = 50;

    /// The exit codes after SIGHUP, SIGINT and SIGTERM.
    private static final Set<Integer> INTERRUPTED = Set.of(129, 130, 143);

    private final List<String> command;
    private final String group;
    private final Terminal terminal;
    private final CompletableFuture<Boolean> signalled;
    private final Set<Process> running = ConcurrentHashMap.newKeySet();
    private final Object outputLock = new Object();

    /// @param signalled completes when this process is told to end
    EventProgram(
            List<String> command,
            String group,
            Terminal terminal,
            CompletableFuture<Boolean> signalled) {
        this.command = List.copyOf(command);
        this.group = group;
        this.terminal = terminal;
        this.signalled = signalled;
    }

    /// Returns once the program has exited with 0, and its output is flushed.
    ///
    /// @throws UserError if it cannot be started
    /// @throws IOException if its output cannot be written
    void run(RecordedEvent event, Delivery delivery)
            throws EventFailedException, IOException, InterruptedException {
        Process process = start(event, delivery);
        running.add(process);
        try {
            Thread.ofPlatform().daemon().start(() -> feed(process, event));
            FutureTask<String> error = new FutureTask<>(() -> passOnErrors(process));
            Thread.ofPlatform().daemon().start(error);
            forEachLine(process, process.getInputStream(), this::passOn);
            int exitCode = process.waitFor();
            String reason = error.get();
            if (INTERRUPTED.contains(exitCode)) {
                // Ctrl-C reaches both processes, and the program may have been faster.
                signalled.copy().completeOnTimeout(false, 1, TimeUnit.SECONDS).join();
            }
            if (exitCode != 0) {
                throw new EventFailedException(
                        "COMMAND_FAILED",
                        "has ended with exit code " + exitCode,
                        "exit code " + exitCode + (reason.isEmpty() ? "" : ": " + reason));
            }
        } catch (ExecutionException e) {
            throw new IOException("cannot read the errors of " + command.getFirst(), e);
        } finally {
            running.remove(process);
            kill(process);
        }
    }

    /// Kills the running programs, whose events are about to go to other members.
    void kill() {
        running.forEach(EventProgram::kill);
    }

    private static void kill(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private Process start(RecordedEvent event, Delivery delivery) {
        ProcessBuilder builder = new ProcessBuilder(command);
        restoreLocale(builder.environment());
        Map.of(
                        "GROUP",
                        group,
                        "EVENT_ID",
                        event.id(),
                        "EVENT_STREAM",
                        event.stream(),
                        "EVENT_VERSION",
                        event.version(),
                        "EVENT_TYPE",
                        event.type(),
                        "EVENT_ORDINAL",
                        event.ordinal(),
                        "ATTEMPT",
                        delivery.attempt(),
                        "GENERATION",
                        delivery.generation(),
                        "REPLAY",
                        delivery.isReplay())
                .forEach((name, value) ->
                        builder.environment().put("RIDGELINE_" + name, value.toString()));
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UserError(
                    "IO",
                    "cannot start '%s': %s; check its path, and that it is executable"
                            .formatted(
                                    command.getFirst(),
                                    Objects.requireNonNullElse(e.getCause(), e).getMessage()),
                    Map.of());
        }
    }

    private static void feed(Process process, RecordedEvent event) {
        try (OutputStream in = process.getOutputStream()) {
            JsonLines lines = new JsonLines(in);
            lines.event(event);
            lines.flush();
        } catch (IOException | UncheckedIOException _) {
            // The program need not read its input.
        }
    }

    private void passOn(byte[] line) {
        synchronized (outputLock) {
            try {
                terminal.out().write(line);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            terminal.flush();
        }
    }

    /// {@return the end of the standard error}
    private String passOnErrors(Process process) throws IOException, InterruptedException {
        StringBuilder end = new StringBuilder();
        forEachLine(
                process,
                process.getErrorStream(),
                bytes -> {
                    String line = new String(bytes, StandardCharsets.UTF_8).stripTrailing();
                    terminal.note(line);
                    if (!line.isEmpty()) {
                        end.append('\n').append(line);
                        end.delete(0, Math.max(0, end.length() - ERROR_CHARS_MAX));
                    }
                });
        return end.toString().strip();
    }

    /// Passes on each line with its end, and very long ones in parts.
    private static void forEachLine(Process process, InputStream stream, Consumer<byte[]> action)
            throws IOException, InterruptedException {
        try (stream) {
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            for (byte[] bytes = read(process, stream);
                    bytes.length > 0;
                    bytes = read(process, stream)) {
                for (byte next : bytes) {
                    line.write(next);
                    if (next == '\n' || line.size() >= LINE_BYTES_MAX) {
                        action.accept(line.toByteArray());
                        line.reset();
                    }
                }
            }
            if (line.size() > 0) {
                action.accept(line.toByteArray());
            }
        }
    }

    /// {@return the next output; empty once the program has ended} A blocking read would wait for
    /// the children that have inherited the pipe.
    private static byte[] read(Process process, InputStream stream)
            throws IOException, InterruptedException {
        boolean hasEnded = false;
        for (long millis = 1;
                stream.available() == 0 && !hasEnded;
                millis = Math.min(2 * millis, POLL_MILLIS_MAX)) {
            hasEnded = process.waitFor(millis, TimeUnit.MILLISECONDS);
        }
        return stream.readNBytes(stream.available());
    }

    /// The start script has replaced `LC_ALL`, and passes on the user's value.
    private static void restoreLocale(Map<String, String> environment) {
        String locale = System.getProperty("ridgeline.locale");
        if (locale != null) {
            environment.compute("LC_ALL", (_, _) -> locale.isEmpty() ? null : locale);
        }
    }
}

package io.ridgeline.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/// A process that writes its output to files, so that no full pipe blocks it. It ends with its
/// descendants when it is closed, or when this JVM shuts down. Thread-safe.
///
/// A JVM that is killed with `kill -9` does not shut down, and leaves the process running.
public final class ChildProcess implements AutoCloseable {
    private static final long POLL_MILLIS = 20;
    private static final int LOG_CHARACTERS_MAX = 8_000;

    private final List<String> command;
    private final Path output;
    private final Path log;
    private final Duration grace;
    private final Process process;

    private ChildProcess(ProcessBuilder builder, Duration grace) throws IOException {
        this.command = List.copyOf(builder.command());
        this.output = file(builder.redirectOutput(), "output");
        this.log = file(builder.redirectError(), "error");
        this.grace = grace;
        this.process = builder.start();
    }

    /// Starts a process, without waiting for it.
    ///
    /// @param builder must redirect the standard output and the standard error to files
    /// @param grace the time that [#close] gives the process after SIGTERM; zero kills it at once
    public static ChildProcess start(ProcessBuilder builder, Duration grace) throws IOException {
        ChildProcess child = new ChildProcess(builder, grace);
        child.closeAtShutdown();
        return child;
    }

    private static Path file(Redirect redirect, String stream) {
        File file = redirect.file();
        if (file == null) {
            throw new IllegalArgumentException(
                    "the standard " + stream + " goes to " + redirect + ", expected a file");
        }
        return file.toPath();
    }

    private void closeAtShutdown() {
        Thread hook = new Thread(this::close, "ridgeline-stop-" + process.pid());
        Runtime runtime = Runtime.getRuntime();
        unlessShuttingDown(() -> runtime.addShutdownHook(hook));
        var unused =
                process.onExit()
                        .thenRun(() -> unlessShuttingDown(() -> runtime.removeShutdownHook(hook)));
    }

    private static void unlessShuttingDown(Runnable changeOfHooks) {
        try {
            changeOfHooks.run();
        } catch (IllegalStateException e) {
            // The hooks are running already, and one of them may start a process to clean up.
        }
    }

    /// {@return the process}
    public Process process() {
        return process;
    }

    /// {@return the standard output so far}
    public String output() {
        return read(output);
    }

    /// {@return the standard error so far}
    public String log() {
        return read(log);
    }

    private static String read(Path file) {
        try {
            // The last character may be incomplete, which Files.readString refuses.
            return new String(Files.readAllBytes(file), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Waits until `ridgeline start --json` or `ridgeline dev --json` is ready.
    ///
    /// @return its nodes, in their order
    /// @throws IOException like [#awaitOutput]
    public List<ReadyNode> awaitReady(Duration timeout) throws IOException {
        return ReadyNode.parse(await(text -> !ReadyNode.parse(text).isEmpty(), timeout));
    }

    /// Waits until the standard output contains a text.
    ///
    /// @throws IOException if the process ends first, the time runs out, or this thread is
    ///   interrupted. The process is killed then, and the message has the end of its log.
    public void awaitOutput(String text, Duration timeout) throws IOException {
        await(printed -> printed.contains(text), timeout);
    }

    private String await(Predicate<String> condition, Duration timeout) throws IOException {
        long startedAt = System.nanoTime();
        while (true) {
            // Checked first, since a process can print the text and end at once.
            boolean hasEnded = !process.isAlive();
            String printed = output();
            if (condition.test(printed)) {
                return printed;
            } else if (hasEnded) {
                throw new IOException(
                        describe("ended during its start, with exit code " + process.exitValue()));
            } else if (System.nanoTime() - startedAt >= timeout.toNanos()) {
                killAndWait();
                throw new IOException(describe("did not start in " + timeout.toSeconds() + " s"));
            }
            try {
                process.waitFor(POLL_MILLIS, MILLISECONDS);
            } catch (InterruptedException e) {
                killAndWait();
                String message = describe("was interrupted during its start");
                Thread.currentThread().interrupt();
                throw new InterruptedIOException(message);
            }
        }
    }

    /// Leaves out the arguments, which can contain passwords.
    private String describe(String failure) {
        String text = log();
        String end = text.substring(Math.max(0, text.length() - LOG_CHARACTERS_MAX));
        return command.get(0) + " " + failure + ": " + end;
    }

    /// Sends SIGTERM, without waiting.
    public void terminate() {
        process.destroy();
    }

    /// Sends SIGKILL to the process and its descendants, without waiting.
    public void kill() {
        List<ProcessHandle> descendants = descendants();
        // The parent comes first, or a shell would go on with its next command.
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    private void killAndWait() {
        kill();
        process.onExit().join();
    }

    private List<ProcessHandle> descendants() {
        // They are found by pid, and that of an ended process may belong to another one.
        return process.isAlive() ? process.descendants().toList() : List.of();
    }

    /// Sends SIGTERM, kills any survivors after the grace period, and waits for the end of the
    /// process, even if this thread is interrupted.
    @Override
    public void close() {
        if (!grace.isZero()) {
            List<ProcessHandle> descendants = descendants();
            terminate();
            process.onExit().completeOnTimeout(process, grace.toMillis(), MILLISECONDS).join();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
        killAndWait();
    }
}

package io.ridgeline.benchmarks.process;

import io.ridgeline.launcher.ChildProcess;
import io.ridgeline.launcher.ReadyNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Starts programs and waits for them.
public final class Processes {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private Processes() {}

    /// {@return the path of the program that runs this JVM}
    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /// {@return the standard output of a program that must succeed}
    public static String run(List<String> command) throws IOException {
        return awaitOutput(startPiped(command), command);
    }

    /// Starts a program in the background, for [#awaitOutput].
    public static Process startPiped(List<String> command) throws IOException {
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        process.getOutputStream().close();
        return process;
    }

    /// {@return the standard output of a program that must succeed, after its end}
    public static String awaitOutput(Process process, List<String> command) throws IOException {
        String output;
        try (InputStream out = process.getInputStream()) {
            output = new String(out.readAllBytes(), StandardCharsets.UTF_8);
        }
        int exit = await(process);
        if (exit != 0) {
            throw new IOException("exit code %d of %s:%n%s".formatted(exit, command, output));
        }
        return output;
    }

    /// Starts a program in the background. Its output goes to a file.
    public static Process start(List<String> command, Path output) throws IOException {
        return withOutput(command, output).start();
    }

    /// {@return a command whose standard output goes to a file, and its log next to that}
    public static ProcessBuilder withOutput(List<String> command, Path output) {
        return new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(Path.of(output + ".err").toFile());
    }

    /// Starts `ridgeline start --json` or `ridgeline dev --json` in the background.
    public static ChildProcess startNodes(ProcessBuilder command) throws IOException {
        return ChildProcess.start(command, STOP_TIMEOUT);
    }

    /// {@return the nodes of a process of [#startNodes], once all are ready}
    public static List<ReadyNode> awaitNodes(ChildProcess process) throws IOException {
        return process.awaitReady(START_TIMEOUT);
    }

    /// {@return the user and system time that a process has taken so far, in seconds}
    public static double cpuSeconds(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
    }

    /// Sends a signal, such as `STOP`, to a program.
    public static void signal(Process process, String signal) throws IOException {
        run(List.of("kill", "-" + signal, Long.toString(process.pid())));
    }

    /// Terminates a program and waits for its end.
    public static void stop(Process process) {
        process.destroy();
        try {
            if (!process.waitFor(STOP_TIMEOUT)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    /// Waits until a program is ready.
    public static void awaitReady(String name, Process process, BooleanSupplier isReady)
            throws IOException {
        long end = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!isReady.getAsBoolean()) {
            if (!process.isAlive() || System.nanoTime() > end) {
                throw new IOException(name + " does not start");
            }
            pause(Duration.ofMillis(100));
        }
    }

    public static void pause(Duration duration) throws IOException {
        try {
            Thread.sleep(duration);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static int await(Process process) throws IOException {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            process.destroyForcibly();
            throw interrupted(e);
        }
    }

    private static IOException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        InterruptedIOException interrupted = new InterruptedIOException("interrupted");
        interrupted.initCause(cause);
        return interrupted;
    }

    /// {@return a port that is currently free}
    public static int freePort() {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Deletes a directory with its contents.
    public static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}

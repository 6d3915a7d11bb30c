package io.ridgeline.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ridgeline.cli.Ridgeline;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.launcher.ChildProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// Runs the server program of a checkout as processes, and the CLI in this process. Both work in a
/// temporary folder, which [#close] deletes.
final class Programs implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 180;

    /// The result of a command.
    record Result(int exit, String out, String err) {}

    private final Checkout checkout;
    private final Path folder;

    Programs(Checkout checkout) throws IOException {
        if (!Files.exists(checkout.serverJar())) {
            throw new IOException(checkout.serverJar() + " does not exist; run ./mvnw package");
        }
        this.checkout = checkout;
        this.folder = Files.createTempDirectory("ridgeline");
    }

    Path folder() {
        return folder;
    }

    /// {@return the command line of the server program, with options for a short life}
    List<String> serverCommand(String... jvmOptions) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of(
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-AOTReplayTraining",
                        "-XX:ArchiveRelocationMode=0",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-Djava.util.logging.manager=org.jboss.logmanager.LogManager"));
        // The start script's cache halves the time of a start. The JVM ignores an outdated one.
        Path cache = checkout.serverJar().resolveSibling("ridgeline-server.aot");
        if (Files.exists(cache)) {
            command.addAll(List.of("-Xlog:disable", "-XX:AOTCache=" + cache));
        }
        command.addAll(List.of(jvmOptions));
        command.addAll(List.of("-jar", checkout.serverJar().toString()));
        return command;
    }

    /// Starts the server program, with its output in two files.
    ChildProcess start(List<String> arguments, Path out, Path err, String... jvmOptions)
            throws IOException {
        List<String> command = serverCommand(jvmOptions);
        command.addAll(arguments);
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("RIDGELINE_"));
        return ChildProcess.start(builder, Duration.ZERO);
    }

    /// Runs a command of the server program to its end.
    Result server(List<String> arguments) throws IOException, InterruptedException {
        Path out = Files.createTempFile(folder, "command", ".out");
        Path err = Files.createTempFile(folder, "command", ".err");
        try (ChildProcess child = start(arguments, out, err)) {
            if (!child.process().waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(arguments + " did not end: " + child.log());
            }
            return new Result(child.process().exitValue(), child.output(), child.log());
        }
    }

    /// Runs a command of the CLI.
    static Result cli(String servers, List<String> arguments)
            throws IOException, InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal =
                new Terminal(
                        InputStream.nullInputStream(),
                        out,
                        err,
                        Map.of("RIDGELINE_SERVER", servers),
                        Set.of());
        FutureTask<Integer> exit =
                new FutureTask<>(() -> Ridgeline.run(terminal, arguments.toArray(String[]::new)));
        Thread.ofPlatform().daemon().start(exit);
        try {
            return new Result(
                    exit.get(TIMEOUT_SECONDS, TimeUnit.SECONDS),
                    out.toString(UTF_8),
                    err.toString(UTF_8));
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(arguments + " did not end: " + err.toString(UTF_8), e);
        } finally {
            exit.cancel(true);
        }
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}

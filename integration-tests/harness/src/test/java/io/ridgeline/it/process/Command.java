package io.ridgeline.it.process;

import io.ridgeline.launcher.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// A command line to run as a process. Its output goes to files, because a full pipe would block
/// it.
public final class Command {
    private static final AtomicInteger COUNT = new AtomicInteger();

    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private final List<String> line = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private Path folder;
    private byte[] input = new byte[0];
    private boolean hasInputPipe;

    private Command(Path folder, List<String> line) {
        this.folder = folder;
        this.line.addAll(line);
        // The environment of the test run must not affect the nodes.
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        // Also reaches the nodes and commands that a shell starts, such as those of the tour.
        environment.put("RIDGELINE_JAVA_OPTS", TestEnvironment.jvmOptions());
        // Only CI has created the caches, and a training run would outlast the test.
        environment.put("RIDGELINE_CACHES", "off");
    }

    /// {@return a command to run in the given directory}
    public static Command of(Path folder, String... line) {
        return new Command(folder, List.of(line));
    }

    /// {@return commands for Bash, which stops at the first one that fails, also within a pipe}
    ///
    /// @param arguments the values of `$1`, `$2` and so on
    public static Command bash(Path folder, String commands, String... arguments) {
        List<String> line =
                new ArrayList<>(List.of("bash", "-eo", "pipefail", "-c", commands, "bash"));
        line.addAll(List.of(arguments));
        return new Command(folder, line);
    }

    /// {@return commands from the manual, for Bash, which stops at the first one that fails}
    ///
    /// They have the default timeout of ten seconds, which is too short if they compete with each
    /// thread of the other tests. So they get a session of their own: Linux divides the processors
    /// among sessions first, unless `kernel.sched_autogroup_enabled` is off or a cgroup limits
    /// them.
    public static Command fromManual(Path folder, String commands) {
        Command command = of(folder, "bash", "-e", "-c", commands);
        if (TestEnvironment.isInstalled("setsid")) {
            command.line.addFirst("setsid");
        }
        return command;
    }

    /// {@return the `ridgeline` script with the given arguments}
    public static Command ridgeline(Path folder, String... arguments) {
        return ridgeline(folder, List.of(arguments));
    }

    /// {@return the `ridgeline` script with the given arguments}
    public static Command ridgeline(Path folder, List<String> arguments) {
        return script(TestEnvironment.script(), folder, arguments);
    }

    /// {@return the `ridgeline` script of another checkout with the given arguments}
    static Command ridgelineOf(Path checkout, Path folder, List<String> arguments) {
        return script(checkout.resolve("ridgeline"), folder, arguments)
                // The native executable to test belongs to this checkout.
                .with("RIDGELINE_EXECUTABLE", "");
    }

    private static Command script(Path script, Path folder, List<String> arguments) {
        Command command = new Command(folder, List.of(script.toString()));
        command.line.addAll(arguments);
        return command;
    }

    /// Sets an environment variable.
    public Command with(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /// Sets environment variables.
    public Command with(Map<String, String> more) {
        environment.putAll(more);
        return this;
    }

    /// Sets the working directory.
    public Command in(Path other) {
        folder = other;
        return this;
    }

    /// Sets the standard input, which is empty by default.
    public Command reading(byte[] bytes) {
        input = bytes.clone();
        return this;
    }

    /// Sets the standard input.
    public Command reading(String text) {
        return reading(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Makes the standard input a pipe, to which the test writes through [Running#process].
    public Command readingPipe() {
        hasInputPipe = true;
        return this;
    }

    /// Runs the command and waits for its end, for at most two minutes.
    public Outcome run() {
        return run(Duration.ofMinutes(2));
    }

    /// Runs the command and waits for its end. Fails after the time limit.
    public Outcome run(Duration limit) {
        try (Running running = start()) {
            return running.await(limit);
        }
    }

    /// Starts the command without waiting.
    public Running start() {
        try {
            Path output = Files.createDirectories(folder.resolve("output"));
            int number = COUNT.incrementAndGet();
            Path in = output.resolve(number + ".in");
            Files.write(in, input);
            Path out = output.resolve(number + ".out");
            Path err = output.resolve(number + ".err");
            ProcessBuilder builder = new ProcessBuilder(line).directory(folder.toFile());
            builder.environment().keySet().removeIf(name -> name.startsWith("RIDGELINE_"));
            if (TestEnvironment.isNative()) {
                builder.environment().put("RIDGELINE_EXECUTABLE", TestEnvironment.executable());
            }
            builder.environment().putAll(environment);
            if (!hasInputPipe) {
                builder.redirectInput(in.toFile());
            }
            builder.redirectOutput(out.toFile());
            builder.redirectError(err.toFile());
            return new Running(ChildProcess.start(builder, Duration.ZERO), line, output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A running command. It is killed when the tests are aborted.
    public static final class Running implements AutoCloseable {
        private final ChildProcess child;
        private final Process process;
        private final List<String> line;
        private final Path folder;

        private Running(ChildProcess child, List<String> line, Path folder) {
            this.child = child;
            this.process = child.process();
            this.line = line;
            this.folder = folder;
        }

        /// {@return the process}
        public Process process() {
            return process;
        }

        /// Sends a signal, such as `STOP`, to the process.
        public void signal(String name) {
            Outcome outcome = of(folder, "kill", "-" + name, Long.toString(process.pid())).run();
            if (outcome.exit() != 0) {
                throw new AssertionError("kill: " + outcome);
            }
        }

        /// {@return the standard output so far}
        public String out() {
            return child.output();
        }

        /// {@return the standard error so far}
        public String err() {
            return child.log();
        }

        /// Waits for up to five minutes until the standard output contains a text. Kills the
        /// process and fails if it does not.
        public void awaitOutput(String text) {
            try {
                child.awaitOutput(text, START_TIMEOUT);
            } catch (IOException e) {
                throw new AssertionError(line + ": " + e.getMessage(), e);
            }
        }

        /// Waits like [#awaitOutput] until a node is ready.
        ///
        /// @return its JSON line
        String awaitReady() {
            try {
                return child.awaitReady(START_TIMEOUT).getFirst().json();
            } catch (IOException e) {
                throw new AssertionError(line + ": " + e.getMessage(), e);
            }
        }

        /// Waits for the end of the process. Kills it and fails after the time limit.
        public Outcome await(Duration limit) {
            try {
                if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                    close();
                    throw new AssertionError(
                            line + " did not end within " + limit + "\n" + out() + "\n" + err());
                }
            } catch (InterruptedException e) {
                close();
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted", e);
            }
            return new Outcome(process.exitValue(), out(), err());
        }

        /// Sends SIGTERM.
        public void terminate() {
            child.terminate();
        }

        /// Kills the process and its children with SIGKILL.
        @Override
        public void close() {
            child.kill();
        }
    }
}

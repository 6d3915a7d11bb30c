package io.ridgeline.it.process;

import io.ridgeline.cli.Ridgeline;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.server.ServerCommand;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Lists the client commands from picocli's model, and runs them in this JVM, which takes
/// milliseconds instead of a second.
public final class CommandTree {
    private CommandTree() {}

    /// {@return the commands by their words, without groups and the commands of the server}
    public static SortedMap<String, CommandSpec> leaves() {
        SortedMap<String, CommandSpec> leaves = new TreeMap<>();
        addLeaves(root(), leaves);
        return leaves;
    }

    /// {@return the first words of the commands of both programs}
    public static Set<String> firstWords() {
        return root().getSubcommands().keySet();
    }

    private static CommandLine root() {
        OutputStream nowhere = OutputStream.nullOutputStream();
        return Ridgeline.commandLine(terminal(nowhere, nowhere, Map.of()));
    }

    private static void addLeaves(CommandLine command, Map<String, CommandSpec> leaves) {
        CommandSpec spec = command.getCommandSpec();
        if (spec.subcommands().isEmpty() && !(spec.userObject() instanceof ServerCommand)) {
            leaves.put(spec.qualifiedName().substring("ridgeline ".length()), spec);
        }
        command.getSubcommands().values().forEach(each -> addLeaves(each, leaves));
    }

    private static Terminal terminal(
            OutputStream out, OutputStream err, Map<String, String> environment) {
        return new Terminal(InputStream.nullInputStream(), out, err, environment, Set.of());
    }

    /// Starts a command without waiting.
    public static Running start(List<String> arguments) {
        return start(arguments, Map.of());
    }

    /// Starts a command with environment variables, without waiting.
    public static Running start(List<String> arguments, Map<String, String> environment) {
        return new Running(arguments, environment);
    }

    /// Runs a command and waits for its end.
    public static Outcome run(String... arguments) {
        return start(List.of(arguments)).await();
    }

    /// A command on a thread of its own.
    public static final class Running {
        private final List<String> arguments;
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final ByteArrayOutputStream err = new ByteArrayOutputStream();
        private final CompletableFuture<Integer> exit;

        private Running(List<String> arguments, Map<String, String> environment) {
            this.arguments = arguments;
            Terminal terminal = terminal(out, err, environment);
            exit =
                    CompletableFuture.supplyAsync(
                            () -> Ridgeline.run(terminal, arguments.toArray(String[]::new)),
                            task -> Thread.ofPlatform().daemon().start(task));
        }

        /// {@return the standard error so far}
        public String err() {
            return err.toString(StandardCharsets.UTF_8);
        }

        /// {@return whether the command has ended}
        public boolean hasEnded() {
            return exit.isDone();
        }

        /// Waits for the end, for at most three minutes.
        public Outcome await() {
            try {
                return new Outcome(
                        exit.orTimeout(3, TimeUnit.MINUTES).join(),
                        out.toString(StandardCharsets.UTF_8),
                        err());
            } catch (CompletionException e) {
                throw new AssertionError(arguments + " did not end: " + err(), e);
            }
        }
    }
}

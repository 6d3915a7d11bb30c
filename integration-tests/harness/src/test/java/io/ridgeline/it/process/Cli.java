package io.ridgeline.it.process;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.testkit.internal.Hosts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs the `ridgeline` command against one node.
public final class Cli {
    private final Path folder;
    private final String server;
    private final boolean isInThisJvm;

    /// Runs each command as a process, for tests of the start script, of signals and of relative
    /// paths.
    ///
    /// @param folder the working directory, which also receives the output
    /// @param port the client port of a local node
    public Cli(Path folder, int port) {
        this(folder, port, false);
    }

    private Cli(Path folder, int port, boolean isInThisJvm) {
        this.folder = folder;
        this.server = "localhost:" + port;
        this.isInThisJvm = isInThisJvm;
    }

    /// {@return a CLI that runs commands in this JVM, which saves most of a second for each} Paths
    /// in arguments must be absolute. Only [#command] starts a process, unless the native
    /// executables are under test.
    public static Cli inThisJvm(Path folder, int port) {
        return new Cli(folder, port, !TestEnvironment.isNative());
    }

    /// Adds a user to a file, with the code of `ridgeline user add` on the host of the test kit.
    ///
    /// @param options any of `--role` and `--streams`, each followed by its value
    /// @return the token of the user
    public static String addUser(Path folder, Path users, String name, String... options) {
        List<String> all = List.of(options);
        int roles = all.indexOf("--role");
        int streams = all.indexOf("--streams");
        try {
            return (String)
                    Hosts.shared()
                            .getClass()
                            .getClassLoader()
                            .loadClass("io.ridgeline.runtime.access.UserFile")
                            .getMethod(
                                    "addUser", Path.class, String.class, String.class, String.class)
                            .invoke(
                                    null,
                                    folder.resolve(users),
                                    name,
                                    roles < 0 ? "" : all.get(roles + 1),
                                    streams < 0 ? null : all.get(streams + 1));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot add the user " + name, e);
        }
    }

    /// {@return a command for a process that is not started yet}
    public Command command(String... arguments) {
        return Command.ridgeline(folder, arguments).with("RIDGELINE_SERVER", server);
    }

    /// Runs a command and waits for its end.
    public Outcome run(String... arguments) {
        return isInThisJvm
                ? CommandTree.start(List.of(arguments), Map.of("RIDGELINE_SERVER", server)).await()
                : command(arguments).run();
    }

    /// Runs a command with `--json` that must succeed and print one line.
    public JsonNode json(String... arguments) {
        return good(run(withJson(arguments))).json();
    }

    /// Runs a command with `--json` that must succeed.
    public List<JsonNode> lines(String... arguments) {
        return good(run(withJson(arguments))).lines();
    }

    /// Runs a command with `--json` that must fail with the given exit code.
    ///
    /// @return the error
    public JsonNode error(int exit, String... arguments) {
        Outcome outcome = run(withJson(arguments));
        if (outcome.exit() != exit || !outcome.out().isEmpty()) {
            throw new AssertionError(
                    "exit "
                            + exit
                            + " and no output expected of "
                            + List.of(arguments)
                            + ": "
                            + outcome);
        }
        return outcome.error();
    }

    private static Outcome good(Outcome outcome) {
        if (outcome.exit() != 0) {
            throw new AssertionError("exit 0 expected: " + outcome);
        }
        return outcome;
    }

    private static String[] withJson(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--json");
        return all.toArray(String[]::new);
    }
}

package io.ridgeline.compatibility;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Runs commands with `--json`, and describes their exit codes and their output.
///
/// The command line of a step is its subject in the descriptions, so changing the words of a
/// recorded step counts as a break. Placeholders such as `{folder}` stand for changing values.
final class Transcript {
    private static final int USAGE = 2;

    private final Programs programs;
    private final SortedSet<String> cliCommands;
    private final SortedSet<String> serverCommands;
    private final SortedMap<String, String> placeholders = new TreeMap<>();
    private final Description exitCodes = new Description();
    private final Description output = new Description();
    private final SortedMap<String, SortedSet<String>> usedWords = new TreeMap<>();
    private final SortedSet<String> commandsWithOutput = new TreeSet<>();
    private final List<String> failures = new ArrayList<>();

    Transcript(Programs programs, SortedSet<String> cliCommands, SortedSet<String> serverCommands) {
        this.programs = programs;
        this.cliCommands = cliCommands;
        this.serverCommands = serverCommands;
        set("folder", programs.folder().toString());
        set("servers", "");
    }

    /// Sets a placeholder. `servers` also names the nodes that the CLI connects to.
    synchronized void set(String placeholder, String value) {
        placeholders.put("{" + placeholder + "}", value);
    }

    Step step(String line) {
        return new Step(line);
    }

    /// Runs a command once, which should succeed.
    Json run(String line) throws IOException, InterruptedException {
        return step(line).run();
    }

    /// {@return the arguments of a command line, with `--json` and without placeholders}
    synchronized List<String> arguments(String line) {
        List<String> arguments = new ArrayList<>(List.of(line.split(" ", -1)));
        placeholders.forEach((placeholder, value) ->
                arguments.replaceAll(each -> each.replace(placeholder, value)));
        arguments.add(
                arguments.contains("--") ? arguments.indexOf("--") : arguments.size(), "--json");
        return arguments;
    }

    /// Describes the output of a command that was run elsewhere.
    synchronized void addOutput(String line, Json printed) {
        String command = command(line).orElseThrow();
        printed.shape().forEach(fact -> output.promise("ridgeline " + line, fact));
        if (!printed.values().isEmpty()) {
            commandsWithOutput.add(command);
        }
    }

    synchronized void addExitCode(String line, int exit) {
        exitCodes.promise("ridgeline " + line, "exits with " + exit);
        if (exit != USAGE) {
            SortedSet<String> words =
                    usedWords.computeIfAbsent(command(line).orElseThrow(), _ -> new TreeSet<>());
            arguments(line).forEach(word -> words.add(word.startsWith("-D") ? "-D" : word));
        }
    }

    private synchronized void addError(String line, Json error) {
        String subject = "ridgeline " + line;
        error.shape().forEach(fact -> output.promise(subject, "on standard error, " + fact));
        error.texts(".error").forEach(code -> output.promise(subject, "fails with " + code));
    }

    private synchronized void addFailure(String line, Programs.Result result) {
        failures.add(
                "ridgeline %s: exit code %d: %s"
                        .formatted(line, result.exit(), (result.err() + result.out()).strip()));
    }

    synchronized Description exitCodes() {
        return exitCodes;
    }

    synchronized Description output() {
        return output;
    }

    /// {@return the steps that did not end as expected, and are missing from the descriptions}
    synchronized List<String> failures() {
        return List.copyOf(failures);
    }

    /// {@return the commands that have printed JSON on standard output}
    synchronized List<String> commandsWithOutput() {
        return List.copyOf(commandsWithOutput);
    }

    /// {@return the options and other words that a command has accepted}
    synchronized List<String> usedWords(String command) {
        return List.copyOf(usedWords.getOrDefault(command, new TreeSet<>()));
    }

    private Optional<String> command(String line) {
        return Stream.concat(cliCommands.stream(), serverCommands.stream())
                .filter(each -> (line + " ").startsWith(each + " "))
                .max(Comparator.comparingInt(String::length));
    }

    /// One command line.
    final class Step {
        private final String line;
        private int expectedExit;
        private boolean repeats;
        private Predicate<Json> isComplete = _ -> true;
        private List<String> ignoredPaths = List.of();

        private Step(String line) {
            this.line = line;
        }

        Step exitsWith(int exit) {
            expectedExit = exit;
            return this;
        }

        /// Repeats the command until it has the expected exit code and a value at each path.
        Step awaiting(String... paths) {
            return until(json -> Stream.of(paths).noneMatch(path -> json.texts(path).isEmpty()));
        }

        /// Repeats the command until it has the expected exit code and output.
        Step until(Predicate<Json> condition) {
            repeats = true;
            isComplete = condition;
            return this;
        }

        /// Leaves out the values whose paths begin with a prefix, because they depend on timing.
        Step ignoring(String... prefixes) {
            ignoredPaths = List.of(prefixes);
            return this;
        }

        /// {@return the standard output; empty if the step has failed}
        Json run() throws IOException, InterruptedException {
            Optional<String> command = command(line);
            if (command.isEmpty()) {
                addFailure(line, new Programs.Result(USAGE, "", "there is no such command"));
                return Json.parse("");
            }
            List<String> arguments = arguments(line);
            String servers = arguments("{servers}").getFirst();
            Programs.Result result =
                    Await.until(
                            () ->
                                    serverCommands.contains(command.get())
                                                    && !arguments.contains("--server")
                                            ? programs.server(arguments)
                                            : Programs.cli(servers, arguments),
                            each -> !repeats || each.exit() == USAGE || isExpected(each));
            if (!isExpected(result)) {
                addFailure(line, result);
                return Json.parse("");
            }
            Json printed = Json.parse(result.out());
            addExitCode(line, result.exit());
            addOutput(line, withoutIgnored(printed));
            if (expectedExit != 0) {
                addError(line, withoutIgnored(Json.parseLines(result.err())));
            }
            return printed;
        }

        private boolean isExpected(Programs.Result result) {
            return result.exit() == expectedExit && isComplete.test(Json.parse(result.out()));
        }

        private Json withoutIgnored(Json json) {
            return new Json(
                    json.values().stream()
                            .filter(each ->
                                    ignoredPaths.stream().noneMatch(each.path()::startsWith))
                            .toList());
        }
    }
}

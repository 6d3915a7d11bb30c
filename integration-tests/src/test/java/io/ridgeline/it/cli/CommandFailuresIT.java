package io.ridgeline.it.cli;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Certificates;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Runs every command against files and nodes that it cannot use. Each must name the cause and the
/// next step, and wait for a node in the same way.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Processes
class CommandFailuresIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /// A valid value for each label of a required argument.
    private static final Map<String, String> VALUES =
            Map.ofEntries(
                    entry("STREAM", "a"),
                    entry("T", "T"),
                    entry("TYPE", "T"),
                    entry("TEXT", "text"),
                    entry("NAME", "ann"),
                    entry("NODE", "n1"),
                    entry("USER", "ann"),
                    entry("VERSION", "1"),
                    entry("ID", "1"),
                    entry("UUID", new UUID(1, 2).toString()),
                    entry("PARTITION", "0"),
                    entry("PREFIX", "silent"),
                    entry("PROCESS", "checkout"),
                    entry("FIRST", "0"),
                    entry("SECOND", "1"),
                    entry("PARTITION:HISTORY:SEQUENCE", "0:0:99"),
                    entry("URL", "http://127.0.0.1:1"),
                    entry("AGE", "30d"),
                    entry("FILE", "{}/schema.json"),
                    entry("FOLDER", "{}/backups"));

    /// The further arguments without which a command would not turn to a node, or would not end.
    private static final Map<String, String> MORE =
            Map.ofEntries(
                    entry("bench", "append --seconds 0.01 --warm-up 0 --yes"),
                    entry("diagnostics", "--output {}/diagnostics.zip"),
                    entry("group consume", "--count 0"),
                    entry("group create", "--stream silent"),
                    entry("group forward", "--count 0"),
                    entry("group reset", "--to start"),
                    entry("group retry", "--all"),
                    entry("group skip", "--all"),
                    entry("import", "{}/events.jsonl"),
                    entry("partition quorum", "--all --write 1"),
                    entry("partition recover", "--all"),
                    entry("partition rejoin", "--all"),
                    entry("partition return", "--all --node n1"),
                    entry("partition transfer", "0"),
                    entry("partition verify", "--all"),
                    entry("process retry", "--all"),
                    entry("read", "--all"),
                    entry("retention set", "--max-count 1 --yes"),
                    entry("erase", "--stream silent --yes"),
                    entry("subscribe", "--all --until-live"),
                    entry("timer set", "--in 30d"),
                    entry("trim", "--keep-last 1 --yes"),
                    entry("upgrade finish", "--yes"));

    /// The files that are created if they are missing.
    private static final Set<String> OUTPUTS =
            Set.of(
                    "backup create FOLDER",
                    "bench --report",
                    "diagnostics --output",
                    "subscribe --checkpoint-file");

    /// The files that no command here gets as far as, each with the reason.
    private static final Map<String, String> NOT_REACHED =
            Map.of(
                    "bench --data",
                    "only a hint where to find a cluster of 'ridgeline dev'",
                    "partition rejoin --export",
                    "needs a fenced replica",
                    "partition rejoin --export-erasures",
                    "needs a fenced replica",
                    "user add --config",
                    "the server's program reads it, as it does for 'start'");

    private final Path folder = TestEnvironment.folder(CommandFailuresIT.class, "cluster");
    private final LocalCluster cluster =
            LocalCluster.of(folder, 1, node -> node.with("ridgeline.partitions", "2")).start();
    private final Certificates certificates =
            new Certificates(TestEnvironment.folder(CommandFailuresIT.class, "tls"), "ann");
    private final SortedMap<String, CommandSpec> commands = CommandTree.leaves();

    @BeforeAll
    void createInputs() throws IOException {
        Files.writeString(folder.resolve("schema.json"), "{}");
        Files.writeString(folder.resolve("secret"), "whsec_" + "A".repeat(32));
        Files.writeString(
                folder.resolve("events.jsonl"), "{\"stream\":\"a\",\"type\":\"T\",\"data\":1}");
        for (String command : List.of("import", "backup create")) {
            assertThat(CommandTree.start(line(command, "2m")).await().exit()).isZero();
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    /// {@return valid arguments, with which a command changes as little as possible}
    private List<String> line(String words, String timeout) {
        CommandSpec command = Objects.requireNonNull(commands.get(words));
        List<String> line = new ArrayList<>(List.of(words.split(" ", -1)));
        for (ArgSpec argument : command.requiredArgs()) {
            assertThat(VALUES)
                    .as("add a value for %s of '%s' to VALUES", argument.paramLabel(), words)
                    .containsKey(argument.paramLabel());
            if (argument instanceof OptionSpec option) {
                line.add(option.longestName());
            }
            line.add(
                    line.getLast().equals("--secret-file")
                            ? "{}/secret"
                            : VALUES.get(argument.paramLabel()));
        }
        if (MORE.containsKey(words)) {
            line.addAll(List.of(MORE.get(words).split(" ", -1)));
        }
        if (command.findOption("--dry-run") != null && !Set.of("import", "bench").contains(words)) {
            line.add("--dry-run");
        }
        if (command.findOption("--server") != null) {
            line.addAll(List.of("--server", cluster.addresses(), "--timeout", timeout));
        }
        line.replaceAll(each -> each.replace("{}", folder.toString()));
        return line;
    }

    private Map<String, CommandTree.Running> startAll(String timeout) {
        Map<String, CommandTree.Running> running = new TreeMap<>();
        commands.forEach((words, command) -> {
            if (command.findOption("--server") != null) {
                List<String> line = line(words, timeout);
                // Only one backup can write to a folder, and the restore reads it.
                line.replaceAll(each ->
                        words.equals("backup create")
                                ? each.replace("backups", "backups-" + timeout)
                                : each);
                running.put(words, CommandTree.start(line));
            }
        });
        return running;
    }

    private void assertAllFailWith(String timeout, String cause) {
        SoftAssertions all = new SoftAssertions();
        startAll(timeout)
                .forEach((words, running) -> {
                    Outcome outcome = running.await();
                    all.assertThat(outcome.exit())
                            .as("%s: %s; if it lacks arguments, add them to MORE", words, outcome)
                            .isOne();
                    all.assertThat(outcome.err())
                            .as(
                                    "%s must connect with ServerOptions, and let its errors pass",
                                    words)
                            .containsPattern(cause)
                            .contains(cluster.addresses(), "--timeout")
                            .doesNotContain("Exception");
                });
        all.assertAll();
    }

    @Test
    void aFrozenNodeIsNamed() {
        cluster.pause(1);
        try {
            assertAllFailWith("300ms", "no answer.*\\(TIMEOUT\\)");
        } finally {
            cluster.resume(1);
        }
    }

    @Test
    void aStoppedNodeIsNamedAndARestartingOneIsAwaited() {
        cluster.kill(1);
        Map<String, CommandTree.Running> waiting;
        try {
            assertAllFailWith("200ms", "no connection is accepted.*\\(UNAVAILABLE\\)");
            waiting = startAll("2m");
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() ->
                            waiting.values().stream()
                                    .allMatch(each ->
                                            each.hasEnded()
                                                    || each.err().contains("waiting up to")));
        } finally {
            cluster.restart(1);
        }

        SoftAssertions all = new SoftAssertions();
        // The node may refuse a command, but it must have heard it.
        waiting.forEach((words, running) -> {
            Outcome outcome = running.await();
            all.assertThat(outcome.err())
                    .as("%s: %s", words, outcome)
                    .contains("waiting up to")
                    .doesNotContain(
                            "UNAVAILABLE",
                            "TIMEOUT",
                            "NOT_READY",
                            "INDETERMINATE",
                            "INCOMPLETE",
                            "INTERNAL");
        });
        all.assertAll();
    }

    @Test
    void longWorkShowsItsProgressInALog() {
        List<CommandTree.Running> running = new ArrayList<>();
        cluster.pause(1);
        try {
            for (String words :
                    List.of(
                            "restore",
                            "streams",
                            "read",
                            "transaction check",
                            "partition verify")) {
                running.add(CommandTree.start(line(words, "2m")));
            }
            Awaitility.await()
                    .atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(running)
                                    .map(CommandTree.Running::err)
                                    .allMatch(err -> err.startsWith("working: 0 ")));
        } finally {
            cluster.resume(1);
        }
        running.forEach(CommandTree.Running::await);
    }

    @Test
    void everyFileThatCannotBeUsedIsNamed() throws IOException {
        // Permissions would not stop root.
        Path loop =
                Files.createSymbolicLink(folder.resolve("loop.json"), folder.resolve("loop.json"));
        Path directory = Files.createDirectory(folder.resolve("folder.json"));
        Path file =
                Files.write(
                        folder.resolve("binary.json"), new byte[] {(byte) 0xc3, 0x28, 0, 0, 0, 1});
        SoftAssertions all = new SoftAssertions();
        Set<Object> seen = new HashSet<>();
        commands.forEach((words, command) -> {
            for (ArgSpec argument : command.args()) {
                String name =
                        words
                                + " "
                                + (argument instanceof OptionSpec option
                                        ? option.longestName()
                                        : argument.paramLabel());
                boolean isFolder = argument.paramLabel().matches("FOLDER|DIR");
                boolean isFile =
                        argument.paramLabel().contains("FILE")
                                || argument.auxiliaryTypes()[0] == Path.class;
                // The options for connections are the same code in all commands.
                if (!(isFile || isFolder)
                        || NOT_REACHED.containsKey(name)
                        || !seen.add(
                                argument.userObject().toString()
                                        + (argument.isPositional() ? words : ""))) {
                    continue;
                }
                Map<Path, String> causes = new LinkedHashMap<>();
                causes.put(loop, "links form a loop|exists already");
                causes.put(file.resolve("below.json"), "a file is where a folder is needed");
                causes.put(
                        isFolder ? file : directory,
                        isFolder
                                ? "a file is where a folder is needed"
                                : "a folder, but a file is needed|exists already");
                if (!(isFolder && OUTPUTS.contains(name))) {
                    causes.put(
                            folder.resolve("missing/missing.json"),
                            "no such file|has no complete backup");
                }
                if (!isFolder && !name.matches("append --data|bench --report|schema .*")) {
                    causes.put(
                            file,
                            "not text|not valid|valid certificates|valid private key|exists already");
                }
                causes.forEach((path, cause) -> {
                    Outcome outcome = CommandTree.start(withFile(words, argument, path)).await();
                    all.assertThat(outcome.exit()).as("%s %s: %s", name, path, outcome).isNotZero();
                    all.assertThat(outcome.err())
                            .as(
                                    "%s must read with InputFiles, or name its file with SystemErrors",
                                    name)
                            .contains(path.toString())
                            .containsPattern(cause)
                            .doesNotContain("Exception", "INTERNAL");
                });
            }
        });
        all.assertAll();
    }

    private List<String> withFile(String words, ArgSpec argument, Path path) {
        List<String> line = line(words, "2m");
        String value = (argument.paramLabel().contains("@FILE") ? "@" : "") + path;
        if (!(argument instanceof OptionSpec option)) {
            line.replaceAll(each -> each.startsWith(folder.toString()) ? value : each);
            return line;
        }
        String name = option.longestName();
        if (line.contains(name)) {
            line.set(line.indexOf(name) + 1, value);
        } else {
            line.addAll(List.of(name, value));
        }
        if (name.equals("--key") || name.equals("--cert-key")) {
            line.addAll(List.of("--cert", certificates.clientCertificate().toString()));
        } else if (name.equals("--report")) {
            line.remove("append");
        }
        return line;
    }

    @Test
    void aHostNameMayHaveAnUnderscore() throws IOException {
        Path hosts =
                Files.writeString(folder.resolve("hosts"), "127.0.0.1 event_store_1 localhost\n");
        Outcome outcome =
                Command.ridgeline(
                                folder,
                                "import",
                                "events.jsonl",
                                "--server",
                                "event_store_1:" + cluster.node(1).port())
                        .with("RIDGELINE_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts)
                        .run();
        assertThat(outcome.out())
                .as("%s", outcome)
                .startsWith("imported: 0 new events, 1 already existed");
    }

    @Test
    void aSubscriberThatIsStoppedPrintsWhereToContinue() {
        Cli cli = new Cli(folder, cluster.node(1).port());
        cli.json("append", "followed", "--type", "Old");
        String position;
        try (Command.Running subscriber = cli.command("subscribe", "--all", "--json").start()) {
            Awaitility.await().atMost(PATIENCE).until(() -> subscriber.out().contains("Old"));
            subscriber.terminate();
            position = subscriber.await(PATIENCE).error().get("position").asText();
        }
        cli.json("append", "followed", "--type", "New");
        assertThat(
                        cli.json(
                                        "subscribe",
                                        "--stream",
                                        "followed",
                                        "--until-live",
                                        "--from",
                                        position)
                                .get("type")
                                .asText())
                .isEqualTo("New");
    }
}

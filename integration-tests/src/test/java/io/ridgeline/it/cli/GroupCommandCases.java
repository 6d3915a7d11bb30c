package io.ridgeline.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;

/// The tests of `ridgeline group`, which run on the node of [CliIT]. Each has a group of its own,
/// for the streams that begin with its name.
abstract class GroupCommandCases {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Path folder;
    private final int port;

    GroupCommandCases(Path folder, int port) {
        this.folder = folder;
        this.port = port;
    }

    /// @param program the words after `--`
    private CommandTree.Running start(String line, String... program) {
        List<String> arguments = new ArrayList<>(List.of(line.split(" ", -1)));
        arguments.addAll(List.of("--server", "127.0.0.1:" + port, "--timeout", "1m"));
        if (program.length > 0) {
            arguments.add("--");
            arguments.addAll(List.of(program));
        }
        return CommandTree.start(arguments);
    }

    private Outcome good(String line, String... program) {
        Outcome outcome = start(line, program).await();
        assertThat(outcome.exit()).as("%s: %s", line, outcome).isZero();
        return outcome;
    }

    private JsonNode json(String line) {
        return good(line + " --json").json();
    }

    private void assertFails(int exit, String line, String... words) {
        Outcome outcome = start(line).await();
        assertThat(outcome.exit()).as("%s: %s", line, outcome).isEqualTo(exit);
        assertThat(outcome.err()).contains(words).doesNotContain("Exception");
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO).untilAsserted(assertion);
    }

    /// Creates a group that parks a stream at its first failure, and appends an event for each
    /// suffix.
    private void create(String group, String... suffixes) {
        good("group create %1$s --mode shared --prefix %1$s-* --attempts 1".formatted(group));
        Stream.of(suffixes).forEach(suffix -> append(group + "-" + suffix));
    }

    private JsonNode append(String stream) {
        return json("append " + stream + " --type Happened --data 1");
    }

    private List<String> consume(String group, int count) {
        return events(good("group consume %s --json --count %d".formatted(group, count)));
    }

    private static List<String> events(Outcome outcome) {
        return outcome.lines().stream()
                .map(each -> each.get("stream").asText() + "@" + each.get("version"))
                .toList();
    }

    private void assertNothingHasFailed(String group) {
        JsonNode status = json("group show " + group);
        assertThat(status.get("failedAttempts").asInt()).as("%s", status).isZero();
        assertThat(status.get("parkedStreams").asInt()).as("%s", status).isZero();
    }

    @Test
    void createIsSafeToRepeatAndChangesOnlyTheRetries() {
        String create = "group create made --mode shared --prefix made- --type A --tag k=v";
        assertThat(good(create).out())
                .isEqualTo("created: shared group made for prefix made-, type A, tag k=v\n");
        assertThat(good(create).out()).startsWith("unchanged: ");
        Outcome changed =
                good("group create made --attempts 3 --backoff 2s --max-parked 5 --from end");
        assertThat(changed.out()).startsWith("changed: ");
        assertThat(changed.err()).contains("keeps its place");
        assertFails(1, "group create made --mode exclusive", "COMMAND_REFUSED");

        assertThat(good("group show made").out())
                .contains(
                        "no members",
                        "3 attempts, with pauses from 2.0 s; stops at 5 parked streams");
        assertThat(good("group list").out()).containsPattern("made +shared +no members +0");
    }

    @Test
    void wrongArgumentsAreRefusedWithTheirReason() {
        Map.ofEntries(
                        Map.entry("create g --partition 0", "ends when it is split"),
                        Map.entry("create g --stream=", "must not be empty"),
                        Map.entry("create g --mode both", "shared, exclusive or by-event"),
                        Map.entry("create g --attempts 0", "from 1 to"),
                        Map.entry("create g --max-parked 1001", "from 1 to 1000"),
                        Map.entry("create g --backoff 100", "at most 30s"),
                        Map.entry("create g --from 7", "is not a time"),
                        Map.entry("create g --from 7:x:1", "is not a position"),
                        Map.entry("create g --from end --after-ordinal 1", "exclude each other"),
                        Map.entry("reset g", "one of --from"),
                        Map.entry("retry g", "or use --all"),
                        Map.entry("skip g a --all", "or use --all"),
                        Map.entry("parked g --limit 0", "from 1 to"),
                        Map.entry("consume g cat", "put -- before"),
                        Map.entry("consume g --concurrency 2", "needs a command"))
                .forEach((line, reason) -> assertFails(2, "group " + line, reason));
        assertFails(1, "group create a/b", "INVALID_REQUEST");
        assertFails(1, "group consume g", "NOT_FOUND");
        assertFails(1, "group show g", "NOT_FOUND");
    }

    @Test
    void aGroupBeginsAtItsStart() {
        JsonNode first = append("begin-1");
        append("begin-1");
        String create = "group create %s --stream begin-1 --from %s";
        good(create.formatted("at-position", first.get("position").asText()));
        good(create.formatted("at-time", first.get("commitTime").asText()));
        good(create.formatted("at-end", "end"));
        append("begin-1");

        assertThat(consume("at-time", 1)).containsExactly("begin-1@0");
        assertThat(consume("at-position", 1)).containsExactly("begin-1@1");
        assertThat(consume("at-end", 1)).containsExactly("begin-1@2");
    }

    @Test
    void theNextMemberContinuesAndAResetReplays() {
        create("turns", "1", "1");
        String write = append("turns-1").get("position").asText();
        assertFails(1, "group await turns --within 50ms " + write, "TIMEOUT");
        assertThat(consume("turns", 2)).containsExactly("turns-1@0", "turns-1@1");
        assertThat(consume("turns", 1)).containsExactly("turns-1@2");
        good("group await turns " + write);

        assertFails(2, "group reset turns --to start", "3 events to handle", "add --yes");
        assertThat(json("group reset turns --to start --dry-run").get("lagEventsAfter").asInt())
                .isEqualTo(3);
        good("group await turns");
        good("group reset turns --from start --yes");
        assertThat(
                        good(
                                        "group consume turns --count 1",
                                        "sh",
                                        "-c",
                                        "echo $RIDGELINE_EVENT_VERSION $RIDGELINE_REPLAY")
                                .out())
                .isEqualTo("0 true\n");
    }

    @Test
    void aPauseBlocksAndADeletionEndsTheMembers() {
        create("held");
        assertThat(json("group pause held").get("state").asText()).isEqualTo("PAUSED");
        assertThat(json("group pause held").get("changed").asBoolean()).isFalse();
        append("held-1");
        assertFails(1, "group await held", "GROUP_BLOCKED");
        good("group resume held");
        CommandTree.Running member = start("group consume held --member printer");
        good("group await held");
        assertThat(good("group show held").out()).containsPattern("printer +n1 +100 %");

        assertFails(2, "group delete held", "1 member", "add --yes");
        good("group delete held --dry-run");
        good("group delete held --yes");

        Outcome ended = member.await();
        assertThat(ended.exit()).isOne();
        assertThat(ended.out()).startsWith("held-1 @0");
        assertThat(ended.err()).contains("NOT_FOUND");
        assertThat(good("audit --json").lines())
                .filteredOn(each -> each.get("request").asText().contains("\"held\""))
                .map(each -> each.get("operation").asText())
                .containsExactly(
                        "CreateGroup", "PauseGroup", "PauseGroup", "ResumeGroup", "DeleteGroup");
    }

    @Test
    void aCommandGetsTheEventAndItsOwnArguments() {
        create("run", "1");
        Outcome outcome =
                good(
                        "group consume run --count 1",
                        "sh",
                        "-c",
                        "cat; echo \"$RIDGELINE_GROUP $RIDGELINE_EVENT_STREAM $RIDGELINE_EVENT_TYPE $RIDGELINE_ATTEMPT $*\"; echo note >&2",
                        "sh",
                        "--json",
                        "$HOME;");

        assertThat(outcome.out())
                .isEqualTo(
                        good("read --stream run-1 --json").out()
                                + "run run-1 Happened 1 --json $HOME;\n");
        assertThat(outcome.err()).isEqualTo("note\n");
        good("group await run");
    }

    @Test
    void failedEventsAreParkedListedRetriedAndSkipped() {
        create("park", "1", "1", "2", "3");
        CommandTree.Running member =
                start(
                        "group consume park --count 1 --concurrency 2",
                        "sh",
                        "-c",
                        "[ $RIDGELINE_EVENT_STREAM = park-end ] || { seq 1000 >&2; printf 'no \\033[2Jcard' >&2; exit 3; }");
        eventually(() -> assertThat(good("group parked park --json").lines()).hasSize(3));
        append("park-end");
        assertThat(member.await().err())
                .contains("of stream park-1 has ended with exit code 3")
                .doesNotContain("\u001b");

        Outcome page = good("group parked park --limit 2 --json");
        Outcome rest =
                good(
                        "group parked park --limit 2 --json --page "
                                + page.error().get("page").asText());
        assertThat(Stream.concat(events(page).stream(), events(rest).stream()))
                .containsExactlyInAnyOrder("park-1@0", "park-2@0", "park-3@0");
        assertThat(rest.err()).isEmpty();
        assertThat(rest.json().get("lastError").asText())
                .startsWith("exit code 3: ")
                .endsWith("card");
        assertThat(good("group parked park").out()).hasLineCount(4).doesNotContain("\u001b");

        assertFails(1, "group retry park park-2 park-9", "NOT_FOUND");
        assertFails(2, "group skip park park-1", "park-1 at version 0", "add --yes");
        assertThat(json("group skip park --all --dry-run").get("streams")).hasSize(3);
        good("group skip park park-1 park-3 --yes");
        assertThat(json("group retry park --all").get("streams")).hasSize(1);
        assertThat(consume("park", 2)).containsExactlyInAnyOrder("park-1@1", "park-2@0");
        assertThat(good("group skip park --all").out()).contains("has no parked streams");
    }

    @Test
    void aCommandThatCannotBeStartedParksNothing() {
        create("absent", "1");
        Outcome outcome =
                start("group consume absent", folder.resolve("missing").toString()).await();

        assertThat(outcome.exit()).isOne();
        assertThat(outcome.err()).contains("cannot start", "missing").doesNotContain("Exception");
        assertNothingHasFailed("absent");
        assertThat(consume("absent", 1)).containsExactly("absent-1@0");
    }

    @Test
    void aClosedPipeAcknowledgesAndParksNothing() {
        create("pipe", "1", "1");
        for (String program : List.of("", " -- cat")) {
            // The member starts once the reader has closed the pipe.
            Outcome outcome =
                    Command.of(
                                    folder,
                                    "bash",
                                    "-c",
                                    "rm -f closed; mkfifo closed; { read < closed; \"$0\" group consume pipe"
                                            + program
                                            + "; } | { exec <&-; echo > closed; }; exit ${PIPESTATUS[0]}",
                                    TestEnvironment.script().toString())
                            .with("RIDGELINE_SERVER", "127.0.0.1:" + port)
                            .run();
            assertThat(outcome).isEqualTo(new Outcome(1, "", ""));
        }

        assertNothingHasFailed("pipe");
        assertThat(consume("pipe", 2)).containsExactly("pipe-1@0", "pipe-1@1");
    }

    @Test
    void aSignalLetsTheRunningCommandFinish() throws IOException {
        create("signal", "1", "1");
        Command.of(folder, "mkfifo", "released").run();
        try (Command.Running member =
                new Cli(folder, port)
                        .command(
                                "group",
                                "consume",
                                "signal",
                                "--",
                                "sh",
                                "-c",
                                "echo begun; [ $RIDGELINE_EVENT_VERSION != 0 ] || read line < released")
                        .start()) {
            eventually(() -> assertThat(member.out()).contains("begun"));
            member.terminate();
            Files.writeString(folder.resolve("released"), "\n");
            long finished = member.await(PATIENCE).out().lines().count();

            append("signal-1");
            assertThat(consume("signal", 1)).containsExactly("signal-1@" + finished);
        }
        assertNothingHasFailed("signal");
    }

    @Test
    void aCommandThatDiesOfTheSameSignalParksNothing() {
        create("both", "1");
        Outcome outcome =
                new Cli(folder, port)
                        .run("group", "consume", "both", "--", "sh", "-c", "kill -TERM $PPID $$");

        assertThat(outcome.exit()).as("%s", outcome).isEqualTo(143);
        assertNothingHasFailed("both");
        assertThat(consume("both", 1)).containsExactly("both-1@0");
    }

    @Test
    void aResetTakesAnOrdinal() {
        create("ordinal", "a", "b");
        String first = json("read --stream ordinal-a").get("ordinal").asText();
        good("group reset ordinal --yes --to " + first);
        assertThat(consume("ordinal", 1)).containsExactly("ordinal-b@0");
    }

    @Test
    void aProgramGetsTheUsersLocaleAndMayLeaveAChild() {
        create("detached", "a");
        Outcome outcome =
                Command.ridgeline(
                                folder,
                                "group",
                                "consume",
                                "detached",
                                "--count",
                                "1",
                                "--server",
                                "127.0.0.1:" + port,
                                "--",
                                "sh",
                                "-c",
                                "sleep 300 & echo $LC_ALL $!; sleep 1")
                        .with("LC_ALL", "POSIX")
                        .run();
        String[] words = outcome.out().strip().split(" ", -1);
        assertThat(ProcessHandle.of(Long.parseLong(words[1])).map(ProcessHandle::destroy))
                .contains(true);
        assertThat(words[0]).isEqualTo("POSIX");
    }
}

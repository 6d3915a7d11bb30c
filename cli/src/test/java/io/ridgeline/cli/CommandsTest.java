package io.ridgeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the output of each command, with and without `--json`.
class CommandsTest {
    private static final String ID = "0192f0c4-9aaa-7bbb-8ccc-0123456789ab";

    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer server = new FakeServer(store, "n1");
    @TempDir Path folder;

    CommandsTest() {
        FakeServer.cluster(List.of(server), List.of(Set.of(0, 1, 2, 3)));
    }

    @AfterEach
    void close() {
        server.close();
    }

    private CommandRun run(String... arguments) {
        return CommandRun.of(server.address(), "", Set.of(), arguments);
    }

    private String good(String... arguments) {
        CommandRun run = run(CommandRun.json(arguments));
        assertThat(run.exit()).as(run.err()).isZero();
        assertThat(run.err()).isEmpty();
        return run.out();
    }

    private String bad(int exit, String... arguments) {
        CommandRun run = run(CommandRun.json(arguments));
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.out()).isEmpty();
        return run.err();
    }

    @Test
    void printsItsVersion() {
        assertThat(run("--version").out()).startsWith("ridgeline ");
        assertThat(good("--version")).startsWith("{\"version\":\"");
    }

    @Nested
    class Append {
        @Test
        void printsThePositionOfTheEvent() {
            String expected =
                    "{\"partition\":%d,\"firstSequence\":0,\"lastSequence\":0,\"streams\":[{\"stream\":\"a\",\"firstVersion\":0,\"lastVersion\":0}],\"events\":[\"%s\"],\"duplicate\":%s,\"ordinal\":\"883320422400000000\",\"commitTime\":\"2026-11-01T00:00:00Z\",\"position\":\"%1$d:0:0\"}\n";
            int partition = InMemoryEventStore.partitionOf("a");
            String[] append = {"append", "a", "--type", "T", "--id", ID, "--data", "{}"};
            assertThat(good(append)).isEqualTo(expected.formatted(partition, ID, false));
            assertThat(good(append)).isEqualTo(expected.formatted(partition, ID, true));
        }

        @Test
        void saysThatAnEventExistsOnlyIfItsIdWasGiven() {
            server.loseAnswers(1);
            assertThat(run("append", "a", "--type", "T").out()).startsWith("appended: a @0");

            String[] append = {"append", "a", "--type", "T", "--id", ID};
            assertThat(run(append).out()).startsWith("appended: a @1");
            assertThat(run(append).out()).startsWith("already exists: a @1");
        }

        @Test
        void takesDataFromAnArgumentAFileOrStandardInput() throws IOException {
            Path file = Files.writeString(folder.resolve("data.json"), "{\"from\":\n\"file\"}");
            good("append", "a", "--type", "T", "--data", "{\"from\":\"argument\"}");
            good("append", "a", "--type", "T", "--data", "@" + file);
            CommandRun piped =
                    CommandRun.of(
                            server.address(),
                            "just text",
                            Set.of(),
                            "append",
                            "a",
                            "--type",
                            "T",
                            "--data",
                            "-");
            assertThat(piped.exit()).isZero();
            good("append", "a", "--type", "T");
            assertThat(store.stream("", "a").stream().map(it -> it.getData().toStringUtf8()))
                    .containsExactly(
                            "{\"from\":\"argument\"}", "{\"from\":\n\"file\"}", "just text", "");
            assertThat(good("read", "--stream", "a").lines())
                    .hasSize(4)
                    .anyMatch(it ->
                            it.contains(
                                    "\"data\":{\"from\": \"file\"},"
                                            + "\"dataText\":\"{\\\"from\\\":\\n\\\"file\\\"}\""))
                    .anyMatch(it ->
                            it.contains(
                                    "\"contentType\":\"text/plain\",\"dataText\":\"just text\""))
                    .anyMatch(it -> !it.contains("\"data"));
        }

        @Test
        void refusesJsonThatTheShellHasChanged() {
            for (String changed : List.of("{by:me}", "[a,b]", " {\"a\":1", "")) {
                String error = bad(2, "append", "a", "--type", "T", "--data", changed);
                assertThat(error).contains("--content-type");
            }
            assertThat(bad(2, "append", "a", "--type", "T", "--metadata", "{by:me}"))
                    .contains("single quotes");
            assertThat(
                            bad(
                                    2,
                                    "append",
                                    "a",
                                    "--type",
                                    "T",
                                    "--data",
                                    "{a}",
                                    "--content-type",
                                    "application/json"))
                    .contains("not JSON");
            assertThat(store.size()).isZero();
            good("append", "a", "--type", "T", "--data", "{a}", "--content-type", "text/x");
            assertThat(store.stream("", "a").getFirst().getContentType()).isEqualTo("text/x");
        }

        @Test
        void takesSeveralTagsWithTheSameKey() {
            good(
                    "append",
                    "a",
                    "--type",
                    "T",
                    "--tag",
                    "genre=live",
                    "--tag",
                    "genre=jazz",
                    "--tag",
                    "land=de");
            assertThat(good("read", "--stream", "a"))
                    .contains("\"tags\":{\"genre\":[\"jazz\",\"live\"],\"land\":\"de\"}");
            assertThat(run("read", "--stream", "a").out())
                    .contains("tags genre=jazz genre=live land=de");
            for (String tag : List.of("genre=jazz", "genre=live")) {
                assertThat(
                                good(
                                        "subscribe",
                                        "--all",
                                        "--until-live",
                                        "--tag",
                                        tag,
                                        "--tag",
                                        "land=de"))
                        .isNotEmpty();
            }
            assertThat(good("subscribe", "--all", "--until-live", "--tag", "genre=folk")).isEmpty();
        }

        @Test
        void checksTheExpectedVersion() {
            good("append", "a", "--type", "T", "--expect", "none");
            good("append", "a", "--type", "T", "--expect", "0");
            good("append", "a", "--type", "T", "--expect", "exists");
            assertThat(bad(1, "append", "a", "--type", "T", "--expect", "7"))
                    .isEqualTo(
                            "{\"error\":\"VERSION_CONFLICT\",\"message\":\"stream a is at version 2\",\"details\":{\"current_version\":\"2\",\"expected\":\"EXACT_VERSION\",\"outcome\":\"NOTHING_HAPPENED\",\"stream\":\"a\"}}\n");
            assertThat(run("append", "a", "--type", "T", "--expect", "none").err())
                    .isEqualTo("ridgeline: stream a is at version 2 (VERSION_CONFLICT)\n");
        }

        @Test
        void warnsIfTheOutcomeIsUnknown() {
            server.refuse(request ->
                    Optional.of(InMemoryEventStore.error(ErrorCode.INTERNAL, "oops", Map.of())));
            assertThat(run("append", "a", "--type", "T").err())
                    .contains("oops (INTERNAL)")
                    .contains("may have been appended");
        }
    }

    @Nested
    class ReadAndGet {
        @Test
        void printALongStreamCompletelyAndInOrder() {
            List<String> values =
                    IntStream.range(0, 300).mapToObj(i -> i + "x".repeat(5_000)).toList();
            String lines =
                    values.stream()
                            .map(
                                    "{\"stream\":\"long\",\"type\":\"T\",\"data\":\"%s\"}\n"
                                            ::formatted)
                            .collect(Collectors.joining());
            assertThat(CommandRun.of(server.address(), lines, Set.of(), "import").exit()).isZero();

            assertThat(good("read", "--stream", "long").lines())
                    .map(line -> line.replaceFirst("^\\{.*\"data\":\"([^\"]*)\".*}$", "$1"))
                    .isEqualTo(values);
        }

        @Test
        void printEveryField() {
            good(
                    "append",
                    "größe",
                    "--type",
                    "T",
                    "--id",
                    ID,
                    "--data",
                    "{\"n\":[1.10,\"ü\"]}",
                    "--metadata",
                    "{\"by\":\"me\"}",
                    "--tag",
                    "b=2",
                    "--tag",
                    "a=1=1",
                    "--partition-key",
                    "k");
            String expected =
                    "{\"id\":\""
                            + ID
                            + "\",\"stream\":\"größe\",\"version\":0,\"partition\":"
                            + InMemoryEventStore.partitionOf("k")
                            + ",\"sequence\":0,\"ordinal\":\""
                            + InMemoryEventStore.NOW_ORDINAL
                            + "\",\"commitTime\":\"2026-11-01T00:00:00Z\",\"type\":\"T\",\"data\":{\"n\":[1.10,\"ü\"]},"
                            + "\"metadata\":{\"by\":\"me\"},\"tags\":{\"a\":\"1=1\",\"b\":\"2\"},"
                            + "\"timestamp\":\"2026-11-01T00:00:00Z\",\"partitionKey\":\"k\"}\n";
            assertThat(good("get", ID)).isEqualTo(expected);
            assertThat(good("read", "--stream", "größe", "--partition-key", "k"))
                    .isEqualTo(expected);
            assertThat(good("read", "--stream", "größe")).isEmpty();
        }

        @Test
        void readForwardAndBackwardFromAnyVersion() {
            for (int i = 0; i < 5; i++) {
                good("append", "a", "--type", "T", "--data", Integer.toString(i));
            }
            assertThat(data("--stream", "a")).containsExactly("0", "1", "2", "3", "4");
            assertThat(data("--stream", "a", "--from", "1", "--limit", "2"))
                    .containsExactly("1", "2");
            assertThat(data("--stream", "a", "--backward", "--from", "2"))
                    .containsExactly("2", "1", "0");
            assertThat(data("--stream", "a", "--limit", "0")).isEmpty();
            assertThat(data("--all", "--from", "3")).containsExactly("3", "4");
            String partition = Integer.toString(InMemoryEventStore.partitionOf("a"));
            assertThat(data("--partition", partition, "--backward", "--limit", "1"))
                    .containsExactly("4");
        }

        private List<String> data(String... selection) {
            return good(concat("read", selection))
                    .lines()
                    .map(it -> it.replaceAll(".*\"data\":([0-9]+),.*", "$1"))
                    .toList();
        }

        @Test
        void failForAnUnknownId() {
            assertThat(bad(1, "get", ID))
                    .isEqualTo(
                            "{\"error\":\"NOT_FOUND\",\"message\":\"there is no event "
                                    + ID
                                    + "\",\"details\":{\"id\":\""
                                    + ID
                                    + "\"}}\n");
        }
    }

    private static String[] concat(String first, String... more) {
        String[] all = new String[more.length + 1];
        all[0] = first;
        System.arraycopy(more, 0, all, 1, more.length);
        return all;
    }

    @Nested
    class Subscribe {
        @Test
        void endsAfterACountOrOnceItIsLive() {
            for (int i = 0; i < 5; i++) {
                good("append", "a", "--type", "T" + i % 2, "--tag", "k=" + i % 2);
            }
            assertThat(good("subscribe", "--stream", "a", "--count", "4").lines()).hasSize(4);
            assertThat(good("subscribe", "--all", "--until-live").lines()).hasSize(5);
            assertThat(good("subscribe", "--all", "--until-live", "--from", "3").lines())
                    .hasSize(2);
            assertThat(good("subscribe", "--all", "--until-live", "--type", "T1").lines())
                    .hasSize(2);
            assertThat(good("subscribe", "--all", "--until-live", "--tag", "k=0").lines())
                    .hasSize(3);
            assertThat(good("subscribe", "--all", "--until-live", "--prefix", "b")).isEmpty();
            assertThat(good("subscribe", "--stream", "a", "--until-live", "--from", "end"))
                    .isEmpty();
        }
    }

    @Nested
    class Order {
        private static final List<String> STREAMS = List.of("a", "b", "c", "d", "e");

        Order() {
            STREAMS.forEach(stream -> store.append(stream, "T", 1));
        }

        private static List<String> streams(String out) {
            return out.lines().map(it -> it.replaceFirst(".*?\"stream\":\"(.)\".*", "$1")).toList();
        }

        private String ordinalOf(String stream) {
            return Long.toString(store.stream("", stream).getFirst().getOrdinal());
        }

        @Test
        void isReadFromAnOrdinalOrATimeInBothDirections() {
            assertThat(streams(good("read", "--all", "--ordered"))).isEqualTo(STREAMS);
            assertThat(streams(good("read", "--all", "--after-ordinal", ordinalOf("c"))))
                    .containsExactly("d", "e");
            assertThat(
                            streams(
                                    good(
                                            "read",
                                            "--all",
                                            "--backward",
                                            "--from-time",
                                            "2026-11-01T00:00:00.000032Z")))
                    .containsExactly("b", "a");
        }

        @Test
        void continuesFromThePrintedCheckpoint() {
            String note = run("read", "--all", "--limit", "2").err().strip();
            assertThat(note).startsWith("continue with --from-checkpoint ");
            String checkpoint = note.substring(note.lastIndexOf(' ') + 1);
            assertThat(
                            streams(
                                    good(
                                            "subscribe",
                                            "--all",
                                            "--from-checkpoint",
                                            checkpoint,
                                            "--until-live")))
                    .containsExactly("c", "d", "e");
        }

        @Test
        void continuesFromAFileThatHasAPositionOrACheckpoint() {
            String file = "--checkpoint-file=" + folder.resolve("place");
            String out =
                    good("subscribe", "--all", "--no-ordered", file, "--count", "1")
                            + good("subscribe", "--all", file, "--count", "2")
                            + good("subscribe", "--all", file, "--until-live");
            assertThat(streams(out)).isEqualTo(STREAMS);
            assertThat(bad(1, "subscribe", "--all", "--no-ordered", file))
                    .contains("without --no-ordered");
        }

        @Test
        void warnsOfAStalledPartition() throws Exception {
            server.stall(List.of(2));
            CompletableFuture<CommandRun> running =
                    CompletableFuture.supplyAsync(() -> run("subscribe", "--all", "--count", "1"));
            Awaitility.await().until(() -> server.stallsSent() > 0);
            server.stall(List.of());
            store.append("f", "T", 1);
            assertThat(running.get(10, TimeUnit.SECONDS).err())
                    .contains("warning: waiting for partition 2,", "the subscription continues");
        }

        @Test
        void isPassedToAnAppend() {
            good("append", "f", "--type", "T", "--after", ordinalOf("e"));
            assertThat(server.messages().getLast().getAppends(0).getAfterOrdinal())
                    .hasToString(ordinalOf("e"));
        }
    }

    @Nested
    class Status {
        @Test
        void isOneJsonObject() {
            good("append", "a", "--type", "T");
            int partition = InMemoryEventStore.partitionOf("a");
            assertThat(good("status"))
                    .startsWith(
                            "{\"node\":\"n1\",\"version\":\"1.2.3\",\"ready\":true,\"partitions\":[")
                    .contains(
                            "{\"partition\":"
                                    + partition
                                    + ",\"coordinator\":\"n1\",\"epoch\":1,\"watermark\":0,\"replicas\":[\"n1\"],\"role\":\"COORDINATING\",\"unconfirmedEntries\":0,\"logVersion\":1}")
                    .contains(
                            "\"members\":[{\"node\":\"n1\",\"state\":\"alive\",\"startedAt\":\"2026-11-01T00:00:00Z\",\"clientAddress\":\""
                                    + server.address()
                                    + "\",\"version\":\"1.2.3\",\"commit\":\"1a2b3c4d5e6f\",\"protocol\":{\"min\":1,\"max\":2,\"used\":2}}]")
                    .endsWith(",\"commit\":\"1a2b3c4d5e6f\"}\n");
        }

        @Test
        void isATableWithoutJson() {
            CommandRun run = run("status");
            assertThat(run.exit()).isZero();
            assertThat(run.out())
                    .contains("node n1 of cluster test, version 1.2.3 (1a2b3c4d), ready")
                    .contains("partition  coordinator  epoch  events")
                    .containsPattern("n1 +alive +.* 2 of 1-2 +1.2.3 \\(1a2b3c4d\\)\n")
                    .doesNotContain("\u001b[");
        }
    }

    @Nested
    class Operations {
        private void refuse(int partition) {
            server.refuseCommands(each ->
                    each == partition
                            ? Optional.of(
                                    InMemoryEventStore.error(
                                                    ErrorCode.COMMAND_REFUSED,
                                                    "n2 is down; start it",
                                                    Map.of())
                                            .getError())
                            : Optional.empty());
        }

        @Test
        void transferAPartition() {
            assertThat(good("partition", "transfer", "3", "--to", "n2"))
                    .isEqualTo("{\"partition\":3,\"coordinator\":\"n2\"}\n");
            assertThat(run("partition", "transfer", "3", "--to", "n2", "--force").out())
                    .isEqualTo("transferred: n2 coordinates partition 3\n");
            TransferPartitionRequest request =
                    TransferPartitionRequest.newBuilder().setPartition(3).setNode("n2").build();
            assertThat(server.commands())
                    .containsExactly(request, request.toBuilder().setForce(true).build());
        }

        @Test
        void skipAnEvent() {
            String[] skip = {"event", "skip", "3:1:1234", "--reason", "too big", "--yes"};
            assertThat(good(skip)).isEqualTo("{\"partition\":3,\"history\":1,\"sequence\":1234}\n");
            assertThat(run(skip).out()).isEqualTo("skipped: 3:1:1234\n");
            assertThat(server.commands())
                    .hasSize(2)
                    .containsOnly(
                            SkipEventRequest.newBuilder()
                                    .setPartition(3)
                                    .setHistory(1)
                                    .setSequence(1234)
                                    .setReason("too big")
                                    .build());
        }

        @Test
        void aSkipAndABenchmarkChangeNothingWithoutConsent() {
            for (String[] command :
                    new String[][] {
                        {"event", "skip", "3:1:1234", "--reason", "r"}, {"bench", "append"}
                    }) {
                assertThat(bad(2, command)).contains("add --yes");
                assertThat(
                                CommandRun.of(
                                                server.address(),
                                                "n\n",
                                                Set.of("in", "out", "err"),
                                                command)
                                        .err())
                        .contains("Really", "nothing was changed");
            }
            assertThat(run("bench", "append", "--dry-run").out())
                    .startsWith("dry run: would append")
                    .contains(server.address());
            assertThat(run("upgrade", "finish", "--dry-run").out())
                    .startsWith("dry run: would finish");
            assertThat(server.commands()).isEmpty();
            assertThat(store.size()).isZero();
        }

        @Test
        void reportARefusalWithTheNextStep() {
            refuse(3);
            assertThat(run("partition", "transfer", "3", "--to", "n2").err())
                    .isEqualTo("ridgeline: n2 is down; start it (COMMAND_REFUSED)\n");
        }

        @Test
        void showTheProgressOfAnUpgrade() {
            assertThat(good("upgrade", "status"))
                    .isEqualTo(
                            "{\"finished\":false,\"newestVersion\":2,\"nodes\":[{\"node\":\"n1\",\"state\":\"alive\",\"release\":\"1.2.3\",\"protocol\":{\"min\":1,\"max\":2,\"used\":2},\"obstacle\":null}],"
                                    + "\"partitions\":[{\"partition\":0,\"logVersion\":1},{\"partition\":1,\"logVersion\":1},{\"partition\":2,\"logVersion\":1},{\"partition\":3,\"logVersion\":1}],\"nodesTooOld\":[]}\n");
            assertThat(run("upgrade", "status").out())
                    .containsPattern("n1 +alive +1.2.3 +1-2\n")
                    .contains("4 logs use version 1\n", "run 'ridgeline upgrade finish'");
        }

        @Test
        void finishAnUpgradeAsFarAsPossible() {
            refuse(2);
            CommandRun partly = run("upgrade", "finish", "--yes");
            assertThat(partly.exit()).isOne();
            assertThat(partly.out()).isEqualTo("not finished: partition 2: n2 is down; start it\n");
            assertThat(run(CommandRun.json("upgrade", "finish", "--yes")).out())
                    .isEqualTo(
                            "{\"finished\":false,\"schemaMismatches\":[],\"silentNodes\":[],\"unfinished\":[{\"partition\":2,\"error\":\"COMMAND_REFUSED\",\"message\":\"n2 is down; start it\"}]}\n");
            refuse(-1);
            assertThat(run("upgrade", "finish", "--yes").out())
                    .isEqualTo("finished: all logs use the newest version\n");
            assertThat(run("upgrade", "status").out()).contains("finished: ");
            int before = server.commands().size();
            assertThat(run("upgrade", "finish").out())
                    .isEqualTo("nothing to do: all logs use the newest version\n");
            assertThat(good("upgrade", "finish"))
                    .isEqualTo(
                            "{\"finished\":true,\"schemaMismatches\":[],\"silentNodes\":[],\"unfinished\":[]}\n");
            assertThat(server.commands()).hasSize(before);
        }

        @Test
        void finishAnUpgradeOnlyIfTheUserConfirmsIt() {
            assertThat(bad(2, "upgrade", "finish")).contains("--yes");
            assertThat(run("upgrade", "finish").exit()).isEqualTo(2);
            Set<String> terminals = Set.of("in", "out", "err");
            for (String answer : List.of("", "\n", "n\n", "yesterday\n")) {
                CommandRun run =
                        CommandRun.of(server.address(), answer, terminals, "upgrade", "finish");
                assertThat(run.exit()).isOne();
                assertThat(run.err()).contains("cannot go back", "nothing was changed");
            }
            assertThat(server.commands()).isEmpty();
            CommandRun run = CommandRun.of(server.address(), "Y\n", terminals, "upgrade", "finish");
            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(server.commands()).hasSize(InMemoryEventStore.PARTITIONS);
        }
    }

    @Nested
    class Bench {
        @Test
        void reportsThroughputAndLatency() {
            for (String what : List.of("append", "read", "bulk")) {
                String out =
                        good(
                                "bench",
                                what,
                                "--yes",
                                "--callers",
                                "3",
                                "--batch",
                                "10",
                                "--seconds",
                                "1.5");
                assertThat(out)
                        .as(what)
                        .matches(
                                "\\{\"perSecond\":[0-9.E]+,\"p50Micros\":[0-9]+,\"p99Micros\":[0-9]+,\"p999Micros\":[0-9]+,\"maxMicros\":[0-9]+,\"errors\":0}\n")
                        .doesNotContain("\"perSecond\":0.0");
            }
            assertThat(store.stream("", "none")).isEmpty();
            assertThat(store.size()).isPositive();
        }

        @Test
        void sendsAtAFixedRate() {
            for (String what : List.of("append", "bulk")) {
                String[] command = {
                    "bench", what, "--yes", "--rate", "200", "--batch", "10", "--seconds", "0.5"
                };
                assertThat(good(command))
                        .matches(
                                "\\{\"perSecond\":[0-9.E]+,.*\"errors\":0,\"rate\":200,\"lateEvents\":[0-9]+,\"notSentEvents\":[0-9]+}\n");
                assertThat(run(command).out()).contains(" of 200 events/s\n");
            }
        }

        @Test
        void loadsStreamsAndAppendsToThem() {
            String[] command = {
                "bench",
                "commands",
                "--yes",
                "--callers",
                "2",
                "--streams",
                "4",
                "--events",
                "3",
                "--seconds",
                "0.1",
                "--warm-up",
                "0",
                "--rounds",
                "1"
            };

            assertThat(good(command).lines())
                    .satisfiesExactly(
                            loaded ->
                                    assertThat(loaded)
                                            .matches(
                                                    "\\{\"perSecond\":.*\"cached\":false,\"callers\":2,\"eventsPerLoad\":[0-9]+}"),
                            cached ->
                                    assertThat(cached)
                                            .endsWith(
                                                    "\"cached\":true,\"callers\":2,\"eventsPerLoad\":0}"));
            assertThat(store.size()).isGreaterThanOrEqualTo(12);
            assertThat(run(command).out()).contains("commands/s", "loaded", "cached");
            assertThat(
                            run(
                                            "bench",
                                            "commands",
                                            "--yes",
                                            "--postgres",
                                            "postgres://ann:secret@host")
                                    .err())
                    .contains("is not a URL like")
                    .doesNotContain("secret");
        }

        @Test
        void readsTheStreamsOfAnEarlierRun() {
            String[] command = {
                "bench", "streams", "--yes", "--streams", "3", "--events", "4", "--seconds", "0.3"
            };
            assertThat(good(command))
                    .matches(
                            "\\{\"perSecond\":[0-9.E]+,.*\"errors\":0,\"firstP50Micros\":[0-9]+,.*\"firstErrors\":0}\n");
            int written = store.size();
            assertThat(store.stream("", "bench-3x4x256-2")).hasSize(4);
            assertThat(run(command).out())
                    .contains("first read of 4 events", "repeated read of 4 events");
            assertThat(store.size()).isEqualTo(written);
        }
    }

    @Nested
    class WrongUsage {
        @Test
        void isExitCode2() {
            for (List<String> wrong :
                    List.of(
                            List.of("append", "s"),
                            List.of("append", "--type", "T"),
                            List.of("append", "s", "--type", "T", "--expect", "soon"),
                            List.of("append", "s", "--type", "T", "--expect", "-1"),
                            List.of("append", "s", "--type", "T", "--id", "7"),
                            List.of("append", "s", "--type", "T", "--id", "1-1-1-1-1"),
                            List.of("append", "s", "--type", "T", "--tag", "no-value"),
                            List.of("append", "s", "--type", "T", "--metadata", "{"),
                            List.of("import", "--batch", "0"),
                            List.of("read"),
                            List.of("read", "--stream", "a", "--all"),
                            List.of("read", "--all", "--backward", "--from", "1"),
                            List.of("read", "--partition-key", "k", "--backward"),
                            List.of("read", "--stream", "a", "--after-ordinal", "1"),
                            List.of("read", "--all", "--after-ordinal", "9.0e17"),
                            List.of("read", "--all", "--from-checkpoint", "7:0:12"),
                            List.of("subscribe", "--all", "--from", "end", "--after-ordinal", "1"),
                            List.of("append", "a", "--type", "T", "--after", "-1"),
                            List.of("read", "--all", "--partition-key", "k"),
                            List.of("read", "--partition", "-1"),
                            List.of("read", "--stream", "a", "--from", "-3"),
                            List.of("read", "--stream", "a", "--from", "x"),
                            List.of("read", "--stream", "a", "--server", "nowhere"),
                            List.of("get", "no-id"),
                            List.of("subscribe"),
                            List.of("subscribe", "--all", "--from", "middle"),
                            List.of("status", "--sever", "localhost:1"),
                            List.of("status", "--timeout", "0"),
                            List.of("status", "--timeout", "0s"),
                            List.of("status", "--timeout", "soon"),
                            List.of("partition"),
                            List.of("partition", "transfer", "3"),
                            List.of("partition", "transfer", "three", "--to", "n2"),
                            List.of("event"),
                            List.of("event", "skip", "3:0:1"),
                            List.of("event", "skip", "3:1", "--reason", "r"),
                            List.of("event", "skip", "3:0:1,4:0:1", "--reason", "r"),
                            List.of("upgrade"),
                            List.of("upgrade", "begin"),
                            List.of("bench", "everything"),
                            List.of("bench", "append", "--callers", "0"),
                            List.of("bench", "append", "--rate", "0"),
                            List.of("bench", "append", "--rate", "9", "--callers", "1"),
                            List.of("bench", "append", "--rate", "9", "--blocking"),
                            List.of("bench", "read", "--rate", "9"),
                            List.of("bench", "commands", "--streams", "63"),
                            List.of("bench", "append", "--rounds", "2"),
                            List.of("explode"),
                            List.<String>of())) {
                assertThat(bad(2, wrong.toArray(String[]::new)))
                        .as("%s", wrong)
                        .startsWith("{\"error\":\"USAGE\",\"message\":\"")
                        .endsWith("\"details\":{}}\n");
            }
            assertThat(store.size()).isZero();
        }

        @Test
        void aUserIsNotAddedToBothAFileAndACluster() {
            assertThat(bad(2, "user", "add", "ann", "--config", "node.properties"))
                    .contains("do not go with --server");
        }

        @Test
        void mentionsTheHelp() {
            assertThat(run("read").err())
                    .isEqualTo(
                            "ridgeline: one of --stream, --partition-key, --partition and --all is needed\nTry 'ridgeline read --help'.\n");
            assertThat(run("explode").err()).startsWith("ridgeline: there is no command 'explode'");
        }
    }

    @Test
    void helpListsAllCommands() {
        CommandRun help = run("--help");
        assertThat(help.exit()).isZero();
        assertThat(help.out())
                .contains("start", "append", "import", "read", "get", "subscribe", "status")
                .contains("partition", "event", "upgrade", "bench", "config", "storage");
        assertThat(run("append", "--help").out()).contains("--expect");
    }

    @Test
    void anUnreachableServerIsNamed() {
        server.stop();
        for (String[] command :
                new String[][] {
                    {"status"},
                    {"append", "a", "--type", "T"},
                    {"read", "--all"},
                    {"get", ID},
                    {"subscribe", "--all"},
                    {"partition", "transfer", "3", "--to", "n2"},
                    {"upgrade", "status"},
                    {"bench", "append"},
                }) {
            assertThat(
                            bad(
                                    1,
                                    Stream.concat(Stream.of(command), Stream.of("--timeout=1ms"))
                                            .toArray(String[]::new)))
                    .as(command[0])
                    .startsWith("{\"error\":\"UNAVAILABLE\"")
                    .contains(server.address());
        }
    }

    @Test
    void aServerThatRefusesIsReportedInTimeWithItsReason() {
        // The first call of a JVM can take longer than the timeouts below.
        good("read", "--stream", "a");
        server.unreadable(InMemoryEventStore.partitionOf("a"));
        for (String[] command :
                new String[][] {
                    {"read", "--stream", "a", "--timeout", "3"},
                    {"read", "--all", "--timeout", "2900ms"},
                    {"subscribe", "--stream", "a", "--timeout", "3"},
                    {"subscribe", "--all", "--timeout", "3s"},
                }) {
            assertThat(bad(1, command))
                    .as("%s", List.of(command))
                    .startsWith("{\"error\":\"NOT_READY\"");
        }
    }

    @Test
    void theOptionOverridesTheEnvironment() {
        CommandRun run =
                CommandRun.of(
                        Map.of("RIDGELINE_SERVER", "127.0.0.1:1"),
                        "",
                        Set.of(),
                        "status",
                        "--server",
                        "127.0.0.1:1," + server.address());
        assertThat(run.exit()).as("%s", run).isZero();
    }

    @Nested
    class OutputWithoutJson {
        @Test
        void isReadableText() {
            run("append", "a", "--type", "Paid", "--data", "{\"a\":{\"b\":[1.50,2]},\"c\":\"ü\"}");
            CommandRun run = run("read", "--stream", "a");
            assertThat(run.out())
                    .startsWith("a @0  Paid  2026-11-01T00:00:00Z")
                    .contains(
                            "\n    \"a\" : {\n      \"b\" : [ 1.50, 2 ]\n    },\n    \"c\" : \"ü\"\n  }\n")
                    .doesNotContain("\u001b[");
        }

        @Test
        void isColouredOnlyOnATerminal() {
            run("append", "a", "--type", "Paid");
            Set<String> terminals = Set.of("out", "err");
            assertThat(CommandRun.of(server.address(), "", terminals, "read", "--all").out())
                    .contains("\u001b[");
            Map<String, String> environment =
                    Map.of("RIDGELINE_SERVER", server.address(), "NO_COLOR", "1");
            assertThat(CommandRun.of(environment, "", terminals, "read", "--all").out())
                    .doesNotContain("\u001b[");
        }
    }
}

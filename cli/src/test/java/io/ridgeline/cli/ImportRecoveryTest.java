package io.ridgeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResult;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What an import does about late answers, refusals and repeated events.
class ImportRecoveryTest {
    private static final String CLOUD_EVENT =
            "{\"specversion\":\"1.0\",\"type\":\"T\",\"source\":\"%s\",\"id\":\"1\",\"subject\":\"42\",\"traceparent\":\"%s\",\"data\":%d}\n";

    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer server = new FakeServer(store, "n1");

    @AfterEach
    void close() {
        server.close();
    }

    private CommandRun load(String lines, String... options) {
        return CommandRun.of(
                server.address(),
                lines,
                Set.of(),
                Stream.concat(Stream.of("import"), Stream.of(options)).toArray(String[]::new));
    }

    private static String line(String stream, String type) {
        return "{\"stream\":\"%s\",\"type\":\"%s\"}\n".formatted(stream, type);
    }

    /// The client takes the delay for the end of its time, and gives the append up at once.
    private static Optional<AppendResult> late(ErrorCode code) {
        return Optional.of(
                InMemoryEventStore.error(
                        code, "not confirmed in time", Map.of("retry_after_millis", "3600000")));
    }

    private static String stream(AppendRequest request) {
        return request.getEvents(0).getStream();
    }

    @Test
    void aLateTransactionIsRepeatedWhileOthersAreConfirmed() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        server.refuse(request ->
                stream(request).equals("slow") && isFirst.getAndSet(false)
                        ? late(ErrorCode.OVERLOADED)
                        : Optional.empty());
        // Both are in flight before either is answered.
        server.hold();
        CompletableFuture<CommandRun> running =
                CompletableFuture.supplyAsync(() ->
                        load(
                                line("fast", "T") + line("slow", "T"),
                                "--unordered",
                                "--timeout",
                                "60s"));
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !isFirst.get());
        server.release();

        assertThat(running.join().out())
                .as("%s", running.join())
                .startsWith("imported: 2 new events");
        assertThat(store.stream("", "slow")).hasSize(1);
    }

    @Test
    void theFirstTransactionMayBeLateOnce() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        server.refuse(_ -> isFirst.getAndSet(false) ? late(ErrorCode.TIMEOUT) : Optional.empty());
        assertThat(load(line("s", "T")).out()).startsWith("imported: 1 new events");
    }

    @Test
    void anImportWithoutProgressEndsWithTheWayOut() {
        server.refuse(request ->
                stream(request).equals("stuck") ? late(ErrorCode.TIMEOUT) : Optional.empty());

        CommandRun run = load(line("fast", "T") + line("stuck", "T"));

        assertThat(run.exit()).isOne();
        assertThat(run.err())
                .contains(
                        "line 2: not confirmed in time",
                        "1 of 2 events that were read",
                        "safe to repeat",
                        "--timeout");
    }

    /// A takeover loses the transaction of `lost`, and keeps the next one.
    @Test
    void anEventThatOvertakesAnotherFailsTheImportUnlessItIsSequential() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        server.loseInOrder(request -> stream(request).equals("lost") && isFirst.getAndSet(false));
        String lines = line("first", "T") + line("lost", "T") + line("kept", "T");

        assertThat(load(lines.replace("T", "U"), "--sequential").exit()).isZero();
        CommandRun run = load(lines);

        assertThat(run.exit()).isOne();
        assertThat(run.err()).contains("IMPORT_REORDERED", "line 3", "--sequential");
        assertThat(store.size()).isEqualTo(6);
    }

    @Test
    void aRefusedEventIsFoundInItsTransaction() {
        CommandRun run =
                load(line("s", "T").repeat(122) + line("s", "") + line("s", "T").repeat(177));

        assertThat(run.err())
                .startsWith("ridgeline: standard input, line 123: ")
                .contains("122 of 300 events");
        assertThat(store.size()).isEqualTo(122);
    }

    @Test
    void aDryRunListsAllRefusalsAndWritesNothing() {
        String withId =
                "{\"stream\":\"s\",\"type\":\"%s\",\"id\":\"0192f0c4-9aaa-7bbb-8ccc-0123456789ab\"}\n";
        CommandRun run =
                load(
                        line("s", "T")
                                + line("s", "")
                                + "{\"tpye\":{\"a\":[1]},\"stream\":\"s\"}\n"
                                + withId.formatted("A")
                                + withId.formatted("A")
                                + withId.formatted("B")
                                + "{\"type\":\"T\"}\n"
                                + line("t", "T")
                                + "{oops\n"
                                + line("s", ""),
                        "--dry-run");

        assertThat(run.exit()).isOne();
        assertThat(run.out().lines().map(each -> each.replaceAll("(line [0-9]+|existed).*", "$1")))
                .containsExactly(
                        "refused: line 2",
                        "refused: line 3",
                        "refused: line 6",
                        "refused: line 7",
                        "refused: line 9",
                        "dry run: 3 new events, 1 already existed");
        assertThat(run.out()).contains("the rest of the input was not checked");
        assertThat(run.err()).contains("4 of 9 events can be imported");
        assertThat(store.size()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {"a":1,}       | ('}' (code 125)): was expecting double-quote
                    [1,]           | (']' (code 93)): expected a
                    {"a":}         | ('}' (code 125)): expected a
                    [NaN]          | Non-standard token 'NaN'
                    [-Infinity]    | Non-standard token '-Infinity'
                    [1 /* one */]  | comment?
                    {"a":1 // x    | comment?
                    [True]         | Unrecognized token 'True'
                    [None]         | Unrecognized token 'None'
                    {'a':1}        | was expecting double-quote
                    {a:1}          | was expecting double-quote
                    ['a']          | Unexpected character ('''
                    ["C:\\data"]   | Unrecognized character escape 'd'
                    [007]          | Leading zeroes
                    [+7]           | plus signs
                    [1 2]          | was expecting comma
                    {"a" 1}        | was expecting a colon
                    [1}            | Unexpected close marker '}': expected ']'
                    """)
    void malformedJsonIsExplained(String data, String advice) {
        for (CommandRun run :
                List.of(
                        load("{\"stream\":\"s\",\"type\":\"T\",\"data\":" + data + "}"),
                        CommandRun.of(
                                server.address(),
                                "",
                                Set.of(),
                                "append",
                                "s",
                                "--type",
                                "T",
                                "--data",
                                data))) {
            assertThat(run.err()).contains(advice).doesNotContain("Feature", "Source");
        }
    }

    @Test
    void jsonWithoutQuotesGetsAHintAboutTheShell() {
        for (String data : List.of("{a:1}", "{\"a\":x}")) {
            CommandRun run =
                    CommandRun.of(
                            server.address(),
                            "",
                            Set.of(),
                            "append",
                            "s",
                            "--type",
                            "T",
                            "--data",
                            data);
            assertThat(run.err().contains("the shell removes")).isEqualTo(data.equals("{a:1}"));
        }
    }

    @Test
    void aCompressedInputIsNamed(@TempDir Path folder) throws IOException {
        Path file = Files.write(folder.resolve("events.gz"), new byte[] {0x1f, (byte) 0x8b, 8, 0});
        assertThat(load("", file.toString()).err())
                .contains("gunzip", "INVALID_INPUT")
                .hasLineCount(1);
    }

    @Test
    void aResentCloudEventIsADuplicateUnlessItsDataDiffers() {
        CommandRun run =
                load(
                        CLOUD_EVENT.formatted("/a", "first", 1)
                                + CLOUD_EVENT.formatted("/a", "second", 1),
                        "--from",
                        "cloudevents");

        assertThat(run.out()).as("%s", run).startsWith("imported: 1 new events, 1 already existed");
        assertThat(store.stream("", "42"))
                .singleElement()
                .satisfies(
                        event -> assertThat(event.getMetadata().toStringUtf8()).contains("first"));
        assertThat(load(CLOUD_EVENT.formatted("/a", "third", 2), "--from", "cloudevents").err())
                .contains("EVENT_ID_CONFLICT");
    }

    @Test
    void theSubjectsOfDifferentSourcesCanBeKeptApart() {
        String events =
                CLOUD_EVENT.formatted("/orders", "", 1)
                        + CLOUD_EVENT.formatted("/customers", "", 2);

        assertThat(load(events.replace("/", "/old-"), "--from", "cloudevents").err())
                .contains("share a stream, such as '42'", "--stream-name");
        assertThat(
                        load(events, "--from", "cloudevents", "--stream-name", "{source}/{subject}")
                                .err())
                .isEmpty();

        assertThat(
                        Stream.of("42", "/orders/42", "/customers/42")
                                .map(stream -> store.stream("", stream).size()))
                .containsExactly(2, 1, 1);
        assertThat(load(events, "--from", "cloudevents", "--stream-name", "{tenant}").err())
                .contains("line 1", "'tenant'");
    }
}

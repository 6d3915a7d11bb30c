package io.ridgeline.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `import` can be repeated, and reports exactly what it cannot import.
@Tag("ci")
class ImportIT {
    private static Path folder;
    private static Node node;
    private static Cli cli;

    @BeforeAll
    static void start() {
        folder = TestEnvironment.folder(ImportIT.class, "node");
        node = Node.on(folder.resolve("data")).with("ridgeline.buckets", "4").start();
        cli = Cli.inThisJvm(folder, node.port());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void aSecondRunAddsNothing() throws IOException {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 2_500; i++) {
            // Some lines are equal on purpose. They are different events.
            lines.append(
                    "{\"stream\":\"twice-%d\",\"type\":\"T\",\"data\":{\"n\":%d}}%n"
                            .formatted(i % 7, i / 14));
        }
        Path file = Files.writeString(folder.resolve("twice.jsonl"), lines);
        JsonNode first = cli.json("import", file.toString());
        assertThat(first.get("events").asLong()).isEqualTo(2_500);
        assertThat(first.get("duplicates").asLong()).isZero();
        assertThat(first.get("transactions").asLong()).isPositive();
        assertThat(first.get("seconds").isNumber()).isTrue();
        JsonNode second = cli.json("import", file.toString(), "--batch", "17");
        assertThat(second.get("duplicates").asLong()).isEqualTo(2_500);

        for (int stream = 0; stream < 7; stream++) {
            List<JsonNode> events = cli.lines("read", "--stream", "twice-" + stream);
            assertThat(events).hasSize(stream < 1 ? 358 : 357);
            assertThat(events).extracting(event -> event.get("data").get("n").asInt()).isSorted();
        }
    }

    @Test
    void theOrderBetweenStreamsAndBucketsIsKeptWithFewSyncs() throws IOException {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 5_000; i++) {
            lines.append(
                    "{\"stream\":\"mixed-%d\",\"type\":\"T\",\"data\":%d}%n".formatted(i % 97, i));
        }
        double syncs = node.metric("ridgeline_sync_seconds_count");

        cli.json("import", Files.writeString(folder.resolve("mixed.jsonl"), lines).toString());

        assertThat(cli.lines("read", "--all"))
                .filteredOn(event -> event.get("stream").asText().startsWith("mixed-"))
                .extracting(event -> event.get("data").asInt())
                .hasSize(5_000)
                .isSorted();
        assertThat(node.metric("ridgeline_sync_seconds_count") - syncs).isLessThan(1_000);
    }

    /// Their calls compete for the same buckets.
    @Test
    void concurrentImportsKeepTheirOrderAndStopAtARefusedEvent() {
        List<String> names = List.of("left-", "right-", "middle-");
        List<CompletableFuture<Outcome>> running = new ArrayList<>();
        for (String name : names) {
            StringBuilder lines = new StringBuilder();
            for (int i = 0; i < 3_000; i++) {
                lines.append(
                        "{\"stream\":\"%s%d\",\"type\":\"%s\",\"data\":%d}%n"
                                .formatted(name, i % 97, i == 2_500 ? "" : "T", i));
            }
            running.add(
                    CompletableFuture.supplyAsync(
                            () -> cli.command("import", "-").reading(lines.toString()).run(),
                            Thread::startVirtualThread));
        }

        assertThat(running)
                .allSatisfy(each -> assertThat(each.join().err()).contains("line 2501: "));
        for (String name : names) {
            assertThat(cli.lines("read", "--all"))
                    .filteredOn(event -> event.get("stream").asText().startsWith(name))
                    .extracting(event -> event.get("data").asInt())
                    .isEqualTo(IntStream.range(0, 2_500).boxed().toList());
        }
    }

    @Test
    void everyFieldArrives() {
        String id = UUID.randomUUID().toString();
        String line =
                """
                {"stream":"fields","type":"T","data":"text","id":"%s","metadata":{"m":1},\
                "tags":{"k":"v"},"timestamp":"2001-02-03T04:05:06.789Z","partitionKey":"pk"}
                """
                        .formatted(id);
        Outcome imported = cli.command("import", "-", "--json").reading(line).run();
        assertThat(imported.exit()).as("%s", imported).isZero();
        JsonNode event = cli.json("get", id);
        assertThat(event.get("data").asText()).isEqualTo("text");
        assertThat(event.get("metadata").toString()).isEqualTo("{\"m\":1}");
        assertThat(event.get("tags").toString()).isEqualTo("{\"k\":\"v\"}");
        assertThat(event.get("timestamp").asText()).startsWith("2001-02-03T04:05:06.789");
        assertThat(cli.lines("read", "--stream", "fields", "--partition-key", "pk")).hasSize(1);
    }

    /// Imports an export into another store, whose export must be identical.
    @Test
    void anExportIsImportedExactly() throws IOException {
        Path binary = Files.write(folder.resolve("binary"), new byte[] {0, 1, (byte) 0xFF});
        Path pretty = Files.writeString(folder.resolve("pretty.json"), "{\n  \"a\": 1.10\n}\n");
        String[] append = {"append", "\"ä\" 🎷", "--type", "T", "--partition-key", "copied"};
        for (String[] more :
                List.of(
                        new String[] {"--data", "@" + binary, "--tag", "k=1", "--tag", "k=2"},
                        new String[] {"--data", "@" + pretty, "--metadata", " null "},
                        new String[] {"--data", "{by:me}", "--content-type", "text/x"},
                        new String[] {})) {
            cli.json(Stream.concat(Stream.of(append), Stream.of(more)).toArray(String[]::new));
        }
        Outcome epoch =
                cli.command("import", "-")
                        .reading("{\"stream\":\"old\",\"type\":\"T\",\"timestamp\":0}")
                        .run();
        assertThat(epoch.exit()).as("%s", epoch).isZero();
        assertThat(cli.json("read", "--stream", "old").get("timestamp").asText())
                .isEqualTo("1970-01-01T00:00:00Z");

        String exported = cli.run("read", "--all", "--json").out();
        try (Node other = Node.on(folder.resolve("copy")).start()) {
            Cli copy = Cli.inThisJvm(folder, other.port());
            for (boolean again : new boolean[] {false, true}) {
                Outcome imported = copy.command("import", "-", "--json").reading(exported).run();
                assertThat(imported.exit()).as("%s", imported).isZero();
                assertThat(imported.json().get("duplicates").asLong())
                        .isEqualTo(again ? exported.lines().count() : 0);
            }
            assertThat(events(copy.run("read", "--all", "--json").out()))
                    .containsExactlyElementsOf(events(exported));
        }
    }

    /// Removes the sequences, ordinals and commit times, which differ between the stores.
    private static List<String> events(String exported) {
        return exported.lines()
                .map(it -> it.replaceFirst(",\"sequence\":.*?(?=,\"type\":)", ""))
                .sorted()
                .toList();
    }

    @Test
    void aMalformedLineIsReported() throws IOException {
        for (String bad :
                List.of(
                        "{\"stream\":\"bad\",\"type\":\"T\"",
                        "[]",
                        "{\"type\":\"T\"}",
                        "{\"stream\":\"bad\"}",
                        "{\"stream\":\"bad\",\"type\":\"T\",\"id\":\"7\"}",
                        "{\"stream\":\"bad\",\"type\":\"T\",\"timestamp\":\"soon\"}",
                        "{\"stream\":\"bad\",\"type\":\"T\",\"tpye\":\"T\"}",
                        "{\"stream\":7,\"type\":\"T\"}")) {
            Path file =
                    Files.writeString(
                            folder.resolve("bad.jsonl"),
                            "{\"stream\":\"good\",\"type\":\"T\"}\n" + bad + "\n");
            JsonNode error = cli.error(1, "import", file.toString());
            assertThat(error.get("message").asText()).as(bad).contains("bad.jsonl", "2");
        }
        assertThat(cli.lines("read", "--stream", "bad")).isEmpty();
    }

    @Test
    void invalidUtf8IsReported() throws IOException {
        byte[] line =
                "{\"stream\":\"bad-text\",\"type\":\"T\",\"data\":\"?\"}\n"
                        .getBytes(StandardCharsets.UTF_8);
        line[line.length - 4] = (byte) 0xC3;
        Path file = Files.write(folder.resolve("latin1.jsonl"), line);
        JsonNode error = cli.error(1, "import", file.toString());
        assertThat(error.get("message").asText()).contains("latin1.jsonl", "1").contains("UTF-8");
        assertThat(cli.lines("read", "--stream", "bad-text")).isEmpty();
    }

    @Test
    void aMissingFileIsReported() {
        JsonNode error = cli.error(1, "import", folder.resolve("nowhere.jsonl").toString());
        assertThat(error.get("message").asText()).contains("nowhere.jsonl");
    }
}

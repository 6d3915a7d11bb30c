package io.ridgeline.it.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.cloudevents.jackson.JsonFormat;
import io.ridgeline.admin.Admin;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Imports from other stores. The example of `clients/axon4` imports a table that Axon itself has
/// filled.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class ImportSourcesIT {
    private final Path folder = TestEnvironment.folder(ImportSourcesIT.class, "node");
    private final Node node = Node.on(folder.resolve("data")).start();
    private final Cli cli = Cli.inThisJvm(folder, node.port());
    private final Cli script = new Cli(folder, node.port());
    private final RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port());

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    private List<RecordedEvent> events(String key) {
        return client.read(Source.key(key)).linearizable().stream().toList();
    }

    /// The first run shows that the packaged jar has the libraries for the source.
    private void importTwice(int events, String... command) {
        JsonNode first = script.json(command);
        JsonNode second = cli.json(command);
        assertThat(
                        List.of(
                                first.get("events"),
                                first.get("verified"),
                                second.get("duplicates"),
                                second.get("verified")))
                .extracting(JsonNode::asInt)
                .containsOnly(events);
        assertThat(first.get("duplicates").asInt()).isZero();
        assertThat(second.get("checksum").asText())
                .hasSize(64)
                .isEqualTo(first.get("checksum").asText());
    }

    @Test
    void kurrentDbIsCopiedWithoutSystemEventsAndDeletedOnes() throws IOException {
        try (FakeKurrentDb source = new FakeKurrentDb()) {
            List<UUID> ids = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                ids.add(source.append("order", "Placed", "" + i));
                source.append("by-type", "$>", i + "@order");
            }
            Stream.of("short", "short", "deleted", "buried", "$stats")
                    .forEach(stream -> source.append(stream, "Old", "{}"));
            source.truncate("short", 1);
            source.truncate("deleted", Long.MAX_VALUE);
            source.tombstone("buried");
            // The metadata of two streams counts, too.
            importTwice(303, "import", "--from", "kurrentdb", source.url());

            ids.add(source.append("order", "Paid", "300"));
            assertThat(
                            cli.json("import", "--from", "kurrentdb", source.url())
                                    .get("duplicates")
                                    .asInt())
                    .isEqualTo(303);
            assertThat(events("order")).extracting(RecordedEvent::id).isEqualTo(ids);
            assertThat(events("order").getLast())
                    .extracting(
                            RecordedEvent::type,
                            RecordedEvent::dataText,
                            RecordedEvent::metadataText,
                            RecordedEvent::created)
                    .containsExactly("Paid", "300", "{\"by\":\"ann\"}", FakeKurrentDb.CREATED);
        }
    }

    @Test
    void theOrderOfKurrentDbIsKeptBetweenStreamsAndRuns() throws IOException {
        try (FakeKurrentDb source = new FakeKurrentDb()) {
            Random random = TestEnvironment.random(ImportSourcesIT.class);
            List<UUID> ids = new ArrayList<>();
            for (int run = 0; run < 2; run++) {
                for (int i = 0; i < 300; i++) {
                    ids.add(source.append("mixed-" + random.nextInt(20), "Happened", "{}"));
                }
                cli.json("import", "--from", "kurrentdb", source.url());
            }

            assertThat(client.read(Source.all()).streamPrefix("mixed-").ordered().stream())
                    .extracting(RecordedEvent::id)
                    .isEqualTo(ids);
            assertThat(
                            cli.json("import", "--from", "kurrentdb", "--unordered", source.url())
                                    .get("duplicates")
                                    .asInt())
                    .isEqualTo(ids.size());
        }
    }

    @Test
    void anImportKeepsRevisionsMetadataAndTombstones() throws IOException {
        try (FakeKurrentDb source = new FakeKurrentDb()) {
            Stream.of(
                            "whole-short",
                            "whole-short",
                            "whole-short",
                            "whole-deleted",
                            "whole-deleted",
                            "whole-buried",
                            "whole-kept")
                    .forEach(stream -> source.append(stream, "Old", "{}"));
            source.truncate("whole-short", 2);
            source.truncate("whole-deleted", Long.MAX_VALUE);
            source.tombstone("whole-buried");
            for (int run = 0; run < 2; run++) {
                JsonNode subscribers =
                        cli.json("import", "--from", "kurrentdb", source.url()).get("subscribers");
                assertThat(subscribers.get("categories").toString()).isEqualTo("{\"$ce-whole\":6}");
                assertThat(subscribers.get("position").asLong())
                        .isGreaterThanOrEqualTo(events("whole-kept").getLast().ordinal());
            }
            assertThat(client.read(Source.stream("whole-short")).stream())
                    .extracting(RecordedEvent::version)
                    .containsExactly(2L);
            assertThat(client.read(Source.stream("$$whole-short")).stream())
                    .extracting(RecordedEvent::dataText)
                    .containsExactly("{\"$tb\":2}");
            assertThat(client.read(Source.stream("whole-deleted")).stream()).isEmpty();
            assertThat(client.range("whole-deleted", "").lastVersion()).isOne();
            assertThat(client.isDeleted("whole-buried", "")).isTrue();
        }
    }

    @Test
    void anIdThatKurrentDbHasTwiceInAStreamIsReplacedAndKept() throws IOException {
        try (FakeKurrentDb source = new FakeKurrentDb()) {
            UUID id = source.append("twice", "Placed", "1");
            source.append("twice", "Placed", "1", id);
            source.append("twice", "Paid", "2", id);
            source.append("once", "Placed", "3", id);

            importTwice(4, "import", "--from", "kurrentdb", source.url());

            assertThat(events("twice"))
                    .extracting(event ->
                            event.id().equals(id)
                                    + " "
                                    + event.dataText()
                                    + event.tagValues("kurrentdb-id"))
                    .containsExactly("true 1[]", "false 1[" + id + "]", "false 2[" + id + "]");
            assertThat(events("once")).extracting(RecordedEvent::id).containsExactly(id);
        }
    }

    @Test
    void cloudEventsKeepTheirDataAndAttributesAndAreCompared() throws IOException {
        OffsetDateTime time = OffsetDateTime.parse("2020-02-02T02:02:02+01:00");
        CloudEvent base =
                CloudEventBuilder.v1()
                        .withId("1")
                        .withSource(URI.create("/shop"))
                        .withType("sold")
                        .withSubject("cart")
                        .withTime(time)
                        .withExtension("rank", 7)
                        .build();
        String json = "{\"price\":0.12345678901234567890}";
        Files.write(
                folder.resolve("cloud.jsonl"),
                Stream.of(
                                CloudEventBuilder.v1(base)
                                        .withData("application/json", json.getBytes(UTF_8)),
                                CloudEventBuilder.v1(base)
                                        .withId("2")
                                        .withData("text/plain", "a \"text\"".getBytes(UTF_8)),
                                CloudEventBuilder.v1(base)
                                        .withSource(URI.create("/app"))
                                        .withData("image/png", new byte[] {0, 1}),
                                CloudEventBuilder.v1(base).withId("3").withSubject(null))
                        .map(event -> new String(new JsonFormat().serialize(event.build()), UTF_8))
                        .toList());
        Path file = folder.resolve("cloud.jsonl");
        String[] command = {"import", "--from", "cloudevents", file.toString()};
        importTwice(4, command);

        assertThat(events("cart"))
                .extracting(RecordedEvent::dataText)
                .containsExactly(json, "a \"text\"", "\0\1");
        RecordedEvent last = events("/shop").getFirst();
        assertThat(last.created()).isEqualTo(time.toInstant());
        assertThat(new JsonFormat().deserialize(last.metadataText().getBytes(UTF_8)))
                .isEqualTo(CloudEventBuilder.v1(base).withId("3").withSubject(null).build());

        client.trim("/shop").keepLast(0).send();
        assertThat(cli.error(1, command).toString()).contains("IMPORT_MISMATCH", "line 4");
        Admin.of(client).skip(events("cart").getFirst(), "changes its content");
        assertThat(cli.error(1, command).toString()).contains("IMPORT_MISMATCH", "line 1");
        Files.writeString(file, "{\"stream\":\"s\"}");
        assertThat(cli.error(1, command).toString())
                .contains("line 1: not a CloudEvent: specversion");
    }

    @Test
    void axonEventsKeepTheirTimesAndTheOrderOfTheirAggregate() throws SQLException {
        try (TestDatabase database = TestDatabase.start(folder.resolve("postgres"), Map.of())) {
            Map<String, String> settings = database.newSettings();
            String url = settings.get("url") + "?user=postgres";
            try (Connection connection = DriverManager.getConnection(url)) {
                connection
                        .createStatement()
                        .execute(
                                """
                                CREATE TABLE entries AS
                                SELECT *, 'Opened' payloadType, '2' payloadRevision, '2020-02-02T02:02:02Z'::timestamptz "timeStamp",
                                    lo_from_bytea(0, '<opened/>') payload, null::bytea metaData
                                FROM (VALUES (1, 'second', 'a', 2, 'Account'), (2, 'alone', 'alone', 0, null), (51, 'first', 'a', 1, 'Account'))
                                    given (globalIndex, eventIdentifier, aggregateIdentifier, sequenceNumber, type)
                                """);
            }
            importTwice(
                    3,
                    "import",
                    "--from",
                    "axon-jdbc",
                    url,
                    "--table",
                    "entries",
                    "--context",
                    "bank");
            assertThat(cli.error(1, "import", "--from", "axon-jdbc", url).toString())
                    .contains("domain_event_entry", "--table");
        }
        assertThat(events("bank"))
                .extracting(event -> event.stream() + event.tagValues("axon-id") + event.dataText())
                .containsExactly(
                        "bank[alone]<opened/>",
                        "bank/a[first]<opened/>",
                        "bank/a[second]<opened/>");
        assertThat(events("bank"))
                .allMatch(event -> event.created().toString().equals("2020-02-02T02:02:02Z"));
    }

    @Test
    void errorsDoNotShowPasswords() {
        for (String kind : List.of("axon-jdbc", "kurrentdb")) {
            assertThat(script.run("import", "--from", kind, "wrong://ann:secret@host").err())
                    .contains("not a URL like")
                    .doesNotContain("secret");
        }
    }
}

package io.ridgeline.it.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.Erase;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the recipes for PostgreSQL and DuckDB as they are written.
@Tag("ci")
@Tag("slow")
class RecipesIT {
    private static final Path PAGES = TestEnvironment.root().resolve("docs/migrating");

    private Path folder;
    private Node node;
    private Cli cli;

    @BeforeEach
    void start(TestInfo test) {
        folder =
                TestEnvironment.folder(
                        RecipesIT.class,
                        test.getTestMethod().orElseThrow().getName()
                                + test.getDisplayName().replaceAll("\\D", ""));
        node = Node.on(folder.resolve("data")).start();
        cli = Cli.inThisJvm(folder, node.port());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aTableIsCopiedInTwoRunsAndTheComparisonFindsEachDifference()
            throws IOException, SQLException {
        TestEnvironment.assumeInstalled("psql");
        Path page = PAGES.resolve("postgresql-table.md");
        save(page, "events.sql");
        save(page, "compare.sql");
        try (TestDatabase database = TestDatabase.start(folder.resolve("server"), Map.of())) {
            Map<String, String> settings =
                    TestDatabase.with(database.newSettings(), "schema", "public");
            Map<String, String> variables = variables(database);
            String insert =
                    """
                    INSERT INTO events (id, stream, version, type, data, metadata, created_at)
                    SELECT gen_random_uuid(), 'order-' || n %% 7, n / 7 + 1, 'Noted',
                        jsonb_build_object('text', E'"Zoë"\\n\\t\\\\ €', 'nothing', null, 'large', 12345678901234567890.5 + n),
                        CASE WHEN n %% 2 = 0 THEN '{"by": "ann"}'::jsonb END, clock_timestamp()
                    FROM generate_series(%d, %d) n ORDER BY n
                    """;
            TestDatabase.execute(settings, CodeBlock.of(page, "sql table"));
            TestDatabase.execute(settings, insert.formatted(0, 499));

            output(shell(CodeBlock.of(page, "sh copy")).with(variables));
            TestDatabase.execute(settings, insert.formatted(500, 502));
            TestDatabase.execute(
                    settings, "UPDATE events SET data = data || '{\"x\": 1}' WHERE position = 9");
            Command compare = shell(CodeBlock.of(page, "sh compare")).with(variables);
            assertThat(output(compare)).contains("(4 rows)");

            TestDatabase.execute(settings, "UPDATE events SET data = data - 'x'");
            output(shell(CodeBlock.of(page, "sh copy")).with(variables));
            assertThat(output(compare)).contains("(0 rows)");
            assertThat(cli.lines("read", "--all")).hasSize(503);
        }
    }

    private static Map<String, String> variables(TestDatabase database) {
        return Map.of(
                "PGHOST", "localhost",
                "PGPORT", database.address().replaceFirst(".*:", ""),
                "PGUSER", "postgres",
                "PGDATABASE", "postgres",
                "PGTZ", "Asia/Kolkata");
    }

    /// Copies and compares the tables that a script creates, and returns the events as text.
    ///
    /// @param view the block of the page that selects the columns; empty for the first one
    private List<String> copy(TestDatabase database, String tables, String view)
            throws IOException {
        Path page = PAGES.resolve("postgresql-table.md");
        String query = CodeBlock.of(page, "sql events.sql");
        Files.writeString(
                folder.resolve("events.sql"),
                view.isEmpty()
                        ? query
                        : CodeBlock.of(page, "sql " + view)
                                + query.substring(query.indexOf(';') + 1));
        save(page, "compare.sql");
        output(
                shell("PGCLIENTENCODING=UTF8 psql -Xq -v ON_ERROR_STOP=1")
                        .with(variables(database))
                        .reading(tables));
        output(shell(CodeBlock.of(page, "sh copy")).with(variables(database)));
        assertThat(output(shell(CodeBlock.of(page, "sh compare")).with(variables(database))))
                .contains("(0 rows)");
        return cli.lines("read", "--all").stream()
                .map(event ->
                        Stream.of("stream", "version", "data", "metadata", "tags", "timestamp")
                                .filter(event::has)
                                .map(field -> event.get(field).toString().replace("\"", ""))
                                .collect(Collectors.joining(" ")))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"bytea", "text", "json"})
    void jsonIsCopiedFromAColumnOfAnyType(String type) throws IOException {
        TestEnvironment.assumeInstalled("psql");
        String tables =
                CodeBlock.of(PAGES.resolve("postgresql-table.md"), "sql table")
                                .replace("jsonb", type)
                        + """
                        INSERT INTO events (id, stream, version, type, data, created_at)
                        VALUES (gen_random_uuid(), 'order-7', 1, 'Placed', '{"by":
                        "Zoë"}', '2026-12-01 23:30+00');
                        """;
        try (TestDatabase database = TestDatabase.start(folder.resolve("server"), Map.of())) {
            assertThat(copy(database, tables, ""))
                    .containsExactly("order-7 0 {by:Zoë} {} {} 2026-12-01T23:30:00Z");
        }
    }

    @Test
    void theTableOfMessageDbIsCopied() throws IOException {
        TestEnvironment.assumeInstalled("psql");
        String tables =
                """
                CREATE SCHEMA message_store;
                CREATE TABLE message_store.messages (global_position bigserial, position bigint, time timestamp,
                    stream_name text, type text, data jsonb, metadata jsonb, id uuid DEFAULT gen_random_uuid());
                INSERT INTO message_store.messages (position, time, stream_name, type, data, metadata) VALUES
                    (0, '2026-12-01 23:30', 'account-1', 'Opened', NULL, NULL),
                    (1, '2026-12-01 23:31', 'account-1', 'Deposited', '{"amount": 10}', '{"by": "ann"}'),
                    (0, '2026-12-01 23:32', 'account:command-1', 'Close', '{}', NULL);
                """;
        try (TestDatabase database = TestDatabase.start(folder.resolve("server"), Map.of())) {
            assertThat(copy(database, tables, "message-db"))
                    .containsExactly(
                            "account-1 0 null {} {} 2026-12-01T23:30:00Z",
                            "account-1 1 {amount:10} {by:ann} {} 2026-12-01T23:31:00Z",
                            "account:command-1 0 {} {} {} 2026-12-01T23:32:00Z");
        }
    }

    @Test
    void theTablesOfRailsEventStoreAreCopiedUnlessTheyHaveYaml() throws IOException {
        TestEnvironment.assumeInstalled("psql");
        String tables =
                """
                CREATE TABLE event_store_events (id bigserial, event_id varchar(36) DEFAULT gen_random_uuid(),
                    event_type varchar, metadata bytea, data bytea, created_at timestamp, valid_at timestamp);
                CREATE TABLE event_store_events_in_streams (id bigserial, stream varchar, position integer, event_id varchar(36));
                INSERT INTO event_store_events (event_type, metadata, data, created_at, valid_at) VALUES
                    ('Placed', NULL, '{"total":12}', '2026-12-01 23:30', NULL),
                    ('Pinged', '{"ip":1}', '{}', '2026-12-01 23:31', '2026-11-01 08:00');
                INSERT INTO event_store_events_in_streams (stream, event_id)
                    SELECT unnest(ARRAY['Order$7', 'Customer$1']), event_id FROM event_store_events WHERE id = 1;
                """;
        try (TestDatabase database = TestDatabase.start(folder.resolve("server"), Map.of())) {
            assertThat(copy(database, tables, "rails"))
                    .containsExactly(
                            "Order$7 0 {total:12} {} {linked-to:Customer$1} 2026-12-01T23:30:00Z",
                            "global 0 {} {ip:1} {valid-at:2026-11-01T08:00:00Z} 2026-12-01T23:31:00Z");
            String yaml =
                    "INSERT INTO event_store_events (event_type, data, created_at) VALUES ('Paid', 'total: 12', now());";
            assertThatThrownBy(() -> copy(database, yaml, "rails"))
                    .hasMessageContaining("invalid input syntax for type json");
        }
    }

    @Test
    void duckDbAnswersFromAnExportWithErasuresTrimsTimersAndBinaryData() throws IOException {
        Path duckDb = TestEnvironment.toolOrSkip("duckdb", "duckdb");
        Path page = PAGES.resolve("duckdb.md");
        save(page, "load.sql");
        Path events =
                Files.writeString(
                        folder.resolve("input.jsonl"),
                        """
                        {"stream":"order-1","type":"OrderPlaced","data":{"total":12.5},"timestamp":"2026-12-01T23:59:00Z"}
                        {"stream":"order-1","type":"OrderPaid","data":[1],"tags":{"by":["ann","bob"]}}
                        {"stream":"order-2","type":"OrderPlaced","data":{"total":7,"cut":"\\ud83d \\uDE00","kept":"\\ud83d\\ude00 \\\\ud83d"},"timestamp":"2026-12-01T08:00:00Z"}
                        {"stream":"order-3","type":"OrderPlaced","data":{"total":1},"timestamp":"2026-12-02T00:00:00Z"}
                        {"stream":"order-erased","type":"OrderPlaced","data":{"total":100}}
                        {"stream":"order-trimmed","type":"OrderPlaced","data":{"total":100}}
                        {"stream":"photo-1","type":"Taken","dataBase64":"/wA=","contentType":"image/png"}
                        {"stream":"order-2","type":"$timer","id":"0192f0c4-9aaa-7bbb-8ccc-0123456789ab","data":{"name":"payment","type":"PaymentDue","dueAt":"2080-12-24T18:00:00Z"}}
                        """);
        cli.json("import", events.toString());
        try (RidgelineClient client = RidgelineClient.connect("localhost:" + node.port())) {
            client.erasures().erase(Erase.stream("order-erased"));
            client.trim("order-trimmed").keepLast(0).send();
        }
        Map<String, String> variables =
                Map.of("PATH", duckDb.getParent() + ":" + path(), "TZ", "Asia/Kolkata");

        output(shell(CodeBlock.of(page, "sh load")).with(variables));

        Command query = shell("duckdb -bail -csv -noheader events.duckdb").with(variables);
        assertThat(output(query.reading(CodeBlock.of(page, "sql revenue"))).lines())
                .containsExactly("2026-12-01,19.50", "2026-12-02,1.00");
        assertThat(output(query.reading(CodeBlock.of(page, "sql unpaid"))).lines())
                .containsExactly("order-2", "order-3");
        assertThat(output(query.reading("SELECT count(*), count(data) FROM events;")).lines())
                .containsExactly("5,4");
        assertThat(
                        output(
                                        query.reading(
                                                "SELECT max(data->>'kept') = chr(128512) || ' \\ud83d' FROM events;"))
                                .lines())
                .containsExactly("true");
    }

    private void save(Path page, String file) throws IOException {
        Files.writeString(folder.resolve(file), CodeBlock.of(page, "sql " + file) + "\n");
    }

    private Command shell(String commands) {
        return Command.fromManual(folder, commands)
                .with("PATH", path())
                .with("RIDGELINE_SERVER", "localhost:" + node.port());
    }

    private static String path() {
        return TestEnvironment.root() + ":" + System.getenv("PATH");
    }

    private static String output(Command command) {
        Outcome outcome = command.run(Duration.ofMinutes(3));
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.out();
    }
}

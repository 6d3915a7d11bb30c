package io.ridgeline.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// Runs the recipes for PostgreSQL and DuckDB as they are written.
@Tag("ci")
class RecipesIT {
    private static final Path PAGES = TestEnvironment.root().resolve("docs/migrating");

    private Path folder;
    private Node node;
    private Cli cli;

    @BeforeEach
    void start(TestInfo test) {
        folder =
                TestEnvironment.folder(
                        RecipesIT.class, test.getTestMethod().orElseThrow().getName());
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
            Map<String, String> variables =
                    Map.of(
                            "PGHOST", "localhost",
                            "PGPORT", database.address().replaceFirst(".*:", ""),
                            "PGUSER", "postgres",
                            "PGDATABASE", "postgres",
                            "PGTZ", "Asia/Kolkata");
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
                        {"stream":"order-2","type":"OrderPlaced","data":{"total":7},"timestamp":"2026-12-01T08:00:00Z"}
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

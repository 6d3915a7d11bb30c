package io.ridgeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Table;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TerminalTextTest {
    private static final Set<String> TERMINALS = Set.of("out", "err");

    private final FakeServer server = new FakeServer(new InMemoryEventStore(), "n1");

    @AfterEach
    void close() {
        server.close();
    }

    private CommandRun run(String input, Set<String> terminals, String... arguments) {
        return CommandRun.of(server.address(), input, terminals, arguments);
    }

    @Test
    void eventsCannotControlATerminalAndAreExportedExactly() {
        run(
                "",
                Set.of(),
                "append",
                "a\u202eb",
                "--type",
                "T",
                "--tag",
                "k=\u2066",
                "--data",
                "[\"\u009b2J\"]");

        for (CommandRun shown :
                List.of(
                        run("", TERMINALS, "read", "--all"),
                        run("", Set.of(), "read", "--all"),
                        run("", TERMINALS, "read", "--all", "--json"))) {
            assertThat(shown.out())
                    .contains("a\\u202eb", "\\u2066", "\"\\u009b2J\"")
                    .doesNotContain("\u202e", "\u2066", "\u009b");
        }
        assertThat(run("", Set.of(), "read", "--all", "--json").out())
                .contains("\"data\":[\"\u009b2J\"]");
    }

    @Test
    void errorsCannotControlATerminal() {
        assertThat(run("{\"\\u001b[31m\\u001b]0;x\\r\":1}", TERMINALS, "import").err())
                .contains("unknown field '\\u001b[31m\\u001b]0;x\\u000d'");
    }

    @Test
    void aCellStaysOnItsLine() {
        Table table = new Table("name");
        table.row("a\nb\u001b[1m");
        assertThat(table.lines(Style.PLAIN)).containsExactly("name", "a\\u000ab\\u001b[1m");
    }
}

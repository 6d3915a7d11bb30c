package io.ridgeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.server.ServerCommand;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/// Every command that cannot be undone has a dry run, and asks (decision 98). A new command fails
/// here until it is in one of the lists.
class IrreversibleCommandsTest {
    /// They delete or hide data, end tokens, or close the way back.
    private static final List<String> IRREVERSIBLE =
            List.of(
                    "backup prune",
                    "backup scrub",
                    "bench",
                    "erase",
                    "event skip",
                    "group delete",
                    "group reset",
                    "group skip",
                    "partition quorum",
                    "partition rejoin",
                    "projection retire",
                    "retention remove",
                    "retention set",
                    "storage repair",
                    "timer cancel",
                    "timer fire",
                    "trim",
                    "upgrade finish",
                    "user remove",
                    "user rotate");

    /// Its question is the token that only its dry run prints.
    private static final String RECOVER = "partition recover";

    /// They change nothing, apart from the files that they are told to write.
    private static final List<String> READING =
            List.of(
                    "audit",
                    "backup list",
                    "backup verify",
                    "completion",
                    "config show",
                    "diagnostics",
                    "export",
                    "get",
                    "group await",
                    "group list",
                    "group parked",
                    "group show",
                    "health",
                    "identity show",
                    "layout",
                    "partition list",
                    "partition verify",
                    "process list",
                    "process show",
                    "projection await-erasures",
                    "projection list",
                    "providers",
                    "read",
                    "retention list",
                    "schema check",
                    "schema list",
                    "schema show",
                    "status",
                    "storage verify",
                    "streams",
                    "subscribe",
                    "subscribers",
                    "timer list",
                    "transaction check",
                    "transaction list",
                    "upgrade status",
                    "user list");

    /// They only add what their arguments name, and take nothing away.
    private static final List<String> ADDING =
            List.of(
                    "append",
                    "backup create",
                    "cluster add",
                    "cluster init",
                    "cluster renew",
                    "dev",
                    "dev restart",
                    "group create",
                    "identity create",
                    "import",
                    "restore",
                    "schema register",
                    "start",
                    "timer set",
                    "user add");

    /// Another command brings the previous state back, or the cluster does so by itself.
    private static final List<String> REVERSIBLE =
            List.of(
                    "balance",
                    "group claim",
                    "group consume",
                    "group forward",
                    "group grant",
                    "group pause",
                    "group revoke",
                    "node add",
                    "node remove",
                    "node replace",
                    "partition drain",
                    "partition merge",
                    "partition move",
                    "partition rebuild",
                    "partition return",
                    "partition split",
                    "partition sync",
                    "partition transfer",
                    "schema compatibility");

    /// They end a pause, and let the cluster continue its earlier work.
    private static final List<String> RESUMING =
            List.of(
                    "group resume",
                    "group retry",
                    "process retry",
                    "retention resume",
                    "schema resume",
                    "timer resume");

    private final SortedMap<String, CommandSpec> commands = new TreeMap<>();

    IrreversibleCommandsTest() {
        CommandSpec root =
                Ridgeline.commandLine(
                                new Terminal(
                                        InputStream.nullInputStream(),
                                        OutputStream.nullOutputStream(),
                                        OutputStream.nullOutputStream(),
                                        new HashMap<>(),
                                        Set.of()))
                        .getCommandSpec();
        collect(root);
    }

    private void collect(CommandSpec command) {
        if (command.subcommands().isEmpty() || command.userObject() instanceof ServerCommand) {
            commands.put(command.qualifiedName().substring("ridgeline ".length()), command);
        }
        command.subcommands().values().forEach(each -> collect(each.getCommandSpec()));
    }

    @Test
    void everyCommandIsInOneList() {
        assertThat(
                        Stream.of(
                                        IRREVERSIBLE,
                                        List.of(RECOVER),
                                        READING,
                                        ADDING,
                                        REVERSIBLE,
                                        RESUMING)
                                .flatMap(List::stream))
                .containsExactlyInAnyOrderElementsOf(commands.keySet());
    }

    @Test
    void thoseThatCannotBeUndoneHaveADryRunAndAQuestion() {
        assertThat(IRREVERSIBLE)
                .allSatisfy(words ->
                        assertThat(options(words)).as(words).contains("--dry-run", "--yes"));
        assertThat(options(RECOVER)).contains("--dry-run", "--accept-loss");
    }

    private Set<String> options(String words) {
        assertThat(commands).containsKey(words);
        return commands.getOrDefault(words, CommandSpec.create()).optionsMap().keySet();
    }
}

package io.ridgeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.server.ServerTree;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// One tree has the commands of both programs.
class CommandTreeTest {
    private final CommandLine root =
            Ridgeline.commandLine(
                    new Terminal(
                            InputStream.nullInputStream(),
                            OutputStream.nullOutputStream(),
                            OutputStream.nullOutputStream(),
                            Map.of(),
                            Set.of()));

    private static CommandRun run(String... arguments) {
        return CommandRun.of("", "", Set.of(), arguments);
    }

    @Test
    void theHelpListsEveryCommandOnceBelowATask() {
        String help = run("--help").out();

        assertThat(help)
                .containsSubsequence(
                        "\nSet up and run nodes:\n  start ", "\nWrite and read events:\n  append ");
        assertThat(root.getSubcommands().keySet())
                .allSatisfy(name -> assertThat(help).containsOnlyOnce("\n  " + name + " "));
    }

    @Test
    void itHasEveryCommandAndOptionOfTheServer() {
        assertContains(root, ServerTree.parser());
    }

    private static void assertContains(CommandLine whole, CommandLine server) {
        assertThat(options(whole)).as(server.getCommandName()).containsAll(options(server));
        assertThat(whole.getSubcommands().keySet()).containsAll(server.getSubcommands().keySet());
        server.getSubcommands()
                .forEach((name, each) ->
                        assertContains(
                                Objects.requireNonNull(whole.getSubcommands().get(name)), each));
    }

    private static List<String> options(CommandLine command) {
        return command.getCommandSpec().options().stream().map(OptionSpec::longestName).toList();
    }

    @Test
    void aMisspeltCommandOfTheServerGetsASuggestion() {
        assertThat(run("stroage").err()).contains("Did you mean").contains("storage");
    }

    @Test
    void theCliExplainsTheCommandsOfTheServerAndDoesNotRunThem() {
        assertThat(run("storage", "repair", "--help").out()).contains("--restored-copy", "--data");

        CommandRun refused = run("start");
        assertThat(refused.exit()).isEqualTo(2);
        assertThat(refused.err()).contains("the server runs this command");
    }
}

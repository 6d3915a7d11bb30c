package io.ridgeline.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

class ServerTreeTest {
    private static final String REFLECTION =
            "/META-INF/native-image/io.ridgeline/ridgeline-server-commands/reflect-config.json";

    private static <T> T parse(Class<T> type, String line) {
        return type.cast(ServerTree.parse(line.split(" ", -1)).orElseThrow());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    config show --data d           | false | --data d
                    --json config show --data=a=b  | true  | --data a=b
                    config show --node show        | false | --node show
                    start --data --json            | false | --data --json
                    start --node= --json --json    | true  | '--node '
                    start --data @d -Da=${b}="c"   | false | --data @d,-D a=${b}="c"
                    start --port 1 -Dp=2 --port 3  | false | --port 1,-D p=2,--port 3
                    """)
    void optionsHaveAnyValueAndKeepTheirOrder(String line, boolean json, String settings) {
        ConfiguredCommand command = parse(ConfiguredCommand.class, line);

        assertThat(command.common.json).isEqualTo(json);
        assertThat(command.config.settings.stream().map(it -> it.option() + " " + it.value()))
                .containsExactly(settings.split(",", -1));
    }

    @Test
    void valuesMayLookLikeOptionsOrCommands() {
        assertThat(parse(StorageSyntax.Repair.class, "storage repair --partitions -1").partitions)
                .containsExactly("-1");
        assertThat(parse(UserSyntax.Add.class, "user add --role admin add").name).isEqualTo("add");
        assertThat(parse(ClusterSyntax.Init.class, "cluster init -folder").folder)
                .isEqualTo(new File("-folder"));
        assertThat(parse(DevSyntax.class, "dev --data restart").data)
                .isEqualTo(new File("restart"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"dev --data d --json restart n2", "dev restart n2 --data d --json"})
    void restartSharesTheOptionsOfDev(String line) {
        DevSyntax.Restart restart = parse(DevSyntax.Restart.class, line);

        assertThat(restart.dev.data).isEqualTo(new File("d"));
        assertThat(restart.node).isEqualTo("n2");
        assertThat(restart.common.json).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "config show"})
    void plainArgumentsWithAnyOptionAreRecognizedAsTheParserReadsThem(String name) {
        List<String> words = new ArrayList<>(List.of(name.split(" ", -1)));
        CommandLine command = new CommandLine(parse(ServerCommand.class, name));
        for (OptionSpec option : command.getCommandSpec().options()) {
            String word = option.longestName();
            if (word.equals("-D")) {
                words.add("-Da=${b}=\"c\"");
            } else if (option.arity().max() > 0) {
                words.addAll(List.of(word, "--json", word, "@value" + word));
            } else if (!option.usageHelp()) {
                words.add(word);
            }
        }
        String[] arguments = words.toArray(String[]::new);

        assertThat(PlainArguments.recognize(arguments).orElseThrow())
                .usingRecursiveComparison()
                .withStrictTypeChecking()
                .isEqualTo(ServerTree.parse(arguments).orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"start -h", "start --help x", "start --data", "start --data=d", "config"})
    void otherArgumentsAreLeftToTheParser(String line) {
        assertThat(PlainArguments.recognize(line.split(" ", -1))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"start --data --help", "dev --data -h", "config show --port -h"})
    void helpInThePlaceOfAValueRunsNothing(String line) {
        String[] arguments = line.split(" ", -1);

        assertThat(PlainArguments.recognize(arguments)).isEmpty();
        assertThat(ServerTree.parse(arguments)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    start --unknown             | Unknown option: '--unknown'
                    cluster init --unknown      | Unknown option: '--unknown'
                    start --data                | --data
                    start now                   | 'now'
                    start --partitions all      | '--partitions'
                    cluster renew f --cores 16  | '--cores'
                    storage                     | one of: verify, repair
                    user add                    | NAME
                    """)
    void errorsNameTheArgument(String line, String message) {
        assertThatThrownBy(() -> parse(ServerCommand.class, line))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining(message);
    }

    @Test
    void nativeExecutablesMayInspectAllClassesOfTheTree() throws IOException {
        Set<String> inspected = new TreeSet<>();
        addClasses(ServerTree.parser().getCommandSpec(), inspected);

        try (InputStream file = ServerTreeTest.class.getResourceAsStream(REFLECTION)) {
            String registered = new String(Objects.requireNonNull(file).readAllBytes(), UTF_8);
            assertThat(
                            Pattern.compile("\"name\": \"(.*?)\"")
                                    .matcher(registered)
                                    .results()
                                    .map(match -> match.group(1)))
                    .containsExactlyInAnyOrderElementsOf(inspected);
        }
    }

    private static void addClasses(CommandSpec command, Set<String> names) {
        Class<?> type = command.userObject().getClass();
        for (; type != null; type = type.getSuperclass()) {
            names.add(type.getName());
        }
        command.mixins().values().forEach(mixin -> addClasses(mixin, names));
        command.subcommands().values().forEach(each -> addClasses(each.getCommandSpec(), names));
    }
}

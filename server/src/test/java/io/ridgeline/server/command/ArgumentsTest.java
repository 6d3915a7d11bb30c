package io.ridgeline.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.syntax.ServerCommand;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.ParameterException;

@NullMarked
class ArgumentsTest {
    private static Arguments parse(String line) {
        return Arguments.parse(line.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    config show --data d/          | CONFIG_SHOW    | [--data=d/]
                    --json config --data=a=b show  | CONFIG_SHOW    | [--json=true, --data=a=b]
                    config --node show show        | CONFIG_SHOW    | [--node=show]
                    start --data --json            | START          | [--data=--json]
                    start --data= --json --json    | START          | [--data=, --json=true, --json=true]
                    start --data @d -Da=${b}="c"   | START          | [--data=@d, -D=a=${b}="c"]
                    storage repair --partitions -1 | STORAGE_REPAIR | [--partitions=-1]
                    user --role admin add add      | USER_ADD       | [--role=admin, =add]
                    cluster init -folder           | CLUSTER_INIT   | [=-folder]
                    dev --data restart             | DEV            | [--data=restart]
                    dev --data d restart n2        | DEV_RESTART    | [--data=d, =n2]
                    """)
    void optionsMayStandAnywhereAndHaveAnyValue(String line, ServerCommand command, String given) {
        assertThat(parse(line).command()).isEqualTo(command);
        assertThat(parse(line).given()).hasToString(given);
        assertThat(parse(line))
                .as("with and without picocli")
                .isEqualTo(Arguments.parseAny(line.split(" ", -1)));
    }

    @Test
    void theLastValueOfAKeyCounts() {
        assertThat(
                        parse(
                                        "start --port 1 -Dridgeline.port=2 -Dridgeline.node=a --node b --node c")
                                .properties("--port", "--node"))
                .isEqualTo(Map.of("ridgeline.port", "2", "ridgeline.node", "c"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    start --unknown        | Unknown option: '--unknown'
                    cluster init --unknown | Unknown option: '--unknown'
                    start --data           | --data
                    start now              | 'now'
                    storage                | one of: verify, repair
                    user add               | NAME
                    """)
    void errorsNameTheArgument(String line, String message) {
        assertThatThrownBy(() -> parse(line))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining(message);
    }
}

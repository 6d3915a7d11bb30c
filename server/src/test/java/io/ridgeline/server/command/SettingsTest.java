package io.ridgeline.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.cli.server.ServerTree;
import io.ridgeline.cli.server.StartSyntax;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class SettingsTest {
    private static Map<String, String> properties(String options) {
        StartSyntax start =
                (StartSyntax) ServerTree.parse(("start " + options).split(" ", -1)).orElseThrow();
        return Settings.properties(start.config.settings);
    }

    @Test
    void theLastValueOfAKeyCounts() {
        assertThat(properties("--port 1 -Dridgeline.port=2 -Dridgeline.node=a --node b --node c"))
                .isEqualTo(Map.of("ridgeline.port", "2", "ridgeline.node", "c"));
    }

    @ParameterizedTest
    @CsvSource({
        "--port x, --port x: expected a number",
        "--management-port -1, --management-port -1: expected a number",
        "-Dkey, -Dkey: expected -Dkey=value"
    })
    void malformedValuesAreWrongUsage(String options, String message) {
        assertThatThrownBy(() -> properties(options))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }
}

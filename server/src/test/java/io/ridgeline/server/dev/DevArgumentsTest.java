package io.ridgeline.server.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.cli.server.DevSyntax;
import io.ridgeline.cli.server.ServerCommand;
import io.ridgeline.cli.server.ServerTree;
import io.ridgeline.server.command.UsageException;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

@NullMarked
class DevArgumentsTest {
    private static DevArguments parse(String arguments) {
        DevSyntax line = (DevSyntax) command("dev " + arguments);
        return DevArguments.of(line, line.common.json);
    }

    private static ServerCommand command(String line) {
        return ServerTree.parse(line.split(" ")).orElseThrow();
    }

    @Test
    void nodesAndPortsAreOptional() {
        DevArguments line = parse("");

        assertThat(line.data()).isEqualTo(Path.of("cluster"));
        assertThat(line.nodes()).isEmpty();
        assertThat(line.basePort()).isEmpty();
    }

    @Test
    void optionsAreAcceptedWithAndWithoutEqualsSign() {
        DevArguments line = parse("--nodes=5 --base-port 7000 --json -Dridgeline.x=y");

        assertThat(line.nodes()).isEqualTo(OptionalInt.of(5));
        assertThat(line.basePort()).isEqualTo(OptionalInt.of(7000));
        assertThat(line.json()).isTrue();
        assertThat(line.settings()).containsExactly(Map.entry("ridgeline.x", "y"));
    }

    @Test
    void restartTakesTheNameOfANode() {
        assertThat(((DevSyntax.Restart) command("dev restart n2 --data d")).node).isEqualTo("n2");
        assertThat(((DevSyntax.Restart) command("dev restart")).node).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--nodes 0", "--nodes 8", "--nodes three", "--base-port -1", "-D=x"})
    void invalidValuesAreRefused(String arguments) {
        assertThatThrownBy(() -> parse(arguments)).isExactlyInstanceOf(UsageException.class);
    }

    @Test
    void optionWithoutItsValueIsRefused() {
        assertThatThrownBy(() -> parse("--nodes"))
                .isExactlyInstanceOf(MissingParameterException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--what 1", "stop", "restart n1 n2"})
    void unknownArgumentsAreRefused(String arguments) {
        assertThatThrownBy(() -> parse(arguments))
                .isExactlyInstanceOf(UnmatchedArgumentException.class);
    }
}

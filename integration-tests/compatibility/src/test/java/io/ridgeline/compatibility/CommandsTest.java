package io.ridgeline.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

class CommandsTest {
    private static CommandSpec read(UnaryOperator<OptionSpec.Builder> change) {
        OptionSpec.Builder option =
                OptionSpec.builder("-n", "--limit")
                        .type(int.class)
                        .defaultValue("1")
                        .completionCandidates(List.of("1", "2"));
        return CommandSpec.create().aliases("cat").addOption(change.apply(option).build());
    }

    private static Description describe(CommandSpec read) {
        return new CliCommands(CommandSpec.create().name("r").addSubcommand("read", read))
                .description();
    }

    private static List<String> breaks(CommandSpec changed) {
        return describe(changed).breaksSince(describe(read(option -> option)));
    }

    @Test
    void namesAndAliasesMustStay() {
        assertThat(breaks(read(option -> option.names("--limit"))))
                .contains("lost: r read -n : is an option of arity 1");
        assertThat(breaks(read(option -> option).aliases("show")))
                .contains("lost: r cat : is a command");
    }

    @Test
    void arityDefaultsAndValuesMustStay() {
        assertThat(breaks(read(option -> option.arity("0..1"))))
                .contains("lost: r read --limit : is an option of arity 1");
        assertThat(breaks(read(option -> option.defaultValue("2"))))
                .contains("lost: r read --limit : defaults to 1");
        assertThat(breaks(read(option -> option.completionCandidates(List.of("1")))))
                .contains("lost: r read --limit : accepts 2");
    }

    @Test
    void nothingMayBecomeRequired() {
        OptionSpec required = OptionSpec.builder("--to").type(String.class).required(true).build();
        assertThat(breaks(read(option -> option).addOption(required)))
                .contains("new restriction: r read ! requires --to");
        PositionalParamSpec file = PositionalParamSpec.builder().index("0").arity("1").build();
        assertThat(breaks(read(option -> option).addPositional(file)))
                .contains("new restriction: r read ! requires argument 1");
    }

    @Test
    void optionalAdditionsAndWiderTypesPass() {
        assertThat(
                        breaks(
                                read(option -> option.type(long.class))
                                        .addOption(OptionSpec.builder("--all").build())))
                .isEmpty();
    }
}

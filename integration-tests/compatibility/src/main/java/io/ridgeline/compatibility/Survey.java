package io.ridgeline.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The descriptions of all [Surface]s of a checkout, whose CLI is on the class path.
final class Survey {
    private final Map<Surface, Description> descriptions = new EnumMap<>(Surface.class);
    private final CliCommands cli;
    private final SortedSet<String> serverNames = new TreeSet<>();
    private final SortedSet<String> cliNames = new TreeSet<>();
    private final SortedMap<String, String> defaults;
    private final Transcript transcript;

    /// Describes a checkout, for which it runs a cluster.
    Survey(Checkout checkout)
            throws IOException, InterruptedException, ReflectiveOperationException {
        Stream.of(Surface.values()).forEach(each -> descriptions.put(each, new Description()));
        description(Surface.PROTOS).addAll(Protos.of(checkout).description());
        cli = CliCommands.load();
        cli.leaves().forEach(command -> cliNames.add(CliCommands.words(command)));
        description(Surface.COMMANDS).addAll(cli.description());

        try (Programs programs = new Programs(checkout)) {
            cli.serverCommands().forEach(each -> serverNames.add(CliCommands.words(each)));
            // Both programs run it.
            serverNames.add("user add");

            defaults = ConfigurationKeys.defaults(programs);
            Description keys = description(Surface.CONFIGURATION);
            keys.addAll(ConfigurationKeys.describeNode(defaults));
            keys.addAll(ConfigurationKeys.describeAdapters(checkout));

            transcript = new Transcript(programs, cliNames, serverNames);
            Scenario scenario = new Scenario(checkout, programs, transcript);
            scenario.run();
            description(Surface.COMMANDS).addAll(transcript.exitCodes());
            description(Surface.JSON_OUTPUT).addAll(transcript.output());
            description(Surface.METRICS).addAll(scenario.metrics());
            description(Surface.HTTP_ROUTES).addAll(scenario.routes());
        }
        for (Path file : checkout.sources("plugins")) {
            Metrics.describePlugin(
                    checkout.root().relativize(file).subpath(0, 2).toString(),
                    Files.readString(file),
                    description(Surface.METRICS));
        }
    }

    Description description(Surface surface) {
        return Objects.requireNonNull(descriptions.get(surface));
    }

    CliCommands cli() {
        return cli;
    }

    /// {@return the keys of a node with their defaults}
    SortedMap<String, String> defaults() {
        return defaults;
    }

    List<String> failedSteps() {
        return transcript.failures();
    }

    /// {@return the commands for which no step of the scenario has printed JSON}
    List<String> commandsWithoutOutput() {
        return Stream.concat(cliNames.stream(), serverNames.stream())
                .filter(command -> !transcript.commandsWithOutput().contains(command))
                .toList();
    }

    /// {@return the options of the server that no step of the scenario has used} Commands share an
    /// option if it has the same help.
    List<String> untriedServerOptions() {
        SortedSet<String> all = new TreeSet<>();
        SortedSet<String> tried = new TreeSet<>();
        for (CommandSpec command : cli.serverCommands()) {
            List<String> used = transcript.usedWords(CliCommands.words(command));
            for (OptionSpec option : command.options()) {
                String label = option.longestName() + ": " + String.join(" ", option.description());
                all.add(label);
                if (option.usageHelp() || used.contains(option.longestName())) {
                    tried.add(label);
                }
            }
        }
        return all.stream().filter(option -> !tried.contains(option)).toList();
    }
}

package io.ridgeline.it.fronts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Keeps copies of the shared definitions out of the sources. Each idiom may appear only in its
/// home, and in the classes that are named with a reason.
class SingleDefinitionsTest {
    private static final List<String> MODULES =
            List.of(
                    "spi",
                    "engine",
                    "api",
                    "runtime",
                    "fronts",
                    "server",
                    "clients/java",
                    "clients/admin",
                    "cli");

    private static final Map<String, Set<String>> HOMES =
            Map.of(
                    "startsWith\\(\"\\$\"\\)|== '\\$'", Set.of("SystemNames"),
                    "\"\\$\\$\"", Set.of("MetadataStreams", "ReservedNames"),
                    "\"\\$skipped\"", Set.of("HiddenEvents", "ReservedNames"),
                    "endsWith\\(\"\\*\"\\)", Set.of("Prefixes"),
                    "XDigit|\\{8\\}\\(", Set.of("Ids"),
                    // Times have their home in Timestamps, which has its own pattern.
                    "Instant\\.parse\\(", Set.of(),
                    // A rejoin must not wait for errors that only it can end.
                    "Set<ErrorCode>[^;]*CIRCUIT_OPEN", Set.of("UndoneErasures"));

    @Test
    void eachIdiomAppearsOnlyAtHome() throws IOException {
        Map<String, Set<String>> found = new TreeMap<>();
        List<Pattern> idioms = HOMES.keySet().stream().map(Pattern::compile).toList();
        HOMES.keySet().forEach(idiom -> found.put(idiom, new TreeSet<>()));
        for (Path file : mainSources()) {
            String source = Files.readString(file);
            for (Pattern idiom : idioms) {
                if (idiom.matcher(source).find()) {
                    found.computeIfAbsent(idiom.pattern(), _ -> new TreeSet<>())
                            .add(file.getFileName().toString().replace(".java", ""));
                }
            }
        }

        assertThat(found).containsExactlyInAnyOrderEntriesOf(HOMES);
    }

    private static List<Path> mainSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(TestEnvironment.root().resolve(module))) {
                files.filter(file -> file.toString().matches(".*/src/main/java/.*\\.java"))
                        .filter(file ->
                                !file.toString().matches(".*/(spi/tck|engine/simulation)/.*"))
                        .forEach(sources::add);
            }
        }
        return sources;
    }
}

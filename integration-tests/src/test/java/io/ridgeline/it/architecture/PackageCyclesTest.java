package io.ridgeline.it.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Packages are layers, in every module. The test reads the sources, so it also covers modules that
/// are built later, and constants that the compiler inlines.
class PackageCyclesTest {
    /// Released public types force these, so they stay.
    private static final Set<Set<String>> FORCED =
            Set.of(
                    // The implementation returns the types of the API that calls it.
                    Set.of("io.ridgeline.client", "io.ridgeline.client.internal"),
                    // A transport needs the topology, and a topology the credentials of the
                    // transport.
                    Set.of("io.ridgeline.spi.topology", "io.ridgeline.spi.transport"));

    private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");
    private static final Pattern COMMENT = Pattern.compile("(?m)^ *//.*");
    private static final Pattern IMPORT =
            Pattern.compile("(?m)^import (?:static )?[\\w.]+\\.(\\w+);");
    private static final Pattern WORD = Pattern.compile("\\w+");
    private static final Pattern TYPE =
            Pattern.compile("(?<![\\w.\"])([a-z]\\w*(?:\\.[a-z]\\w*)+)\\.[A-Z]");

    @Test
    void onlyPublicTypesForceCycles() throws IOException {
        SortedMap<String, Set<String>> uses = new TreeMap<>();
        for (Path file : mainSources()) {
            String source = COMMENT.matcher(Files.readString(file)).replaceAll("");
            PACKAGE.matcher(source)
                    .results()
                    .forEach(own ->
                            uses.computeIfAbsent(own.group(1), _ -> new TreeSet<>())
                                    .addAll(usedPackages(source)));
        }

        assertThat(uses)
                .containsKeys(
                        "io.ridgeline.engine.log", "io.ridgeline.admin", "io.ridgeline.axon4");
        assertThat(cycles(uses)).containsExactlyInAnyOrderElementsOf(FORCED);
    }

    /// Other modules use `ClientHooks` and `ClusterCalls`, and share forms through `api`.
    @Test
    void noOtherModuleUsesTheInternalsOfTheClient() throws IOException {
        Path client = TestEnvironment.root().resolve("clients/java");
        List<Path> users = new ArrayList<>();
        for (Path file : mainSources()) {
            if (usedPackages(Files.readString(file)).contains("io.ridgeline.client.internal")) {
                users.add(file);
            }
        }

        assertThat(users).isNotEmpty().allMatch(file -> file.startsWith(client));
    }

    /// An import that only a comment needs is no dependency.
    private static List<String> usedPackages(String source) {
        String code = IMPORT.matcher(source).replaceAll("");
        Set<String> words =
                WORD.matcher(code).results().map(MatchResult::group).collect(Collectors.toSet());
        String imports =
                IMPORT.matcher(source)
                        .results()
                        .filter(line -> words.contains(line.group(1)))
                        .map(MatchResult::group)
                        .collect(Collectors.joining("\n"));
        return TYPE.matcher(imports + code).results().map(type -> type.group(1)).toList();
    }

    /// {@return the groups of packages that all depend on each other}
    private static Set<Set<String>> cycles(Map<String, Set<String>> uses) {
        return uses.keySet().stream()
                .map(user ->
                        reach(user, uses, new TreeSet<>()).stream()
                                .filter(used -> reach(used, uses, new TreeSet<>()).contains(user))
                                .collect(Collectors.toSet()))
                .filter(group -> group.size() > 1)
                .collect(Collectors.toSet());
    }

    private static Set<String> reach(String from, Map<String, Set<String>> uses, Set<String> seen) {
        if (uses.containsKey(from) && seen.add(from)) {
            uses.getOrDefault(from, Set.of()).forEach(used -> reach(used, uses, seen));
        }
        return seen;
    }

    private static List<Path> mainSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        Files.walkFileTree(
                TestEnvironment.root(),
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path folder, BasicFileAttributes attributes) {
                        return Set.of("target", "test", "node_modules", ".git")
                                        .contains(folder.getFileName().toString())
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (file.toString().endsWith(".java")) {
                            sources.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
        return sources;
    }
}

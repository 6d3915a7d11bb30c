package io.ridgeline.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The files, tests and classes that the documentation mentions exist.
class DocsTest {
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]+)(#[^)]*)?\\)");
    private static final Pattern WITNESS =
            Pattern.compile("`([A-Z][A-Za-z0-9]*(?:IT|Test|Contract|Properties|Simulation))`");

    private static final Pattern CLASS = Pattern.compile("`([A-Z][a-z]+[A-Za-z0-9]*)`");
    private static final Pattern TYPE =
            Pattern.compile("\\b(?:class|record|interface|enum) ([A-Z]\\w*)");

    @Test
    void linkedFilesExist() throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path page : pages()) {
            Matcher links = LINK.matcher(Files.readString(page));
            while (links.find()) {
                String target = links.group(1);
                if (!target.contains("://")
                        && !Files.exists(page.resolveSibling(target).normalize())) {
                    dead.add(TestEnvironment.root().relativize(page) + " -> " + target);
                }
            }
        }
        assertThat(dead).isEmpty();
    }

    @Test
    void everyErrorCodeIsDescribed() throws IOException {
        String page = Files.readString(TestEnvironment.root().resolve("docs/api.md"));

        Set<ErrorCode> codes = EnumSet.allOf(ErrorCode.class);
        codes.removeAll(Set.of(ErrorCode.ERROR_CODE_UNSPECIFIED, ErrorCode.UNRECOGNIZED));
        assertThat(codes).allSatisfy(code -> assertThat(page).contains("\n| `" + code + "` |"));
    }

    @Test
    void mentionedTestsExist() throws IOException {
        Set<String> classes;
        try (Stream<Path> files = Files.walk(TestEnvironment.root())) {
            classes =
                    files.map(file -> file.getFileName().toString())
                            .filter(name -> name.endsWith(".java"))
                            .map(name -> name.substring(0, name.length() - ".java".length()))
                            .collect(Collectors.toSet());
        }
        List<String> missing = new ArrayList<>();
        for (Path page : pages()) {
            Matcher names = WITNESS.matcher(Files.readString(page));
            while (names.find()) {
                if (!classes.contains(names.group(1))) {
                    missing.add(TestEnvironment.root().relativize(page) + ": " + names.group(1));
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    /// Newcomers search for these names.
    @Test
    void mentionedClassesExist() throws IOException {
        Set<String> types = new HashSet<>();
        try (Stream<Path> files = Files.walk(TestEnvironment.root())) {
            for (Path file : files.filter(DocsTest::isSource).toList()) {
                TYPE.matcher(Files.readString(file))
                        .results()
                        .forEach(match -> types.add(match.group(1)));
            }
        }
        List<String> missing = new ArrayList<>();
        for (String page : List.of("architecture.md", "protocol.md")) {
            CLASS.matcher(Files.readString(TestEnvironment.root().resolve("docs").resolve(page)))
                    .results()
                    .map(match -> match.group(1))
                    .filter(name -> !types.contains(name))
                    .forEach(name -> missing.add(page + ": " + name));
        }
        assertThat(missing).isEmpty();
    }

    private static boolean isSource(Path file) {
        return file.toString().endsWith(".java") && file.toString().contains("/src/");
    }

    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>();
        for (Path folder :
                List.of(
                        TestEnvironment.root(),
                        TestEnvironment.root().resolve("docs"),
                        TestEnvironment.root().resolve("docs/decisions"))) {
            try (Stream<Path> files = Files.list(folder)) {
                files.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
            }
        }
        assertThat(pages).isNotEmpty();
        return pages;
    }
}

package io.ridgeline.it.docs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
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
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The files, headings, tests and classes that the documentation mentions exist, and so do the
/// pages that the sources mention.
class DocsTest {
    private static final Path ROOT = TestEnvironment.root();
    private static final Path ARCHIVE_README = ROOT.resolve("dist/src/main/release/README.md");

    /// Folders that builds, nodes and tools create, and the record of the last release. Those that
    /// begin with a slash are at the root.
    private static final Set<String> IGNORED =
            Set.of(
                    "target",
                    "node_modules",
                    "/.git",
                    "/.idea",
                    "/data",
                    "/cluster",
                    "/providers",
                    "/integration-tests/compatibility/programs");

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern INDEX_ITEM = Pattern.compile("(?m)^- \\[.+?\\]\\(([^)]+)\\)");
    private static final Pattern PAGE =
            Pattern.compile("(?<![\\w-]/|\\w)(docs/[\\w/-]+\\.md(?:#[\\w-]+)?)");
    private static final Pattern SECTION = Pattern.compile("\"([^\"]+)\" in (docs/[\\w/-]+\\.md)");
    private static final Pattern WITNESS =
            Pattern.compile(
                    "`(?![A-Z]+`)([A-Z][A-Za-z0-9]*(?:IT|Test|Contract|Properties|Simulation))`");

    private static final Pattern CLASS = Pattern.compile("`([A-Z][a-z]+[A-Za-z0-9]*)`");
    private static final Pattern TYPE =
            Pattern.compile("\\b(?:class|record|interface|enum) ([A-Z]\\w*)");

    private static final List<Path> FILES = new ArrayList<>();

    @BeforeAll
    static void findFiles() throws IOException {
        collect(ROOT);
    }

    @Test
    void linkedFilesAndHeadingsExist() throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path page : files(".md")) {
            // The archive has this page at its root, and another name for the adapters' folder.
            boolean ofArchive = page.equals(ARCHIVE_README);
            Path place = ofArchive ? ROOT.resolve("README.md") : page;
            for (String target : relativeLinks(page)) {
                if (!exists(place, ofArchive ? target.replace("adapters/", "clients/") : target)) {
                    dead.add(ROOT.relativize(page) + " -> " + target);
                }
            }
        }
        assertThat(dead).isEmpty();
    }

    /// Error messages, alert rules and comments name pages by their path from the root.
    @Test
    void mentionedPagesExist() throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path file : FILES) {
            // This charset can decode any file.
            String text = Files.readString(file, ISO_8859_1).replace("\\\"", "\"");
            if (!text.contains("docs/")) {
                continue;
            }
            List<String> targets = new ArrayList<>(find(PAGE, text));
            SECTION.matcher(text)
                    .results()
                    .forEach(match -> targets.add(match.group(2) + "#" + anchor(match.group(1))));
            for (String target : targets) {
                if (!exists(ROOT.resolve("README.md"), target)) {
                    dead.add(ROOT.relativize(file) + " -> " + target);
                }
            }
        }
        assertThat(dead).isEmpty();
    }

    /// Maven's `-pl` takes folders.
    @Test
    void theModulesInCommandsExist() throws IOException {
        Pattern modules = Pattern.compile("mvnw [^\\n`]*-pl '?([\\w/,!-]+)");
        List<String> named = new ArrayList<>();
        for (Path page : files(".md")) {
            find(modules, Files.readString(page))
                    .forEach(list -> named.addAll(List.of(list.replace("!", "").split(",", -1))));
        }

        assertThat(named)
                .contains("server")
                .allSatisfy(module -> assertThat(ROOT.resolve(module + "/pom.xml")).exists());
    }

    /// The index is also the navigation of the site.
    @Test
    void theIndexListsEachPageOnce() throws IOException {
        Path docs = ROOT.resolve("docs");
        List<String> pages =
                files(".md").stream()
                        .filter(page -> page.startsWith(docs) && !docs.equals(page.getParent()))
                        .filter(page -> !page.startsWith(docs.resolve("decisions")))
                        .map(page -> docs.relativize(page).toString())
                        .toList();

        assertThat(find(INDEX_ITEM, Files.readString(docs.resolve("README.md"))))
                .doesNotHaveDuplicates()
                .containsAll(pages);
    }

    @Test
    void everyErrorCodeIsDescribed() throws IOException {
        String page = Files.readString(ROOT.resolve("docs/reference/errors-and-limits.md"));

        Set<ErrorCode> codes = EnumSet.allOf(ErrorCode.class);
        codes.removeAll(Set.of(ErrorCode.ERROR_CODE_UNSPECIFIED, ErrorCode.UNRECOGNIZED));
        assertThat(codes).allSatisfy(code -> assertThat(page).contains("\n| `" + code + "` |"));
        assertThat(io.ridgeline.client.ErrorCode.values())
                .filteredOn(code -> !code.name().equals("UNRECOGNIZED"))
                .allSatisfy(code -> assertThat(page).contains("\n| `" + code + "` |"));
    }

    @Test
    void mentionedTestsExist() throws IOException {
        Set<String> classes =
                files(".java").stream()
                        .map(file -> file.getFileName().toString().replace(".java", ""))
                        .collect(Collectors.toSet());
        assertThat(missing(files(".md"), WITNESS, classes)).isEmpty();
    }

    /// Newcomers search for these names.
    @Test
    void mentionedClassesExist() throws IOException {
        Set<String> types = new HashSet<>();
        for (Path file : files(".java")) {
            types.addAll(find(TYPE, Files.readString(file)));
        }
        List<Path> pages =
                Stream.of("architecture.md", "protocol.md", "rules.md", "requirements.md")
                        .map(ROOT.resolve("docs/internals")::resolve)
                        .toList();
        assertThat(missing(pages, CLASS, types)).isEmpty();
    }

    private static List<String> missing(List<Path> pages, Pattern mention, Set<String> known)
            throws IOException {
        List<String> missing = new ArrayList<>();
        for (Path page : pages) {
            for (String name : find(mention, Files.readString(page))) {
                if (!known.contains(name)) {
                    missing.add(ROOT.relativize(page) + ": " + name);
                }
            }
        }
        return missing;
    }

    /// "n4 is no member" is a Germanism.
    @Test
    void messagesSayIsNotA() throws IOException {
        Pattern wrong =
                Pattern.compile(
                        "(?m)^(?!\\s*//).*(\"[^\"\\n]*(?<![Tt]here )\\b(?:is|are) no (?!longer)\\w+)");
        List<String> found = new ArrayList<>();
        for (Path source : files(".java")) {
            if (source.toString().contains("/src/main/")
                    && !source.startsWith(ROOT.resolve("engine/simulation"))) {
                find(wrong, Files.readString(source))
                        .forEach(text -> found.add(source.getFileName() + ": " + text));
            }
        }
        assertThat(found).isEmpty();
    }

    /// {@return the targets of the links on a page, except for URLs}
    static List<String> relativeLinks(Path page) throws IOException {
        return find(LINK, prose(page)).stream().filter(link -> !link.contains("://")).toList();
    }

    private static boolean exists(Path page, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        if (!Files.exists(target)) {
            return false;
        }
        if (parts.length == 1 || !target.toString().endsWith(".md")) {
            return true;
        }
        return find(HEADING, prose(target)).stream()
                .map(DocsTest::anchor)
                .anyMatch(parts[1]::equals);
    }

    /// {@return the anchor that GitHub and GitLab give to a heading}
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    private static String prose(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    private static List<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static List<Path> files(String suffix) {
        List<Path> files = FILES.stream().filter(file -> file.toString().endsWith(suffix)).toList();
        assertThat(files).isNotEmpty();
        return files;
    }

    private static void collect(Path folder) throws IOException {
        try (Stream<Path> children = Files.list(folder)) {
            for (Path child : children.sorted().toList()) {
                if (Files.isRegularFile(child)) {
                    FILES.add(child);
                } else if (Files.isDirectory(child) && !isIgnored(child)) {
                    collect(child);
                }
            }
        }
    }

    private static boolean isIgnored(Path folder) {
        return IGNORED.contains(folder.getFileName().toString())
                || IGNORED.contains("/" + ROOT.relativize(folder));
    }
}

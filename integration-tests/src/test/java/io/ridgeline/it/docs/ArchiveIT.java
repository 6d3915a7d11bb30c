package io.ridgeline.it.docs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The archive has all files that its pages and messages refer to. [DocsTest] checks the headings,
/// and [ReadmeTourIT] runs the tour from the archive.
@Tag("ci")
class ArchiveIT {
    /// A path from the root of the archive, but not the end of a longer path or of a URL.
    private static final Pattern CITED =
            Pattern.compile("(?<![\\w-]/)(?:docs|deploy)/[\\w./-]*\\w");

    private static Path release;
    private static List<Path> files;

    @BeforeAll
    static void unpack(@TempDir Path outside) throws IOException {
        release = TestEnvironment.unpack(TestEnvironment.release(), outside);
        try (Stream<Path> all = Files.walk(release)) {
            files =
                    all.filter(Files::isRegularFile)
                            .map(release::relativize)
                            .filter(file -> !file.startsWith("licences"))
                            .sorted()
                            .toList();
        }
    }

    @Test
    void allLinksStayInsideTheArchive() throws IOException {
        List<Path> pages = files.stream().filter(file -> file.toString().endsWith(".md")).toList();
        List<String> dead = new ArrayList<>();
        for (Path page : pages) {
            for (String link : DocsTest.relativeLinks(release.resolve(page))) {
                Path target =
                        release.resolve(page).resolveSibling(link.split("#", -1)[0]).normalize();
                if (!target.startsWith(release) || !Files.exists(target)) {
                    dead.add(page + " -> " + link);
                }
            }
        }

        assertThat(pages).contains(Path.of("docs/getting-started/tour.md"));
        assertThat(dead)
                .as("add the file to dist/src/main/assembly.xml, or write its path without a link")
                .isEmpty();
    }

    @Test
    void thePathsInMessagesAndAlertRulesExist() throws IOException {
        Map<String, String> sourceByPath = new TreeMap<>();
        for (Path file : files) {
            if (file.toString().endsWith(".jar")) {
                collectFromJar(release.resolve(file), sourceByPath);
            } else if (Stream.of("api", "bin", "conf", "deploy").anyMatch(file::startsWith)) {
                collect(Files.readAllBytes(release.resolve(file)), file.toString(), sourceByPath);
            }
        }
        assertThat(sourceByPath)
                .containsKeys("docs/operating/repair.md", "docs/operating/runbooks.md");

        sourceByPath.keySet().removeIf(path -> Files.exists(release.resolve(path)));

        assertThat(sourceByPath).isEmpty();
    }

    @Test
    void bothCommandsWorkThroughALink(@TempDir Path folder) throws IOException {
        for (String command : List.of("ridgeline", "bin/ridgeline")) {
            Path link = Files.createSymbolicLink(folder.resolve("link"), release.resolve(command));
            Outcome outcome = Command.of(folder, link.toString(), "--version").run();
            assertThat(outcome.out()).as("%s: %s", command, outcome).startsWith("ridgeline ");
            Files.delete(link);
        }
    }

    @Test
    void pathsDoNotDependOnTheFoldersOfTheCheckout() {
        assertThat(files)
                .map(Path::toString)
                .contains(
                        "adapters/README.md",
                        "adapters/pekko/src/main/resources/reference.conf",
                        "compatibility/releases",
                        "deploy/kubernetes/kustomization.yaml")
                .anyMatch(file -> file.startsWith("connectors/ridgeline-kafka/"))
                .noneMatch(file -> file.startsWith("clients/") || file.startsWith("dist/"));
    }

    @Test
    void theChartHasTheAlertRules() {
        assertThat(release.resolve("deploy/helm/ridgeline/alerts.yml"))
                .hasSameTextualContentAs(release.resolve("deploy/prometheus/alerts.yml"));
    }

    @Test
    void theExamplesComeWithoutBuildOutput() {
        assertThat(files)
                .map(Path::toString)
                .contains(
                        "examples/spring-cart/pom.xml",
                        "examples/typescript/.npmrc",
                        "api/grpc-service-config.json")
                .noneMatch(file -> file.matches(".*/(target|node_modules|output)/.*"));
    }

    private static void collectFromJar(Path jar, Map<String, String> sourceByPath)
            throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().startsWith("io/ridgeline/")) {
                    try (InputStream in = zip.getInputStream(entry)) {
                        collect(in.readAllBytes(), entry.getName(), sourceByPath);
                    }
                }
            }
        }
    }

    private static void collect(byte[] content, String source, Map<String, String> sourceByPath) {
        // This charset can decode any file, and leaves the ASCII strings of a class file intact.
        String text = new String(content, ISO_8859_1);
        if (text.contains("docs/") || text.contains("deploy/")) {
            CITED.matcher(text)
                    .results()
                    .forEach(match -> sourceByPath.putIfAbsent(match.group(), source));
        }
    }
}

package io.ridgeline.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;

/// Tests the Java quickstart in `examples/`, and the guide that explains it.
@Tag("ci")
class QuickstartIT {
    private static final Path EXAMPLE = TestEnvironment.root().resolve("examples/java-quickstart");
    private static final Pattern JAVA_EXCERPT =
            Pattern.compile("```java quickstart\n(.*?)```", Pattern.DOTALL);

    @Test
    void secondRunResumesFromTheCheckpoint() throws Exception {
        Path folder = TestEnvironment.folder(QuickstartIT.class, "run");
        Path classes = compile(folder);
        try (Node node = Node.on(folder.resolve("data")).start()) {
            // 2 events on one account, 20 concurrent ones and a repeated one on the other
            assertThat(run(folder, classes, node))
                    .containsExactly(
                            "refused: cannot withdraw 100000000 of 7000",
                            "duplicate: true",
                            "{account-alice=7000, account-bob=2500} after 23 new events");
            assertThat(run(folder, classes, node))
                    .containsExactly(
                            "refused: cannot withdraw 100000000 of 14000",
                            "duplicate: true",
                            "{account-alice=14000, account-bob=5000} after 23 new events");

            // Reading again could never resolve the conflict with a stream without events.
            try (RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port())) {
                client.trim("account-alice").keepLast(0).send();
            }
            assertThat(start(folder, classes, node).err())
                    .contains("a trim has deleted versions 0 to 3 of stream account-alice");
        }
    }

    @Test
    void onlyDependencyIsTheClientOfThisBuild() throws Exception {
        XPath xpath = XPathFactory.newInstance().newXPath();
        Document example = parse(EXAMPLE.resolve("pom.xml"));
        Document client = parse(TestEnvironment.root().resolve("client/pom.xml"));
        assertThat(xpath.evaluate("count(//dependency)", example, XPathConstants.NUMBER))
                .isEqualTo(1.0);
        assertThat(xpath.evaluate("//dependency/groupId", example))
                .isEqualTo(xpath.evaluate("/project/parent/groupId", client));
        assertThat(xpath.evaluate("//dependency/artifactId", example))
                .isEqualTo(xpath.evaluate("/project/artifactId", client));
        assertThat(xpath.evaluate("//dependency/version", example))
                .isEqualTo(xpath.evaluate("/project/parent/version", client));
    }

    @Test
    void guideQuotesTheExample() throws IOException {
        StringBuilder code = new StringBuilder();
        for (Path source : sources()) {
            code.append(withoutIndentation(Files.readString(source)));
        }
        Matcher excerpts =
                JAVA_EXCERPT.matcher(
                        Files.readString(TestEnvironment.root().resolve("docs/java-client.md")));
        List<String> found = new ArrayList<>();
        while (excerpts.find()) {
            found.add(withoutIndentation(excerpts.group(1)));
        }
        assertThat(found).isNotEmpty().allSatisfy(excerpt -> assertThat(code).contains(excerpt));
    }

    private static List<String> run(Path folder, Path classes, Node node) {
        Outcome outcome = start(folder, classes, node);
        assertThat(outcome.exit()).as(outcome.err()).isZero();
        return outcome.out().lines().toList();
    }

    private static Outcome start(Path folder, Path classes, Node node) {
        return Command.of(
                        folder,
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-classpath",
                        classes + File.pathSeparator + System.getProperty("java.class.path"),
                        "com.example.accounts.Quickstart",
                        "127.0.0.1:" + node.port())
                .run();
    }

    /// Compiles the example against the client alone, without other dependencies of the tests.
    private static Path compile(Path folder) throws IOException, URISyntaxException {
        Path classes = Files.createDirectories(folder.resolve("classes"));
        Path client =
                Path.of(
                        RidgelineClient.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "-d",
                                classes.toString(),
                                "-classpath",
                                client.toString(),
                                "-proc:none",
                                "--release",
                                "17"));
        sources().forEach(source -> arguments.add(source.toString()));
        int result =
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, arguments.toArray(String[]::new));
        assertThat(result).as("exit code of the compiler").isZero();
        return classes;
    }

    private static List<Path> sources() throws IOException {
        try (Stream<Path> files = Files.walk(EXAMPLE.resolve("src/main/java"))) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    private static Document parse(Path pom) throws Exception {
        return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
    }

    private static String withoutIndentation(String code) {
        return code.lines().map(String::strip).collect(Collectors.joining("\n", "", "\n"));
    }
}

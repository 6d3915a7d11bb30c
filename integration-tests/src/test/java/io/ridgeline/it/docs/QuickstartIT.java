package io.ridgeline.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Example;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Document;

/// Tests the Java quickstart in `examples/`, and the guide that explains it.
@Tag("ci")
class QuickstartIT {
    private static final Path EXAMPLE = TestEnvironment.root().resolve("examples/java-quickstart");

    @Test
    void secondRunResumesFromTheCheckpoint() throws Exception {
        Path folder = TestEnvironment.folder(QuickstartIT.class, "run");
        Example example = new Example("java-quickstart", folder);
        try (Node node = Node.on(folder.resolve("data")).start()) {
            // 2 events on one account, 20 concurrent ones and a repeated one on the other
            assertThat(run(example, node))
                    .containsExactly(
                            "refused: cannot withdraw 100000000 of 7000",
                            "duplicate: true",
                            "alice: 7000 at version 1",
                            "bob: 2500 at version 20");
            assertThat(run(example, node))
                    .containsExactly(
                            "refused: cannot withdraw 100000000 of 14000",
                            "duplicate: true",
                            "alice: 14000 at version 3",
                            "bob: 5000 at version 41");

            // Reading again could never resolve the conflict with a stream without events.
            try (RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port())) {
                client.trim("account-alice").keepLast(0).send();
            }
            assertThat(start(example, node).err())
                    .contains("a trim has deleted versions 0 to 3 of stream account-alice");
        }
    }

    @Test
    void onlyDependencyIsTheClientOfThisBuild() throws Exception {
        XPath xpath = XPathFactory.newInstance().newXPath();
        Document example = parse(EXAMPLE.resolve("pom.xml"));
        Document client = parse(TestEnvironment.root().resolve("clients/java/pom.xml"));
        assertThat(xpath.evaluate("count(//dependency)", example, XPathConstants.NUMBER))
                .isEqualTo(1.0);
        assertThat(xpath.evaluate("//dependency/groupId", example))
                .isEqualTo(xpath.evaluate("/project/parent/groupId", client));
        assertThat(xpath.evaluate("//dependency/artifactId", example))
                .isEqualTo(xpath.evaluate("/project/artifactId", client));
        assertThat(xpath.evaluate("//dependency/version", example))
                .isEqualTo(xpath.evaluate("/project/parent/version", client));
    }

    @ParameterizedTest
    @CsvSource({
        "docs/building/plain-events.md,quickstart,java-quickstart",
        "docs/building/java-client.md,spring-cart,spring-cart"
    })
    void guideQuotesTheExample(String page, String label, String example) throws IOException {
        StringBuilder code = new StringBuilder();
        for (Path source : Example.sources(example)) {
            code.append(withoutIndentation(Files.readString(source)));
        }
        Matcher excerpts =
                Pattern.compile("```java " + label + "\n(.*?)```", Pattern.DOTALL)
                        .matcher(Files.readString(TestEnvironment.root().resolve(page)));
        List<String> found = new ArrayList<>();
        while (excerpts.find()) {
            found.add(withoutIndentation(excerpts.group(1)));
        }
        assertThat(found).isNotEmpty().allSatisfy(excerpt -> assertThat(code).contains(excerpt));
    }

    private static List<String> run(Example example, Node node) {
        Outcome outcome = start(example, node);
        assertThat(outcome.exit()).as(outcome.err()).isZero();
        return outcome.out().lines().toList();
    }

    private static Outcome start(Example example, Node node) {
        return example.command("com.example.accounts.Quickstart", "127.0.0.1:" + node.port()).run();
    }

    private static Document parse(Path pom) throws Exception {
        return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
    }

    private static String withoutIndentation(String code) {
        return code.lines().map(String::strip).collect(Collectors.joining("\n", "", "\n"));
    }
}

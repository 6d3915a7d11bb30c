package io.ridgeline.it.release;

import static io.ridgeline.it.release.ReleaseBuild.succeeds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows the tutorial as it is written, with nothing but the archive. The connector's
/// `ExactlyOnceIT` has its last step.
@Tag("ci")
@Tag("slow")
class TutorialIT {
    /// A block with commands, or with the content of the file that its label names.
    private static final Pattern STEP =
            Pattern.compile("(?s)```(?:sh step|\\w+ (\\S+\\.\\w+))\n(.*?)```");

    private final int nodePort = FreePorts.tcp();
    private final int servicePort = FreePorts.tcp();

    @TempDir private Path folder;
    private Path release;
    private Path project;
    private Path page;
    private IsolatedMaven maven;

    @BeforeEach
    void unpack() throws IOException {
        release = ReleaseBuild.unpackIn(folder);
        project = folder.resolve("tickets");
        page = release.resolve("docs/getting-started/tutorial.md");
        maven = new IsolatedMaven(folder.resolve(".m2"), folder.resolve("nothing"));
        maven.prepare();
    }

    /// JUnit would log a warning for each of the thousands of links.
    @AfterEach
    void deleteLocalRepository() throws IOException {
        TestEnvironment.delete(maven.localRepository());
    }

    @Test
    void eachStepBuildsAndTheResultIsTheExample() throws IOException {
        for (MatchResult step : STEP.matcher(Files.readString(page)).results().toList()) {
            if (step.group(1) != null) {
                Files.writeString(project.resolve(step.group(1)), step.group(2));
            } else {
                succeeds(shell(Files.exists(project) ? project : release, step.group(2)));
            }
        }
        succeeds(
                shell(
                        project,
                        "diff -r -x target -x output -x README.md . \"$RIDGELINE/examples/tickets\""));
        assertThat(succeeds(shell(project, "cat target/surefire-reports/*.txt")))
                .contains("ShowTest", "TicketsTest", "CheckoutTest")
                .doesNotContain("Tests run: 0");

        try (Command.Running node = block(release, "node").start()) {
            node.awaitOutput("is ready");
            try (Command.Running service = block(project, "service").start()) {
                service.awaitOutput("listening on port");
                assertThat(succeeds(block(project, "book")))
                        .contains("a seat 1 held Ann", "b seat 2 held Ann");
                String listed = CodeBlock.of(page, "text listed");
                await().atMost(Duration.ofMinutes(2))
                        .pollInterval(Duration.ofSeconds(1))
                        .untilAsserted(() ->
                                assertThat(succeeds(block(project, "list")))
                                        .isEqualTo(listed + "\n"));
                assertThat(succeeds(block(project, "events")))
                        .containsSubsequence("ShowOpened", "SeatSold", "SeatReleased");
            }
        }
    }

    private Command block(Path in, String name) {
        // Ten seconds to pay can be too few beside other tests.
        return shell(
                in,
                CodeBlock.of(page, "sh " + name)
                        .replace("8090 10", "8090 40")
                        .replace("8080", "NODE")
                        .replace("8090", "" + servicePort)
                        .replace("NODE", "" + nodePort));
    }

    private Command shell(Path in, String commands) {
        return maven.shell(in, commands)
                .with(
                        Map.of(
                                "HOME", folder.toString(),
                                "JAVA_HOME", System.getProperty("java.home"),
                                "RIDGELINE", release.toString(),
                                "RIDGELINE_CACHES", "off",
                                "RIDGELINE_PORT", Integer.toString(nodePort),
                                "RIDGELINE_MANAGEMENT_PORT", "0",
                                "RIDGELINE_SERVER", "localhost:" + nodePort));
    }
}

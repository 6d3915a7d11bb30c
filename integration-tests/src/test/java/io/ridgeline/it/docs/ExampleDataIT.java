package io.ridgeline.it.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Imports the real data that the tour suggests. The tour cannot run these commands itself, because
/// the archive is not a Git repository.
@Tag("long")
class ExampleDataIT {
    private static final String COMMANDS =
            """
            "$1/examples/git-history" "$1" | "$1/ridgeline" import -
            "$1/examples/debian-changelogs" | "$1/ridgeline" import -
            "$1/ridgeline" read --stream pom.xml --limit 1
            """;

    @Test
    void theGitHistoryAndTheChangelogsCanBeImported() {
        Path root = TestEnvironment.root();
        assumeTrue(Files.exists(root.resolve(".git")), "not a Git checkout");
        Path folder = TestEnvironment.folder(ExampleDataIT.class, "node");
        try (Node node = Node.on(folder.resolve("data")).start()) {
            Outcome outcome =
                    Command.bash(folder, COMMANDS, root.toString())
                            .with("RIDGELINE_SERVER", "localhost:" + node.port())
                            .run(Duration.ofMinutes(5));

            assertThat(outcome.exit()).as("%s", outcome).isZero();
            assertThat(outcome.out()).contains("pom.xml @0  FileAdded");
        }
    }
}

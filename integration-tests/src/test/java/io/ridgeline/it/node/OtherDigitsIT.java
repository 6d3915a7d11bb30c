package io.ridgeline.it.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The node and the commands write ASCII digits in a locale that has others.
@Processes
class OtherDigitsIT {
    private static final String VARIABLE = "RIDGELINE_JAVA_OPTS";
    private static final String PERSIAN = "-Duser.language=fa -Duser.country=IR";
    private static final String OTHER_DIGIT = "[\\p{Nd}&&[^0-9]]";

    @TempDir Path folder;

    @Test
    void inNamesLogsAndOutput() throws IOException {
        try (Node node =
                Node.on(folder.resolve("data"))
                        .with("ridgeline.partitions", "2")
                        .environment(VARIABLE, PERSIAN)
                        .start()) {
            Cli cli = new Cli(folder, node.port());
            for (String line :
                    new String[] {
                        "append s --type T --data 1",
                        "status",
                        "backup create backups",
                        "backup list backups"
                    }) {
                Outcome outcome = cli.command(line.split(" ")).with(VARIABLE, PERSIAN).run();
                assertThat(outcome.exit()).as("%s", outcome).isZero();
                assertThat(outcome.out() + outcome.err()).doesNotContainPattern(OTHER_DIGIT);
            }
            assertThat(cli.json("backup", "verify", "backups").get("events").asLong()).isPositive();
            assertThat(node.log()).doesNotContainPattern(OTHER_DIGIT);
        }
        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files.toList().toString()).doesNotContainPattern(OTHER_DIGIT);
        }
    }
}

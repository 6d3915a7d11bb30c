package io.ridgeline.server.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.cli.server.ClusterSyntax.FolderCommand;
import io.ridgeline.cli.server.ServerCommand;
import io.ridgeline.cli.server.ServerTree;
import io.ridgeline.server.command.UsageException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.UnmatchedArgumentException;

/// The buckets that `cluster init` chooses, and its report of them.
class ClusterCommandTest {
    private static final String NODES = "--nodes n1=db1.example.org,n2=db2.example.org ";

    @TempDir Path folder;

    private String run(String command, String name, String options) {
        List<String> words =
                new ArrayList<>(List.of("cluster", command, folder.resolve(name).toString()));
        words.addAll(List.of(options.strip().split(" +", -1)));
        PrintStream original = System.out;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out, true, UTF_8));
        try {
            ServerCommand line = ServerTree.parse(words.toArray(String[]::new)).orElseThrow();
            assertThat(ClusterCommand.run((FolderCommand) line)).isZero();
        } finally {
            System.setOut(original);
        }
        return out.toString(UTF_8);
    }

    private List<String> configuration(String node) throws IOException {
        return Files.readAllLines(folder.resolve(node).resolve(NodeSettings.CONFIGURATION));
    }

    @ParameterizedTest
    @CsvSource({
        "'', 1",
        "--cores 1, 1",
        "--cores 3, 1",
        "--cores 4, 2",
        "--cores 12, 6",
        "--cores 128, 8",
        "--cores 16 -Dridgeline.partitions=3, 3",
        "-Dridgeline.buckets=16, 16",
        "-Dridgeline.buckets=auto, 1"
    })
    void theTextAndEachLineOfJsonNameTheBuckets(String options, int buckets) {
        assertThat(run("init", "text", NODES + options))
                .contains("Each node will have " + buckets + " bucket");
        assertThat(run("init", "json", NODES + options + " --json").lines())
                .hasSize(2)
                .allMatch(line -> line.endsWith(",\"buckets\":" + buckets + "}"));
    }

    @Test
    void theDefaultStaysAndPointsToTheOption() throws IOException {
        assertThat(run("init", "default", NODES)).contains("write on one core", "--cores N");
        assertThat(configuration("default/n1")).noneMatch(line -> line.contains("buckets"));
        assertThat(run("init", "chosen", NODES + "--cores 2")).doesNotContain("--cores");
    }

    @Test
    void aSingleNodeChoosesByItselfUnlessItIsTold() {
        String node = "--nodes n1=db1.example.org";

        assertThat(run("init", "text", node)).contains("choose its buckets by its processors");
        assertThat(run("init", "json", node + " --json")).contains("\"buckets\":null");
        assertThat(run("init", "told", node + " --json --cores 16")).contains("\"buckets\":8");
    }

    @Test
    void laterNodesGetTheSameNumber() throws IOException {
        run("init", "cluster", NODES + "--cores 8");
        String third = "--nodes n3=db3.example.org";

        assertThatThrownBy(() -> run("add", "cluster", third + " --cores 16"))
                .isInstanceOf(UnmatchedArgumentException.class)
                .hasMessageContaining("--cores");
        assertThatThrownBy(() -> run("renew", "cluster", "--cores 16"))
                .isInstanceOf(UnmatchedArgumentException.class)
                .hasMessageContaining("--cores");
        run("add", "cluster", third);
        for (String node : List.of("n1", "n2", "n3")) {
            assertThat(configuration("cluster/" + node)).contains("ridgeline.buckets=4");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--cores 0, from 1 to 9999",
        "--cores -4, from 1 to 9999",
        "--cores 2.5, from 1 to 9999",
        "--cores 99999999999, from 1 to 9999",
        "--cores 8 -Dridgeline.buckets=4, give only one"
    })
    void aWrongOptionLeavesNothing(String options, String message) {
        assertThatThrownBy(() -> run("init", "cluster", NODES + options))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
        assertThat(folder).isEmptyDirectory();
    }
}

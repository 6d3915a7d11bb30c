package io.ridgeline.it.compatibility.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Converts the data of the releases from which there is no rolling upgrade.
@Tag("ci")
@Tag("slow")
@Processes
class OldDataIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    static List<Path> archives() throws IOException {
        return StoredCluster.archives(
                file -> StoredCluster.isOld(file) && file.endsWith("three-nodes.tar.gz"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("archives")
    void isConvertedOnlyWithConsentAlsoAfterACrashAndOnALateReplica(Path archive)
            throws IOException {
        try (StoredCluster stored = new StoredCluster(getClass(), archive)) {
            LocalCluster cluster = stored.threeNodes();
            requireRefusal(cluster);

            startTwo(cluster);
            cluster.kill(1);
            cluster.kill(2);
            startTwo(cluster);
            try (RidgelineClient client = stored.connect("no.token")) {
                cluster.eventually(PATIENCE, () -> requireEvents(stored, client, 0));
                client.append("converted").event("Noted", "{}").send();
            }

            cluster.restart(3);
            cluster.eventually(PATIENCE, () -> requireRaised(cluster, 3));
            cluster.numbers().forEach(cluster::terminate);
            cluster.numbers().forEach(number -> withdrawConsent(cluster, number));
            cluster.launch(3);
            cluster.launch(2);
            cluster.awaitReady(3);
            cluster.awaitReady(2);
            try (RidgelineClient client = stored.connect("no.token")) {
                cluster.eventually(PATIENCE, () -> requireEvents(stored, client, 1));
            }
        }
    }

    private static void requireRefusal(LocalCluster cluster) throws IOException {
        Path format = cluster.disk(1).resolve("data/storage-file/format");
        byte[] before = Files.readAllBytes(format);
        withdrawConsent(cluster, 1);

        Outcome refused = cluster.launchProcess(1).await(PATIENCE);

        assertThat(refused.exit()).as("%s", refused).isNotZero();
        assertThat(refused.err())
                .contains("stop all nodes", StoredCluster.CONVERT_OLD_DATA + "=true");
        assertThat(format).hasBinaryContent(before);
        cluster.setLauncher(1, cluster.launcher(1).with(StoredCluster.CONVERT_OLD_DATA, "true"));
    }

    private static void withdrawConsent(LocalCluster cluster, int number) {
        cluster.setLauncher(
                number, cluster.launcher(number).with(StoredCluster.CONVERT_OLD_DATA, "false"));
    }

    private static void startTwo(LocalCluster cluster) {
        cluster.launch(1);
        cluster.launch(2);
        cluster.awaitReady(1);
        cluster.awaitReady(2);
    }

    private static void requireEvents(StoredCluster stored, RidgelineClient client, int added) {
        List<String> recorded = stored.lines("events.txt");
        assertThat(EventLines.of(client))
                .containsSubsequence(recorded)
                .hasSize(recorded.size() + added);
    }

    private static void requireRaised(LocalCluster cluster, int number) {
        assertThat(cluster.status(number).getPartitionsList())
                .isNotEmpty()
                .allMatch(each -> each.getLogVersion() == TestEnvironment.NEWEST_LOG_VERSION - 1);
    }
}

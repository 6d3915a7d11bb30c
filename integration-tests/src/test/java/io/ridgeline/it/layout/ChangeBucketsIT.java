package io.ridgeline.it.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.client.Expect;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Follows `docs/operating/buckets.md`.
@Tag("ci")
@Tag("slow")
class ChangeBucketsIT {
    private static final int STREAMS = 40;

    private final Path folder = TestEnvironment.folder(ChangeBucketsIT.class, "clusters");
    private final String backups = folder.resolve("backups").toString();

    @Test
    void aRestoreIntoMoreBucketsKeepsEventsAndCheckpoints() {
        try (LocalCluster old = cluster("old", 1).start();
                RidgelineClient oldClient = connect(old)) {
            appendVersion(oldClient, 0);
            succeeds(old, "partition", "split", "1", "--wait");
            Position checkpoint = oldClient.end(Source.all());
            appendVersion(oldClient, 1);
            succeeds(old, "backup", "create", backups);

            try (LocalCluster larger = cluster("larger", 4).start();
                    RidgelineClient client = connect(larger)) {
                succeeds(larger, "restore", backups, "--dry-run");
                appendVersion(oldClient, 2);
                succeeds(old, "backup", "create", backups);
                succeeds(larger, "restore", backups);

                assertThat(Admin.of(client).layout().partitions())
                        .extracting(LayoutStatus.Partition::bucket)
                        .containsOnly(0, 1, 2, 3);
                assertThat(events(client, Position.START))
                        .hasSize(3 * STREAMS)
                        .isEqualTo(events(oldClient, Position.START));
                assertThat(events(client, checkpoint))
                        .hasSize(2 * STREAMS)
                        .isEqualTo(events(oldClient, checkpoint));
                appendVersion(client, 3);
            }
        }
    }

    private LocalCluster cluster(String name, int buckets) {
        return LocalCluster.of(
                folder.resolve(name),
                3,
                node ->
                        node.with("ridgeline.partitions", "4")
                                .with("ridgeline.buckets", Integer.toString(buckets)));
    }

    private static RidgelineClient connect(LocalCluster cluster) {
        return RidgelineClient.builder()
                .servers(cluster.addresses())
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    private void succeeds(LocalCluster cluster, String... words) {
        String[] arguments =
                Stream.concat(Stream.of(words), Stream.of("--timeout", "60s"))
                        .toArray(String[]::new);
        Outcome outcome = Cli.inThisJvm(folder, cluster.node(1).port()).run(arguments);
        assertThat(outcome.exit()).as("%s", outcome).isZero();
    }

    private static void appendVersion(RidgelineClient client, int version) {
        for (int i = 0; i < STREAMS; i++) {
            client.append("stream-" + i)
                    .expect(Expect.version(version - 1))
                    .event("Counted", "{}")
                    .send();
        }
    }

    private static List<String> events(RidgelineClient client, Position after) {
        try (Stream<RecordedEvent> events =
                client.read(Source.all()).after(after).linearizable().stream()) {
            return events.map(each ->
                            "%d:%d %s %s %s"
                                    .formatted(
                                            each.partition(),
                                            each.sequence(),
                                            each.stream(),
                                            each.version(),
                                            each.id()))
                    .sorted()
                    .toList();
        }
    }
}

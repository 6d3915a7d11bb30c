package io.ridgeline.it.soak;

import static io.ridgeline.it.soak.Activities.persistently;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The backups of the cluster in one place, which are continued, pruned and scrubbed.
final class Backups {
    private static final int FULL_BACKUP_EVERY = 4;
    private static final int WRONG_USAGE = 2;
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(20);

    private final Endpoints endpoints;
    private final String place;
    private final Map<String, String> environment;
    private int count;

    /// @param place a folder, or the URL of a bucket
    /// @param environment the variables that commands need for that place
    Backups(
            Endpoints endpoints,
            Activities activities,
            String place,
            Map<String, String> environment) {
        this.endpoints = endpoints;
        this.place = place;
        this.environment = environment;
        activities.repeat("backup to " + place, Duration.ofMinutes(8), _ -> backUp());
    }

    /// A command may fail during a fault, and must then succeed when it is repeated.
    private void run(String... arguments) throws Exception {
        persistently(() -> {
            Outcome outcome = endpoints.command(arguments).with(environment).run(COMMAND_TIMEOUT);
            assertThat(outcome.exit()).as("%s", outcome).isNotEqualTo(WRONG_USAGE);
            assertThat(outcome.err()).doesNotContain("INTERNAL", "DAMAGED");
            if (outcome.exit() != 0) {
                System.out.println("soak: repeating " + List.of(arguments) + ": " + outcome.err());
                throw new IOException(List.of(arguments) + ": " + outcome);
            }
            return outcome;
        });
    }

    private void backUp() throws Exception {
        if (++count % FULL_BACKUP_EVERY != 0) {
            run("backup", "create", place);
            return;
        }
        run("backup", "create", place, "--full");
        pruneAndScrub();
    }

    private void pruneAndScrub() throws Exception {
        run("backup", "prune", place, "--keep", "20min", "--yes");
        run("backup", "scrub", place);
    }

    /// Scrubs the backups, and requires that they bring back a ledger that no longer grows. Call it
    /// after the last erasure.
    void finish(Ledger ledger, Received restored) throws Exception {
        pruneAndScrub();
        run("backup", "verify", place);
        Path folder = endpoints.folder();
        try (Node node =
                        Node.on(Files.createTempDirectory(folder, "restored").resolve("data"))
                                .with("ridgeline.partitions", SoakCluster.PARTITIONS)
                                .start();
                RidgelineClient reader = RidgelineClient.connect("127.0.0.1:" + node.port())) {
            Outcome outcome =
                    new Cli(folder, node.port())
                            .command("restore", place)
                            .with(environment)
                            .run(COMMAND_TIMEOUT);
            SoakCluster.assertSuccess(outcome);
            restored.replay(reader);
        }
        restored.requireAll(ledger);
    }
}

package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.load.JournalChecker;
import io.ridgeline.it.load.LoadProcess;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Kills a node repeatedly with `kill -9` while another process writes to it (`-Dit.kill.rounds=`).
/// No acknowledged event may be lost.
@Processes
class KillIT {
    private static final int WRITERS = 8;

    private final Path folder = TestEnvironment.folder(KillIT.class, "load");
    private final Random random = TestEnvironment.random(KillIT.class);
    private final Node.Launcher launcher = Node.on(folder.resolve("data"));
    private final JournalChecker checker = new JournalChecker(folder.resolve("diary"));

    @Test
    void noAcknowledgedEventIsLostOrRepeatedByAKill() throws Exception {
        int rounds = TestEnvironment.setting("it.kill.rounds", 30);
        try (LoadProcess load =
                LoadProcess.start(random.nextLong(), folder.resolve("diary"), WRITERS)) {
            StoredEvents before = null;
            for (int round = 1; round <= rounds; round++) {
                if (round % 5 == 0) {
                    killDuringRecovery();
                }
                try (Node node = launcher.start()) {
                    before = checkEvents(node, before);
                    load.connect(node.port());
                    load.withholdAcknowledgement();
                    load.awaitAcknowledged(load.acknowledged() + 20 + random.nextInt(400));
                    node.kill();
                }
                load.awaitLost(round);
                checker.read();
                verifyStorage();
            }
            try (Node node = launcher.start()) {
                before = checkEvents(node, before);
                load.connect(node.port());
                load.awaitAcknowledged(load.acknowledged() + 100);
                load.finish();
                checker.read();
                assertThat(checker.acknowledged())
                        .as("acknowledged events at the end")
                        .isEqualTo(checker.sent());
                checkEvents(node, before);
                assertThat(node.terminate().exit()).as("exit code after SIGTERM").isZero();
            }
            verifyStorage();
            System.out.printf(
                    "KillIT: %d kills, %d events, %d of them acknowledged only after a repeat%n",
                    rounds, checker.acknowledged(), checker.duplicates());
            // Each kill fell between the effect of a write and its withheld acknowledgement.
            assertThat(checker.duplicates())
                    .as("repeated appends whose original had succeeded")
                    .isGreaterThanOrEqualTo(rounds);
        }
    }

    private StoredEvents checkEvents(Node node, @Nullable StoredEvents before) {
        StoredEvents now = StoredEvents.of(node.events());
        if (before != null) {
            now.requireContinuationOf(before);
        }
        checker.check(now);
        return now;
    }

    private void verifyStorage() {
        Outcome verified = launcher.verifyStorage();
        assertThat(verified.exit()).as("storage verify: %s", verified).isZero();
        JsonNode report = verified.json();
        assertThat(report.get("problems")).as("problems: %s", verified).isEmpty();
        assertThat(report.get("events").asLong())
                .as("events that were looked at: %s", verified)
                .isGreaterThanOrEqualTo(checker.acknowledged());
    }

    /// Kills the node during recovery, at a random moment from its first instruction on.
    private void killDuringRecovery() throws InterruptedException {
        try (Command.Running starting = launcher.launch()) {
            starting.process().waitFor(200 + random.nextInt(1_500), TimeUnit.MILLISECONDS);
        }
    }
}

package io.ridgeline.it.compatibility.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.restassured.path.json.JsonPath;
import io.ridgeline.it.fronts.Console;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A cluster of this build whose logs still have the version of the last release.
class UnfinishedUpgradeIT {
    @Test
    void theConsoleDoesNotOfferToFinishWhileANodeIsDown() throws Exception {
        try (StoredCluster stored =
                new StoredCluster(getClass(), Path.of("b81d22bc/three-nodes.tar.gz"))) {
            stored.start();
            Console console = new Console(stored.nodes().getFirst().managementPort());
            awaitDryRun(console, true);

            stored.nodes().getLast().kill();

            awaitDryRun(console, false);
        }
    }

    private static void awaitDryRun(Console console, boolean isOffered) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    JsonPath answer =
                            console.ask("operation", "{'operation':'upgrade'}").jsonPath();
                    assertThat(answer.<Boolean>get("changes"))
                            .as(answer.prettify())
                            .isEqualTo(isOffered);
                    assertThat(answer.getList("problems").isEmpty()).isEqualTo(isOffered);
                });
    }
}

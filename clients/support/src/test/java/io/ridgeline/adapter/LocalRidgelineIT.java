package io.ridgeline.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.adapter.local.LocalRidgeline;
import io.ridgeline.adapter.testing.TestCluster;
import io.ridgeline.client.Append;
import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class LocalRidgelineIT {
    @Test
    void aFailedStartTellsTheReason() {
        assertThatThrownBy(() ->
                        LocalRidgeline.builder()
                                .settings(Map.of("ridgeline.partitoins", "1"))
                                .start())
                .hasMessageContaining("ridgeline.partitoins");
    }

    @Test
    void anAppendToAFrozenNodeIsRepeatedAndStaysIndeterminate(@TempDir Path folder)
            throws IOException {
        try (LocalRidgeline node = LocalRidgeline.builder().folder(folder).start();
                RidgelineClient client = RidgelineClient.connect(node.servers())) {
            client.append("stream").event("First", "{}").send();
            String pid = Files.readString(folder.resolve("data/storage-file/lock")).strip();
            TestCluster.run(List.of("sh", "-c", "kill -STOP " + pid));
            try {
                Append append =
                        client.append("stream")
                                .event("Second", "{}")
                                .timeout(Duration.ofSeconds(1));
                assertThatThrownBy(() -> Appends.send(append))
                        .isInstanceOfSatisfying(
                                IndeterminateException.class,
                                e -> assertThat(e.getSuppressed()).hasSizeGreaterThanOrEqualTo(2));
            } finally {
                ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroyForcibly();
            }
        }
        assertThat(folder.resolve("data")).as("a folder that the user has chosen").exists();
    }
}

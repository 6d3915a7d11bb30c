package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// The jars run on ARM, with the same files as on this machine. `.ci/release arm` provides the
/// emulated Java.
@Processes
@Tag("long")
@EnabledIfSystemProperty(named = "it.arm", matches = ".+")
class ArmIT {
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    @TempDir Path folder;

    private final List<String> acknowledged = new ArrayList<>();

    @Test
    void eachPlatformContinuesAfterAKillOnTheOther() throws Exception {
        appendAndKill(launcher().start(), "before");

        Node emulated =
                launcher()
                        .environment("JAVA_HOME", System.getProperty("it.arm"))
                        .environment("RIDGELINE_CACHES", "off")
                        .with("ridgeline.timings.write-timeout", "1m")
                        .with("ridgeline.timings.read-timeout", "1m")
                        .start();
        String command =
                Files.readString(Path.of("/proc/" + emulated.process().pid() + "/cmdline"));
        appendAndKill(emulated, "emulated");
        assertThat(command).contains("arm64");

        appendAndKill(launcher().start(), "after");
    }

    private Node.Launcher launcher() {
        return Node.on(folder.resolve("data")).with("ridgeline.partitions", "2");
    }

    private void appendAndKill(Node node, String type) {
        try (node;
                RidgelineClient client =
                        RidgelineClient.builder()
                                .servers("127.0.0.1:" + node.port())
                                .timeout(PATIENCE)
                                .build()) {
            for (int i = 0; i < 20; i++) {
                client.append("stream-" + i % 4).event(type, Integer.toString(i)).send();
                acknowledged.add(type + i);
            }
            try (Stream<RecordedEvent> all = client.read(Source.all()).ordered().stream()) {
                assertThat(all.map(event -> event.type() + event.dataText()))
                        .containsExactlyElementsOf(acknowledged);
            }
            node.kill();
        }
    }
}

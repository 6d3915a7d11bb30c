package io.ridgeline.it.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node that does not find its data founds no empty store.
@Tag("ci")
class MissingDataIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"\"events\"", "events ", "events # on the SSD"})
    void aSuspectNameOfANewFolderIsRefused(String data) throws IOException {
        Outcome outcome = start(data).run(PATIENCE);

        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(outcome.toString()).contains("ridgeline.data", "create it first");
        assertThat(folder.resolve(data)).doesNotExist();
    }

    @Test
    void aNodeWithoutItsVolumeStartsOnlyAfterItsMarkerIsDeleted() throws IOException {
        Node.Launcher launcher = Node.on(folder.resolve("events"));
        launcher.await(start("events").start()).close();
        TestEnvironment.delete(folder.resolve("events"));
        Files.createDirectory(folder.resolve("events"));

        Outcome outcome = start("events").run(PATIENCE);

        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(outcome.toString()).contains("mount its volume", "my node.properties.cluster");
        Files.delete(folder.resolve("my node.properties.cluster"));
        launcher.await(start("events").start()).close();
    }

    private Command start(String data) throws IOException {
        Files.writeString(
                folder.resolve("my node.properties"),
                "ridgeline.partitions=1\nridgeline.data=" + data + "\n");
        return Command.ridgeline(
                folder,
                List.of(
                        "start",
                        "--json",
                        "--config",
                        "my node.properties",
                        "--port",
                        "0",
                        "--management-port",
                        "0"));
    }
}

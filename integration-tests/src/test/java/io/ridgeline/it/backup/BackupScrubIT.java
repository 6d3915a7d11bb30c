package io.ridgeline.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Erasures in the backups of a real node. `ScrubTest` covers the bytes, and all interruptions.
@Tag("ci")
class BackupScrubIT {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Path folder = TestEnvironment.folder(BackupScrubIT.class, "clusters");
    private final String backups = folder.resolve("backups").toString();

    private LocalCluster start(String name) {
        return LocalCluster.of(
                        folder.resolve(name), 1, node -> node.with("ridgeline.partitions", "2"))
                .start();
    }

    private static RidgelineClient connect(LocalCluster cluster) {
        return RidgelineClient.builder().servers(cluster.addresses()).timeout(PATIENCE).build();
    }

    private static JsonNode run(LocalCluster cluster, String... arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.addAll(List.of("--json", "--server", cluster.addresses(), "--timeout", "2m"));
        return good(CommandTree.start(line).await());
    }

    private static JsonNode good(Outcome outcome) {
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.json();
    }

    private static EventData personal(String user) {
        return EventData.json("Personal", "\"secret\"").withTag("user", user);
    }

    private void assertTrialRestore() {
        good(
                Command.ridgeline(
                                folder, List.of("backup", "verify", backups, "--restore", "--json"))
                        .with("TMPDIR", folder.toString())
                        .run(PATIENCE));
    }

    @Test
    void erasedEventsLeaveAllBackupsAndNoRestoreBringsThemBack() throws IOException {
        try (LocalCluster source = start("source");
                RidgelineClient client = connect(source)) {
            client.appendAcross(
                            client.append("ann").event(personal("7")),
                            client.append("shop").event("Kept", "1"))
                    .send();
            client.append("ann").event("Kept", "2").event(personal("7")).send();
            run(source, "backup", "create", backups);
            client.append("bob").event(personal("7")).send();
            run(source, "backup", "create", backups);
            interrupt(2);
            client.erasures().erase(Erase.tag("user", "7"));

            JsonNode preview = run(source, "backup", "scrub", backups, "--dry-run");
            assertThat(preview.get("scrubbedEvents").asInt()).isEqualTo(3);
            run(source, "backup", "create", backups);
            assertThat(
                            run(source, "backup", "scrub", backups, "--offline", "--dry-run")
                                    .get("scrubbedEvents")
                                    .asInt())
                    .as("only the first backup has erased content")
                    .isEqualTo(2);
            assertTrialRestore();
            assertFirstBackupIsRestoredWithPlaceholders();

            client.erasures().erase(Erase.stream("shop"));
            JsonNode scrub = run(source, "backup", "scrub", backups);
            assertThat(
                            Stream.of("backup", "erasedEvents", "scrubbedEvents")
                                    .map(name -> scrub.get(name).asInt()))
                    .containsExactly(3, 4, 3);
            assertThat(run(source, "backup", "scrub", backups).get("rewrittenFiles").asInt())
                    .isZero();
            assertTrialRestore();
        }
    }

    private void interrupt(int backup) throws IOException {
        Files.delete(Path.of(backups, "backup-00000" + backup, "manifest"));
        Files.delete(Path.of(backups, "backup-00000" + backup + ".complete"));
    }

    private void assertFirstBackupIsRestoredWithPlaceholders() throws IOException {
        try (LocalCluster target = start("target");
                RidgelineClient client = connect(target)) {
            run(target, "restore", backups, "--backup", "1");
            try (var events = client.read(Source.stream("ann")).linearizable().stream()) {
                assertThat(events.map(event -> event.isErased() ? "erased" : event.type()))
                        .containsExactly("erased", "Kept", "erased");
            }
        }
        try (Stream<Path> tree = Files.walk(folder.resolve("target"))) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                assertThat(
                                Files.readString(file, StandardCharsets.ISO_8859_1)
                                        .contains("\"secret\""))
                        .as("%s", file)
                        .isFalse();
            }
        }
    }
}

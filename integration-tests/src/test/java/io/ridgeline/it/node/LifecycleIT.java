package io.ridgeline.it.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Starts and stops nodes, and runs the commands that need no node.
@Processes
class LifecycleIT {
    private Path folder;
    private Node.Launcher launcher;

    @BeforeEach
    void emptyFolder() {
        folder = TestEnvironment.folder(LifecycleIT.class, "node");
        launcher = Node.on(folder.resolve("data"));
    }

    @Test
    void signalsReachANodeStartedByTheScript() {
        try (Node node = launcher.options("--node", "alpha").start()) {
            assertThat(node.ready().get("ready").asBoolean()).isTrue();
            assertThat(node.ready().get("node").asText()).isEqualTo("alpha");
            assertThat(node.managementPort()).isPositive();
            assertThat(new Cli(folder, node.port()).json("status").get("node").asText())
                    .isEqualTo("alpha");
            Outcome outcome = node.terminate();
            assertThat(outcome.exit()).as("%s", outcome).isZero();
            assertThat(outcome.out().lines()).as("standard output is for the one line").hasSize(1);
        }
    }

    @Test
    void withoutJsonTheAddressIsPrinted() {
        try (Command.Running node = launcher.withoutJson().launch()) {
            node.awaitOutput("127.0.0.1:");
            assertThat(node.out()).startsWith("Ridgeline node n1 is ready.");
        }
    }

    @Test
    void aSecondProcessOnTheSameDataIsRefused() {
        try (Node first = launcher.start()) {
            Outcome refused = launcher.startExpectingFailure();
            assertThat(refused.exit()).isEqualTo(1);
            assertThat(refused.error().get("message").asText())
                    .contains(Long.toString(first.process().pid()));
            assertThat(refused.err()).doesNotContain("\tat ");
            Outcome verify = launcher.verifyStorage();
            assertThat(verify.exit()).isEqualTo(1);
            assertThat(verify.error().get("message").asText())
                    .contains(Long.toString(first.process().pid()));
            StoredEvents.of(first.events());
        }
    }

    @Test
    void aPortInUseIsReported() {
        try (Node first = launcher.start()) {
            Outcome refused =
                    Node.on(folder.resolve("other")).port(first.port()).startExpectingFailure();
            assertThat(refused.exit()).isEqualTo(1);
            assertThat(refused.error().get("message").asText())
                    .contains(Integer.toString(first.port()));
            assertThat(refused.err()).doesNotContain("\tat ");
        }
    }

    /// Quarkus's own key leads past the early check, as does a process that takes the port after
    /// it.
    @Test
    void aPortThatIsTakenDuringTheStartIsReported() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Outcome refused =
                    launcher.environment("QUARKUS_GRPC_SERVER_PORT", "" + other.getLocalPort())
                            .startExpectingFailure();
            assertThat(refused.exit()).isEqualTo(1);
            assertThat(refused.out()).doesNotContain("ready");
            assertThat(refused.err()).contains("PORT_IN_USE");
            assertThat(refused.err().lines().toList().getLast())
                    .contains(":" + other.getLocalPort(), "--port");
        }
    }

    @Test
    void aManagementPortInUseIsReportedBeforeTheDataFolderIsFounded() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Outcome refused =
                    launcher.options("--management-port", Integer.toString(other.getLocalPort()))
                            .startExpectingFailure();
            assertThat(refused.exit()).isEqualTo(1);
            assertThat(refused.err().lines())
                    .singleElement()
                    .asString()
                    .contains("PORT_IN_USE", ":" + other.getLocalPort(), "--management-port");
            assertThat(folder.resolve("data")).doesNotExist();
        }
    }

    @Test
    void anotherNumberOfPartitionsIsRefused() {
        launcher.with("ridgeline.partitions", "5").start().close();
        Outcome refused =
                Node.on(folder.resolve("data"))
                        .with("ridgeline.partitions", "6")
                        .startExpectingFailure();
        assertThat(refused.exit()).isEqualTo(1);
        assertThat(refused.error().get("message").asText())
                .contains("ridgeline.partitions", "5", "6");
    }

    @ParameterizedTest
    @CsvSource({
        "ridgeline.limits.event-byte, 1M, ridgeline.limits.event-bytes",
        "ridgeline.prot, 8080, ridgeline.port",
        "ridgeline.storage.typ, file, ridgeline.storage.type",
        "ridgeline.storage.file.segment-sise, 64M, ridgeline.storage.file.segment-size",
        "ridgeline.storage.type, fil, file",
        "ridgeline.limits.event-bytes, lots, ridgeline.limits.event-bytes",
        "ridgeline.timings.write-timeout, soon, ridgeline.timings.write-timeout",
    })
    void wrongConfigurationIsRefusedWithWhatWasMeant(String key, String value, String meant) {
        Outcome refused = launcher.with(key, value).startExpectingFailure();
        assertThat(refused.exit()).isEqualTo(1);
        assertThat(refused.error().get("message").asText()).contains(key, value, meant);
        assertThat(refused.err()).doesNotContain("\tat ");
    }

    @Test
    void anUnknownVariableIsRefused() {
        Outcome refused = launcher.environment("RIDGELINE_PARTITION", "3").startExpectingFailure();
        assertThat(refused.exit()).isEqualTo(1);
        assertThat(refused.error().get("message").asText())
                .contains("RIDGELINE_PARTITION", "RIDGELINE_PARTITIONS");
    }

    @Test
    void wrongUsageOfStartIsExitCode2() {
        for (List<String> wrong :
                List.of(
                        List.of("start", "--json", "--prot", "1"),
                        List.of("start", "--json", "--port"),
                        List.of("start", "--json", "--port", "many"),
                        List.of("strat", "--json"))) {
            Outcome outcome = Command.ridgeline(folder, wrong).run();
            assertThat(outcome.exit()).as("%s: %s", wrong, outcome).isEqualTo(2);
            assertThat(outcome.error().get("message").asText()).isNotBlank();
        }
    }

    @Test
    void configShowPrintsTheSourceOfEachValue() throws IOException {
        Files.createDirectories(folder.resolve("conf"));
        Files.writeString(
                folder.resolve("conf/ridgeline.properties"),
                "ridgeline.node=from-file\nridgeline.partitions=7\nridgeline.port=1\n");
        Outcome shown =
                Command.ridgeline(folder, "config", "show", "--json", "-Dridgeline.port=3")
                        .with("RIDGELINE_PORT", "2")
                        .with("RIDGELINE_PARTITIONS", "9")
                        .run();
        assertThat(shown.exit()).as("%s", shown).isZero();
        assertThat(value(shown, "ridgeline.node").get("value").asText()).isEqualTo("from-file");
        assertThat(value(shown, "ridgeline.node").get("source").asText())
                .contains("ridgeline.properties");
        assertThat(value(shown, "ridgeline.partitions").get("value").asText()).isEqualTo("9");
        assertThat(value(shown, "ridgeline.partitions").get("source").asText())
                .isEqualTo("RIDGELINE_PARTITIONS");
        assertThat(value(shown, "ridgeline.port").get("value").asText()).isEqualTo("3");
        assertThat(value(shown, "ridgeline.port").get("source").asText()).isEqualTo("command line");
        assertThat(value(shown, "ridgeline.host").get("source").asText()).isEqualTo("default");
        assertThat(value(shown, "ridgeline.storage.file.segment-size").get("value").asText())
                .isEqualTo("64M");
        Outcome people = Command.ridgeline(folder, "config", "show").run();
        assertThat(people.out()).contains("ridgeline.node", "from-file");
    }

    @Test
    void theCommandLineOverridesTheEnvironmentAndThatTheFile() throws IOException {
        Files.createDirectories(folder.resolve("conf"));
        Files.writeString(
                folder.resolve("conf/ridgeline.properties"),
                "ridgeline.node=from-file\nridgeline.partitions=7\nridgeline.cluster=filed\n");
        Node.Launcher layered =
                launcher.environment("RIDGELINE_NODE", "from-environment")
                        .environment("RIDGELINE_PARTITIONS", "5")
                        .with("ridgeline.partitions", "4");
        try (Node node = layered.start()) {
            assertThat(node.ready().get("node").asText()).isEqualTo("from-environment");
            assertThat(node.admin().getStatus(GetStatusRequest.getDefaultInstance()))
                    .satisfies(status -> assertThat(status.getPartitionsList()).hasSize(4));
            assertThat(node.log()).contains("founding cluster filed,");
        }
    }

    @Test
    void sigtermCompletesPendingRequests() {
        try (Node node = launcher.start()) {
            for (int i = 0; i < 50; i++) {
                node.events().append(Requests.append(Requests.event("kept", "T", "{}")));
            }
            Outcome outcome = node.terminate();
            assertThat(outcome.exit()).as("%s", outcome).isZero();
            assertThat(outcome.err()).doesNotContain("\tat ");
        }
        try (Node node = launcher.start()) {
            assertThat(StoredEvents.of(node.events()).size()).isEqualTo(50);
        }
    }

    /// Early in its start, a process can only be ended by the signal itself.
    @Test
    void sigtermDuringTheStartIsNoFailure() throws InterruptedException {
        for (int millis = 200; millis <= 2_000; millis += 200) {
            try (Command.Running starting = launcher.launch()) {
                assertThat(starting.process().waitFor(millis, TimeUnit.MILLISECONDS))
                        .as("ended by itself")
                        .isFalse();
                starting.terminate();
                Outcome outcome = starting.await(Duration.ofSeconds(30));
                if (outcome.out().contains("at java.lang.System.initPhase")) {
                    // The signal can break the JVM's own start, before any code of the node runs.
                    continue;
                }
                assertThat(outcome.exit()).as("%s", outcome).isIn(0, 128 + 15);
                assertThat(outcome.err()).doesNotContain("\tat ", "ERROR");
            }
        }
    }

    @Test
    void storageVerifyIsCleanAfterAKillAndFindsDamage() throws IOException {
        Outcome nothing = launcher.verifyStorage();
        assertThat(nothing.exit()).as("%s", nothing).isEqualTo(1);
        assertThat(nothing.error().get("message").asText()).contains("of a node that has run");

        byte[] needle = "needle-in-the-log".repeat(20).getBytes(StandardCharsets.UTF_8);
        try (Node node = launcher.start()) {
            for (int i = 0; i < 200; i++) {
                String data = "\"" + new String(needle, StandardCharsets.UTF_8) + "\"";
                node.events().append(Requests.append(Requests.event("kept", "T", data)));
            }
            node.kill();
        }
        Outcome clean = launcher.verifyStorage();
        assertThat(clean.exit()).as("%s", clean).isZero();
        assertThat(clean.out().lines()).allSatisfy(line -> Outcome.parse(line));

        damageOneByte(needle);
        Outcome damaged = launcher.verifyStorage();
        assertThat(damaged.exit()).as("%s", damaged).isEqualTo(1);
        assertThat(damaged.json().get("ok").asBoolean()).isFalse();
        assertThat(damaged.json().get("problems").get(0).asText()).contains("bucket-0");
        Outcome people =
                Command.ridgeline(
                                folder,
                                "storage",
                                "verify",
                                "--data",
                                folder.resolve("data").toString())
                        .run();
        assertThat(people.exit()).isEqualTo(1);
        assertThat(people.err()).doesNotContain("\tat ");
    }

    /// Flips a bit in the middle of the first matching event in a file.
    private void damageOneByte(byte[] needle) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                int at = content.indexOf(new String(needle, StandardCharsets.ISO_8859_1));
                if (at >= 0) {
                    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
                        bytes.seek(at + needle.length / 2);
                        int value = bytes.read();
                        bytes.seek(at + needle.length / 2);
                        bytes.write(value ^ 1);
                    }
                    return;
                }
            }
        }
        throw new AssertionError("the data has no file with the events");
    }

    private static JsonNode value(Outcome shown, String key) {
        return shown.lines().stream()
                .filter(line -> line.path("key").asText().equals(key))
                .findFirst()
                .orElseThrow(() -> new AssertionError(key + " is not shown: " + shown.out()));
    }
}

package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.client.EventIds;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Podman;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the three containers of `deploy/compose.yaml`.
@Tag("ci")
@Tag("slow")
class ContainerIT {
    private static final String PROJECT = "ridgeline-it";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static Path folder;
    private static Podman podman;
    private static String image;
    private static String token;

    @BeforeAll
    static void start() throws IOException {
        folder = TestEnvironment.folder(ContainerIT.class, "compose");
        podman = Podman.orSkip(folder);
        image = podman.image();
        Files.writeString(folder.resolve("compose.yaml"), composeFile());
        compose("down", "--volumes");
        // podman-compose does not wait until it has ended.
        compose("up", "-d", "setup");
        podman.run("wait", container("setup"));
        compose("up", "-d");
        token = podman.run("exec", container("n1"), "cat", "/secrets/admin.token");
    }

    @AfterAll
    static void stop() {
        if (image != null) {
            compose("down", "--volumes", "--timeout", "0");
        }
    }

    /// {@return the Compose file with the image of this build and free ports}
    private static String composeFile() throws IOException {
        String text = Files.readString(TestEnvironment.root().resolve("dist/deploy/compose.yaml"));
        for (String port : List.of("8081", "8082", "8083")) {
            text = text.replace(":" + port, ":" + FreePorts.tcp());
        }
        return text.replace("image: ridgeline", "image: " + image);
    }

    private static void compose(String... arguments) {
        List<String> line = new ArrayList<>(List.of("podman-compose", "-p", PROJECT));
        line.add("--podman-run-args=" + String.join(" ", Podman.ULIMITS));
        line.addAll(List.of(arguments));
        Outcome outcome = Command.of(folder, line.toArray(String[]::new)).run();
        assertThat(outcome.exit()).as("%s", outcome).isZero();
    }

    private static String container(String service) {
        return PROJECT + "_" + service + "_1";
    }

    private static Outcome ridgeline(String service, String... arguments) {
        return podman.ridgeline(container(service), token, arguments);
    }

    /// An attempt that fails may have taken effect, so all attempts have the same event id.
    private static void append(String service, String type) {
        String[] append = {"append", "s", "--type", type, "--id", EventIds.next().toString()};
        Awaitility.await("an append through " + service)
                .atMost(PATIENCE)
                .until(() -> ridgeline(service, append).exit() == 0);
    }

    private static void awaitTypes(String service, String... types) {
        Awaitility.await(String.join(", ", types) + " on " + service)
                .atMost(PATIENCE)
                .until(
                        () -> {
                            Outcome read = ridgeline(service, "read", "--stream", "s");
                            return read.exit() != 0
                                    ? List.of()
                                    : read.lines().stream()
                                            .map(event -> event.get("type").asText())
                                            .toList();
                        },
                        List.of(types)::equals);
    }

    @Test
    void oneNodeIsKilledAndOneIsReplacedByANewerImage() {
        append("n1", "Founded");
        assertThat(podman.run("logs", container("n1"))).contains("gRPC with TLS");
        assertThat(podman.run("exec", container("n1"), "stat", "-c", "%a", "/data"))
                .isEqualTo("700");

        podman.run("kill", container("n2"));
        append("n1", "WithoutSecond");
        podman.run("start", container("n2"));
        awaitTypes("n2", "Founded", "WithoutSecond");

        String third = container("n3");
        List<String> line =
                new ArrayList<>(
                        Outcome.parse(
                                        podman.run(
                                                "inspect",
                                                "--format",
                                                "{{json .Config.CreateCommand}}",
                                                third))
                                .valueStream()
                                .skip(1)
                                .map(JsonNode::asText)
                                .toList());
        podman.run("stop", "--time", "60", third);
        assertThat(podman.run("inspect", "--format", "{{.State.ExitCode}}", third))
                .as("exit code after SIGTERM")
                .isEqualTo("0");
        podman.run("rm", third);
        Collections.replaceAll(line, image, podman.newerImage());
        podman.run(line);
        append("n3", "Upgraded");

        for (String service : List.of("n1", "n2", "n3")) {
            awaitTypes(service, "Founded", "WithoutSecond", "Upgraded");
            String container = container(service);
            podman.run("healthcheck", "run", container);
            assertThat(
                            podman.run(
                                    "inspect",
                                    "--format",
                                    "{{.HostConfig.Memory}} {{.HostConfig.ReadonlyRootfs}}"
                                            + " {{.EffectiveCaps}} {{.State.OOMKilled}}",
                                    container))
                    .isEqualTo((512 << 20) + " true [] false");
        }
    }

    @Test
    void theImageContainsNoCompilerNoBuildToolsAndNoSources() {
        List<String> line = new ArrayList<>(List.of("run", "--rm", "--user=root"));
        line.addAll(Podman.ULIMITS);
        line.addAll(List.of("--entrypoint=find", image, "/", "-xdev"));
        line.addAll(List.of("-name", "javac", "-o", "-name", "mvn*", "-o", "-name", "*.java"));
        assertThat(podman.run(line)).isEmpty();
    }

    /// The option makes the JVM fail if it cannot use its cache.
    @Test
    void theImageContainsACacheForItsJvm() {
        List<String> line = new ArrayList<>(List.of("run", "--rm", "--read-only"));
        line.addAll(Podman.ULIMITS);
        line.addAll(List.of("--env=RIDGELINE_JAVA_OPTS=-XX:AOTMode=on", image, "--version"));
        assertThat(podman.run(line)).startsWith("ridgeline ");
        line.removeLast();
        line.addAll(List.of("config", "show", "--json"));
        assertThat(podman.run(line)).contains("ridgeline.data");
    }

    /// Docker cannot share lines between files.
    @Test
    void bothDockerfilesCreateTheSameImage() throws IOException {
        Path root = TestEnvironment.root();
        assertThat(commonLines(root.resolve("Dockerfile")))
                .isNotEmpty()
                .isEqualTo(commonLines(root.resolve("server/src/main/docker/Dockerfile.jvm")));
    }

    private static List<String> commonLines(Path dockerfile) throws IOException {
        return Files.readAllLines(dockerfile).stream()
                .dropWhile(line -> !line.startsWith("# The lines from here on are the same"))
                .skip(1)
                .toList();
    }
}

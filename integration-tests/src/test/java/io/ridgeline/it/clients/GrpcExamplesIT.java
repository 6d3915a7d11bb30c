package io.ridgeline.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the examples for Python and TypeScript as their READMEs say, while their node is killed.
@Tag("ci")
@Tag("slow")
class GrpcExamplesIT {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Path EXAMPLES = TestEnvironment.root().resolve("examples");

    /// Installed by `.ci/prepare-python`.
    private static final Path PYTHON = TestEnvironment.root().resolve("target/python/bin");

    private final Path folder = TestEnvironment.folder(GrpcExamplesIT.class, "node");
    private final int port = FreePorts.tcp();

    @Test
    void eachAppendsOnceAndResumesItsGroup() throws IOException {
        assumeTrue(Files.isDirectory(PYTHON), "run .ci/prepare-python first");
        TestEnvironment.assumeInstalled("npm");
        assertThat(Files.readAllLines(EXAMPLES.resolve("python/orders.py")))
                .hasSizeLessThanOrEqualTo(40);
        assertThat(Files.readAllLines(EXAMPLES.resolve("typescript/orders.ts")))
                .hasSizeLessThanOrEqualTo(40);
        Node.Launcher launcher =
                Node.on(folder.resolve("data")).with("ridgeline.partitions", "2").port(port);

        try (Command.Running python = start("python");
                Command.Running typescript = start("typescript");
                RidgelineClient client =
                        RidgelineClient.builder()
                                .servers("127.0.0.1:" + port)
                                .timeout(PATIENCE)
                                .build()) {
            try (Node node = launcher.start()) {
                awaitLines(List.of(python, typescript), "order-1 0 Placed", "order-2 0 Placed");
                node.kill();
            }
            try (Node _ = launcher.start()) {
                client.append("order-3").event("Paid", "{}").send();
                awaitLines(List.of(python, typescript), "order-3 0 Paid");
                for (String group : List.of("python", "typescript")) {
                    client.group(group).await(Position.START, PATIENCE);
                }

                assertThat(client.read(Source.all()).linearizable().stream())
                        .map(RecordedEvent::stream)
                        .containsExactlyInAnyOrder("order-1", "order-2", "order-3");
                assertThat(List.of(python.err(), typescript.err()))
                        .allMatch(err -> err.contains("again after"));
            }
        }
    }

    private Command.Running start(String example) {
        Path sources = EXAMPLES.resolve(example);
        String commands =
                CodeBlock.of(sources.resolve("README.md"), "sh run")
                        .replace("localhost:8080", "127.0.0.1:" + port);
        // The files with the output must not end up among the sources.
        return Command.bash(folder, "cd \"$1\"\n" + commands, sources.toString())
                .with("PATH", PYTHON + ":" + System.getenv("PATH"))
                .start();
    }

    private static void awaitLines(List<Command.Running> programs, String... lines) {
        for (Command.Running program : programs) {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .failFast(() ->
                            assertThat(program.process().isAlive()).as(program.err()).isTrue())
                    .untilAsserted(() -> assertThat(program.out().lines()).contains(lines));
        }
    }
}

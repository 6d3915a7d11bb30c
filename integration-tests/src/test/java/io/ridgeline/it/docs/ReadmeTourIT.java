package io.ridgeline.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs the first commands of the README, and the tour, exactly as they are written. The tour runs
/// in the unpacked archive, outside the checkout.
class ReadmeTourIT {
    /// Three nodes with three ports each, ten apart.
    private static final int CLUSTER_PORTS = 23;

    @Test
    void theFirstCommandsOfTheReadmeWorkAsWritten() throws IOException {
        Path folder = folderWithScript("readme");
        int port = FreePorts.tcp();
        String server = "localhost:" + port;
        int httpPort = FreePorts.tcp();
        Command start =
                readme(folder, "start", httpPort)
                        .with("RIDGELINE_PORT", Integer.toString(port))
                        .with("RIDGELINE_MANAGEMENT_PORT", Integer.toString(httpPort));

        try (Command.Running node = start.start()) {
            node.awaitOutput("is ready");
            Outcome outcome =
                    readme(folder, "append-and-read", httpPort)
                            .with("RIDGELINE_SERVER", server)
                            .run();
            assertThat(outcome.exit()).as("%s%n%s", outcome, node.err()).isZero();
            assertThat(outcome.out())
                    .contains(
                            "\"lastVersion\":0",
                            "\"data\":{\"total\": 12}",
                            "order-1 @0  OrderPlaced");
        }
    }

    @Test
    void theApplicationOfTheReadmeWorks() throws IOException {
        Path folder = TestEnvironment.folder(ReadmeTourIT.class, "application");
        String code = CodeBlock.of(TestEnvironment.root().resolve("README.md"), "java application");
        try (Node node = Node.on(folder.resolve("data")).start()) {
            Files.writeString(
                    folder.resolve("Shop.java"),
                    "import io.ridgeline.client.*; import io.ridgeline.client.typed.*;\n"
                            + code.replace("var client", "void main() { var client")
                                    .replace("8080", "" + node.port())
                            + "\nclient.close(); }");
            String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

            Outcome outcome =
                    Command.of(
                                    folder,
                                    java,
                                    "-XX:TieredStopAtLevel=1",
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    "Shop.java")
                            .run(Duration.ofMinutes(3));

            assertThat(outcome.exit()).as("%s", outcome).isZero();
            assertThat(Cli.inThisJvm(folder, node.port()).lines("read", "--stream", "cart-7"))
                    .extracting(event -> event.get("type").asText())
                    .containsExactly("ItemAdded", "CheckedOut");
        }
    }

    @Test
    @Tag("ci")
    void theTourWorksAsWritten(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path outside)
            throws IOException {
        Path folder = TestEnvironment.unpack(TestEnvironment.release(), outside);
        borrowCache("server/target/ridgeline-server.aot", folder);
        borrowCache("cli/target/ridgeline-cli.aot", folder);
        Path nativeCli = TestEnvironment.root().resolve("cli/target/ridgeline-cli");
        if (TestEnvironment.isNative() && Files.exists(nativeCli)) {
            Files.createSymbolicLink(folder.resolve("lib/ridgeline-cli"), nativeCli);
        }
        int port = FreePorts.tcp();
        Outcome outcome =
                Command.of(
                                folder,
                                TestEnvironment.root().resolve("integration-tests/tour").toString(),
                                "docs/getting-started/tour.md")
                        .with("RIDGELINE_PORT", Integer.toString(port))
                        .with("RIDGELINE_MANAGEMENT_PORT", Integer.toString(FreePorts.tcp()))
                        .with("RIDGELINE_SERVER", "localhost:" + port)
                        .with("TOUR_BASE_PORT", Integer.toString(FreePorts.tcp(CLUSTER_PORTS)))
                        .run(Duration.ofMinutes(5));
        System.out.println(outcome.out());
        assertThat(outcome.exit()).as("%s", outcome.err()).isZero();
        assertThat(outcome.out()).endsWith("tour: done\n");
    }

    /// Saves the minute that a training run takes. The archive has the same jars as the checkout.
    private static void borrowCache(String name, Path release) throws IOException {
        Path cache = TestEnvironment.root().resolve(name);
        Path key = TestEnvironment.root().resolve(name + ".key");
        if (Files.exists(cache) && Files.exists(key)) {
            Path lib = release.resolve("lib");
            Files.createSymbolicLink(lib.resolve(cache.getFileName()), cache);
            Files.copy(key, lib.resolve(key.getFileName()));
        }
    }

    private static Command readme(Path folder, String block, int httpPort) {
        String commands = CodeBlock.of(TestEnvironment.root().resolve("README.md"), "sh " + block);
        return Command.fromManual(
                folder, commands.replace("localhost:9000", "localhost:" + httpPort));
    }

    private static Path folderWithScript(String name) throws IOException {
        Path folder = TestEnvironment.folder(ReadmeTourIT.class, name);
        Path script =
                Files.writeString(
                        folder.resolve("ridgeline"),
                        "#!/bin/sh\nexec '" + TestEnvironment.script() + "' \"$@\"\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return folder;
    }
}

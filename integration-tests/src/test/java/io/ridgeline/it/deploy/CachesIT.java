package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The start script creates the ahead-of-time caches of the JVM in a training run.
@Tag("ci")
@Tag("slow")
class CachesIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /// A training run that lasts until the test creates the file `finish`, or for two minutes.
    private static final String ENDLESS_TRAINING =
            """
            #!/bin/sh
            echo run >> runs
            for i in $(seq 1200); do [ -e finish ] || sleep 0.1; done
            : > "$3"
            : > "$5"
            """;

    private Path folder;
    private Path home;

    /// Copies the files that the script needs, without the caches.
    @BeforeEach
    void install(TestInfo test) throws IOException {
        folder =
                TestEnvironment.folder(
                        CachesIT.class, test.getTestMethod().orElseThrow().getName());
        home = folder.resolve("home");
        for (String file : List.of("ridgeline", "mvnw", "server/train")) {
            Path copy = home.resolve(file);
            Files.createDirectories(copy.getParent());
            Files.copy(
                    TestEnvironment.root().resolve(file), copy, StandardCopyOption.COPY_ATTRIBUTES);
        }
        TestEnvironment.copyScriptParts(home.resolve("cli/script"));
        for (String jar : List.of("server/target/ridgeline-server", "cli/target/ridgeline-cli")) {
            Path link = home.resolve(jar + ".jar");
            Files.createDirectories(link.getParent());
            Files.createSymbolicLink(link, TestEnvironment.root().resolve(jar + ".jar"));
        }
    }

    /// Without the cache, every start takes twice the CPU time, and nothing else would show it.
    @ParameterizedTest
    @ValueSource(strings = {"server/target/ridgeline-server.aot", "cli/target/ridgeline-cli.aot"})
    void theTrainingRunOfTheBuildHasCreatedTheCaches(String cache) throws IOException {
        assertThat(Files.size(TestEnvironment.root().resolve(cache)))
                .as("see target/ridgeline-train.log")
                .isGreaterThan(10_000_000);
    }

    @Test
    void noCommandWaitsForTheTrainingRunAndThereIsOnlyOne() throws IOException {
        Files.writeString(home.resolve("server/train"), ENDLESS_TRAINING);
        Path key = home.resolve("cli/target/ridgeline-cli.aot.key");
        try {
            // The pipe shows that the run keeps none of the command's streams open.
            String piped = "'%s' --version 2>&1 | cat".formatted(home.resolve("ridgeline"));
            assertThat(byDefault(Command.of(folder, "sh", "-c", piped)).run(PATIENCE).out())
                    .matches("ridgeline \\S+( \\(\\w+\\))?\n");
            await().atMost(PATIENCE).until(() -> Files.exists(folder.resolve("runs")));
            Outcome second = ridgeline("--version").run(PATIENCE);
            assertThat(second.exit()).isZero();
            assertThat(second.err()).isEmpty();
            assertThat(key).doesNotExist();
        } finally {
            Files.createFile(folder.resolve("finish"));
        }
        await().atMost(PATIENCE).until(() -> Files.exists(key));
        assertThat(ridgeline("--version").with("RIDGELINE_CACHES", "wait").run().err()).isEmpty();
        assertThat(folder.resolve("runs")).hasContent("run");
    }

    @Test
    void anUnknownModeIsRefused() {
        Outcome refused = ridgeline("--version").with("RIDGELINE_CACHES", "yes").run();
        assertThat(refused.exit()).isEqualTo(2);
        assertThat(refused.err()).contains("'yes', expected background, wait or off");
    }

    @Test
    void aSignalEndsATrainingRunThatACommandWaitsFor() throws IOException {
        assumeFalse(TestEnvironment.isNative(), "only a JVM has caches");
        Path temporary = Files.createDirectories(folder.resolve("temporary"));
        try (Command.Running first =
                ridgeline("config", "show")
                        .with("RIDGELINE_CACHES", "wait")
                        .with("TMPDIR", temporary.toString())
                        .start()) {
            await("the nodes of that run").atMost(PATIENCE).until(() -> processesIn(temporary) > 1);
            first.terminate();
            assertThat(first.await(Duration.ofSeconds(10)).exit()).isEqualTo(128 + 15);
        }
        await("their end").until(() -> processesIn(temporary) == 0);
        assertThat(temporary).isEmptyDirectory();
        assertThat(home.resolve("server/target/ridgeline-server.aot"))
                .as("another command must try again")
                .doesNotExist();
    }

    private Command ridgeline(String... arguments) {
        return byDefault(
                Command.of(
                        folder,
                        Stream.concat(
                                        Stream.of(home.resolve("ridgeline").toString()),
                                        Stream.of(arguments))
                                .toArray(String[]::new)));
    }

    /// The commands of other tests create no caches.
    private static Command byDefault(Command command) {
        return command.with("RIDGELINE_CACHES", "");
    }

    private static long processesIn(Path temporary) {
        return ProcessHandle.allProcesses()
                .filter(process ->
                        process.info()
                                .commandLine()
                                .orElse("")
                                .contains(temporary + "/ridgeline-train"))
                .count();
    }
}

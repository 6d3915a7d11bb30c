package io.ridgeline.it.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Follows the README of the plugin template as it is written, from an empty folder to a node that
/// stores events with the plugin.
///
/// Maven finds the contracts in a new local repository, as after `./mvnw install`. Everything else
/// comes from the repository of this build, so the test needs no network.
@Tag("slow")
@Processes
class PluginTemplateIT {
    private static final Path ROOT = TestEnvironment.root();

    private final Path folder = TestEnvironment.folder(PluginTemplateIT.class, "work");
    private final Path checkout = folder.resolve("ridgeline");
    private final Path programs = folder.resolve("bin");

    @Test
    void theReadmeOfTheTemplateWorksAsWritten() throws IOException {
        assumeFalse(TestEnvironment.isNative(), "a native executable loads no jars");
        prepareCheckout();
        prepareMaven();

        Outcome built = shell(block("build")).run(Duration.ofMinutes(5));
        assertThat(built.exit()).as("%s", built).isZero();
        assertThat(folder.resolve("my-plugin/target/surefire-reports"))
                .as("the contract tests have run")
                .isDirectoryContaining("glob:**MemoryStorageTest.txt")
                .isDirectoryContaining("glob:**AllReplicasTest.txt");

        appendsAndReadsEvents();
    }

    /// Needs an executable that was built with the template, see docs/internals/plugins.md.
    @Test
    void aNativeExecutableCanContainThePlugins() throws IOException {
        assumeTrue(TestEnvironment.isNative());
        prepareCheckout();
        Outcome providers = Command.ridgeline(checkout, "providers").run();
        assumeTrue(providers.out().contains("memory"), "built without the template");
        assertThat(providers.out().lines())
                .anyMatch(line -> line.matches(" +storage +memory +1.0 +bundled"))
                .anyMatch(line -> line.matches(" +quorum +all +1.0 +bundled"));
        appendsAndReadsEvents();
    }

    private void appendsAndReadsEvents() throws IOException {
        Command start = shell(block("start") + " --json --port 0 --management-port 0");
        try (Node node = Node.on(checkout.resolve("plugin-data")).await(start.start())) {
            Outcome used =
                    shell(block("use")).with("RIDGELINE_SERVER", "localhost:" + node.port()).run();
            assertThat(used.exit()).as("%s", used).isZero();
            assertThat(used.out().lines().toList().getLast()).contains("Started");
            assertThat(node.data())
                    .as("no events are on disk")
                    .isDirectoryNotContaining("regex:.*(?<!storage-type|folder-identity)");
        }
    }

    @Test
    void theManualHasTheSameCommands() {
        Path page = ROOT.resolve("docs/internals/plugins.md");
        assertThat((block("build") + "\n" + block("start")).lines())
                .containsAll(CodeBlock.of(page, "sh plugin").lines().toList());
    }

    private static String block(String name) {
        return CodeBlock.of(ROOT.resolve("examples/provider-template/README.md"), "sh " + name);
    }

    private Command shell(String commands) {
        return Command.fromManual(checkout, commands)
                .with("PATH", programs + ":" + System.getenv("PATH"));
    }

    /// Creates a folder that looks like a checkout, so that this one remains unchanged.
    private void prepareCheckout() throws IOException {
        Files.createDirectories(checkout);
        Files.createSymbolicLink(checkout.resolve("examples"), ROOT.resolve("examples"));
        script(checkout.resolve("ridgeline"), "exec '" + TestEnvironment.script() + "' \"$@\"");
        script(
                checkout.resolve("mvnw"),
                // The contracts are installed already.
                "case \"$*\" in *install*) ;; *) exec '"
                        + ROOT.resolve("mvnw")
                        + "' \"$@\" ;; esac");
    }

    private void prepareMaven() throws IOException {
        Path repository = folder.resolve("repository");
        install(repository, "ridgeline-parent", ROOT);
        install(repository, "ridgeline-spi", ROOT.resolve("spi"));
        install(repository, "ridgeline-spi-tck", ROOT.resolve("spi/tck"));
        Path settings =
                Files.writeString(
                        folder.resolve("settings.xml"),
                        """
                        <settings>
                          <mirrors>
                            <mirror>
                              <id>build</id>
                              <mirrorOf>*</mirrorOf>
                              <url>%s</url>
                            </mirror>
                          </mirrors>
                        </settings>
                        """
                                .formatted(
                                        Path.of(System.getProperty("ridgeline.repository"))
                                                .toUri()));
        Files.createDirectories(programs);
        script(
                programs.resolve("mvn"),
                "PATH=${PATH#*:} exec mvn -B -s '%s' -gs '%s' '-Dmaven.repo.local=%s' \"$@\""
                        .formatted(settings, settings, repository));
    }

    /// Does the same as `mvn install`, without a second build of the module.
    private static void install(Path repository, String artifact, Path module) throws IOException {
        String version = System.getProperty("ridgeline.version");
        String name = artifact + "-" + version;
        Path target =
                Files.createDirectories(
                        repository.resolve("io/ridgeline").resolve(artifact).resolve(version));
        Files.copy(module.resolve("pom.xml"), target.resolve(name + ".pom"));
        Path jar = module.resolve("target").resolve(name + ".jar");
        if (Files.exists(jar)) {
            Files.copy(jar, target.resolve(name + ".jar"));
        }
    }

    private static void script(Path file, String command) throws IOException {
        Files.write(file, List.of("#!/usr/bin/env bash", command));
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}

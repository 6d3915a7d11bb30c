package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.cli.server.ServerTree;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// `ridgeline` works on other machines and in other environments than those of its build.
@Tag("ci")
class ScriptOptionsIT {
    private static final String HUGE_PAGE_SIZE =
            "/sys/kernel/mm/transparent_hugepage/hpage_pmd_size";
    private static final String SCRIPT = TestEnvironment.script().toString();

    @TempDir Path folder;

    @ParameterizedTest
    @CsvSource({
        "RIDGELINE_JAVA_OPTS, -XX:+UseG1GC -Xms300m -Xmx300m",
        "JAVA_TOOL_OPTIONS, -XX:+UseG1GC",
        "JDK_JAVA_OPTIONS, -XX:+UseParallelGC"
    })
    void commandsRunInTheEnvironmentOfANode(String variable, String options) {
        for (List<String> words : List.of(List.of("status", "--help"), List.of("config", "show"))) {
            succeeded(
                    Command.of(folder, SCRIPT, words.get(0), words.get(1)).with(variable, options));
        }
    }

    @Test
    void theServerGetsItsCommandsOfTheTreeAndNoOthers() throws IOException {
        List<String> ofServer = new ArrayList<>();
        for (String command : CommandTree.firstWords()) {
            if (program(Command.of(folder, SCRIPT, command)).equals("server")) {
                ofServer.add(command);
            }
        }

        assertThat(ofServer)
                .containsExactlyInAnyOrderElementsOf(
                        ServerTree.COMMANDS.stream()
                                .map(type -> type.getAnnotation(CommandLine.Command.class).name())
                                .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "user add ann, '', server",
        "user --json add ann, '', server",
        "user add ann, db1:8080, cli",
        "user add ann --config=f, db1:8080, server",
        "user add ann -Da=b, db1:8080, server",
        "user add ann --server db1:8080, '', cli",
        "user add --help, '', cli",
        "user list, '', cli"
    })
    void aUserIsAddedToAFileUnlessAClusterIsMeant(String line, String servers, String program)
            throws IOException {
        Command command = Command.ridgeline(folder, line.split(" ", -1));

        assertThat(program(command.with("RIDGELINE_SERVER", servers))).isEqualTo(program);
    }

    private String program(Command command) throws IOException {
        List<String> options = options(command);
        int jar = Math.max(options.indexOf("-jar"), options.indexOf("-cp")) + 1;
        return options.get(jar).replaceAll(".*/ridgeline-|\\.jar", "");
    }

    @Test
    void machineCodeFromTheCachesIsNotUsed() throws IOException {
        for (String command : List.of("start", "dev", "status")) {
            assertThat(options(Command.of(folder, SCRIPT, command)))
                    .containsSubsequence(
                            "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching");
        }
    }

    @ParameterizedTest
    @CsvSource({"2097152, true", "536870912, false"})
    void hugePagesAreUsedOnlyIfTheyAreSmall(String bytes, boolean areUsed) throws IOException {
        assumeTrue(Files.exists(Path.of(HUGE_PAGE_SIZE)), "the kernel has no huge pages");
        assumeTrue(System.getProperty("user.name").equals("root"), "mounting needs root");
        Files.writeString(folder.resolve("size"), bytes + "\n");
        String mountAndStart = "mount --bind size \"$0\" && exec \"$1\" start";

        List<String> options =
                options(
                        Command.of(
                                folder,
                                "unshare",
                                "-m",
                                "sh",
                                "-c",
                                mountAndStart,
                                HUGE_PAGE_SIZE,
                                SCRIPT));

        assertThat(options.contains("-XX:+UseTransparentHugePages")).isEqualTo(areUsed);
    }

    @Test
    void aCloneWithTheDefaultsOfWindowsHasNoCarriageReturns() throws IOException {
        Path origin = Files.createDirectory(folder.resolve("origin"));
        List<String> files = List.of(".gitattributes", "ridgeline", "mvnw", "Dockerfile");
        for (String file : files) {
            Files.copy(TestEnvironment.script().resolveSibling(file), origin.resolve(file));
        }
        succeeded(
                Command.of(
                        origin,
                        "sh",
                        "-c",
                        "git init -q && git add . && git -c user.name=n -c user.email=n@example.org"
                                + " commit -qm files && git clone -q -c core.autocrlf=true . ../clone"));

        for (String file : files) {
            assertThat(folder.resolve("clone").resolve(file)).content().doesNotContain("\r");
        }
    }

    /// {@return the options that a command passes to Java, which is a script here}
    private List<String> options(Command command) throws IOException {
        Path jdk = folder.resolve("jdk");
        Files.createDirectories(jdk.resolve("bin"));
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        Path java =
                Files.writeString(jdk.resolve("bin/java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return succeeded(command.with("JAVA_HOME", jdk.toString())).out().lines().toList();
    }

    private static Outcome succeeded(Command command) {
        Outcome outcome =
                command.with("RIDGELINE_CACHES", "off").with("RIDGELINE_EXECUTABLE", "").run();
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome;
    }
}

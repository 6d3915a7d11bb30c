package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `ridgeline` warns if the sources of a checkout are newer than its build. The jars here are
/// empty, and Java is a script.
class StaleBuildIT {
    private static final String SERVER_JAR = "server/target/ridgeline-server.jar";
    private static final FileTime PAST = FileTime.from(Instant.parse("2001-01-01T00:00:00Z"));
    private static final FileTime FUTURE = FileTime.from(Instant.parse("2100-01-01T00:00:00Z"));

    @TempDir Path folder;

    private Path home;

    @BeforeEach
    void createCheckout() throws IOException {
        home = folder.toRealPath().resolve("checkout");
        write("pom.xml", PAST);
        write("engine/src/main/java/Shard.java", PAST);
        write(SERVER_JAR, PAST);
        write("cli/target/ridgeline-cli.jar", PAST);
        copyScript("ridgeline");
        TestEnvironment.copyScriptParts(home.resolve("cli/script"));
        Files.writeString(write("jdk/release", PAST), "JAVA_VERSION=\"25\"\n");
        Path java = Files.writeString(write("jdk/bin/java", PAST), "#!/bin/sh\necho ran\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void aNewerSourceGivesOneLineAndTheCommandStillRuns() throws IOException {
        write("engine/src/main/java/Shard.java", FUTURE);
        write("engine/src/main/java/Log.java", FUTURE);

        assertThat(warnings("ridgeline", "start"))
                .matches(
                        "ridgeline: engine/src/main/java/\\w+\\.java is newer than the build; to"
                                + " rebuild, run: RIDGELINE_BUILD=always .*/ridgeline --version\n");
        assertThat(warnings("ridgeline", "status")).as("the CLI has no engine").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"server, start", "cli, status"})
    void everyModuleOfAProgramIsWatched(String program, String command) throws IOException {
        Set<String> modules = new TreeSet<>();
        addWithDependencies(program, modulesByArtifact(), modules);
        assertThat(modules).contains("spi", "api");
        for (String module : modules) {
            for (String file : List.of(module + "/pom.xml", module + "/src/main/java/A.java")) {
                write(file, FUTURE);
                assertThat(warnings("ridgeline", command)).contains(file);
                write(file, PAST);
            }
        }
        write("pom.xml", FUTURE);
        assertThat(warnings("ridgeline", command)).contains(": pom.xml");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "engine/src/test/java/ShardTest.java",
                "engine/src/main/java/.Shard.java.swp",
                "engine/target/classes/Shard.class",
                "server/src/main/docker/Dockerfile.jvm",
                "clients/support/src/main/java/Events.java",
                "docs/getting-started/tour.md"
            })
    void otherFilesDoNotCount(String file) throws IOException {
        write(file, FUTURE);

        assertThat(warnings("ridgeline", "start")).isEmpty();
    }

    /// The script gives a rebuilt jar its old time back if it is unchanged, to keep its cache.
    @Test
    void aRebuiltJarWithAnOldTimeIsUpToDate() throws IOException {
        write(SERVER_JAR, FileTime.from(PAST.toInstant().minus(Duration.ofDays(1))));

        assertThat(warnings("ridgeline", "start")).isEmpty();
    }

    @Test
    void aReleaseNeverWarns() throws IOException {
        Files.delete(home.resolve("pom.xml"));
        write("lib/ridgeline-server.jar", PAST);
        write("api/src/main/proto/store.proto", FUTURE);
        copyScript("bin/ridgeline");
        TestEnvironment.copyScriptParts(home.resolve("lib/script"));

        assertThat(warnings("bin/ridgeline", "start")).isEmpty();
    }

    private String warnings(String script, String command) {
        Outcome outcome =
                Command.of(folder, home.resolve(script).toString(), command)
                        .with("JAVA_HOME", home.resolve("jdk").toString())
                        .with("RIDGELINE_EXECUTABLE", "")
                        .run();
        assertThat(outcome.out()).as("%s", outcome).isEqualTo("ran\n");
        return outcome.err();
    }

    private void copyScript(String name) throws IOException {
        Files.copy(
                TestEnvironment.script(),
                write(name, PAST),
                StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.COPY_ATTRIBUTES);
    }

    private Path write(String name, FileTime time) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.setLastModifiedTime(Files.writeString(file, ""), time);
    }

    private static Map<String, String> modulesByArtifact() throws IOException {
        Map<String, String> modules = new HashMap<>();
        for (String module : matches("<module>(.*?)<", pom("."))) {
            modules.put(matches("</parent>.*?<artifactId>(.*?)<", pom(module)).getFirst(), module);
        }
        return modules;
    }

    private static void addWithDependencies(
            String module, Map<String, String> modulesByArtifact, Set<String> found)
            throws IOException {
        if (!found.add(module)) {
            return;
        }
        for (String dependency : matches("<dependency>(.*?)</dependency>", pom(module))) {
            String used =
                    modulesByArtifact.get(matches("<artifactId>(.*?)<", dependency).getFirst());
            if (used != null && !dependency.contains("<scope>test<")) {
                addWithDependencies(used, modulesByArtifact, found);
            }
        }
    }

    private static String pom(String module) throws IOException {
        return Files.readString(TestEnvironment.root().resolve(module).resolve("pom.xml"));
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex, Pattern.DOTALL)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}

package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `mvnw` and `ridgeline` choose the same Java. The JDKs here are scripts that print their folder.
@Tag("ci")
class JavaSearchIT {
    @TempDir Path folder;

    private Path old;
    private Path current;

    @BeforeEach
    void installJdks() throws IOException {
        folder = folder.toRealPath();
        old = jdk("old", 17);
        current = jdk("current jdk", 25);
    }

    @Test
    void javaHomeComesFirst() throws IOException {
        assertChosen(current.toString(), jdk("newer", 26).resolve("bin").toString());
    }

    @Test
    void anOldJavaIsSkipped() {
        assertChosen(old.toString(), old.resolve("bin") + ":" + current.resolve("bin"));
    }

    @Test
    void onlyTheBuildNeedsACompiler() throws IOException {
        Path runtime = jdk("runtime", 25);
        Files.delete(runtime.resolve("bin/javac"));
        String mvnw = TestEnvironment.root().resolve("mvnw").toString();
        String path = current.resolve("bin").toString();
        assertThat(run(Command.of(folder, mvnw, "--print-java-home"), runtime.toString(), path))
                .isEqualTo(current + "\n");
        assertThat(run(Command.ridgeline(folder, "--version"), runtime.toString(), path))
                .isEqualTo("    java.home = " + runtime + "\n");
    }

    @Test
    void aLinkOnThePathIsFollowed() throws IOException {
        Path links = Files.createDirectory(folder.resolve("links"));
        Files.createSymbolicLink(links.resolve("java"), current.resolve("bin/java"));

        assertChosen("", links.toString());
    }

    @Test
    void aShimOnThePathIsAskedForItsJdk() throws IOException {
        script(folder.resolve("broken/java"), "exit 126");
        script(folder.resolve("shims/java"), "exec '%s/bin/java' \"$@\"".formatted(current));

        assertChosen("", folder.resolve("broken") + ":" + folder.resolve("shims"));
    }

    private void assertChosen(String javaHome, String path) {
        String mvnw = TestEnvironment.root().resolve("mvnw").toString();
        assertThat(run(Command.of(folder, mvnw, "--print-java-home"), javaHome, path))
                .isEqualTo(current + "\n");
        assertThat(run(Command.ridgeline(folder, "--version"), javaHome, path))
                .isEqualTo("    java.home = " + current + "\n");
    }

    private static String run(Command command, String javaHome, String path) {
        Outcome outcome =
                command.with("JAVA_HOME", javaHome)
                        .with("PATH", path + ":" + System.getenv("PATH"))
                        .run();
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.out();
    }

    private Path jdk(String name, int release) throws IOException {
        Path home = folder.resolve(name);
        script(home.resolve("bin/java"), "echo '    java.home = %s'".formatted(home));
        script(home.resolve("bin/javac"), "exit 1");
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + release + ".0.1\"\n");
        return home;
    }

    private static void script(Path file, String command) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + command + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}

package io.ridgeline.testkit.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaSearchTest {
    @TempDir Path folder;

    @Test
    void theVariableComesFirstAndMustBeRight() throws IOException {
        Path chosen = java("chosen", "26.0.1");
        Path old = java("old", "21.0.4");
        java("usual/temurin", "25");

        assertThat(search(Map.of("JAVA25_HOME", homeOf(chosen))).find()).isEqualTo(chosen);
        assertThatThrownBy(search(Map.of("JAVA25_HOME", homeOf(old)))::find)
                .hasMessageContainingAll("JAVA25_HOME", homeOf(old), "Java 25 or newer");
    }

    @Test
    void anOldJavaIsPassedOver() throws IOException {
        String old = homeOf(java("old", "1.8.0_402"));
        Path ofService = java("service", "25.0.1");
        Path linked = java("linked", "25.0.2");
        Path usual = java("usual/temurin-25.jdk/Contents/Home", "25");
        Path bin = Files.createDirectory(folder.resolve("bin"));
        Files.createSymbolicLink(bin.resolve("java"), linked);

        assertThat(search(Map.of("JAVA_HOME", old, "JAVA_HOME_25_X64", homeOf(ofService))).find())
                .isEqualTo(ofService);
        assertThat(search(Map.of("PATH", old + "/bin" + File.pathSeparator + bin)).find())
                .isEqualTo(linked.toRealPath());
        assertThat(search(Map.of("JAVA_HOME", old)).find()).isEqualTo(usual);
    }

    @Test
    void withoutOneTheErrorSaysHowToGetIt() throws IOException {
        java("usual/old", "17.0.15");

        assertThatThrownBy(search(Map.of())::find)
                .hasMessageContainingAll("needs Java 25", "Install one", "set JAVA25_HOME");
    }

    private JavaSearch search(Map<String, String> variables) {
        return new JavaSearch(variables, List.of(folder.resolve("none"), folder.resolve("usual")));
    }

    private static String homeOf(Path command) {
        return command.resolve("../..").normalize().toString();
    }

    private Path java(String home, String version) throws IOException {
        Path command = Files.createDirectories(folder.resolve(home).resolve("bin")).resolve("java");
        assertThat(Files.createFile(command).toFile().setExecutable(true)).isTrue();
        Files.writeString(
                folder.resolve(home).resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        return command;
    }
}

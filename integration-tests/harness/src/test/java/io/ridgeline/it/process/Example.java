package io.ridgeline.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.RidgelineClient;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// A program in `examples/`, compiled against the client alone, without other dependencies of the
/// tests.
public final class Example {
    private final Path folder;
    private final Path classes;

    /// Compiles an example.
    ///
    /// @param folder the directory in which it runs
    /// @param libraries a class of each further dependency
    public Example(String name, Path folder, Class<?>... libraries) throws IOException {
        this.folder = folder;
        classes = Files.createDirectories(folder.resolve("classes"));
        String classPath =
                Stream.concat(Stream.of(RidgelineClient.class), Stream.of(libraries))
                        .map(type ->
                                Path.of(
                                                URI.create(
                                                        type.getProtectionDomain()
                                                                .getCodeSource()
                                                                .getLocation()
                                                                .toString()))
                                        .toString())
                        .collect(Collectors.joining(File.pathSeparator));
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "-d",
                                classes.toString(),
                                "-classpath",
                                classPath,
                                "-proc:none",
                                "--release",
                                "17"));
        sources(name).forEach(source -> arguments.add(source.toString()));
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(null, null, null, arguments.toArray(String[]::new)))
                .as("exit code of the compiler")
                .isZero();
    }

    /// {@return the Java files of an example}
    public static List<Path> sources(String name) throws IOException {
        try (Stream<Path> files =
                Files.walk(
                        TestEnvironment.root()
                                .resolve("examples")
                                .resolve(name)
                                .resolve("src/main/java"))) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    /// {@return the command that runs a class}
    public Command command(String... classAndArguments) {
        Stream<String> java =
                Stream.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-classpath",
                        classes + File.pathSeparator + System.getProperty("java.class.path"));
        return Command.of(
                folder, Stream.concat(java, Stream.of(classAndArguments)).toArray(String[]::new));
    }
}

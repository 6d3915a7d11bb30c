package io.ridgeline.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the plugin template without Maven.
public final class PluginTemplate {
    private PluginTemplate() {}

    /// Compiles the template of a release against the SPI of that release.
    ///
    /// @param release a checkout that has been built
    /// @param folder gets the classes and the jar
    /// @return the value for `ridgeline.providers`
    public static Path build(Path release, Path folder) throws IOException {
        Path sources = release.resolve("examples/provider-template/src/main");
        String classes = folder.resolve("classes").toString();
        String classPath = release.resolve("spi/target/classes") + File.pathSeparator + jspecify();
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-d", classes, "-classpath", classPath));
        try (Stream<Path> files = Files.walk(sources.resolve("java"))) {
            files.filter(Files::isRegularFile).map(Path::toString).forEach(arguments::add);
        }
        run("javac", arguments.toArray(String[]::new));
        Path providers = folder.resolve("providers");
        Path jar = Files.createDirectories(providers.resolve("my-plugin")).resolve("my-plugin.jar");
        run(
                "jar",
                "-cf",
                jar.toString(),
                "-C",
                classes,
                ".",
                "-C",
                sources.resolve("resources").toString(),
                ".");
        return providers;
    }

    private static Path jspecify() {
        return Path.of(
                URI.create(
                        Nullable.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toString()));
    }

    private static void run(String tool, String... arguments) {
        assertThat(
                        ToolProvider.findFirst(tool)
                                .orElseThrow()
                                .run(System.out, System.err, arguments))
                .as("exit code of %s", tool)
                .isZero();
    }
}

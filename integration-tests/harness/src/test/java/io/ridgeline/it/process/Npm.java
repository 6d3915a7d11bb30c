package io.ridgeline.it.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Installs programs for Node.js.
public final class Npm {
    private Npm() {}

    /// Copies the files of some directories into one, and installs the packages of their lock file.
    /// Skips the test if Node.js or the npm registry is not available.
    public static void install(Path folder, Path... sources) throws IOException {
        TestEnvironment.assumeInstalled("npm");
        for (Path source : sources) {
            try (Stream<Path> files = Files.list(source)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Files.copy(file, folder.resolve(file.getFileName()));
                }
            }
        }
        Outcome npm =
                Command.of(
                                folder,
                                "npm",
                                "ci",
                                "--prefer-offline",
                                "--ignore-scripts",
                                "--no-audit",
                                "--no-fund")
                        .run();
        assumeTrue(npm.exit() == 0, () -> "npm ci failed: " + npm.err());
    }
}

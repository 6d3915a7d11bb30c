package io.ridgeline.it.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The Node.js client of KurrentDB, as its example pins it, and the scripts that use it.
public final class KurrentDbNodeJs {
    /// The folder of the example.
    public static final Path EXAMPLE = TestEnvironment.root().resolve("examples/kurrentdb-node");

    private KurrentDbNodeJs() {}

    /// Installs the example and the scripts of the tests. Skips the test if Node.js or the npm
    /// registry is not available.
    ///
    /// @return the new directory that has them
    public static Path install(Class<?> test) throws IOException {
        TestEnvironment.assumeInstalled("npm");
        Path folder = TestEnvironment.folder(test, "node-js");
        for (Path source :
                List.of(
                        EXAMPLE,
                        TestEnvironment.root()
                                .resolve("integration-tests/src/test/js/kurrentdb"))) {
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
        return folder;
    }
}

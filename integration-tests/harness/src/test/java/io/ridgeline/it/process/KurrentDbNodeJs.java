package io.ridgeline.it.process;

import java.io.IOException;
import java.nio.file.Path;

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
        Path folder = TestEnvironment.folder(test, "node-js");
        Npm.install(
                folder,
                EXAMPLE,
                TestEnvironment.root().resolve("integration-tests/src/test/js/kurrentdb"));
        return folder;
    }
}

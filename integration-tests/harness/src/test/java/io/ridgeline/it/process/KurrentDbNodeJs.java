package io.ridgeline.it.process;

import java.io.IOException;
import java.nio.file.Path;

/// The Node.js client of KurrentDB, and the scripts that use it.
public final class KurrentDbNodeJs {
    private KurrentDbNodeJs() {}

    /// Installs the client and the scripts. Skips the test if Node.js or the npm registry is not
    /// available.
    ///
    /// @return the new directory that has them
    public static Path install(Class<?> test) throws IOException {
        Path folder = TestEnvironment.folder(test, "node-js");
        Npm.install(
                folder, TestEnvironment.root().resolve("integration-tests/src/test/js/kurrentdb"));
        return folder;
    }
}

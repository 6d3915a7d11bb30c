package io.ridgeline.it.kurrentdb.errors;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.KurrentDbNodeJs;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;

/// The languages for which KurrentDB's clients are tested.
enum Language {
    JAVA,
    NODE,
    PYTHON,
    GO,
    RUST;

    private static final Path ROOT = TestEnvironment.root();
    private static final Path PREPARED = ROOT.resolve("target/kurrentdb-clients");

    /// {@return its key in the table}
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Installs and starts the client. Skips the test if the language or its registry is not
    /// available.
    PublishedClient start(Class<?> test) throws IOException {
        Path folder = TestEnvironment.folder(test, key());
        return switch (this) {
            case JAVA -> new JavaClient();
            case NODE ->
                    new ClientProcess(
                            Command.of(KurrentDbNodeJs.install(test), "node", "calls.mjs"));
            case PYTHON ->
                    run(
                            folder,
                            "python3",
                            PREPARED.resolve("python/bin/python").toString(),
                            ROOT.resolve("integration-tests/src/test/python/kurrentdb/calls.py")
                                    .toString());
            case GO -> run(folder, "go", PREPARED.resolve("go/calls").toString());
            case RUST ->
                    run(folder, "cargo", PREPARED.resolve("rust/debug/kurrentdb-calls").toString());
        };
    }

    private PublishedClient run(Path folder, String tool, String... line) {
        TestEnvironment.assumeInstalled(tool);
        Outcome prepared =
                Command.of(folder, ROOT.resolve(".ci/prepare-kurrentdb-clients").toString(), key())
                        .run(Duration.ofMinutes(20));
        assumeTrue(prepared.exit() == 0, () -> "its installation failed: " + prepared.err());
        return new ClientProcess(Command.of(folder, line));
    }
}

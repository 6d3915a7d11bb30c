package io.ridgeline.it.release;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// The result of `dist/build` in a copy of the sources. The test JVMs of one Maven build share it.
final class ReleaseBuild {
    private static final Path FOLDER =
            TestEnvironment.root().resolve("integration-tests/target/release-build");

    private ReleaseBuild() {}

    /// {@return the folder of the archive, which is unpacked in another one}
    static Path unpackIn(Path folder) throws IOException {
        return TestEnvironment.unpack(build(), folder);
    }

    /// {@return the artifacts of Ridgeline that the build has installed in its local repository}
    static Path installed() throws IOException {
        return build().resolveSibling("installed");
    }

    private static synchronized Path build() throws IOException {
        // Each Maven build creates the archive without site and libraries anew.
        Path plain = TestEnvironment.release();
        Path archive = FOLDER.resolve(plain.getFileName());
        try (FileChannel lock = FileChannel.open(Path.of(FOLDER + ".lock"), CREATE, WRITE)) {
            var _ = lock.lock();
            if (!Files.exists(archive)
                    || Files.getLastModifiedTime(archive)
                                    .compareTo(Files.getLastModifiedTime(plain))
                            < 0) {
                build(archive);
            }
        }
        return archive;
    }

    private static void build(Path archive) throws IOException {
        TestEnvironment.delete(FOLDER);
        Files.createDirectories(FOLDER);
        Path outside = Files.createTempDirectory("ridgeline-release");
        try {
            IsolatedMaven maven =
                    new IsolatedMaven(outside.resolve("maven"), outside.resolve("nothing"));
            maven.prepare();
            Path checkout = copy(TestEnvironment.root(), outside.resolve("checkout"));
            succeeds(maven.command(checkout, checkout.resolve("dist/build").toString()));
            copy(maven.localRepository().resolve("io/ridgeline"), FOLDER.resolve("installed"));
            Files.copy(checkout.resolve("dist/target").resolve(archive.getFileName()), archive);
        } finally {
            TestEnvironment.delete(outside);
        }
    }

    /// Copies sources, without what builds have created.
    private static Path copy(Path sources, Path copy) throws IOException {
        Files.createDirectories(copy);
        String line =
                """
                cd "$1"
                find . \\( -name target -o -name node_modules -o -name .git -o -path ./data \\) -prune -o ! -type d -print0 \\
                  | tar -c --null -T - | tar -x -C "$2"
                """;
        succeeds(Command.bash(FOLDER, line, sources.toString(), copy.toString()));
        return copy;
    }

    /// {@return the output of a command that must succeed, and may be a long build}
    static String succeeds(Command command) {
        Outcome outcome = command.run(Duration.ofMinutes(14));
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.out();
    }
}

package io.ridgeline.it.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/// The files, directories and settings that the build provides to the tests.
public final class TestEnvironment {
    /// The newest version of logs and of the protocol in this build.
    public static final int NEWEST_LOG_VERSION = 9;

    private TestEnvironment() {}

    /// {@return the root directory of the project}
    public static Path root() {
        return Path.of(System.getProperty("ridgeline.root", "..")).toAbsolutePath().normalize();
    }

    /// {@return the `ridgeline` script}
    public static Path script() {
        return existing(root().resolve("ridgeline"));
    }

    /// Copies the files that the start script sources and passes to Java into a folder.
    public static void copyScriptParts(Path folder) throws IOException {
        Files.createDirectories(folder);
        try (Stream<Path> parts = Files.list(root().resolve("cli/script"))) {
            for (Path part : parts.toList()) {
                Files.copy(part, folder.resolve(part.getFileName()));
            }
        }
    }

    /// {@return the archive of the release that this build has created}
    public static Path release() {
        String version = System.getProperty("ridgeline.version");
        return existing(root().resolve("dist/target/ridgeline-" + version + ".tar.gz"));
    }

    /// Unpacks a release in an existing directory.
    ///
    /// @return the directory of the release
    public static Path unpack(Path release, Path folder) {
        Outcome unpacked = Command.of(folder, "tar", "-xzf", release.toString()).run();
        if (unpacked.exit() != 0) {
            throw new AssertionError("tar: " + unpacked);
        }
        String name = String.valueOf(release.getFileName());
        return folder.resolve(name.substring(0, name.length() - ".tar.gz".length()));
    }

    /// {@return a program that `.ci/prepare-NAME` has installed} Skips the test without it.
    public static Path toolOrSkip(String name, String program) {
        Path file = root().resolve("target").resolve(name).resolve("bin").resolve(program);
        assumeTrue(Files.isExecutable(file), "run .ci/prepare-" + name + " first");
        return file;
    }

    /// {@return whether the nodes run as a native executable, set by `-Dit.executable=`}
    public static boolean isNative() {
        return !executable().isEmpty();
    }

    /// {@return whether all nodes are processes, as `-Dit.processes` and native executables demand}
    static boolean runsProcesses() {
        return Boolean.getBoolean("it.processes") || isNative();
    }

    /// {@return the options for the JVMs of nodes and commands}
    static String jvmOptions() {
        return System.getProperty("test.processes", "");
    }

    /// {@return the size of segments for tests that do not set it; empty for the node's default}
    static String segmentSize() {
        return System.getProperty("it.segment", "");
    }

    static String executable() {
        return System.getProperty("it.executable", "");
    }

    /// {@return the checkout of the previous release that `-Dit.previous=` names, relative to the
    /// root directory of the project} Skips the test if there is none.
    public static Path previousReleaseOrSkip() {
        String given = System.getProperty("it.previous", "");
        if (given.isEmpty()) {
            String reason =
                    "upgrades are not tested: needs a build of the previous release, see"
                            + " docs/internals/testing.md#upgrades; then ./mvnw -pl"
                            + " integration-tests -am verify -Dit.test=UpgradeIT -Dit.previous=DIR";
            // Maven does not print why a test was skipped.
            System.out.println(reason);
            return Assumptions.abort(reason);
        }
        Path checkout = root().resolve(given).normalize();
        existing(checkout.resolve("server/target/ridgeline-server.jar"));
        return checkout;
    }

    /// {@return a new, empty directory for a test}
    public static Path folder(Class<?> test, String name) {
        Path folder =
                Path.of(System.getProperty("ridgeline.work", "target/it"))
                        .toAbsolutePath()
                        .resolve(test.getSimpleName())
                        .resolve(name);
        try {
            delete(folder);
            return Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Deletes a directory with its contents, if it exists.
    public static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        Files.walkFileTree(
                folder,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        Files.delete(file);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult postVisitDirectory(
                            Path dir, @Nullable IOException failure) throws IOException {
                        Files.delete(dir);
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    /// {@return a random generator with the seed of [#seed]}
    public static Random random(Class<?> test) {
        return new Random(seed(test));
    }

    /// {@return a seed for random choices, which is printed and can be set by `-Dit.seed=`}
    public static long seed(Class<?> test) {
        String given = System.getProperty("it.seed", "");
        long seed = given.isEmpty() ? System.nanoTime() : Long.parseLong(given);
        System.out.println(test.getSimpleName() + ": -Dit.seed=" + seed);
        return seed;
    }

    /// {@return an integer system property, or its default}
    public static int setting(String name, int otherwise) {
        return Integer.getInteger(name, otherwise);
    }

    private static Path existing(Path file) {
        if (!Files.exists(file)) {
            throw new IllegalStateException(
                    file + " is missing; build it first: ./mvnw -q package -Pdist -DskipTests");
        }
        return file;
    }

    /// Skips the test unless a program is on the path.
    public static void assumeInstalled(String program) {
        assumeTrue(isInstalled(program), program + " is not installed");
    }

    /// {@return whether a program is on the path}
    public static boolean isInstalled(String program) {
        return Stream.of(System.getenv("PATH").split(":", -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }
}

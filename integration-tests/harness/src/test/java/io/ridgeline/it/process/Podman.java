package io.ridgeline.it.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Builds images of Ridgeline and runs containers with `podman`, which needs no daemon.
public final class Podman {
    /// A small Debian with a Java runtime, but without a compiler.
    private static final String JRE = "localhost/ridgeline-test/jre";

    private static final String IMAGE = "localhost/ridgeline-test/ridgeline";
    private static final String TITLE = "org.opencontainers.image.title=Ridgeline";
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(10);

    /// Limits that are allowed even where the tests run in a restricted virtual machine.
    public static final List<String> ULIMITS =
            List.of("--ulimit", "nofile=10000:10000", "--ulimit", "nproc=4096:4096");

    private static boolean isBuilt;

    private final Path folder;

    private Podman(Path folder) {
        this.folder = folder;
    }

    /// Skips the test if containers cannot run here.
    ///
    /// @param folder the working directory, which also receives the output
    public static Podman orSkip(Path folder) {
        assumeTrue(
                Command.of(folder, "sh", "-c", "[ $(id -u) = 0 ] && podman image exists " + JRE)
                                .run()
                                .exit()
                        == 0,
                "containers are not tested: needs root, podman and the images of"
                        + " .ci/prepare-containers");
        assumeTrue(
                hasDistribution(),
                "containers are not tested: needs the distribution, built by ./mvnw package -Pdist"
                        + " -DskipTests");
        return new Podman(folder);
    }

    private static boolean hasDistribution() {
        String[] files =
                TestEnvironment.root()
                        .resolve("dist/target")
                        .toFile()
                        .list((_, name) -> name.endsWith(".tar.gz"));
        return files != null && files.length > 0;
    }

    /// {@return an image with the distribution that Maven has built} It is built once for all
    /// tests.
    public String image() {
        synchronized (Podman.class) {
            if (!isBuilt) {
                Path root = TestEnvironment.root();
                build(
                        IMAGE,
                        "",
                        "--layers=false",
                        "--build-arg=JRE=" + JRE,
                        "--file=" + root.resolve("server/src/main/docker/Dockerfile.jvm"),
                        root.toString());
                // Removes the image of the previous run.
                run("image", "prune", "--force", "--filter=label=" + TITLE);
                isBuilt = true;
            }
        }
        return IMAGE;
    }

    /// {@return an image that differs from [#image] in its version}
    public String newerImage() {
        String newer = IMAGE + ":newer";
        build(newer, "FROM " + IMAGE, "--label=org.opencontainers.image.version=newer", "-");
        return newer;
    }

    private void build(String tag, String input, String... options) {
        List<String> line = new ArrayList<>(List.of("build", "--isolation=chroot"));
        line.addAll(List.of("--pull=never", "--format=docker", "--tag=" + tag));
        line.addAll(List.of(options));
        succeed(command(line).reading(input).run(BUILD_TIMEOUT));
    }

    /// Runs a `podman` command that must succeed.
    ///
    /// @return its standard output
    public String run(String... arguments) {
        return run(List.of(arguments));
    }

    /// Runs a `podman` command that must succeed.
    ///
    /// @return its standard output
    public String run(List<String> arguments) {
        return succeed(command(arguments).run());
    }

    /// {@return a `podman` command that is not started yet}
    public Command command(List<String> arguments) {
        List<String> line = new ArrayList<>(List.of("podman"));
        line.addAll(arguments);
        return Command.of(folder, line.toArray(String[]::new));
    }

    /// Runs a `ridgeline` command with `--json` in a container.
    ///
    /// @param token of the user
    public Outcome ridgeline(String container, String token, String... arguments) {
        List<String> line = new ArrayList<>(List.of("exec", "--env", "RIDGELINE_TOKEN=" + token));
        line.addAll(List.of(container, "ridgeline"));
        line.addAll(List.of(arguments));
        line.add("--json");
        return command(line).run();
    }

    private static String succeed(Outcome outcome) {
        if (outcome.exit() != 0) {
            throw new AssertionError("exit 0 expected: " + outcome);
        }
        return outcome.out().strip();
    }
}

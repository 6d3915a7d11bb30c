package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Builds the release a second time, in a copy of the sources, and compares the bytes. The second
/// build omits checks and tests, which must not affect the result.
@Tag("long")
class ReproducibleBuildIT {
    /// About 50 small classes that Quarkus 3.33 generates in parallel, with numbers and random
    /// names that depend on the order, and the entities, to which Hibernate adds methods in random
    /// order.
    private static final Pattern GENERATED =
            Pattern.compile(
                    "^io/quarkus/(runner/recorded|runtime/generated|arc/setup)/|\\$HibernateProxy"
                            + "|^io/quarkus/hibernate/orm/panache/PanacheEntity"
                            + "|^io/ridgeline/storage/postgres/status/");

    private static final String SERVER = "ridgeline-server.jar";

    private final Path folder = TestEnvironment.folder(ReproducibleBuildIT.class, "work");

    @Test
    void twoBuildsCreateTheSameRelease() throws IOException {
        Path copy = Files.createDirectories(folder.resolve("copy"));
        run(
                "tar -c -C '%s' --exclude=target --exclude=.git --exclude=./data . | tar -x -C '%s'"
                        .formatted(TestEnvironment.root(), copy));
        String maven =
                "%s/mvnw -B -ntp -Dmaven.repo.local='%s' -Dquick"
                        .formatted(copy, System.getProperty("ridgeline.repository"));
        // The copy lies inside the checkout, and must not take the commit of that repository.
        run(maven + " -pl cli process-resources");
        assertThat(commitOfCli(copy)).isEqualTo(declaredCommit(copy));
        run(
                maven
                        + " '-Dgit.commit.id=%s' -Pdist -pl 'dist,!spi/tck' -am package"
                                .formatted(commitOfCli(TestEnvironment.root())));
        Path archive = TestEnvironment.release();
        Path first = unpack(archive, "first");
        Path second = unpack(copy.resolve("dist/target").resolve(archive.getFileName()), "second");

        // Ignores checksums in the SBOM, because it contains that of the server.
        run(
                "diff -r --ignore-matching-lines='\"content\" :' --exclude=%s '%s' '%s'"
                        .formatted(SERVER, first, second));
        assertThat(checksums(second.resolve("lib").resolve(SERVER)))
                .isEqualTo(checksums(first.resolve("lib").resolve(SERVER)));
    }

    private static String commitOfCli(Path sources) throws IOException {
        return Files.readAllLines(
                        sources.resolve("cli/target/classes/io/ridgeline/cli/version.txt"))
                .get(1);
    }

    /// {@return the placeholder in the POM, or the commit that `git archive` has put in its place}
    private static String declaredCommit(Path sources) throws IOException {
        return Files.readString(sources.resolve("pom.xml")).split("</?git\\.commit\\.id>", -1)[1];
    }

    private Path unpack(Path archive, String name) throws IOException {
        return TestEnvironment.unpack(archive, Files.createDirectories(folder.resolve(name)));
    }

    private static Map<String, Long> checksums(Path jar) throws IOException {
        Map<String, Long> checksums = new TreeMap<>();
        try (ZipFile file = new ZipFile(jar.toFile())) {
            file.stream()
                    .filter(entry -> !GENERATED.matcher(entry.getName()).find())
                    .forEach(entry -> checksums.put(entry.getName(), entry.getCrc()));
        }
        return checksums;
    }

    private void run(String line) {
        Outcome outcome =
                Command.of(folder, "bash", "-ec", line)
                        .with("MAVEN_OPTS", "")
                        .run(Duration.ofMinutes(10));
        assertThat(outcome.exit()).as("%s", outcome).isZero();
    }
}

package io.ridgeline.it.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Static initialisers may run while a native image is built. Random values that they draw would
/// then be the same in all processes of this image.
class StaticInitialisersTest {
    private static final Set<String> GENERATORS =
            Set.of(
                    "java.util.Random",
                    "java.util.SplittableRandom",
                    "java.util.concurrent.ThreadLocalRandom",
                    "java.util.random.RandomGenerator",
                    "java.security.SecureRandom");

    @Test
    void containNoRandomValues() throws IOException {
        List<Path> modules;
        try (Stream<Path> files = Files.walk(TestEnvironment.root(), 5)) {
            // The contract tests are not part of any image, and choose random ports.
            modules =
                    files.filter(path -> path.endsWith("target/classes"))
                            .filter(path -> !path.endsWith("spi/tck/target/classes"))
                            .toList();
        }
        assertThat(modules).as("modules, plugins and the client among them").hasSizeGreaterThan(12);
        // Called classes of libraries are identified by name, so there is no need to load them.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        List<String> drawing = new ArrayList<>();
        for (JavaClass each : new ClassFileImporter().importPaths(candidates(modules))) {
            if (each.getPackageName().startsWith("io.ridgeline")) {
                each.getStaticInitializer()
                        .ifPresent(code ->
                                code.getCallsFromSelf().stream()
                                        .filter(StaticInitialisersTest::isRandom)
                                        .forEach(call -> drawing.add(call.getDescription())));
            }
        }
        assertThat(drawing).isEmpty();
    }

    /// {@return the class files that name a static initialiser and something random} Importing all
    /// others would take most of the time.
    private static List<Path> candidates(List<Path> modules) throws IOException {
        List<Path> candidates = new ArrayList<>();
        for (Path module : modules) {
            try (Stream<Path> files = Files.walk(module)) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".class")).toList()) {
                    String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
                    if (bytes.contains("<clinit>")
                            && (bytes.contains("Random") || bytes.contains("random"))) {
                        candidates.add(file);
                    }
                }
            }
        }
        assertThat(candidates).isNotEmpty();
        return candidates;
    }

    private static boolean isRandom(JavaCall<?> call) {
        String owner = call.getTargetOwner().getName();
        return GENERATORS.contains(owner)
                || call.getTarget().getFullName().startsWith("java.util.UUID.randomUUID")
                || call.getTarget().getFullName().startsWith("java.lang.Math.random");
    }
}

package io.ridgeline.it.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compiles a third-party provider against the SPI alone, and installs it by copying its jar.
@Tag("slow")
@Processes
class ProviderIT {
    private static final String EVERY_REPLICA =
            """
            package acme;

            import io.ridgeline.spi.ProviderContext;
            import io.ridgeline.spi.config.ConfigKey;
            import io.ridgeline.spi.quorum.Quorum;
            import io.ridgeline.spi.quorum.QuorumPolicy;
            import io.ridgeline.spi.quorum.QuorumPolicyProvider;
            import java.io.IOException;
            import java.io.UncheckedIOException;
            import java.nio.file.Files;
            import java.util.List;

            public final class EveryReplica implements QuorumPolicyProvider {
                public String id() {
                    return "every-replica";
                }

                public int spiMajor() {
                    return SPI_MAJOR;
                }

                public List<ConfigKey> keys() {
                    return List.of(new ConfigKey("greeting", "hello", "What it says."));
                }

                public QuorumPolicy create(ProviderContext context) {
                    try {
                        Files.writeString(
                                Files.createDirectories(context.dataFolder().resolve(id()))
                                        .resolve("seen"),
                                context.config().text("greeting")
                                        + visible("io.ridgeline.engine.Shard")
                                        + visible("io.grpc.Status"));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    return replicas -> Quorum.forWrite(replicas, replicas);
                }

                private static String visible(String name) {
                    try {
                        Class.forName(name);
                        return ", sees " + name;
                    } catch (ClassNotFoundException e) {
                        return ", does not see " + name;
                    }
                }
            }
            """;

    private static final String STUCK_STORAGE =
            """
            package acme;

            import io.ridgeline.spi.ProviderContext;
            import io.ridgeline.spi.config.ConfigKey;
            import io.ridgeline.spi.storage.EventStorage;
            import io.ridgeline.spi.storage.EventStorageProvider;
            import io.ridgeline.spi.storage.VerificationReport;
            import java.util.List;
            import java.util.concurrent.Semaphore;

            public final class StuckStorage implements EventStorageProvider {
                public String id() {
                    return "stuck";
                }

                public int spiMajor() {
                    return 2;
                }

                public List<ConfigKey> keys() {
                    return List.of();
                }

                public EventStorage create(ProviderContext context) {
                    new Semaphore(0).acquireUninterruptibly();
                    throw new IllegalStateException("unreachable");
                }

                public EventStorage repair(ProviderContext context, boolean dryRun) {
                    return create(context);
                }

                public VerificationReport verify(ProviderContext context) {
                    throw new IllegalStateException("no licence");
                }
            }
            """;

    private Path folder;

    @BeforeEach
    void emptyFolder() {
        folder = TestEnvironment.folder(ProviderIT.class, "node");
    }

    @Test
    void isSelectedByConfigurationAndSeesOnlyTheSpi() throws IOException {
        install(2);
        try (Node node =
                launcher()
                        .with("ridgeline.quorum.type", "every-replica")
                        .with("ridgeline.quorum.every-replica.greeting", "good morning")
                        .start()) {
            assertThat(node.data().resolve("every-replica/seen"))
                    .hasContent(
                            "good morning, does not see io.ridgeline.engine.Shard,"
                                    + " does not see io.grpc.Status");
        }
    }

    @Test
    void isNotUsedUnlessItIsSelected() throws IOException {
        install(2);
        try (Node node = launcher().start()) {
            assertThat(node.data().resolve("every-replica")).doesNotExist();
        }
    }

    @Test
    void ofAnotherMajorVersionIsRefusedByName() throws IOException {
        install(99);
        Outcome refused = launcher().startExpectingFailure();
        assertThat(refused.exit()).isEqualTo(1);
        assertThat(refused.error().get("message").asText())
                .contains("acme.EveryReplica", "99", "this node has 2.");
    }

    @Test
    void thatDoesNotExistIsRefusedWithTheAvailableOnes() throws IOException {
        install(2);
        Outcome refused =
                launcher().with("ridgeline.quorum.type", "every-replika").startExpectingFailure();
        assertThat(refused.exit()).isEqualTo(1);
        assertThat(refused.error().get("message").asText())
                .contains("ridgeline.quorum.type", "every-replika", "every-replica", "majority");
    }

    @Test
    void withAMisspelledKeyIsRefusedWithTheNearestKey() throws IOException {
        install(2);
        Outcome refused =
                launcher()
                        .with("ridgeline.quorum.type", "every-replica")
                        .with("ridgeline.quorum.every-replica.greting", "hi")
                        .startExpectingFailure();
        assertThat(refused.exit()).isEqualTo(1);
        assertThat(refused.error().get("message").asText())
                .contains("ridgeline.quorum.every-replica.greting")
                .contains("ridgeline.quorum.every-replica.greeting");
    }

    @Test
    void whoseStartHangsEndsTheNode() throws IOException {
        install(2);
        Outcome refused =
                launcher()
                        .with("ridgeline.storage.type", "stuck")
                        .with("ridgeline.timings.plugin-start", "100ms")
                        .startExpectingFailure();
        assertThat(refused.exit()).isEqualTo(1);
        assertThat(errorLines(refused)).hasSize(1);
        assertThat(refused.error().get("error").asText()).isEqualTo("PROVIDER_TIMEOUT");
        assertThat(refused.error().get("message").asText())
                .contains("storage plugin stuck", "has not started within 100 ms");
    }

    @Test
    void thatFailsInACommandIsNamed() throws IOException {
        install(2);
        Outcome failed = ridgeline("storage", "verify", "-Dridgeline.storage.type=stuck").run();
        assertThat(failed.exit()).isEqualTo(1);
        assertThat(errorLines(failed))
                .singleElement()
                .asString()
                .startsWith("ridgeline: storage plugin stuck")
                .contains("no licence", "acme.StuckStorage.verify");
    }

    @Test
    void isListedWithItsVersionOriginAndWhetherItIsActive() throws IOException {
        install(2);
        Outcome listed =
                ridgeline("providers", "-Dridgeline.quorum.type=every-replica", "--json").run();
        assertThat(listed.exit()).as("%s", listed).isZero();
        String bundled = System.getProperty("ridgeline.version") + " bundled";
        assertThat(
                        listed.lines().stream()
                                .map(each ->
                                        String.join(
                                                " ",
                                                each.get("kind").asText(),
                                                each.get("id").asText(),
                                                each.get("version").asText(),
                                                each.get("origin").asText(),
                                                each.get("active").asText())))
                .contains(
                        "storage file " + bundled + " true",
                        "storage stuck 1.2.3 " + plugin() + " false",
                        "transport libp2p " + bundled + " false",
                        "transport none " + bundled + " true",
                        "topology static " + bundled + " true",
                        "quorum every-replica 1.2.3 " + plugin() + " true",
                        "quorum majority " + bundled + " false");
        Outcome table = ridgeline("providers").run();
        assertThat(table.out().lines())
                .anyMatch(line -> line.matches("active +storage +file +\\S+ +bundled"))
                .anyMatch(line -> line.matches(" +storage +stuck +1.2.3 +" + plugin()));
    }

    private static List<String> errorLines(Outcome outcome) {
        return outcome.err().lines().toList();
    }

    private Command ridgeline(String... arguments) {
        return Command.ridgeline(folder, arguments)
                .with("RIDGELINE_PROVIDERS", folder.resolve("providers").toString());
    }

    private Path plugin() {
        return folder.resolve("providers/every-replica");
    }

    @Test
    void isRefusedByANativeExecutable() throws IOException {
        assumeTrue(TestEnvironment.isNative());
        compile(2);
        Outcome refused = launcher().startExpectingFailure();
        assertThat(refused.exit()).isEqualTo(1);
        assertThat(refused.error().get("message").asText())
                .contains("every-replica", "a native executable loads no jars");
    }

    private Node.Launcher launcher() {
        return Node.on(folder.resolve("data"))
                .with("ridgeline.providers", folder.resolve("providers").toString());
    }

    /// Native executables cannot load it.
    private void install(int spiMajor) throws IOException {
        assumeFalse(TestEnvironment.isNative());
        compile(spiMajor);
    }

    private void compile(int spiMajor) throws IOException {
        Path classes = Files.createDirectories(folder.resolve("classes"));
        Path policy =
                Files.writeString(
                        folder.resolve("EveryReplica.java"),
                        EVERY_REPLICA.replace("SPI_MAJOR", Integer.toString(spiMajor)));
        Path storage = Files.writeString(folder.resolve("StuckStorage.java"), STUCK_STORAGE);
        int result =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-d",
                                classes.toString(),
                                "-classpath",
                                contracts(),
                                "-proc:none",
                                policy.toString(),
                                storage.toString());
        assertThat(result).as("exit code of the compiler").isZero();
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, "1.2.3");
        Path file = Files.createDirectories(plugin()).resolve("every-replica.jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            add(jar, classes, "EveryReplica", "quorum.QuorumPolicyProvider");
            add(jar, classes, "StuckStorage", "storage.EventStorageProvider");
        }
    }

    private static void add(JarOutputStream jar, Path classes, String name, String contract)
            throws IOException {
        jar.putNextEntry(new JarEntry("acme/" + name + ".class"));
        jar.write(Files.readAllBytes(classes.resolve("acme").resolve(name + ".class")));
        jar.putNextEntry(new JarEntry("META-INF/services/io.ridgeline.spi." + contract));
        jar.write(("acme." + name + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /// {@return the class path of the SPI, without other modules of Ridgeline}
    private static String contracts() {
        List<String> found =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .filter(part ->
                                part.matches(
                                        ".*(ridgeline-spi-[0-9].*\\.jar|/spi/target/.*|jspecify.*\\.jar)"))
                        .toList();
        assertThat(found).as("the contracts").isNotEmpty();
        return String.join(File.pathSeparator, found);
    }
}

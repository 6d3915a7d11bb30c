package io.ridgeline.runtime.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ridgeline.runtime.provider.ProviderException.Kind;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.config.ProviderConfig;
import io.ridgeline.spi.quorum.QuorumPolicy;
import io.ridgeline.spi.quorum.QuorumPolicyProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compiles plugins, and loads them from their jars.
class ProviderRegistryTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    @TempDir Path folder;

    private Path providers() {
        return folder.resolve("providers");
    }

    private PluginJar plugin(String name, String id) {
        return new PluginJar(providers().resolve(name).resolve("policy.jar"), id);
    }

    private ProviderRegistry load() {
        return ProviderRegistry.load(providers());
    }

    private QuorumPolicy create(String id, Duration startTimeout) {
        InstalledProvider installed =
                Objects.requireNonNull(load().of(ProviderKind.QUORUM).get(id));
        ProviderContext context =
                new ProviderContext(
                        new NodeId("n1"),
                        folder,
                        new ProviderConfig("ridgeline.quorum." + id, installed.keys(), Map.of()));
        return new SelectedProvider<>(installed, QuorumPolicyProvider.class, context, startTimeout)
                .create(QuorumPolicyProvider::create);
    }

    /// Requires an error message in one line, with these parts.
    private static void refuses(ThrowingCallable call, Kind kind, String... parts) {
        ProviderException thrown = catchThrowableOfType(ProviderException.class, call);
        assertThat(thrown).isNotNull();
        assertThat(thrown).message().contains(parts).doesNotContain("\n");
        assertThat(thrown.kind()).isEqualTo(kind);
    }

    @Nested
    class Plugins {
        @Test
        void areFoundBesideTheBundledProviders() throws IOException {
            plugin("mine", "mine").version("1.2.3").write();
            assertThat(load().of(ProviderKind.QUORUM).keySet()).containsExactly("majority", "mine");
            InstalledProvider mine =
                    Objects.requireNonNull(load().of(ProviderKind.QUORUM).get("mine"));
            assertThat(mine.version()).isEqualTo("1.2.3");
            assertThat(mine.origin()).isEqualTo(providers().resolve("mine").toString());
            assertThat(create("mine", LONG).quorum(3).write()).isEqualTo(2);
        }

        @Test
        void areOptional() {
            assertThat(load().of(ProviderKind.STORAGE).keySet()).containsExactly("file");
        }

        @Test
        void withTheSameClassNamesAreIsolated() throws IOException {
            plugin("a", "first").write();
            plugin("b", "second").write();
            assertThat(load().of(ProviderKind.QUORUM).keySet())
                    .containsExactly("first", "majority", "second");
        }

        @ParameterizedTest
        @ValueSource(
                strings = {
                    "io.ridgeline.runtime.node.Node",
                    "io.ridgeline.engine.Shard",
                    "io.grpc.Status",
                    "org.jboss.logging.Logger"
                })
        void doNotSeeTheClassesOfTheServer(String name) throws IOException {
            plugin("curious", "curious")
                    .create("try { Class.forName(\"" + name + "\"); }")
                    .create("catch (ClassNotFoundException e) { return n -> null; }")
                    .write();
            assertThat(create("curious", LONG).quorum(3)).isNull();
        }

        @Test
        void seeTheJdkAndFindServicesOfTheirOwn() throws IOException {
            plugin("jdk", "jdk")
                    .create("java.net.http.HttpClient.newHttpClient().close();")
                    .create("java.util.ServiceLoader.load(")
                    .create("io.ridgeline.spi.quorum.QuorumPolicyProvider.class)")
                    .create(".stream().filter(each -> each.type() == Policy.class)")
                    .create(".findFirst().orElseThrow();")
                    .write();
            assertThat(create("jdk", LONG).quorum(3).write()).isEqualTo(2);
        }
    }

    @Nested
    class Refuses {
        @Test
        void aFileThatIsNoJar() throws IOException {
            Path jar = Files.createDirectories(providers().resolve("text")).resolve("text.jar");
            Files.writeString(jar, "<html>404 not found</html>");
            refuses(() -> load(), Kind.INVALID, "text.jar is not a jar file", "copy it again");
        }

        @Test
        void aTruncatedJar() throws IOException {
            Path jar = plugin("half", "half").write();
            byte[] bytes = Files.readAllBytes(jar);
            Files.write(jar, java.util.Arrays.copyOf(bytes, bytes.length / 2));
            refuses(() -> load(), Kind.INVALID, "policy.jar is not a jar file", "copy it again");
        }

        @Test
        void aJarOutsideOfAFolder() throws IOException {
            Path jar = plugin("x", "x").write();
            Files.move(jar, providers().resolve("acme.jar"));
            refuses(() -> load(), Kind.INVALID, "acme.jar", "move it to", "providers/acme/");
        }

        @Test
        void aFolderWithoutJars() throws IOException {
            Files.createDirectories(providers().resolve("empty"));
            refuses(() -> load(), Kind.INVALID, "empty", "no *.jar");
        }

        @Test
        void aFolderWithoutProviders() throws IOException {
            plugin("library", "library").without("META-INF").write();
            refuses(() -> load(), Kind.INVALID, "library", "META-INF/services");
        }

        @Test
        void aMissingProvider() throws IOException {
            plugin("gone", "gone").without("acme/Policy").write();
            refuses(() -> load(), Kind.INCOMPLETE, "gone lacks the class acme.Policy", "add");
        }

        @Test
        void aMissingLibraryOnceItIsUsed() throws IOException {
            plugin("lonely", "lonely")
                    .create("new acme.Library();")
                    .without("acme/Library")
                    .write();
            refuses(
                    () -> create("lonely", LONG),
                    Kind.INCOMPLETE,
                    "quorum plugin lonely",
                    "lacks the class acme.Library",
                    "add the jar");
        }

        @Test
        void aMissingLibraryThatIsUsedLater() throws IOException {
            plugin("late", "late")
                    .create("if (true) return n -> { new acme.Library(); return null; };")
                    .without("acme/Library")
                    .write();
            QuorumPolicy policy = create("late", LONG);
            LinkageError thrown = catchThrowableOfType(LinkageError.class, () -> policy.quorum(3));
            assertThat(ProviderException.of(thrown))
                    .hasMessage(
                            "plugin %s lacks the class acme.Library; add the jar that contains it to the same folder"
                                    .formatted(providers().resolve("late")));
        }

        @Test
        void anotherMajorVersionOfTheSpi() throws IOException {
            plugin("old", "old").spiMajor(99).write();
            refuses(() -> load(), Kind.INCOMPATIBLE, "acme.Policy", "version 99", "has 2.4");
        }

        @Test
        void anSpiWithoutAClassThatThePluginUses() throws IOException {
            plugin("new", "new").create("new io.ridgeline.spi.Invented();").write();
            refuses(
                    () -> create("new", LONG),
                    Kind.INCOMPATIBLE,
                    "built for another version of the SPI",
                    "io.ridgeline.spi.Invented");
        }

        @Test
        void aSecondPluginWithTheSameId() throws IOException {
            plugin("a", "twin").write();
            plugin("b", "twin").write();
            refuses(
                    () -> load(),
                    Kind.CONFLICT,
                    "two quorum plugins have the id twin",
                    "providers/a)",
                    "providers/b)",
                    "remove one of them");
        }

        @Test
        void theIdOfABundledPlugin() throws IOException {
            plugin("twin", "majority").write();
            refuses(() -> load(), Kind.CONFLICT, "majority", "acme.Policy", "bundled");
        }

        @Test
        void anInvalidId() throws IOException {
            plugin("odd", "Odd Id").write();
            refuses(() -> load(), Kind.INVALID, "\"Odd Id\"", "a-z");
        }

        @Test
        void anExceptionDuringTheStart() throws IOException {
            plugin("angry", "angry")
                    .create("if (true) throw new IllegalStateException(\"no licence\");")
                    .write();
            refuses(
                    () -> create("angry", LONG),
                    Kind.FAILED,
                    "quorum plugin angry",
                    "IllegalStateException: no licence",
                    "at acme.Policy.create");
        }

        @Test
        void anExceptionInTheConstructor() throws IOException {
            plugin("early", "early").constructor("Integer.parseInt(\"many\");").write();
            refuses(() -> load(), Kind.FAILED, "early", "NumberFormatException", "\"many\"");
        }

        @Test
        void aStartThatDoesNotEnd() throws IOException {
            plugin("slow", "slow")
                    .create("new java.util.concurrent.Semaphore(0).acquireUninterruptibly();")
                    .write();
            refuses(
                    () -> create("slow", Duration.ofMillis(100)),
                    Kind.TIMEOUT,
                    "quorum plugin slow",
                    "has not started within 100 ms",
                    "ridgeline.timings.plugin-start");
        }
    }

    @Test
    void invalidConfigurationsAreReportedInTheWordsOfThePlugin() throws IOException {
        plugin("strict", "strict")
                .create("if (true) throw new io.ridgeline.spi.config.ConfigurationException(")
                .create("\"ridgeline.quorum.strict.key\", \"0\", \"more\");")
                .write();
        assertThat(catchThrowableOfType(ConfigurationException.class, () -> create("strict", LONG)))
                .hasMessage("ridgeline.quorum.strict.key = \"0\": expected more");
    }
}

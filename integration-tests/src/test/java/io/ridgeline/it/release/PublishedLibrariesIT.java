package io.ridgeline.it.release;

import static io.ridgeline.it.release.ReleaseBuild.succeeds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The Maven repository in the archive, which `clients/build deploy` has filled as it would a
/// company's, and the examples that are built against it.
@Tag("ci")
@Tag("slow")
class PublishedLibrariesIT {
    private static final Path ROOT = TestEnvironment.root();
    private static final String GROUP = "io/ridgeline";
    private static final String VERSION = System.getProperty("ridgeline.version");

    @TempDir private static Path folder;

    private static Path release;

    @BeforeAll
    static void unpack() throws IOException {
        release = ReleaseBuild.unpackIn(folder);
        maven().prepare();
    }

    /// JUnit would log a warning for each of the thousands of links.
    @AfterAll
    static void deleteLocalRepository() throws IOException {
        TestEnvironment.delete(maven().localRepository());
    }

    @Test
    void theDocumentedCommandInstallsTheClientAndEveryAdapter() throws IOException {
        assertThat(CodeBlock.of(ROOT.resolve("clients/README.md"), "sh install").strip())
                .isEqualTo("clients/build install");
        assertThat(names(ReleaseBuild.installed()))
                .containsExactlyInAnyOrderElementsOf(libraries());
        assertThat(names(repository().resolve(GROUP)))
                .containsExactlyInAnyOrderElementsOf(libraries());
    }

    @Test
    void theArchivesCommandPublishesTheSameFilesToAnotherRepository() {
        String url = folder.resolve("company").toUri().toString();

        succeeds(
                maven().command(
                                release,
                                release.resolve("maven/publish").toString(),
                                "company",
                                url));

        succeeds(
                Command.bash(
                        folder,
                        "diff -r -x 'maven-metadata.xml*' company/io \"$1\"/maven/io",
                        release.toString()));
    }

    @Test
    void everyLibraryHasClassesSourcesAndJavadoc() throws IOException {
        for (String library : libraries()) {
            assertThat(entries(library, ".jar")).as(library).anyMatch(e -> e.endsWith(".class"));
            assertThat(entries(library, "-sources.jar"))
                    .as(library)
                    .anyMatch(entry -> entry.endsWith(".java"));
            assertThat(entries(library, "-javadoc.jar")).as(library).contains("index.html");
        }
    }

    @Test
    void theJarsHaveWhatAnnotationProcessorsAndPluginsGenerate() throws IOException {
        assertThat(entries("ridgeline-spring-boot-starter", ".jar"))
                .contains("META-INF/spring-configuration-metadata.json");
        assertThat(entries("ridgeline-quarkus", ".jar"))
                .contains("META-INF/quarkus-extension.properties");
        assertThat(entries("ridgeline-quarkus-deployment", ".jar"))
                .contains("META-INF/quarkus-build-steps.list");
    }

    @Test
    void pomsNameOnlyPublishedArtifactsAndHaveWhatMavenCentralRequires() throws IOException {
        List<String> libraries = libraries();
        for (String library : libraries) {
            XmlFile pom = XmlFile.read(published(library, ".pom"));
            assertThat(pom.texts("//*[groupId='io.ridgeline']/artifactId"))
                    .as(library)
                    .contains(library)
                    .isSubsetOf(libraries);
            assertThat(pom.texts("//dependency[scope='test' or not(version)]/artifactId"))
                    .as(library)
                    .isEmpty();
            for (String element :
                    List.of("name", "description", "url", "licenses", "developers", "scm")) {
                assertThat(pom.texts("/project/" + element))
                        .as("%s of %s", element, library)
                        .singleElement()
                        .asString()
                        .isNotBlank()
                        .doesNotContain("${");
            }
        }
    }

    /// The application has only the test kit: the checkout is not on its `PATH`.
    @ParameterizedTest
    @ValueSource(ints = {25, 17})
    void anApplicationBuildsAndPassesItsTests(int java) throws IOException {
        Path application = release.resolve("examples/spring-cart");
        TestEnvironment.delete(application.resolve("target"));
        String thisJava = System.getProperty("java.home");

        succeeds(
                maven().command(application, "mvn", "verify", "-DfailIfNoTests")
                        .with("JAVA_HOME", java == 17 ? java17().toString() : thisJava)
                        .with("JAVA25_HOME", thisJava));

        XmlFile report =
                XmlFile.read(
                        application.resolve(
                                "target/surefire-reports/TEST-com.example.cart.ShopTest.xml"));
        assertThat(report.texts("//testcase[not(skipped)]/@name")).hasSize(4);
        assertThat(report.texts("//property[@name='java.specification.version']/@value"))
                .containsExactly(Integer.toString(java == 17 ? 17 : Runtime.version().feature()));
        assertThat(report.texts("//property[@name='surefire.test.class.path']/@value"))
                .singleElement()
                .asString()
                .contains("ridgeline-testkit")
                .doesNotContain("vertx", "smallrye", "quarkus", "ridgeline-engine");

        assertThat(names(maven().localRepository().resolve(GROUP)))
                .containsExactlyInAnyOrder(
                        "ridgeline-api",
                        "ridgeline-client",
                        "ridgeline-launcher",
                        "ridgeline-adapter-support",
                        "ridgeline-spring-boot-starter",
                        "ridgeline-testkit");
    }

    /// Gradle takes the highest version that any POM names. Spring 6 does not pause the cached
    /// context of an earlier test, whose projection has the same tables.
    @Test
    void gradleBuildsAnApplicationOnTheOldestSpringBootWithTwoContextsOnOneDatabase()
            throws IOException {
        Path gradle = TestEnvironment.toolOrSkip("gradle", "gradle");
        Path application = Files.createDirectory(folder.resolve("gradle-cart"));
        succeeds(
                Command.bash(
                        application,
                        """
                        cp -R "$1/examples/spring-cart/src" "$2/build.gradle" .
                        cp "$2/OtherContextTest.java.txt" src/test/java/com/example/cart/OtherContextTest.java
                        touch settings.gradle
                        """,
                        release.toString(),
                        ROOT.resolve("integration-tests/src/test/resources/gradle").toString()));

        succeeds(
                Command.of(
                                application,
                                gradle.toString(),
                                "--no-daemon",
                                "--gradle-user-home=" + ROOT.resolve("target/gradle-home"),
                                "-Dorg.gradle.jvmargs=-XX:TieredStopAtLevel=1",
                                "-PridgelineRepository=" + repository().toUri(),
                                "-PridgelineVersion=" + VERSION,
                                "test")
                        .with("JAVA_HOME", System.getProperty("java.home")));

        for (String test : List.of("ShopTest", "OtherContextTest")) {
            Path report =
                    application.resolve(
                            "build/test-results/test/TEST-com.example.cart." + test + ".xml");
            assertThat(XmlFile.read(report).texts("//testcase[not(skipped)]/@name"))
                    .hasSizeGreaterThanOrEqualTo(4);
        }
    }

    /// Other tests run these programs, but compile them without their POMs.
    @ParameterizedTest
    @ValueSource(strings = {"java-quickstart", "postgres-projection", "schema-evolution"})
    void theOtherExamplesBuild(String name) {
        succeeds(maven().command(release.resolve("examples").resolve(name), "mvn", "compile"));
    }

    /// `.ci/prepare-java17` installs it.
    private static Path java17() throws IOException {
        Path runtimes = Path.of("/usr/lib/jvm");
        assumeTrue(Files.isDirectory(runtimes), "JDK 17 is not installed");
        return names(runtimes).stream()
                .filter(name -> name.startsWith("java-17-"))
                .map(runtimes::resolve)
                .filter(home -> Files.exists(home.resolve("bin/javac")))
                .findFirst()
                .orElseGet(() -> Assumptions.abort("JDK 17 is not installed"));
    }

    private static Path repository() {
        return release.resolve("maven");
    }

    private static IsolatedMaven maven() {
        return new IsolatedMaven(folder.resolve("maven"), repository());
    }

    /// {@return the artifact ids of the API, the clients, the launcher and all adapters}
    private static List<String> libraries() throws IOException {
        List<String> libraries =
                new ArrayList<>(
                        List.of(
                                "ridgeline-spi",
                                "ridgeline-spi-tck",
                                "ridgeline-api",
                                "ridgeline-client",
                                "ridgeline-admin",
                                "ridgeline-launcher"));
        Path adapters = ROOT.resolve("clients");
        for (String module : XmlFile.read(adapters.resolve("pom.xml")).texts("//module")) {
            if (!module.endsWith("example")) {
                Path pom = adapters.resolve(module).resolve("pom.xml");
                libraries.addAll(XmlFile.read(pom).texts("/project/artifactId"));
            }
        }
        return libraries;
    }

    /// {@return a published file, whose name has a timestamp if the version is a snapshot}
    private static Path published(String library, String suffix) throws IOException {
        Path version = repository().resolve(GROUP).resolve(library).resolve(VERSION);
        List<String> poms = names(version).stream().filter(name -> name.endsWith(".pom")).toList();
        assertThat(poms).as(library).hasSize(1);
        return version.resolve(poms.getFirst().replace(".pom", suffix));
    }

    private static List<String> entries(String library, String suffix) throws IOException {
        try (ZipFile jar = new ZipFile(published(library, suffix).toFile())) {
            return jar.stream().map(ZipEntry::getName).toList();
        }
    }

    private static List<String> names(Path parent) throws IOException {
        try (Stream<Path> children = Files.list(parent)) {
            return children.map(child -> String.valueOf(child.getFileName())).toList();
        }
    }
}

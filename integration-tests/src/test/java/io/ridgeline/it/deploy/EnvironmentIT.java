package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Unpacks the release, and runs a node and its commands in a minimal environment: a Java runtime,
/// but no `HOME`, locale, compiler or temporary directory and, if the system allows it, a read-only
/// file system except for the data. The environment variables are those of a Kubernetes service
/// named `ridgeline`.
@Tag("ci")
@Tag("slow")
class EnvironmentIT {
    /// Runs its arguments with a read-only root file system, if this user is allowed to.
    private static final String READ_ONLY =
            """
            data=$1; shift
            if unshare -m true 2> /dev/null; then
              exec unshare -m bash -ec 'data=$1; shift
                mount --make-rprivate /; mount --bind "$data" "$data"; mount -o remount,bind,ro /
                exec "$@"' - "$data" "$@"
            fi
            exec "$@"
            """;

    private static final String VARIABLES =
            "RIDGELINE_PORT=tcp://10.96.14.2:8080"
                    + " RIDGELINE_PORT_8080_TCP=tcp://10.96.14.2:8080"
                    + " RIDGELINE_PORT_8080_TCP_PORT=8080"
                    + " RIDGELINE_SERVICE_HOST=10.96.14.2"
                    + " RIDGELINE_SERVICE_PORT=8080"
                    + " RIDGELINE_STORAGE_SERVICE_PORT_GRPC=8080";

    private static Path folder;
    private static Path runtime;
    private static Path release;
    private static Path script;
    private static Node node;

    @BeforeAll
    static void start() throws IOException {
        folder = TestEnvironment.folder(EnvironmentIT.class, "node");
        runtime = runtimeWithoutCompiler();
        release = TestEnvironment.unpack(TestEnvironment.release(), folder);
        script = release.resolve("bin/ridgeline");
        // Creates the caches, as nothing can be written later.
        Outcome first =
                version(release).with("RIDGELINE_CACHES", "wait").run(Duration.ofMinutes(6));
        assertThat(first.exit()).as("%s", first).isZero();
        assertThat(Files.size(release.resolve("lib/ridgeline-server.aot")))
                .as("see lib/ridgeline-train.log")
                .isGreaterThan(10_000_000);
        Path data = Files.createDirectories(folder.resolve("data"));
        String start =
                "exec env -i $NATIVE JAVA_HOME='%s' RIDGELINE_JAVA_OPTS=-Djava.io.tmpdir=/proc %s '%s'"
                                .formatted(runtime, VARIABLES, script)
                        + " start --json --data '%s' --port 0 --management-port 0".formatted(data);
        node =
                Node.on(data)
                        .await(
                                Command.of(
                                                folder,
                                                "bash",
                                                "-ec",
                                                READ_ONLY,
                                                "-",
                                                data.toString(),
                                                "bash",
                                                "-c",
                                                "NATIVE=${RIDGELINE_EXECUTABLE:+RIDGELINE_EXECUTABLE=$RIDGELINE_EXECUTABLE}; "
                                                        + start)
                                        .start());
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    private static Path runtimeWithoutCompiler() {
        Path home = folder.resolve("runtime");
        Outcome linked =
                Command.of(
                                folder,
                                Path.of(System.getProperty("java.home"), "bin/jlink").toString(),
                                "--add-modules",
                                "java.se,jdk.management,jdk.unsupported,jdk.zipfs",
                                "--output",
                                home.toString())
                        .run();
        assertThat(linked.exit()).as("%s", linked).isZero();
        return home;
    }

    private static Command version(Path installation) {
        return Command.of(folder, installation.resolve("bin/ridgeline").toString(), "--version")
                .with("JAVA_HOME", runtime.toString());
    }

    /// Runs a client command. The arguments are quoted for Bash, as this JVM itself may have no
    /// UTF-8 locale.
    private static Outcome runClient(String arguments) {
        return Command.of(
                        folder,
                        "bash",
                        "-c",
                        "exec env -i JAVA_HOME='%s' RIDGELINE_SERVER=localhost:%d '%s' %s"
                                .formatted(runtime, node.port(), script, arguments))
                .run();
    }

    @Test
    void aStartLogsAFewLinesWithAZoneOffset() {
        Awaitility.await("the last of them").until(() -> node.log().contains("coordinates"));
        List<String> lines = node.log().lines().toList();
        assertThat(lines)
                .allMatch(line ->
                        line.matches("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+(Z|[+-]\\d\\d:\\d\\d) .*"));
        // Whether a pause is reported depends on the load of the machine, not on the start.
        assertThat(lines)
                .filteredOn(line -> !line.contains("this process was paused for"))
                .hasSizeBetween(1, 5)
                .allMatch(line -> line.contains(" INFO "));
    }

    @Test
    void nonAsciiStreamNamesAreKeptApart() {
        for (String name : List.of("J\\303\\274rgen", "J\\303\\266rgen")) {
            Outcome outcome =
                    runClient(
                            "append --type T --expect none --json --data $'{\"n\":\"%s\"}' $'kunde-%s'"
                                    .formatted(name, name));
            assertThat(outcome.exit()).as("%s", outcome).isZero();
        }
        JsonNode read = runClient("read --json --stream $'kunde-J\\303\\274rgen'").json();
        assertThat(read.get("stream").asText()).isEqualTo("kunde-Jürgen");
        assertThat(read.get("data").get("n").asText()).isEqualTo("Jürgen");
    }

    @Test
    void bytesThatAreNotUtf8AreRefused() {
        Outcome client = runClient("append --type T --json $'kunde-J\\374rgen'");
        assertThat(client.exit()).isEqualTo(2);
        assertThat(client.error().get("message").asText()).contains("not valid UTF-8");
        Outcome server = runClient("config show --json --data $'J\\374rgen'");
        assertThat(server.exit()).isEqualTo(1);
        assertThat(server.error().get("message").asText()).contains("not valid UTF-8");
    }

    @Test
    void anUnknownHostIsReportedInOneLine() {
        Outcome outcome = runClient("status --server nosuch.invalid:8080");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(outcome.err().lines()).singleElement().asString().contains("nosuch.invalid");
    }

    /// The JVM accepts a cache only if the jar has the same modification time, which a copy does
    /// not preserve.
    @Test
    void aCopiedInstallationStartsFastAndWithoutMessages() throws IOException {
        Path copy = folder.resolve("copy");
        Command.of(folder, "cp", "-r", release.toString(), copy.toString()).run();
        Command version = version(copy);
        // Fails if the cache cannot be used.
        Outcome fast = version.with("RIDGELINE_JAVA_OPTS", "-XX:AOTMode=on").run();
        assertThat(fast.exit()).as("%s", fast).isZero();
        assertThat(fast.err()).isEmpty();

        Files.writeString(copy.resolve("lib/ridgeline-cli.aot"), "no cache");
        Outcome slow = version.with("RIDGELINE_JAVA_OPTS", "").run();
        assertThat(slow.exit()).as("%s", slow).isZero();
        assertThat(slow.err()).isEmpty();
    }

    /// Some options of the JVM make it ignore a cache that was created without them.
    @Test
    void commandsWithOptionsOfTheirOwnUseTheCache() {
        for (String command : List.of("backup", "restore", "import", "bench")) {
            Outcome outcome =
                    Command.of(
                                    folder,
                                    release.resolve("bin/ridgeline").toString(),
                                    command,
                                    "--help")
                            .with("RIDGELINE_JAVA_OPTS", "-XX:AOTMode=on")
                            .run();
            assertThat(outcome.exit()).as("%s", outcome).isZero();
        }
    }

    @Test
    void theReleaseHasTheManualAndTheFilesForDeployments() throws IOException {
        Path root = TestEnvironment.root();
        String service = "deploy/systemd/ridgeline.service";
        assertThat(release.resolve(service))
                .hasSameBinaryContentAs(root.resolve("dist/" + service));
        // The archive has its own targets for links, which ArchiveIT follows.
        String target = "]\\([^)]*\\)";
        for (String page : List.of("docs/operating/runbooks.md", "CHANGELOG.md")) {
            assertThat(Files.readString(release.resolve(page)).replaceAll(target, "]"))
                    .isEqualTo(Files.readString(root.resolve(page)).replaceAll(target, "]"));
        }
    }

    @Test
    void theReleaseNamesTheLibrariesThatItContains() throws IOException {
        assertThat(release.resolve("licences/THIRD-PARTY.txt"))
                .content()
                .contains("io.netty:netty-common", "io.quarkus:quarkus-grpc");
        assertThat(Outcome.parse(Files.readString(release.resolve("sbom.json"))).get("components"))
                .extracting(component -> component.get("name").asText())
                .contains("ridgeline-server", "ridgeline-cli", "netty-common", "quarkus-grpc");
    }
}

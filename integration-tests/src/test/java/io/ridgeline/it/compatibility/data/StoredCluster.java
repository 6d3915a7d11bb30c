package io.ridgeline.it.compatibility.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The nodes of this build, on the data in an archive of
/// `integration-tests/compatibility/data/record`.
final class StoredCluster implements AutoCloseable {
    static final String CONVERT_OLD_DATA = "ridgeline.upgrade.convert-old-data";

    private final Path folder;
    private final boolean isOld;
    private @Nullable TestDatabase database;
    private @Nullable LocalCluster cluster;
    private @Nullable Node single;

    /// Unpacks an archive.
    ///
    /// @param test gets a copy of its own, since other classes open the same archive meanwhile
    /// @param archive relative to `integration-tests/compatibility/data`
    StoredCluster(Class<?> test, Path archive) {
        folder = TestEnvironment.folder(test, archive.toString());
        isOld = isOld(archive);
        TestEnvironment.unpack(archives().resolve(archive), folder);
    }

    static Path archives() {
        return TestEnvironment.root().resolve("integration-tests/compatibility/data");
    }

    /// {@return some archives of all releases, relative to `integration-tests/compatibility/data`}
    static List<Path> archives(Predicate<Path> isWanted) throws IOException {
        try (Stream<Path> files = Files.walk(archives())) {
            return files.map(archives()::relativize)
                    .filter(file -> file.toString().endsWith(".tar.gz"))
                    .filter(isWanted)
                    .sorted()
                    .toList();
        }
    }

    /// {@return whether an archive is from before release 0.5.0, so that it needs a conversion}
    static boolean isOld(Path archive) {
        return Stream.of("96c591a", "7dbcdf86", "7dbb59c2", "c31541f1")
                .anyMatch(archive::startsWith);
    }

    Path folder() {
        return folder;
    }

    boolean has(String file) {
        return Files.exists(folder.resolve(file));
    }

    /// {@return the lines of a file that the release has written}
    List<String> lines(String file) {
        try {
            return Files.readAllLines(folder.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return the first line of a token file; empty if the archive has no users}
    String token(String file) {
        return has(file) ? lines(file).getFirst() : "";
    }

    /// {@return the three nodes of the archive, which are not started yet}
    LocalCluster threeNodes() throws IOException {
        for (String node : List.of("n1", "n2", "n3")) {
            Path home = folder.resolve(node);
            Files.move(
                    home.resolve("data/transport-libp2p/identity.key"),
                    home.resolve("identity.key"));
            Files.move(
                    home.resolve("data"),
                    Files.createDirectory(home.resolve("disk")).resolve("data"));
        }
        cluster = LocalCluster.of(folder, 3, this::withConsent);
        return cluster;
    }

    private Node.Launcher withConsent(Node.Launcher launcher) {
        return withRecordedSettings(launcher).with(CONVERT_OLD_DATA, Boolean.toString(isOld));
    }

    void start() throws IOException, SQLException {
        if (has("n2")) {
            threeNodes().start();
            return;
        }
        Node.Launcher launcher = withConsent(Node.on(folder.resolve("n1/data")));
        if (has("users.properties")) {
            launcher.with("ridgeline.auth.users", folder.resolve("users.properties").toString());
        }
        if (has("database.sql")) {
            launcher.with("ridgeline.storage.type", "postgres");
            loadDatabase()
                    .forEach((key, value) ->
                            launcher.with("ridgeline.storage.postgres." + key, value));
        }
        single = launcher.start();
    }

    static Node.Launcher withRecordedSettings(Node.Launcher launcher) {
        return launcher.with("ridgeline.partitions", "4")
                .with("ridgeline.retention.interval", "1s")
                .with("ridgeline.storage.file.segment-size", "64K")
                .with("ridgeline.storage.file.index-events", "200");
    }

    private Map<String, String> loadDatabase() throws IOException, SQLException {
        database = TestDatabase.start(folder.resolve("server"), Map.of());
        Map<String, String> settings =
                TestDatabase.with(database.newSettings(), "schema", "ridgeline");
        try (Connection connection =
                        DriverManager.getConnection(
                                settings.get("url"), settings.get("username"), "");
                Statement statement = connection.createStatement()) {
            statement.execute(Files.readString(folder.resolve("database.sql")));
        }
        // An upgrade keeps its server. On another one, the node would suspect a failover.
        TestDatabase.execute(
                settings,
                "UPDATE bucket SET lineage = system_identifier || '/00000001' FROM pg_control_system()");
        return settings;
    }

    List<Node> nodes() {
        if (cluster != null) {
            return cluster.nodes();
        }
        return single == null ? List.of() : List.of(single);
    }

    /// {@return a client, which logs in with the token in a file if the archive has users}
    RidgelineClient connect(String tokenFile) {
        RidgelineClient.Builder builder =
                RidgelineClient.builder()
                        .servers("127.0.0.1:" + nodes().getFirst().port())
                        .timeout(Duration.ofMinutes(1));
        return (has(tokenFile) ? builder.token(token(tokenFile)) : builder).build();
    }

    /// {@return the absolute path of a file of the archive}
    String path(String file) {
        return folder.resolve(file).toString();
    }

    /// Runs a command that must succeed, as an administrator, and in this JVM.
    Outcome run(Node node, String... arguments) {
        Outcome outcome =
                CommandTree.start(
                                List.of(arguments),
                                Map.of(
                                        "RIDGELINE_SERVER",
                                        "127.0.0.1:" + node.port(),
                                        "RIDGELINE_TOKEN",
                                        token("admin.token")))
                        .await();
        assertThat(outcome.exit()).as("%s: %s", List.of(arguments), outcome).isZero();
        return outcome;
    }

    /// Requires that a command prints the same records as in the release. They may have more
    /// fields.
    void checkOutput(String file, String... command) {
        String[] line =
                Stream.concat(Stream.of(command), Stream.of("--json")).toArray(String[]::new);
        List<JsonNode> found = run(nodes().getFirst(), line).lines();
        List<JsonNode> recorded = lines(file).stream().map(Outcome::parse).toList();
        assertThat(found).as(file).hasSameSizeAs(recorded);
        for (int i = 0; i < recorded.size(); i++) {
            List<String> fields = new ArrayList<>();
            recorded.get(i).fieldNames().forEachRemaining(fields::add);
            JsonNode known = ((ObjectNode) found.get(i)).retain(fields);
            assertThat(known.toString()).as(file).isEqualTo(recorded.get(i).toString());
        }
    }

    Node emptyNode(String name) {
        return withRecordedSettings(Node.on(folder.resolve(name))).start();
    }

    @Override
    public void close() {
        nodes().forEach(Node::close);
        if (cluster != null) {
            cluster.close();
        }
        if (database != null) {
            database.close();
        }
    }
}

package io.ridgeline.storage.postgres;

import io.zonky.test.db.postgres.embedded.DefaultPostgresBinaryResolver;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import io.zonky.test.db.postgres.embedded.PgBinaryResolver;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/// A real PostgreSQL, which can be killed and started again.
public final class TestDatabase implements AutoCloseable {
    private static final AtomicInteger SCHEMAS = new AtomicInteger();

    private final Path data;
    private final PgBinaryResolver binaries;
    private final Map<String, String> serverConfig;
    private EmbeddedPostgres server;

    private TestDatabase(Path data, PgBinaryResolver binaries, Map<String, String> serverConfig) {
        this.data = data;
        this.binaries = binaries;
        this.serverConfig = serverConfig;
        server = start(0);
    }

    /// Starts a server.
    ///
    /// @param data a directory that does not exist yet
    /// @param serverConfig settings of the server in addition to those for durability
    public static TestDatabase start(Path data, Map<String, String> serverConfig) {
        return new TestDatabase(data, DefaultPostgresBinaryResolver.INSTANCE, serverConfig);
    }

    /// {@return a server that all tests of this process share}
    public static TestDatabase shared() {
        return Shared.DATABASE;
    }

    /// {@return a shared server of the oldest supported version}
    static TestDatabase sharedOldest() {
        return SharedOldest.DATABASE;
    }

    private static final class Shared {
        private static final TestDatabase DATABASE = start(newFolder(), Map.of());
    }

    private static final class SharedOldest {
        private static final TestDatabase DATABASE =
                new TestDatabase(newFolder(), (_, _) -> binariesOfVersion15(), Map.of());
    }

    private static Path newFolder() {
        try {
            return Files.createTempDirectory("ridgeline-postgres").resolve("data");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The build has copied them.

    private static InputStream binariesOfVersion15() throws IOException {
        ZipFile jar = new ZipFile("target/postgresql-15.jar");
        return jar.getInputStream(jar.getEntry("postgres-linux-x86_64.txz"));
    }

    private EmbeddedPostgres start(int port) {
        EmbeddedPostgres.Builder builder =
                EmbeddedPostgres.builder()
                        .setPgBinaryResolver(binaries)
                        .setDataDirectory(data)
                        .setCleanDataDirectory(false)
                        // The library would turn both off.
                        .setServerConfig("synchronous_commit", "on")
                        .setServerConfig("fsync", "on");
        if (port != 0) {
            builder.setPort(port);
        }
        serverConfig.forEach(builder::setServerConfig);
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ProcessHandle process() {
        try {
            List<String> file = Files.readAllLines(data.resolve("postmaster.pid"));
            return ProcessHandle.of(Long.parseLong(file.getFirst())).orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Kills all processes of the server with `kill -9`.
    public void kill() {
        ProcessHandle main = process();
        CompletableFuture<ProcessHandle> ended = main.onExit();
        main.descendants().forEach(ProcessHandle::destroyForcibly);
        main.destroyForcibly();
        ended.join();
    }

    /// Starts the killed or stopped server again, on the same port.
    public void restart() {
        int port = port();
        // Otherwise the library takes it for running.
        close();
        server = start(port);
    }

    /// Closes the connections of all storages.
    public void cutConnections() throws SQLException {
        query(
                newSettings(),
                "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity"
                        + " WHERE pid <> pg_backend_pid() AND application_name = 'ridgeline'");
    }

    /// Stops the server, copies its data, and starts the copy as a standby.
    TestDatabase becomeStandby(Path copy) throws IOException {
        close();
        copyFiles(copy);
        follow(copy, port());
        return new TestDatabase(copy, binaries, serverConfig);
    }

    /// Copies the data of the stopped server.
    void copyFiles(Path copy) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Files.copy(
                        file,
                        copy.resolve(data.relativize(file).toString()),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /// Starts the stopped server as a standby of another one.
    void restartAsStandbyOf(TestDatabase primary) throws IOException {
        follow(data, primary.port());
        restart();
    }

    private static void follow(Path data, int port) throws IOException {
        Files.createFile(data.resolve("standby.signal"));
        Files.writeString(
                data.resolve("postgresql.auto.conf"),
                "primary_conninfo = 'host=127.0.0.1 port=%d user=postgres'%n".formatted(port));
    }

    int port() {
        return server.getPort();
    }

    /// Lets a user connect only with a password.
    void requirePassword(String user) throws IOException, SQLException {
        Path rules = data.resolve("pg_hba.conf");
        Files.writeString(
                rules, "host all %s all scram-sha-256%n".formatted(user) + Files.readString(rules));
        query(newSettings(), "SELECT pg_reload_conf()");
    }

    /// {@return the host and port}
    public String address() {
        return "localhost:" + server.getPort();
    }

    /// {@return the settings of a storage with a schema of its own}
    public Map<String, String> newSettings() {
        return Map.of(
                "url",
                "jdbc:postgresql://" + address() + "/postgres",
                "username",
                "postgres",
                "schema",
                "test_" + SCHEMAS.incrementAndGet());
    }

    /// {@return the settings of a storage in a new database}
    ///
    /// @param options those of `CREATE DATABASE`
    public Map<String, String> newDatabase(String options) throws SQLException {
        Map<String, String> settings = newSettings();
        String name = settings.get("schema");
        execute(settings, "CREATE DATABASE %s TEMPLATE template0 %s".formatted(name, options));
        return with(settings, "url", "jdbc:postgresql://%s/%s".formatted(address(), name));
    }

    /// {@return settings with another value}
    public static Map<String, String> with(Map<String, String> settings, String key, String value) {
        Map<String, String> changed = new HashMap<>(settings);
        changed.put(key, value);
        return changed;
    }

    /// {@return a connection to the schema of a storage}
    public static Connection connect(Map<String, String> settings) throws SQLException {
        return DriverManager.getConnection(
                settings.get("url") + "?currentSchema=" + settings.get("schema"),
                settings.get("username"),
                Objects.requireNonNullElse(settings.get("password"), ""));
    }

    /// Runs a statement in the schema of a storage.
    ///
    /// @return the number of changed rows
    public static int execute(Map<String, String> settings, String sql) throws SQLException {
        try (Connection connection = connect(settings);
                Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }

    /// {@return the first value of a query's result}
    public static String query(Map<String, String> settings, String sql) throws SQLException {
        try (Connection connection = connect(settings);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getString(1);
        }
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.ridgeline.it.chaos;

import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Node;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The PostgreSQL server of one node, which stores its data there. The other nodes use files.
public final class NodeDatabase implements AutoCloseable {
    /// The number of the node.
    public static final int NODE = 1;

    private final TestDatabase server;
    private final Map<String, String> settings;

    public NodeDatabase(Path folder) {
        server = TestDatabase.start(folder, Map.of());
        settings = server.newSettings();
    }

    /// Makes a node use the database, also in commands that only get its environment.
    public void configure(Node.Launcher launcher) {
        launcher.environment("RIDGELINE_STORAGE_TYPE", "postgres");
        settings.forEach((key, value) ->
                launcher.environment(
                        "RIDGELINE_STORAGE_POSTGRES_" + key.toUpperCase(Locale.ROOT), value));
    }

    /// {@return the tables that contain a text}
    public List<String> tablesWith(String text) {
        return ByteSearch.inTables(settings, text);
    }

    void killAndRestart() {
        server.kill();
        server.restart();
    }

    void cutConnections() throws SQLException {
        server.cutConnections();
    }

    /// Deletes the data of the node.
    void wipe() throws SQLException {
        TestDatabase.execute(settings, "DROP SCHEMA %s CASCADE".formatted(settings.get("schema")));
    }

    @Override
    public void close() {
        server.close();
    }
}

package io.ridgeline.it.modelbased.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.SegmentFiles;
import io.ridgeline.it.process.TmpfsDisk;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The files or tables of all nodes, which can be searched, damaged and filled.
public final class Storages implements AutoCloseable {
    private static final int DISK_MEBIBYTES = 64;

    private final LocalCluster cluster;
    private final Map<Integer, Map<String, String>> schemas = new HashMap<>();
    private @Nullable TestDatabase database;
    private @Nullable TmpfsDisk firstDisk;

    /// Configures the nodes, which have not started yet.
    Storages(LocalCluster cluster, Shape shape, Path folder) {
        this.cluster = cluster;
        if (shape.hasFiles()) {
            firstDisk = TmpfsDisk.mount(cluster.disk(1), DISK_MEBIBYTES).orElse(null);
            // A damaged block would cost a single node more events than the model expects.
            String packAfter = shape.isReplicated() ? "0s" : "off";
            // Small files make the nodes write indexes and free space within a short run.
            cluster.numbers()
                    .forEach(number ->
                            cluster.launcher(number)
                                    .with("ridgeline.storage.file.segment-size", "64K")
                                    .with("ridgeline.storage.file.index-events", "50")
                                    .with("ridgeline.storage.file.pack-after", packAfter));
            return;
        }
        TestDatabase server = TestDatabase.start(folder.resolve("postgres"), Map.of());
        database = server;
        for (int number : cluster.numbers()) {
            // Unlike options, variables also reach `storage repair`.
            Node.Launcher launcher =
                    cluster.launcher(number).environment("RIDGELINE_STORAGE_TYPE", "postgres");
            schemas.computeIfAbsent(number, _ -> server.newSettings())
                    .forEach((key, value) ->
                            launcher.environment(
                                    "RIDGELINE_STORAGE_POSTGRES_" + key.toUpperCase(Locale.ROOT),
                                    value));
        }
    }

    /// {@return the disk of node 1; empty if it has none that can be filled}
    public Optional<TmpfsDisk> firstDisk() {
        return Optional.ofNullable(firstDisk);
    }

    /// {@return the files and tables that contain one of some texts}
    public List<String> find(List<String> texts) {
        String[] wanted = texts.toArray(String[]::new);
        List<String> found = new ArrayList<>();
        cluster.numbers()
                .forEach(number -> found.addAll(ByteSearch.inFiles(cluster.disk(number), wanted)));
        schemas.values().forEach(schema -> found.addAll(ByteSearch.inTables(schema, wanted)));
        return found;
    }

    /// Changes a byte of a text in the log of a node.
    public void damage(int number, String text) {
        try {
            Map<String, String> schema = schemas.get(number);
            int damaged =
                    schema == null
                            ? SegmentFiles.damage(cluster.disk(number).resolve("data"), text)
                            : TestDatabase.execute(
                                    schema,
                                    "UPDATE entry SET encoded = set_byte(encoded, %1$s - 1, 63) WHERE %1$s > 0"
                                            .formatted(
                                                    "position(decode('"
                                                            + HexFormat.of()
                                                                    .formatHex(
                                                                            text.getBytes(
                                                                                    StandardCharsets
                                                                                            .ISO_8859_1))
                                                            + "', 'hex') IN encoded)"));
            assertThat(damaged).as("places with %s", text).isPositive();
        } catch (IOException | SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Kills and restarts PostgreSQL, if the nodes use it.
    public void crashDatabase() {
        if (database != null) {
            database.kill();
            database.restart();
        }
    }

    @Override
    public void close() {
        firstDisk().ifPresent(TmpfsDisk::close);
        if (database != null) {
            database.close();
        }
    }
}

package io.ridgeline.storage.postgres;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ProviderConfig;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;

/// Opens storages in a [TestDatabase].
public final class TestStorage {
    private static final Path DATA_FOLDER = newFolder();

    private TestStorage() {}

    private static Path newFolder() {
        try {
            return Files.createTempDirectory(Path.of("target"), "node");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static EventStorage open(Map<String, String> settings, Path dataFolder) {
        return new PostgresStorageProvider().create(context(settings, dataFolder));
    }

    /// Syncs and confirms a log, and waits until its events are in the table `event`.
    public static void confirm(LogBucket bucket, PartitionLog log) {
        bucket.sync();
        log.confirm(log.state().last());
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(2))
                .until(() -> !bucket.maintain());
    }

    public static EventStorage open(Map<String, String> settings) {
        return new PostgresStorageProvider().create(context(settings));
    }

    public static ProviderContext context(Map<String, String> settings) {
        return context(settings, DATA_FOLDER);
    }

    private static ProviderContext context(Map<String, String> settings, Path dataFolder) {
        return new ProviderContext(
                new NodeId("a"),
                dataFolder,
                new ProviderConfig(
                        "ridgeline.storage.postgres",
                        new PostgresStorageProvider().keys(),
                        settings));
    }
}

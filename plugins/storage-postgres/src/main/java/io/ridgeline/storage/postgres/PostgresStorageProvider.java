package io.ridgeline.storage.postgres;

import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.EventStorageProvider;
import io.ridgeline.spi.storage.VerificationReport;
import java.nio.file.Files;
import java.util.List;

/// Provides the storage that keeps the logs in PostgreSQL 15 or newer:
/// `ridgeline.storage.type=postgres`.
public final class PostgresStorageProvider implements EventStorageProvider {

    private static final List<ConfigKey> KEYS =
            List.of(
                    new ConfigKey(
                            "url",
                            "jdbc:postgresql://localhost:5432/ridgeline",
                            "JDBC URL of the database, as the driver of PostgreSQL defines it."),
                    new ConfigKey("username", "ridgeline", "User that owns the schema."),
                    new ConfigKey("password", "", "Password of the user."),
                    new ConfigKey(
                            "schema",
                            "ridgeline",
                            "Schema of this node, which is created if it does not exist. Each node"
                                    + " needs its own; a-z, 0-9 and _."));

    /// For [java.util.ServiceLoader].
    public PostgresStorageProvider() {}

    @Override
    public String id() {
        return "postgres";
    }

    @Override
    public int spiMajor() {
        return 2;
    }

    @Override
    public List<ConfigKey> keys() {
        return KEYS;
    }

    @Override
    public EventStorage create(ProviderContext context) {
        return PostgresStorage.open(context, false, false);
    }

    @Override
    public EventStorage repair(ProviderContext context, boolean dryRun) {
        requireData(context);
        return PostgresStorage.open(context, true, dryRun);
    }

    @Override
    public VerificationReport verify(ProviderContext context) {
        requireData(context);
        return StorageVerifier.verify(context);
    }

    private static void requireData(ProviderContext context) {
        if (!Files.isDirectory(context.dataFolder())) {
            throw new ConfigurationException(
                    "ridgeline.data",
                    context.dataFolder().toString(),
                    "the data folder of a node that has run");
        }
    }
}

package io.ridgeline.storage.file;

import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.config.PrivateFiles;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.EventStorageProvider;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.VerificationReport;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.RealDisk;
import io.ridgeline.storage.file.disk.ScratchDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/// Provides the storage that keeps the logs in files in the data folder:
/// `ridgeline.storage.type=file`.
public final class FileStorageProvider implements EventStorageProvider {
    /// The name of the folder in the data folder.
    private static final String FOLDER = "storage-file";

    /// For [java.util.ServiceLoader].
    public FileStorageProvider() {}

    @Override
    public String id() {
        return "file";
    }

    @Override
    public int spiMajor() {
        return 2;
    }

    @Override
    public List<ConfigKey> keys() {
        return StorageOptions.KEYS;
    }

    @Override
    public EventStorage create(ProviderContext context) {
        return FileStorage.open(
                disk(context, true),
                StorageOptions.of(context.config()),
                context.node(),
                UUID::randomUUID);
    }

    private static Path folder(ProviderContext context) {
        return context.dataFolder().resolve(FOLDER);
    }

    private static Disk disk(ProviderContext context, boolean isWritten) {
        try {
            return new RealDisk(isWritten ? PrivateFiles.folder(folder(context)) : folder(context));
        } catch (IOException e) {
            throw new StorageException(
                    StorageException.Kind.FAILED,
                    "cannot use " + folder(context) + ": " + e.getMessage(),
                    e);
        }
    }

    @Override
    public EventStorage repair(ProviderContext context, boolean dryRun) {
        requireData(context);
        Disk disk = disk(context, !dryRun);
        return FileStorage.open(
                dryRun ? new ScratchDisk(disk) : disk,
                StorageOptions.of(context.config()),
                context.node(),
                UUID::randomUUID,
                true);
    }

    @Override
    public VerificationReport verify(ProviderContext context) {
        requireData(context);
        return StorageVerifier.verify(disk(context, false));
    }

    private static void requireData(ProviderContext context) {
        if (!Files.isDirectory(folder(context))) {
            throw new ConfigurationException(
                    "ridgeline.data",
                    context.dataFolder().toString(),
                    "the data folder of a node that has run, with a folder " + FOLDER);
        }
    }
}

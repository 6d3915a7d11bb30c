package io.ridgeline.runtime.backup;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.refusal.RefusedException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import org.jboss.logging.Logger;

/// The time of the last backup that was reported to this node. The file `last-backup` keeps it as
/// one line: the id of the cluster, and milliseconds since 1970. One thread at a time may record.
final class LastBackup {
    private static final Logger LOG = Logger.getLogger(LastBackup.class);

    private final Path folder;
    private final Path file;
    private final String prefix;
    private volatile long timeMillis;

    LastBackup(Path dataFolder, UUID cluster) {
        folder = dataFolder;
        file = dataFolder.resolve("last-backup");
        prefix = cluster + " ";
        try {
            String line = Files.readString(file).strip();
            if (line.startsWith(prefix)) {
                timeMillis = Long.parseLong(line.substring(prefix.length()));
            }
        } catch (NoSuchFileException _) {
            // No backup was reported yet.
        } catch (IOException | NumberFormatException e) {
            LOG.warnf(
                    "cannot read %s (%s), so the time of the last backup is not known until the next one",
                    file, e.getMessage());
        }
    }

    /// {@return the time in milliseconds since 1970; 0 if no backup is known}
    long timeMillis() {
        return timeMillis;
    }

    /// Stores the time of a backup durably, unless a later one is known. Blocks.
    void record(long backupMillis, long nowMillis) {
        // A clock that is or was ahead must not silence the alert.
        long known = timeMillis > nowMillis ? 0 : timeMillis;
        long latest = Math.max(known, Math.min(backupMillis, nowMillis));
        try {
            Path temporary = Files.createDirectories(folder).resolve("last-backup.tmp");
            Files.writeString(
                    temporary,
                    prefix + latest + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            try (FileChannel channel = FileChannel.open(folder)) {
                channel.force(true);
            }
        } catch (IOException e) {
            throw RefusedException.of(
                    ErrorCode.DAMAGED,
                    "cannot store the time of the backup (%s); check the data folder".formatted(e));
        }
        timeMillis = latest;
    }
}

package io.ridgeline.storage.postgres.log;

import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A copy of a bucket's number of syncs in the data folder, with which the next process finds out
/// whether the database has lost commits (decision 20). Thread-safe.
///
/// It is written after each commit and before its acknowledgement, but without an fsync. So it is
/// always a lower bound, and exact unless the machine has crashed or the file is a copy.
///
/// The file has the run, the number of syncs, its own creation time, the boot id of the machine or
/// zeros once it is closed, and a CRC-32C of these.
public final class SyncCounterFile implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SyncCounterFile.class.getName());

    private static final int CONTENT_BYTES = 5 * Long.BYTES;
    private static final UUID CLOSED = new UUID(0, 0);

    private final Path path;
    private final long run;
    private final UUID bootId = bootId();
    private @Nullable RandomAccessFile file;
    private long createdNanos;
    private long syncs;
    private boolean isClosed;

    /// The content of the file.
    ///
    /// @param run the process that wrote it
    /// @param isExact whether that process has acknowledged no further sync
    record Saved(long run, long syncs, boolean isExact) {}

    /// @param run the number of this process
    public SyncCounterFile(Path dataFolder, String schema, int bucket, long run) {
        path = dataFolder.resolve("postgres").resolve(schema + "-" + bucket + ".syncs");
        this.run = run;
    }

    /// {@return the counter of an earlier process; empty if it is missing or damaged}
    Optional<Saved> read() {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
            if (bytes.limit() != CONTENT_BYTES + Integer.BYTES
                    || bytes.getInt(CONTENT_BYTES) != checksum(bytes)) {
                return Optional.empty();
            }
            long savedRun = bytes.getLong();
            long savedSyncs = bytes.getLong();
            boolean isOriginal = bytes.getLong() == creationNanos();
            UUID boot = new UUID(bytes.getLong(), bytes.getLong());
            return Optional.of(
                    new Saved(
                            savedRun,
                            savedSyncs,
                            isOriginal && (boot.equals(CLOSED) || boot.equals(bootId))));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot read " + path + ": " + e);
            return Optional.empty();
        }
    }

    /// Replaces the counter of the earlier process. Until then, [#save] has no effect.
    synchronized void open(long storedSyncs) {
        syncs = storedSyncs;
        try {
            Files.createDirectories(path.getParent());
            // An interrupt would close a channel.
            RandomAccessFile opened = new RandomAccessFile(path.toFile(), "rw");
            file = opened;
            opened.setLength(CONTENT_BYTES + Integer.BYTES);
            createdNanos = creationNanos();
            write(opened, bootId);
            opened.getFD().sync();
        } catch (IOException e) {
            giveUp(e);
        }
    }

    /// @throws StorageException if the sync must not be acknowledged
    synchronized void save(long storedSyncs) {
        if (isClosed) {
            throw new StorageException(Kind.CLOSED, "the storage is closed");
        }
        syncs = storedSyncs;
        try {
            if (file != null) {
                write(file, bootId);
            }
        } catch (IOException e) {
            giveUp(e);
        }
    }

    private void write(RandomAccessFile target, UUID boot) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(CONTENT_BYTES + Integer.BYTES);
        bytes.putLong(run).putLong(syncs).putLong(createdNanos);
        bytes.putLong(boot.getMostSignificantBits()).putLong(boot.getLeastSignificantBits());
        bytes.putInt(checksum(bytes));
        target.seek(0);
        target.write(bytes.array());
    }

    /// Continues without the file, since one that falls behind would hide a loss.
    private void giveUp(IOException failure) {
        try (RandomAccessFile _ = file) {
            file = null;
            if (Files.exists(path)) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new StorageException(
                    Kind.FAILED,
                    "cannot write or delete %s: %s; make the data folder writable, and restart this node"
                            .formatted(path, failure),
                    e);
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "cannot write %s: %s; until a restart with a writable data folder, a restored database can go unnoticed"
                        .formatted(path, failure));
    }

    /// A file system without creation times answers with the last change, so the counter is not
    /// taken for exact there.
    private long creationNanos() throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class)
                .creationTime()
                .to(TimeUnit.NANOSECONDS);
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, CONTENT_BYTES));
        return (int) crc.getValue();
    }

    /// {@return an id that changes whenever unsynced writes may have been lost}
    private static UUID bootId() {
        try {
            return UUID.fromString(
                    Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip());
        } catch (IOException | IllegalArgumentException e) {
            // Not Linux: every process counts as a new boot.
            return UUID.randomUUID();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        try (RandomAccessFile closing = file) {
            file = null;
            if (closing != null) {
                write(closing, CLOSED);
                closing.getFD().sync();
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot write " + path + ": " + e);
        }
    }
}

package io.ridgeline.storage.file;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.spi.storage.VerificationReport;
import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.MirroredFile;
import io.ridgeline.storage.file.index.SpareTables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keeps the logs of a node in files on a disk.
public final class FileStorage implements EventStorage {
    static final String LOCK = "lock";
    static final String VALUES = "values";
    static final String FORMAT = "format";

    /// The beginning of the names of the buckets' folders.
    static final String BUCKET_PREFIX = "bucket-";

    /// Rises with each change that older versions cannot read.
    ///
    /// A new index file does not raise it. If a run lacks a file, the next start rebuilds the index
    /// from the log; older versions ignore or delete files that they do not know.
    static final int FORMAT_VERSION = 7;

    /// The oldest version that is read. Data keeps its version until entries are added or a segment
    /// is rewritten, so that its release can still read it after a refused start.
    private static final int OLDEST_FORMAT_VERSION = 2;

    /// The lowest log version that only releases with packed segments have.
    static final int PACKED_LOG_VERSION = 7;

    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,64}");

    private final Disk disk;
    private final StorageOptions options;
    private final NodeId self;
    private final Supplier<UUID> storageIds;
    private final boolean isRepair;
    private final AutoCloseable lock;
    private final SpareTables spareTables = new SpareTables();
    private final Map<Integer, ReplaceableBucket> buckets = new TreeMap<>();
    private boolean closed;

    private FileStorage(
            Disk disk,
            StorageOptions options,
            NodeId self,
            Supplier<UUID> storageIds,
            boolean isRepair,
            AutoCloseable lock) {
        this.disk = disk;
        this.options = options;
        this.self = self;
        this.storageIds = storageIds;
        this.isRepair = isRepair;
        this.lock = lock;
    }

    /// Opens the storage on a disk. An empty disk is initialized.
    ///
    /// @param storageIds the source of storage ids; random except in tests
    /// @throws StorageException of kind `IN_USE`, `UNKNOWN_VERSION` or `FAILED`
    public static FileStorage open(
            Disk disk, StorageOptions options, NodeId self, Supplier<UUID> storageIds) {
        return open(disk, options, self, storageIds, false);
    }

    /// Opens the storage on a disk.
    ///
    /// @param isRepair whether unreplicated partitions continue without missing files and damaged
    ///   entries
    static FileStorage open(
            Disk disk,
            StorageOptions options,
            NodeId self,
            Supplier<UUID> storageIds,
            boolean isRepair) {
        AutoCloseable lock = lock(disk);
        boolean opened = false;
        try {
            if (isRepair && isFormatLost(disk)) {
                restoreFormat(disk);
            }
            checkFormat(disk, true);
            disk.makeFolder(VALUES);
            disk.syncFolder("");
            opened = true;
            return new FileStorage(disk, options, self, storageIds, isRepair, lock);
        } catch (IOException e) {
            throw failed("cannot open the storage", e);
        } finally {
            if (!opened) {
                unlock(lock);
            }
        }
    }

    /// Verifies all files on a disk that is not in use, and changes nothing.
    ///
    /// @throws StorageException of kind `IN_USE`, `UNKNOWN_VERSION` or `FAILED`
    public static VerificationReport verify(Disk disk) {
        return StorageVerifier.verify(disk);
    }

    static AutoCloseable lock(Disk disk) {
        try {
            return disk.lock(LOCK);
        } catch (Disk.LockedException e) {
            throw new StorageException(
                    Kind.IN_USE,
                    "the data is in use by " + e.owner() + "; stop that process first",
                    e);
        } catch (IOException e) {
            throw failed("cannot lock the storage", e);
        }
    }

    static void unlock(AutoCloseable lock) {
        try {
            lock.close();
        } catch (Exception e) {
            throw new StorageException(Kind.FAILED, "cannot unlock the storage", e);
        }
    }

    static StorageException failed(String message, IOException e) {
        Kind kind = e instanceof Disk.FullException ? Kind.FULL : Kind.FAILED;
        return new StorageException(kind, message + ": " + e.getMessage(), e);
    }

    /// Checks the format version of the data.
    ///
    /// @param create whether to initialize an empty disk
    static void checkFormat(Disk disk, boolean create) throws IOException {
        @Nullable ByteBuffer format = ChecksummedFile.read(disk, FORMAT);
        if (format == null) {
            if (isFormatLost(disk)) {
                throw new StorageException(
                        Kind.UNKNOWN_VERSION,
                        "the file "
                                + FORMAT
                                + " cannot be read; restore it, or run `ridgeline storage repair`"
                                + " of the newest release that has used this data");
            }
            if (create) {
                ByteBuffer version = ByteBuffer.allocate(4).putInt(0, FORMAT_VERSION);
                ChecksummedFile.replace(disk, "", FORMAT, version);
            }
            return;
        }
        if (format.getInt(0) < OLDEST_FORMAT_VERSION || format.getInt(0) > FORMAT_VERSION) {
            throw new StorageException(
                    Kind.UNKNOWN_VERSION,
                    "the data has format version %d, but this version of Ridgeline reads only %d to %d"
                            .formatted(format.getInt(0), OLDEST_FORMAT_VERSION, FORMAT_VERSION));
        }
    }

    private static boolean isFormatLost(Disk disk) throws IOException {
        return ChecksummedFile.read(disk, FORMAT) == null
                && (disk.exists(FORMAT) || !valueNames(disk).isEmpty());
    }

    /// The lost version is unknown, so the highest one keeps older releases from misreading data.
    private static void restoreFormat(Disk disk) throws IOException {
        raiseFormat(disk);
    }

    /// {@return the names of the values of which a copy exists} Other files are not the storage's.
    static List<String> valueNames(Disk disk) throws IOException {
        return disk.list(VALUES).stream()
                .map(name ->
                        name.endsWith(MirroredFile.COPY)
                                ? name.substring(0, name.length() - MirroredFile.COPY.length())
                                : name)
                .filter(NAME.asMatchPredicate())
                .distinct()
                .toList();
    }

    /// {@return whether the data has the current format version}
    static boolean hasCurrentFormat(Disk disk) throws IOException {
        return formatVersion(disk) >= FORMAT_VERSION;
    }

    /// {@return the format version of the data; 0 if it cannot be read}
    static int formatVersion(Disk disk) throws IOException {
        @Nullable ByteBuffer format = ChecksummedFile.read(disk, FORMAT);
        return format == null ? 0 : format.getInt(0);
    }

    /// Raises the format version, since older releases would take the new data for damage.
    /// Synchronized because all buckets share the file.
    static synchronized void raiseFormat(Disk disk) throws IOException {
        ByteBuffer version = ByteBuffer.allocate(4).putInt(0, FORMAT_VERSION);
        if (hasCurrentFormat(disk)) {
            // An earlier attempt may have failed at this point.
            disk.syncFolder("");
        } else {
            ChecksummedFile.replace(disk, "", FORMAT, version);
        }
    }

    @Override
    public synchronized LogBucket bucket(int bucket, Set<PartitionId> unreplicated) {
        checkOpen();
        if (bucket < 0) {
            throw new IllegalArgumentException("bucket " + bucket);
        }
        ReplaceableBucket known = buckets.get(bucket);
        if (known == null) {
            try {
                known = openBucket(BUCKET_PREFIX + bucket, unreplicated);
            } catch (IOException e) {
                throw failed("cannot open bucket " + bucket, e);
            }
            buckets.put(bucket, known);
        }
        return known;
    }

    private ReplaceableBucket openBucket(String folder, Set<PartitionId> unreplicated)
            throws IOException {
        return new ReplaceableBucket(
                disk,
                folder,
                options.segmentBytes(),
                isCopy ->
                        Recovery.open(
                                disk,
                                folder,
                                options,
                                self,
                                storageIds,
                                spareTables,
                                isCopy ? Set.of() : unreplicated,
                                purpose(isCopy)));
    }

    private Recovery.Purpose purpose(boolean isCopy) {
        if (isCopy) {
            return Recovery.Purpose.COPY;
        }
        return isRepair ? Recovery.Purpose.REPAIR : Recovery.Purpose.START;
    }

    private void checkOpen() {
        if (closed) {
            throw new StorageException(Kind.CLOSED, "the storage is closed");
        }
    }

    private static String path(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name \"" + name + "\" must have 1 to 64 characters of a-z, 0-9 and -");
        }
        return VALUES + "/" + name;
    }

    @Override
    public synchronized Optional<ByteBuffer> read(String name) {
        checkOpen();
        String path = path(name);
        try {
            MirroredFile file = MirroredFile.read(disk, VALUES, name);
            if (file.isLost()) {
                throw new StorageException(
                        Kind.DAMAGED, "both copies of the file " + path + " are damaged");
            }
            @Nullable ByteBuffer value = file.content();
            if (value != null && !file.isWhole()) {
                // Otherwise the value could be lost with its only copy after it was returned.
                file.write(value);
            }
            return Optional.ofNullable(value);
        } catch (IOException e) {
            throw failed("cannot read " + path, e);
        }
    }

    @Override
    public synchronized void write(String name, ByteBuffer value) {
        checkOpen();
        String path = path(name);
        if (value.remaining() > VALUE_BYTES_MAX) {
            throw new StorageException(
                    Kind.TOO_LARGE,
                    "%s would have %d bytes; the limit is %d"
                            .formatted(path, value.remaining(), VALUE_BYTES_MAX));
        }
        try {
            MirroredFile.read(disk, VALUES, name).write(value);
        } catch (IOException e) {
            throw failed("cannot write " + path, e);
        }
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            buckets.values().forEach(LogBucket::close);
            unlock(lock);
        }
    }
}

package io.ridgeline.storage.file;

import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/// Second copies of the tombstones and erasures of a bucket whose logs have no other replica.
/// Giving up such an entry after damage would bring deleted events back (decision 16). Only for the
/// bucket's owner.
///
/// The file only grows. Each record is the 16 bytes of a storage id, a u32 length, and an entry. A
/// reader finds them by the id, so a torn record hides no other.
final class DeletionCopies {
    static final String NAME = "deletions";

    private static final int HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;

    private record Unsynced(Log log, Entry entry) {}

    private final BucketFolder folder;
    private final boolean isNeeded;
    private final List<Unsynced> unsynced = new ArrayList<>();

    DeletionCopies(BucketFolder folder, boolean isNeeded) {
        this.folder = folder;
        this.isNeeded = isNeeded;
    }

    /// Notes an entry that the next sync makes durable.
    void add(Log log, Entry entry) {
        if (isNeeded
                && entry.kind() == EntryKind.TRIM
                && (Erasure.isIn(entry.transaction())
                        || Trim.firstVersion(entry.transaction()) == Trim.DELETED)) {
            unsynced.add(new Unsynced(log, entry));
        }
    }

    /// Writes the copies of the entries that have become durable.
    void synced() {
        if (unsynced.isEmpty()) {
            return;
        }
        try (DiskFile file = folder.disk().open(folder.path(NAME), true)) {
            boolean isNew = file.size() == 0;
            for (Unsynced each : unsynced) {
                UUID id = each.log.storageId();
                ByteBuffer entry = each.entry.encoded().duplicate();
                file.write(
                        ByteBuffer.allocate(HEADER_BYTES + entry.remaining())
                                .putLong(id.getMostSignificantBits())
                                .putLong(id.getLeastSignificantBits())
                                .putInt(entry.remaining())
                                .put(entry)
                                .flip(),
                        file.size());
            }
            file.sync();
            if (isNew) {
                folder.disk().syncFolder(folder.path());
            }
        } catch (IOException _) {
            // The originals are durable, and deleting must work on a full disk.
        }
        unsynced.clear();
    }

    /// Passes on the intact copies of a log's entries, oldest first.
    void forEach(Log log, Consumer<Entry> action) throws IOException {
        if (!folder.disk().exists(folder.path(NAME))) {
            return;
        }
        try (DiskFile file = folder.disk().openForReading(folder.path(NAME));
                Arena arena = Arena.ofConfined()) {
            MemorySegment all = file.map(arena);
            ByteBuffer bytes =
                    all.asSlice(0, Math.min(all.byteSize(), Integer.MAX_VALUE - Long.BYTES))
                            .asByteBuffer();
            for (int at = 0; at + HEADER_BYTES <= bytes.limit(); at++) {
                if (bytes.getLong(at) == log.storageId().getMostSignificantBits()
                        && bytes.getLong(at + Long.BYTES)
                                == log.storageId().getLeastSignificantBits()) {
                    entryAt(bytes, at + HEADER_BYTES).ifPresent(action);
                }
            }
        }
    }

    private static Optional<Entry> entryAt(ByteBuffer bytes, int at) {
        int length = bytes.getInt(at - Integer.BYTES);
        if (length < Entry.HEADER_BYTES || length > bytes.limit() - at) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    Entry.decode(ByteBuffer.allocate(length).put(bytes.slice(at, length)).flip()));
        } catch (MalformedDataException _) {
            return Optional.empty();
        }
    }
}

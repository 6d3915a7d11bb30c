package io.ridgeline.storage.file;

import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.file.index.BucketIndex;
import io.ridgeline.storage.file.index.EntryLocations;
import io.ridgeline.storage.file.index.EntryRef;
import io.ridgeline.storage.file.manifest.EntryLocation;
import io.ridgeline.storage.file.segment.Location;
import io.ridgeline.storage.file.segment.Records;
import io.ridgeline.storage.file.segment.SegmentSanitizer;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides what an erasure leaves of the entries in one segment. Not thread-safe.
///
/// An entry that can never be part of its log again loses all content, since a client may have
/// written the same events again at another position. All others lose their erased content.
final class ErasurePolicy implements SegmentSanitizer.Policy {
    private static final int LOOKUP_BYTES = 256 << 10;

    private final ErasureRequest request;
    private final BucketIndex index;
    private final EntryReader entries;
    private final long segment;

    /// Without erasures, entries stay as they are, so that earlier releases can read them.
    private final boolean hasErasures;

    /// The locations of the next entries, by log id.
    private final Map<Integer, EntryLocations> lookedUp = new HashMap<>();

    private boolean isSettled = true;

    ErasurePolicy(ErasureRequest request, BucketIndex index, EntryReader entries, long segment) {
        this.request = request;
        this.index = index;
        this.entries = entries;
        this.segment = segment;
        this.hasErasures = !request.erasingLogs().isEmpty();
    }

    /// {@return whether the entries so far are settled, see [ErasureProgress.State]}
    boolean isSettled() {
        return isSettled;
    }

    @Override
    public Optional<Entry> replacement(int logId, ByteBuffer record, long location) {
        int kind = Records.kind(record, 0);
        if (!hasErasures
                || (kind != EntryKind.TRANSACTION.code() && kind != EntryKind.LOCKS.code())) {
            return Optional.empty();
        }
        ErasureRequest.@Nullable LogView log = request.logs().get(logId);
        if (log == null) {
            return postpone();
        }
        long entryIndex = Records.index(record, 0);
        long epoch = Records.epoch(record, 0);
        if (entryIndex > log.watermark().index()) {
            // Epochs never fall along a log.
            return epoch < log.watermark().epoch()
                    ? ErasedEntries.emptied(Entry.decode(record))
                    : postpone();
        }
        long indexed = locate(log, entryIndex);
        if (indexed == Location.MISSING) {
            return postpone();
        } else if (indexed != location) {
            if (log.read(reader -> reader.epochAt(entryIndex)) != epoch) {
                return ErasedEntries.emptied(Entry.decode(record));
            }
            // A recovery may choose this copy, so it keeps what the entry keeps.
            isSettled &= log.read(reader -> reader.locationsOf(entryIndex)).contains(location);
        }
        return log.erased().lastIndex() < entryIndex
                ? Optional.empty()
                : log.erased().replacement(Entry.decode(record));
    }

    /// Leaves an entry to the next erasure.
    private Optional<Entry> postpone() {
        isSettled = false;
        return Optional.empty();
    }

    /// {@return the location of a confirmed entry}
    private long locate(ErasureRequest.LogView log, long entryIndex) {
        @Nullable EntryLocations known = lookedUp.get(log.logId());
        if (known == null
                || entryIndex < known.index(0)
                || entryIndex >= known.index(0) + known.count()) {
            known =
                    log.read(reader ->
                            reader.locate(entryIndex, log.watermark().index(), LOOKUP_BYTES));
            lookedUp.put(log.logId(), known);
        }
        return known.location((int) (entryIndex - known.index(0)));
    }

    @Override
    public NavigableMap<Integer, SegmentSanitizer.Indexed> indexedEntries() {
        // The damaged bytes may be the last remains of a missing entry.
        request.logs().values().forEach(ErasureRequest.LogView::requireComplete);
        NavigableMap<Integer, SegmentSanitizer.Indexed> found = new TreeMap<>();
        index.entriesIn(segment)
                .forEach((location, entryRef) ->
                        found.put(
                                Location.offset(location),
                                new SegmentSanitizer.Indexed(
                                        EntryRef.logId(entryRef), EntryRef.index(entryRef))));
        for (EntryLocation repair : entries.repairs()) {
            if (Location.segment(repair.location()) == segment
                    && !request.droppedLogs().get(repair.logId())) {
                found.put(
                        Location.offset(repair.location()),
                        new SegmentSanitizer.Indexed(repair.logId(), repair.index()));
            }
        }
        return found;
    }

    @Override
    public void requireRepaired(SegmentSanitizer.Indexed entry) {
        ErasureRequest.@Nullable LogView log = request.logs().get(entry.logId());
        if (log != null) {
            // If this fails, the log reports the damage, so that the entry gets repaired.
            log.read(reader -> reader.storedEntry(entry.index()));
        }
        if (log == null || !entries.isRepaired(EntryRef.of(entry.logId(), entry.index()))) {
            throw new StorageException(
                    StorageException.Kind.DAMAGED, "segment " + segment + " has a damaged entry");
        }
    }
}

package io.ridgeline.storage.file;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.support.Placeholders;
import io.ridgeline.storage.file.packed.BlockAddress;
import io.ridgeline.storage.file.segment.Location;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Finds the entries that the new erasures of a log name, and the segments that still have their
/// content. Not thread-safe.
final class ErasureTargets {
    private static final int STEP_BYTES = 1 << 20;

    /// The least that the lookup of an entry counts for.
    private static final int ENTRY_BYTES_MIN = 1 << 10;

    private final ErasureRequest.LogView log;
    private final ErasureProgress.Erased done;
    private final long[] sequences;
    private int nextSequence;

    /// Entries with locks are searched backward from here.
    private long locksIndex;

    private final LongStream.Builder indexes = LongStream.builder();
    private final Map<Long, List<Long>> keysBySegment = new HashMap<>();
    private long lastIndex;

    ErasureTargets(ErasureRequest.LogView log, ErasureProgress.Erased done) {
        this.log = log;
        this.done = done;
        this.sequences = log.erased().sequencesAfter(done.lastIndex());
        this.locksIndex = log.erased().lastLocksIndex();
    }

    ErasureRequest.LogView log() {
        return log;
    }

    /// {@return the [keys][BlockAddress#key(int, int)] of a segment's entries with content to
    /// destroy}
    List<Long> keysIn(long segment) {
        return keysBySegment.getOrDefault(segment, List.of());
    }

    /// {@return the indexes of the entries whose tags must leave the index; only one call is
    /// allowed}
    long[] indexes() {
        return indexes.build().toArray();
    }

    /// {@return whether the index still has one of the entries in memory}
    boolean isInMemory() {
        return log.read(reader -> reader.isInMemory(lastIndex));
    }

    /// Reads some entries.
    ///
    /// @return whether there are more
    /// @throws StorageException if one must be repaired first, or the log is gone
    boolean step() {
        log.requireComplete();
        for (long bytes = 0; bytes < STEP_BYTES; ) {
            @Nullable Entry entry =
                    log.read(reader -> Optional.ofNullable(next(reader))).orElse(null);
            if (entry == null) {
                return false;
            }
            bytes += Math.max(entry.lengthBytes(), ENTRY_BYTES_MIN);
        }
        return true;
    }

    private @Nullable Entry next(FileLogReader reader) {
        if (nextSequence < sequences.length) {
            Entry entry = check(reader, reader.indexOfEvent(sequences[nextSequence++]));
            if (mayHaveTagPostings(entry)) {
                indexes.add(entry.index());
            }
            while (nextSequence < sequences.length
                    && sequences[nextSequence] <= entry.transaction().lastSequence()) {
                nextSequence++;
            }
            return entry;
        }
        long index = locksIndex > done.lastLocksIndex() ? reader.previousLocks(locksIndex) : 0;
        locksIndex = index - 1;
        return index > done.lastLocksIndex() ? check(reader, index) : null;
    }

    /// Tags are the only content with postings. A purge, an interrupted job or a placeholder
    /// removes them from the entry alone.
    private static boolean mayHaveTagPostings(Entry stored) {
        boolean found =
                stored.isPurged()
                        || stored.isErased()
                        || Placeholders.isPlaceholder(stored.transaction());
        for (Events event = stored.transaction().events(); !found && event.next(); ) {
            found = event.tagCount() > 0;
        }
        return found;
    }

    private Entry check(FileLogReader reader, long index) {
        Entry entry = reader.storedEntry(index);
        List<Long> locations = reader.locationsOf(index);
        // A repaired entry has two copies, and a crash may have left one of them unerased.
        if (locations.size() > 1 || log.erased().replacement(entry).isPresent()) {
            for (long location : locations) {
                keysBySegment
                        .computeIfAbsent(Location.segment(location), _ -> new ArrayList<>())
                        .add(BlockAddress.key(log.logId(), Location.offset(location)));
            }
        }
        lastIndex = Math.max(lastIndex, index);
        return entry;
    }
}

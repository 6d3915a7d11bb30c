package io.ridgeline.storage.file.index;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.support.SearchPlan;
import io.ridgeline.storage.file.manifest.EntryLocation;
import io.ridgeline.storage.file.segment.Location;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The index of one partition's log. It maps indexes, sequences, event ids, streams and terms to
/// entries.
///
/// The end of the log is in memory, the rest in sorted runs. This class finds entries by their
/// position, and [LogSearches] by their content.
///
/// Only the bucket's owner changes the index; any thread may query it. Queries throw
/// [DamagedIndexException] if a run is damaged.
public final class PartitionIndex {
    /// The last version of a stream is not in the cache.
    public static final long NOT_CACHED = Long.MIN_VALUE;

    private final BucketIndex bucket;
    private final Object lock;
    private final Hashes hashes;
    private final FilterKeys filterKeys = new FilterKeys();
    private int logId;
    private long salt;

    /// Entries leave it for a run in one step, so a query that finds an index in neither place
    /// looks again.
    private LogTail tail = new LogTail(1);

    private long flushLimit;

    /// The index after the last entry whose location a flush has copied.
    private long copiedEnd;

    private long nextSequence;
    private boolean mayHaveMissing;
    private volatile boolean mayHaveTrims;
    private volatile LogSearches searches;

    PartitionIndex(BucketIndex bucket, Object lock, Hashes hashes, int logId) {
        this.bucket = bucket;
        this.lock = lock;
        this.hashes = hashes;
        this.logId = logId;
        this.salt = hashes.logSalt(logId);
        this.searches = new LogSearches(this, bucket, lock, tail, hashes);
    }

    /// {@return the id of the log in the bucket's indexes; each format assigns a new one}
    public int logId() {
        return logId;
    }

    /// {@return the sequence of the next event}
    public long nextSequence() {
        return nextSequence;
    }

    // Changes.

    /// Adds the next entry. If it has events, they may begin above the next sequence, since entries
    /// before them can be missing.
    public void add(Entry entry, long location) {
        synchronized (lock) {
            int eventCount = entry.eventCount();
            if (eventCount > 0) {
                nextSequence = entry.transaction().firstSequence();
            }
            tail.add(
                    location,
                    entry.lengthBytes(),
                    eventCount,
                    nextSequence,
                    entry.epoch(),
                    entry.kind().code(),
                    entry);
            addEvents(entry, bucket.memTable());
            addSearchKeys(entry);
            nextSequence += eventCount;
            bucket.cache(this, entry);
        }
    }

    private void addEvents(Entry entry, MemTable table) {
        if (entry.kind() == EntryKind.LOCKS) {
            table.add(
                    PostingKind.TERMS,
                    Hashes.locks(salt),
                    entry.index(),
                    EntryRef.of(logId, entry.index()));
        }
        if (!entry.hasEvents()) {
            return;
        }
        Transaction transaction = entry.transaction();
        long entryRef = EntryRef.of(logId, entry.index());
        IndexKeys.forEachKey(
                transaction,
                hashes,
                salt,
                (kind, key, version) -> table.add(kind, key, version, entryRef));
        addTerms(entry, table);
        Events events = transaction.events();
        while (events.next()) {
            table.idRange().add(events.idHigh());
        }
        StreamVersionCache versions = bucket.streamVersions();
        for (int i = 0; i < transaction.streams().size(); i++) {
            StreamKey stream = transaction.streams().get(i);
            long lastVersion = transaction.nextVersion(i) - 1;
            versions.put(logId, stream, lastVersion);
        }
    }

    private void addSearchKeys(Entry entry) {
        if (entry.hasEvents()) {
            byte @Nullable [] names = NewStreams.pack(entry.transaction());
            tail.setSearchKeys(entry.index(), filterKeys.of(entry.transaction(), salt), names);
            bucket.memTable().addNameBytes(names == null ? 0 : names.length);
        }
    }

    private void addTerms(Entry entry, MemTable table) {
        table.addTerms(IndexKeys.terms(entry, hashes, salt), EntryRef.of(logId, entry.index()));
        if (entry.kind() == EntryKind.TRIM) {
            mayHaveTrims = true;
        }
    }

    /// Adds entries whose location is unknown, up to an index.
    ///
    /// @param epoch the lowest epoch that they may have
    public void addMissing(long lastIndex, long epoch) {
        synchronized (lock) {
            while (tail.indexEnd() <= lastIndex) {
                mayHaveMissing = true;
                tail.add(Location.MISSING, 0, 0, nextSequence, epoch, 0, null);
            }
        }
    }

    /// Sets the next sequence, which entries at the end of the log do not tell if they are missing.
    public void setNextSequence(long sequence) {
        nextSequence = sequence;
    }

    /// Sets a new location for an entry, whose former one is unknown or damaged.
    ///
    /// @return false if the entry is in a run, which cannot change, or on its way there. The caller
    ///   must keep the location then
    public boolean replace(Entry entry, long location) {
        synchronized (lock) {
            long index = entry.index();
            if (!tail.contains(index)) {
                return false;
            }
            if (tail.isMissing(index)) {
                // A table takes postings only in order, and later entries are indexed already.
                MemTable earlier = new MemTable();
                addEvents(entry, earlier);
                bucket.addOldest(earlier);
                bucket.streamVersions().removeAll(logId);
            } else if (entry.hasEvents()) {
                // The copy may have tags that were purged from the damaged entry.
                MemTable earlier = new MemTable();
                addTerms(entry, earlier);
                bucket.addOldest(earlier);
            }
            long sequence =
                    entry.hasEvents()
                            ? entry.transaction().firstSequence()
                            : nextSequenceAfter(index - 1);
            tail.replace(
                    index,
                    location,
                    entry.lengthBytes(),
                    entry.eventCount(),
                    sequence,
                    entry.epoch(),
                    entry.kind().code(),
                    entry);
            addSearchKeys(entry);
            if (tail.correctSequencesAfter(index)) {
                nextSequence = tail.nextSequenceAfter(tail.indexEnd() - 1);
            }
            bucket.cache(this, entry);
            return index >= copiedEnd;
        }
    }

    /// Removes all entries after an index.
    public void truncateAfter(long lastIndex) {
        long sequence = nextSequenceAfter(lastIndex);
        synchronized (lock) {
            nextSequence = sequence;
            tail.truncateAfter(lastIndex);
            bucket.removeAfter(logId, lastIndex);
        }
    }

    /// Removes all entries and gives the log another id.
    public void format(int newLogId) {
        synchronized (lock) {
            bucket.removeAfter(logId, 0);
            logId = newLogId;
            salt = hashes.logSalt(newLogId);
            resetTail(1);
            flushLimit = 0;
            copiedEnd = 0;
            mayHaveTrims = false;
            nextSequence = 0;
        }
    }

    /// Lets the log begin with the entries that are in runs.
    ///
    /// @return the index of the last one; 0 if there is none
    public long loadRuns() {
        long lastIndex;
        try (SortedRunSet runs = bucket.acquireRuns()) {
            lastIndex = runs.lastIndex(logId);
            nextSequence = runs.nextSequence(logId);
        }
        synchronized (lock) {
            resetTail(lastIndex + 1);
        }
        try {
            mayHaveTrims = searches.nextTrim(1, lastIndex) > 0;
        } catch (DamagedIndexException e) {
            // Queries report the damage.
            mayHaveTrims = true;
        }
        return lastIndex;
    }

    /// Lets an empty index begin in the middle of its log.
    void beginAt(long firstIndex, long sequence) {
        synchronized (lock) {
            resetTail(firstIndex);
            nextSequence = sequence;
        }
    }

    private void resetTail(long firstIndex) {
        tail = new LogTail(firstIndex);
        searches = new LogSearches(this, bucket, lock, tail, hashes);
    }

    /// Allows entries up to an index to move to a run. They must be confirmed and durable.
    public void setFlushLimit(long lastIndex) {
        synchronized (lock) {
            flushLimit = lastIndex;
        }
    }

    /// Caches the last version of a stream. Only for the bucket's owner.
    public void cacheVersion(StreamKey stream, long version) {
        bucket.streamVersions().put(logId, stream, version);
    }

    /// {@return the last version of a stream if it is cached, or [#NOT_CACHED]; only for the
    /// bucket's owner}
    public long cachedVersion(StreamKey stream) {
        return bucket.streamVersions().get(logId, stream);
    }

    /// Removes a range of entries from the cache, as far as they are on disk. Any thread may call
    /// it.
    public void evictRange(long firstIndex, long lastIndex, long writtenEnd) {
        synchronized (lock) {
            for (long index = Math.max(firstIndex, tail.firstIndex());
                    index <= lastIndex && tail.contains(index);
                    index++) {
                tail.evict(index, writtenEnd);
            }
        }
    }

    // Queries by position.

    /// {@return the index of the first entry that is in memory, or would be}
    public long firstIndexInMemory() {
        synchronized (lock) {
            return tail.firstIndex();
        }
    }

    /// {@return whether no run has an event from a sequence on}
    public boolean isInMemoryFrom(long sequence) {
        synchronized (lock) {
            return tail.firstIndex() == 1 || tail.indexOfSequence(sequence) >= 0;
        }
    }

    /// {@return the index after the last entry}
    public long indexEnd() {
        synchronized (lock) {
            return tail.indexEnd();
        }
    }

    /// {@return the first index from a given one on whose entry has no known location; −1 if there
    /// is none}
    public long nextMissing(long firstIndex) {
        synchronized (lock) {
            return tail.nextMissing(firstIndex);
        }
    }

    /// {@return whether the next sequence is unknown, because the last events are missing}
    public boolean isNextSequenceUnknown() {
        synchronized (lock) {
            return tail.isNextSequenceUnknown();
        }
    }

    /// {@return the sequence of the first known event after an index; [Long#MAX_VALUE] if there is
    /// none}
    public long nextKnownSequence(long index) {
        synchronized (lock) {
            return tail.nextKnownSequence(index);
        }
    }

    /// Finds entries in log order.
    public void findEntries(long firstIndex, long lastIndex, EntryLocations found) {
        findForward(firstIndex, lastIndex, false, 0, found);
    }

    /// Finds transactions with events from a sequence on, in the given direction.
    public void findTransactions(
            long sequence, Direction direction, long lastIndex, EntryLocations found) {
        if (direction == Direction.FORWARD) {
            long from = Math.max(sequence, 0);
            findForward(Math.max(indexOfSequence(from), 1), lastIndex, true, from, found);
        } else if (sequence >= 0) {
            findBackward(Math.min(indexOfSequence(sequence), lastIndex), sequence, found);
        }
    }

    /// @param onlyTransactions whether to omit entries without events, and transactions that end
    ///   before `sequence`
    private void findForward(
            long firstIndex,
            long lastIndex,
            boolean onlyTransactions,
            long sequence,
            EntryLocations found) {
        long index = firstIndex;
        while (found.hasRoom() && index <= lastIndex) {
            try (SortedRunSet runs = bucket.acquireRuns()) {
                SortedRunSet.Cursor cursor = runs.cursor(logId);
                while (found.hasRoom() && index <= lastIndex && cursor.seek(index)) {
                    if (!onlyTransactions
                            || (cursor.eventCount() > 0
                                    && cursor.firstSequence() + cursor.eventCount() > sequence)) {
                        found.add(index, cursor.location(), cursor.length(), null);
                    }
                    index++;
                }
            }
            synchronized (lock) {
                LogTail rows = tail;
                while (found.hasRoom() && index <= lastIndex && rows.contains(index)) {
                    if (!onlyTransactions
                            || rows.isMissing(index)
                            || (rows.eventCount(index) > 0
                                    && rows.nextSequenceAfter(index) > sequence)) {
                        rows.addTo(found, index);
                    }
                    index++;
                }
                if (index >= rows.firstIndex()) {
                    return;
                }
            }
        }
    }

    private void findBackward(long firstIndex, long sequence, EntryLocations found) {
        long index = firstIndex;
        while (found.hasRoom() && index >= 1) {
            synchronized (lock) {
                LogTail rows = tail;
                while (found.hasRoom() && rows.contains(index)) {
                    if (rows.isMissing(index)
                            || (rows.eventCount(index) > 0
                                    && rows.firstSequence(index) <= sequence)) {
                        rows.addTo(found, index);
                    }
                    index--;
                }
            }
            long before = index;
            try (SortedRunSet runs = bucket.acquireRuns()) {
                SortedRunSet.Cursor cursor = runs.cursor(logId);
                while (found.hasRoom() && index >= 1 && cursor.seek(index)) {
                    if (cursor.eventCount() > 0 && cursor.firstSequence() <= sequence) {
                        found.add(index, cursor.location(), cursor.length(), null);
                    }
                    index--;
                }
            }
            if (index == before) {
                return;
            }
        }
    }

    /// {@return the last index whose first sequence is not above a sequence; 0 if there is none}
    long indexOfSequence(long sequence) {
        synchronized (lock) {
            long index = tail.indexOfSequence(sequence);
            if (index >= 0) {
                return index;
            }
        }
        try (SortedRunSet runs = bucket.acquireRuns()) {
            return Math.max(0, runs.indexOfSequence(logId, sequence));
        }
    }

    /// {@return the sequence that follows the events up to an index, whose entry must exist}
    public long nextSequenceAfter(long index) {
        if (index == 0) {
            return 0;
        }
        synchronized (lock) {
            if (tail.contains(index)) {
                return tail.nextSequenceAfter(index);
            }
        }
        try (SortedRunSet runs = bucket.acquireRuns()) {
            SortedRunSet.Cursor cursor = runs.cursor(logId);
            if (!cursor.seek(index)) {
                throw new IllegalStateException("index " + index + " is in no run");
            }
            return cursor.firstSequence() + cursor.eventCount();
        }
    }

    /// {@return the epoch of an entry; −1 if there is none at the index}
    public long epochAt(long index) {
        synchronized (lock) {
            if (tail.contains(index)) {
                return tail.epoch(index);
            }
        }
        try (SortedRunSet runs = bucket.acquireRuns()) {
            SortedRunSet.Cursor cursor = runs.cursor(logId);
            return cursor.seek(index) ? cursor.epoch() : -1;
        }
    }

    /// {@return the index of the last configuration entry up to an index; −1 if there is none}
    public long lastConfiguration(long lastIndex) {
        synchronized (lock) {
            long index = tail.lastConfiguration(lastIndex);
            if (index >= 0) {
                return index;
            }
        }
        try (SortedRunSet runs = bucket.acquireRuns()) {
            return runs.lastConfiguration(logId, lastIndex);
        }
    }

    /// {@return whether an entry can be the original one at its index, as far as the index knows}
    public boolean matches(Entry entry) {
        long index = entry.index();
        synchronized (lock) {
            if (tail.contains(index) && tail.isMissing(index)) {
                return tail.canReplaceMissing(entry);
            }
        }
        EntryLocations known = new EntryLocations(1);
        findEntries(index, index, known);
        return known.count() > 0
                && (known.length(0) == entry.lengthBytes()
                        || mayDifferByPurge(entry, known.length(0))
                        || mayDifferByErasure(entry, known.length(0)))
                && epochAt(index) == entry.epoch()
                && (!entry.hasEvents()
                        || entry.transaction().lastSequence() + 1 == nextSequenceAfter(index));
    }

    /// The index does not know whether an entry was purged when it got its length.
    private static boolean mayDifferByPurge(Entry entry, int knownLength) {
        return entry.kind() == EntryKind.TRANSACTION
                && (entry.isPurged() || entry.lengthBytes() > knownLength);
    }

    /// Nor does it know whether the entry was erased. An erased event without content has grown by
    /// a byte.
    private static boolean mayDifferByErasure(Entry entry, int knownLength) {
        if (entry.isErased()) {
            return true;
        } else if (entry.kind() != EntryKind.TRANSACTION) {
            return entry.kind() == EntryKind.LOCKS && knownLength == Entry.HEADER_BYTES;
        }
        int lengthMax = entry.lengthBytes();
        for (Events event = entry.transaction().events(); event.next(); ) {
            lengthMax += event.hasContent() ? 0 : 1;
        }
        return knownLength <= lengthMax;
    }

    /// {@return whether a run has the same entry at another location}
    public boolean isInRunElsewhere(Entry entry, long location) {
        try (SortedRunSet runs = bucket.acquireRuns()) {
            SortedRunSet.Cursor cursor = runs.cursor(logId);
            return cursor.seek(entry.index())
                    && cursor.epoch() == entry.epoch()
                    && cursor.location() != location;
        }
    }

    // For searches.

    /// Finds the entries of postings, which lie anywhere in the log, until the result is full, or
    /// as many locations were looked up as should be requested from the disk together.
    ///
    /// @param first the first posting to use
    /// @param lastIndex later entries are omitted
    /// @return the first posting that was not used
    public int findPosted(Postings postings, int first, long lastIndex, EntryLocations found) {
        int next = first;
        boolean isBatchFull = false;
        while (next < postings.count() && found.hasRoom() && !isBatchFull) {
            int located = postings.nextLocated(next, logId);
            if (located == next) {
                PostedLocation known = Objects.requireNonNull(postings.location(next));
                if (postings.index(next) <= lastIndex) {
                    found.add(postings.index(next), known.location(), known.length(), null);
                }
                next++;
                continue;
            }
            long firstInMemory;
            SortedRunSet runs;
            synchronized (lock) {
                firstInMemory = tail.firstIndex();
                for (;
                        next < located && found.hasRoom() && postings.index(next) >= firstInMemory;
                        next++) {
                    long index = postings.index(next);
                    if (index <= lastIndex && tail.contains(index)) {
                        tail.addTo(found, index);
                    }
                }
                runs = bucket.acquireRuns();
            }
            try (runs) {
                SortedRunSet.Batch batch =
                        runs.prefetch(logId, postings::index, next, located, found);
                isBatchFull = batch.isFull();
                for (;
                        next < batch.end()
                                && found.hasRoom()
                                && postings.index(next) < firstInMemory;
                        next++) {
                    if (postings.index(next) <= lastIndex) {
                        runs.locate(logId, postings.index(next), batch.isPrefetched(), found);
                    }
                }
            }
        }
        return next;
    }

    /// {@return the first missing entry that may have events after a sequence; −1 if there is none}
    public long firstMissingAfter(long sequence) {
        synchronized (lock) {
            long missing = mayHaveMissing ? tail.nextMissing(0) : -1;
            mayHaveMissing = missing >= 0;
            while (missing >= 0 && tail.nextKnownSequence(missing) <= sequence + 1) {
                missing = tail.nextMissing(missing + 1);
            }
            return missing;
        }
    }

    /// {@return the searches by content, for use until the log is formatted}
    public LogSearches searches() {
        return searches;
    }

    /// Finds the entries at some indexes, until they have enough events for a page of a search.
    public void findCandidates(long[] indexes, EntryLocations found) {
        int next = 0;
        long events = 0;
        while (next < indexes.length && found.hasRoom() && events < SearchPlan.EXAMINED_MAX) {
            synchronized (lock) {
                if (indexes[next] >= tail.indexEnd()) {
                    return;
                }
                if (tail.contains(indexes[next])) {
                    events += tail.eventCount(indexes[next]);
                    tail.addTo(found, indexes[next++]);
                    continue;
                }
            }
            try (SortedRunSet runs = bucket.acquireRuns()) {
                int batchEnd =
                        runs.prefetch(logId, i -> indexes[i], next, indexes.length, found).end();
                SortedRunSet.Cursor cursor = runs.cursor(logId);
                while (next < batchEnd
                        && found.hasRoom()
                        && events < SearchPlan.EXAMINED_MAX
                        && cursor.seek(indexes[next])) {
                    events += cursor.eventCount();
                    found.add(indexes[next++], cursor.location(), cursor.length(), null);
                }
            }
        }
    }

    /// {@return false if the log has no trim}
    public boolean mayHaveTrims() {
        return mayHaveTrims;
    }

    // For BucketIndex and CachedEntries, with the lock held.

    /// Removes an entry from memory if it can be read from disk.
    ///
    /// @return false if it is not written yet
    boolean evict(long index, long writtenEnd) {
        return tail.evict(index, writtenEnd);
    }

    /// Adds the entries that can move to a run. Those after a missing one cannot.
    void addTo(IndexFlush flush) {
        long last = Math.min(flushLimit, tail.indexEnd() - 1);
        long missing = tail.nextMissing(tail.firstIndex());
        if (missing >= 0) {
            last = Math.min(last, missing - 1);
        }
        if (last >= tail.firstIndex()) {
            flush.add(logId, tail, last);
            copiedEnd = last + 1;
        }
    }

    /// Adds the entries before a segment that a flush leaves in memory.
    void addUnflushed(long segment, IndexFlush flush, List<EntryLocation> unflushed) {
        long index = Math.max(tail.firstIndex(), flush.indexEnd(logId));
        while (tail.contains(index) && Location.segment(tail.location(index)) < segment) {
            unflushed.add(
                    new EntryLocation(
                            logId,
                            index,
                            tail.location(index),
                            tail.length(index),
                            tail.eventCount(index),
                            tail.firstSequence(index),
                            tail.epoch(index),
                            tail.kind(index)));
            index++;
        }
    }

    /// Removes the entries that were written to a run.
    void dropFlushed(IndexFlush flush) {
        long indexEnd = flush.indexEnd(logId);
        if (indexEnd > 0) {
            tail.dropBefore(indexEnd);
        }
    }
}

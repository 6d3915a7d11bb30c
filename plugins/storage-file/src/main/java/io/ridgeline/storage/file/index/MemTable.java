package io.ridgeline.storage.file.index;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;

/// The postings of entries that are in no sorted run yet. Keys are [Hashes]; entries are an
/// [EntryRef]. Not thread-safe.
final class MemTable {
    private final LongMultimap ids = new LongMultimap();
    private final IdRange idRange = new IdRange();
    private final Map<PostingKind, MemPostings> versioned = new EnumMap<>(PostingKind.class);
    private final List<PackedTerms> packed = new ArrayList<>();
    private int packedCount;

    /// The size of the [NewStreams] of the entries, which their logs keep.
    private long nameBytes;

    /// Whether a flush may be reading this table without the lock.
    private boolean isFrozen;

    MemTable() {
        for (PostingKind kind : PostingKind.values()) {
            if (kind.hasVersions) {
                versioned.put(kind, new MemPostings());
            }
        }
    }

    /// Removes all postings, and keeps the capacity.
    void clear() {
        ids.clear();
        packed.clear();
        packedCount = 0;
        nameBytes = 0;
        isFrozen = false;
        idRange.clear();
        versioned.values().forEach(MemPostings::clear);
    }

    int idCount() {
        return ids.size();
    }

    int termCount() {
        return postings(PostingKind.TERMS).count() + packedCount;
    }

    long nameBytes() {
        return nameBytes;
    }

    void addNameBytes(int bytes) {
        nameBytes += bytes;
    }

    /// Adds the terms of an entry.
    ///
    /// @param keys distinct, in ascending order
    void addTerms(long[] keys, long entryRef) {
        if (keys.length >= PackedTerms.COUNT_MIN) {
            addPacked(new PackedTerms(entryRef, keys));
            return;
        }
        for (long key : keys) {
            add(PostingKind.TERMS, key, EntryRef.index(entryRef), entryRef);
        }
    }

    private void addPacked(PackedTerms terms) {
        packed.add(terms);
        packedCount += terms.count();
    }

    /// {@return the packed terms of some entries, which [#forEach] does not visit}
    List<PackedTerms> packed(LongPredicate isWanted) {
        return packed.stream().filter(terms -> isWanted.test(terms.entryRef)).toList();
    }

    /// Finds at least the first `max` entries with a term from an index on, in no particular order.
    void findTerm(long key, int logId, long firstIndex, int max, Postings found) {
        postings(PostingKind.TERMS).postingsAfter(key, logId, firstIndex - 1, max, found);
        for (PackedTerms terms : packed) {
            long index = EntryRef.index(terms.entryRef);
            if (EntryRef.logId(terms.entryRef) == logId
                    && index >= firstIndex
                    && terms.contains(key)) {
                found.add(index, index);
            }
        }
    }

    /// {@return the range of the event ids; it may be larger than necessary}
    IdRange idRange() {
        return idRange;
    }

    /// {@return the postings of a kind that has versions}
    MemPostings postings(PostingKind kind) {
        return Objects.requireNonNull(versioned.get(kind));
    }

    /// Adds a posting. Those of a key are added in the order of their versions.
    ///
    /// @param version 0 if the kind has no versions
    void add(PostingKind kind, long key, long version, long entryRef) {
        if (kind == PostingKind.IDS) {
            ids.add(key, entryRef);
        } else {
            postings(kind).add(key, version, entryRef);
        }
    }

    /// Finds the entries of a log that may have an event id.
    void findId(long id, int logId, Postings found) {
        for (int slot = ids.first(id); slot >= 0; slot = ids.next(slot, id)) {
            long entryRef = ids.value(slot);
            if (EntryRef.logId(entryRef) == logId) {
                found.add(0, EntryRef.index(entryRef));
            }
        }
    }

    /// Finds the entries of a log that may have an event id, under any partition key.
    void findIdOfAnyKey(long id, int logId, Postings found) {
        ids.forEachWithUpperHalf(
                id,
                (_, entryRef) -> {
                    if (EntryRef.logId(entryRef) == logId) {
                        found.add(0, EntryRef.index(entryRef));
                    }
                });
    }

    /// Keeps [#retain] from changing this table, until it is cleared.
    void freeze() {
        isFrozen = true;
    }

    /// {@return a table with only some of the entries: this one, or a copy if it is frozen}
    MemTable retain(LongPredicate isKept) {
        if (isFrozen) {
            return copy(isKept);
        }
        ids.retain(isKept);
        versioned.values().forEach(postings -> postings.retain(isKept));
        packed.removeIf(terms -> !isKept.test(terms.entryRef));
        packedCount = packed.stream().mapToInt(PackedTerms::count).sum();
        return this;
    }

    /// {@return a copy with only some of the entries}
    MemTable copy(LongPredicate isKept) {
        MemTable copy = new MemTable();
        copy.addAll(this, isKept);
        return copy;
    }

    /// Adds some of the entries of another table.
    private void addAll(MemTable other, LongPredicate isWanted) {
        idRange.addAll(other.idRange);
        nameBytes += other.nameBytes;
        other.packed(isWanted).forEach(this::addPacked);
        for (PostingKind kind : PostingKind.values()) {
            other.forEach(
                    kind, isWanted, (key, version, entryRef) -> add(kind, key, version, entryRef));
        }
    }

    /// Visits the postings of some entries.
    void forEach(PostingKind kind, LongPredicate isWanted, MemPostings.Visitor visitor) {
        MemPostings.Visitor filter =
                (key, version, entryRef) -> {
                    if (isWanted.test(entryRef)) {
                        visitor.visit(key, version, entryRef);
                    }
                };
        if (kind == PostingKind.IDS) {
            ids.forEach((key, entryRef) -> filter.visit(key, 0, entryRef));
        } else {
            postings(kind).forEach(filter);
        }
    }
}

package io.ridgeline.storage.file.index;

import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.storage.file.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Confirmed entries on their way from memory to a new sorted run.
final class IndexFlush {
    /// The average number of filter keys that are sorted at a time, which limits the memory.
    private static final int SORTED_KEYS = 1 << 16;

    /// The upper bits of filter keys by which the distinct ones are counted.
    private static final int SEEN_BITS = 18;

    private final Map<Integer, LogTail> tails = new HashMap<>();
    private List<MemTable> tables = List.of();
    private long lastLocation;

    /// Adds the entries at the beginning of a log's tail.
    void add(int logId, LogTail tail, long lastIndex) {
        tails.put(logId, tail.copyThrough(lastIndex));
        lastLocation = Math.max(lastLocation, tail.location(lastIndex));
    }

    /// Adds the tables with the postings of the entries. They may contain other entries, too.
    void add(List<MemTable> all) {
        tables = List.copyOf(all);
    }

    boolean isEmpty() {
        return tails.isEmpty();
    }

    /// {@return the highest location of the last entries of all logs}
    long lastLocation() {
        return lastLocation;
    }

    /// {@return whether an entry is part of this flush, or of an earlier one}
    ///
    /// @param entryRef an [EntryRef]
    boolean contains(long entryRef) {
        return EntryRef.index(entryRef) < indexEnd(EntryRef.logId(entryRef));
    }

    /// {@return the index after the last entry of a log that is flushed; 0 if there is none}
    long indexEnd(int logId) {
        LogTail tail = tails.get(logId);
        return tail == null ? 0 : tail.indexEnd();
    }

    /// Writes the files of the run. They are durable when this returns.
    ///
    /// @param sorter sorts the postings; what it contains is lost
    void write(Disk disk, String folder, int number, PostingSorter sorter, RunFormat format)
            throws IOException {
        try (EntryTable.Writer out =
                new EntryTable.Writer(disk, SortedRun.entriesPath(folder, number), format)) {
            for (var log : new TreeMap<>(tails).entrySet()) {
                write(out, log.getKey(), log.getValue());
            }
            out.finish();
        }
        for (PostingKind kind : PostingKind.values()) {
            String path = SortedRun.path(folder, number, kind);
            if (kind == PostingKind.FILTERS) {
                writeFilters(disk, path, sorter, format);
            } else {
                write(disk, path, kind, sorter, format);
            }
        }
        writeNames(disk, SortedRun.namesPath(folder, number));
        disk.syncFolder(folder);
    }

    private static void write(EntryTable.Writer out, int logId, LogTail tail) throws IOException {
        for (long index = tail.firstIndex(); index < tail.indexEnd(); index++) {
            out.add(
                    logId,
                    index,
                    tail.location(index),
                    tail.length(index),
                    tail.eventCount(index),
                    tail.firstSequence(index),
                    tail.epoch(index),
                    tail.kind(index) == EntryKind.CONFIGURATION.code());
        }
    }

    private void write(
            Disk disk, String path, PostingKind kind, PostingSorter postings, RunFormat format)
            throws IOException {
        postings.clear();
        for (MemTable table : tables) {
            table.forEach(
                    kind,
                    this::contains,
                    (key, version, entryRef) ->
                            postings.add(
                                    key, kind.second(version, EntryRef.index(entryRef)), entryRef));
        }
        postings.sort();
        List<PackedTerms> packed = new ArrayList<>();
        if (kind == PostingKind.TERMS) {
            tables.forEach(table -> packed.addAll(table.packed(this::contains)));
        }
        PackedTerms.Merger merger = new PackedTerms.Merger(packed);
        long keys = postings.keyCount() + packed.stream().mapToLong(PackedTerms::count).sum();
        try (PostingTable.Writer out = new PostingTable.Writer(disk, path, kind, keys, format)) {
            for (int i = 0; i < postings.count(); i++) {
                merger.writeBefore(postings.key(i), postings.second(i), out);
                long entryRef = postings.third(i);
                out.add(
                        postings.key(i),
                        postings.second(i),
                        kind.third(EntryRef.index(entryRef)),
                        kind == PostingKind.STREAMS ? locationOf(entryRef) : null);
            }
            merger.writeRest(out);
            IdRange idRange = new IdRange();
            if (kind == PostingKind.IDS) {
                tables.forEach(table -> idRange.addAll(table.idRange()));
            }
            out.finish(idRange);
        }
    }

    private @Nullable PostedLocation locationOf(long entryRef) {
        int logId = EntryRef.logId(entryRef);
        long index = EntryRef.index(entryRef);
        LogTail tail = tails.get(logId);
        return tail == null || !tail.contains(index)
                ? null
                : new PostedLocation(logId, tail.location(index), tail.length(index));
    }

    /// Sorts the keys in slices, by their upper bits.
    private void writeFilters(Disk disk, String path, PostingSorter sorter, RunFormat format)
            throws IOException {
        long[] rows = {0};
        BitSet seen = new BitSet(1 << SEEN_BITS);
        forEachFilterKey((key, _) -> {
            rows[0]++;
            seen.set((int) (key >>> (Long.SIZE - SEEN_BITS)));
        });
        // While under an eighth of the bits is set, their number is close to that of the keys.
        long keys = seen.cardinality() < (1 << SEEN_BITS) / 8 ? seen.cardinality() : rows[0];
        long slices = rows[0] / SORTED_KEYS + 1;
        try (PostingTable.Writer out =
                new PostingTable.Writer(disk, path, PostingKind.FILTERS, keys, format)) {
            for (long slice = 0; slice < slices; slice++) {
                long wanted = slice;
                sorter.clear();
                forEachFilterKey((key, index) -> {
                    if (((key >>> 32) * slices) >>> 32 == wanted) {
                        sorter.add(key, index, index);
                    }
                });
                sorter.sort();
                for (int i = 0; i < sorter.count(); i++) {
                    out.add(sorter.key(i), sorter.second(i), sorter.third(i));
                }
            }
            out.finish(new IdRange());
        }
    }

    private void forEachFilterKey(LongMultimap.Visitor visitor) {
        for (LogTail tail : tails.values()) {
            for (long index = tail.firstIndex(); index < tail.indexEnd(); index++) {
                long @Nullable [] keys = tail.filterKeys(index);
                for (int i = 0; keys != null && i < keys.length; i++) {
                    visitor.visit(keys[i], index);
                }
            }
        }
    }

    private void writeNames(Disk disk, String path) throws IOException {
        try (NameTable.Writer out = new NameTable.Writer(disk, path)) {
            for (var log : new TreeMap<>(tails).entrySet()) {
                List<NameRow> rows = new ArrayList<>();
                long index = log.getValue().firstIndex();
                for (byte @Nullable [] packed : log.getValue().newStreams()) {
                    if (packed != null) {
                        NewStreams.forEach(packed, log.getKey(), index, rows::add);
                    }
                    index++;
                }
                Collections.sort(rows);
                for (NameRow row : rows) {
                    out.add(row);
                }
            }
            out.finish();
        }
    }
}

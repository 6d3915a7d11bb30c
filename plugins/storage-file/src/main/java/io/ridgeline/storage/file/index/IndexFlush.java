package io.ridgeline.storage.file.index;

import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.storage.file.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Confirmed entries on their way from memory to a new sorted run.
final class IndexFlush {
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
    void write(Disk disk, String folder, int number, PostingSorter sorter) throws IOException {
        try (EntryTable.Writer out =
                new EntryTable.Writer(disk, SortedRun.entriesPath(folder, number))) {
            for (var log : new TreeMap<>(tails).entrySet()) {
                write(out, log.getKey(), log.getValue());
            }
            out.finish();
        }
        for (PostingKind kind : PostingKind.values()) {
            write(disk, SortedRun.path(folder, number, kind), kind, sorter);
        }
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

    private void write(Disk disk, String path, PostingKind kind, PostingSorter postings)
            throws IOException {
        postings.clear();
        for (MemTable table : tables) {
            table.forEach(
                    kind,
                    this::contains,
                    (key, version, entryRef) -> {
                        long index = EntryRef.index(entryRef);
                        postings.add(key, kind.second(version, index), kind.third(index));
                    });
        }
        postings.sort();
        List<PackedTerms> packed = new ArrayList<>();
        if (kind == PostingKind.TERMS) {
            tables.forEach(table -> packed.addAll(table.packed(this::contains)));
        }
        PackedTerms.Merger merger = new PackedTerms.Merger(packed);
        long rows = postings.count() + packed.stream().mapToLong(PackedTerms::count).sum();
        try (PostingTable.Writer out = new PostingTable.Writer(disk, path, kind, rows)) {
            for (int i = 0; i < postings.count(); i++) {
                merger.writeBefore(postings.key(i), postings.second(i), out);
                out.add(postings.key(i), postings.second(i), postings.third(i));
            }
            merger.writeRest(out);
            IdRange idRange = new IdRange();
            if (kind == PostingKind.IDS) {
                tables.forEach(table -> idRange.addAll(table.idRange()));
            }
            out.finish(idRange);
        }
    }
}

package io.ridgeline.storage.file.index;

import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.EntryLocation;
import io.ridgeline.storage.file.manifest.Manifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Flushes confirmed entries from the index in memory to sorted runs (C14), and merges runs, so
/// that their number grows with the logarithm of the data. For one thread at a time.
public final class IndexCompactor implements AutoCloseable {
    /// The number of runs of similar size that are merged into one.
    private static final int FANOUT = 4;

    /// A rebuilt index can have thousands of runs, and a merge compares all of its runs for each
    /// row.
    private static final int MERGED_RUNS_MAX = FANOUT * FANOUT;

    /// The number of full segments that recovery may have to read.
    private static final int SEGMENTS_BEHIND_MAX = 2;

    private static final int FLUSHES_BEHIND_MAX = 4;

    /// The size, in flushes, from which a run gets large blocks. Its third merge usually reaches
    /// it.
    private static final int LARGE_RUN_FLUSHES = 40;

    /// The usual size of all rows of an event in a run.
    private static final int POSTING_BYTES = 40;

    private final BucketFolder folder;
    private final Disk disk;
    private final BucketIndex index;
    private final int flushEvents;
    private final LongSupplier openSegment;
    private final LongSupplier syncedEnd;
    private final Supplier<List<EntryLocation>> repairs;

    private final SpareTables spareTables;

    private volatile @Nullable SortedRunMerger merger;
    private volatile boolean isDense;

    /// The runs that an [IndexEraser] works on. Neither they nor older ones are merged.
    private volatile List<SortedRun> reserved = List.of();

    /// Replaced runs that queries may still be reading.
    private final List<SortedRun> obsolete = new ArrayList<>();

    /// @param flushEvents the number of events after which the index in memory is flushed
    /// @param openSegment the number of the segment that is being written
    /// @param syncedEnd the location before which all batches are known to be synced
    /// @param repairs the repaired entries, for the manifest
    /// @param spareTables shared by all buckets
    public IndexCompactor(
            BucketFolder folder,
            BucketIndex index,
            int flushEvents,
            LongSupplier openSegment,
            LongSupplier syncedEnd,
            Supplier<List<EntryLocation>> repairs,
            SpareTables spareTables) {
        this.folder = folder;
        this.disk = folder.disk();
        this.index = index;
        this.flushEvents = flushEvents;
        this.openSegment = openSegment;
        this.syncedEnd = syncedEnd;
        this.repairs = repairs;
        this.spareTables = spareTables;
    }

    /// Gives new runs dense rows, which release 0.3 cannot read. Any thread may call it.
    public void allowDenseRows() {
        isDense = true;
    }

    /// Opens the runs that the manifest names.
    ///
    /// @throws DamagedIndexException if one is damaged
    /// @throws IOException if one is missing
    public void openRuns() throws IOException {
        List<SortedRun> opened = new ArrayList<>();
        try {
            for (int number : folder.manifest().runs()) {
                opened.add(SortedRun.open(disk, folder.path(), number));
            }
        } catch (IOException | DamagedIndexException e) {
            opened.forEach(SortedRun::release);
            throw e;
        }
        index.setRuns(opened);
    }

    /// {@return whether the index in memory should be flushed; any thread may ask}
    public boolean isFlushDue() {
        return isFlushDue(openSegment.getAsLong());
    }

    /// {@return whether [#merge] has work to do; any thread may ask}
    public boolean isMergeDue() {
        return merger != null || !mergeable().isEmpty();
    }

    /// {@return an estimate of the size of the next flush; any thread may ask}
    public long flushBytes() {
        return (long) POSTING_BYTES * index.bufferedPostings();
    }

    /// {@return the space that the next merge needs}
    public long mergeBytes() {
        return fileBytes(mergeable());
    }

    /// {@return the space that an erasure needs to flush the index and to copy any one run; any
    /// thread may ask}
    public long erasureBytes() {
        long flushed = flushBytes();
        return flushed
                + index.runs().stream().mapToLong(SortedRun::fileBytes).reduce(flushed, Math::max);
    }

    private static long fileBytes(List<SortedRun> runs) {
        return runs.stream().mapToLong(SortedRun::fileBytes).sum();
    }

    /// {@return whether terms arrive faster than they are flushed; any thread may ask}
    public boolean isFlushOverdue() {
        return index.bufferedTerms() >= (long) FLUSHES_BEHIND_MAX * flushEvents;
    }

    /// {@return whether a merge is under way, and too few runs have followed for the next one} Any
    /// thread may ask. After a rebuild, merges run without pauses, since each lookup visits all
    /// runs.
    public boolean canMergeSlowly() {
        SortedRunMerger current = merger;
        List<SortedRun> runs = index.runs();
        return current != null && runs.size() - 1 - runs.indexOf(current.runs().getLast()) < FANOUT;
    }

    private boolean isFlushDue(long segment) {
        int postings = index.bufferedPostings();
        return postings >= flushEvents
                || (postings > 0 && segment - folder.manifest().scanFrom() > SEGMENTS_BEHIND_MAX);
    }

    /// Flushes up to the segment that is being written, see [#flush(long)].
    public boolean flush() throws IOException {
        return flush(openSegment.getAsLong());
    }

    /// Writes the confirmed entries that are in memory to a new run.
    ///
    /// @param segment the first segment that recovery will have to read, unless a truncation is not
    ///   durable yet; at most the one that is being written
    /// @return false if there are no such entries
    public boolean flush(long segment) throws IOException {
        @Nullable IndexFlush flush = index.beginFlush();
        if (flush == null) {
            return false;
        }
        int number = folder.manifest().nextRun();
        SortedRun run = write(flush, number);
        @Nullable List<EntryLocation> unflushed = index.unflushedBefore(segment, flush);
        long provenEnd = provenEnd(flush, unflushed);
        updateManifest(
                run,
                current -> {
                    List<Integer> runs = new ArrayList<>(current.runs());
                    runs.add(number);
                    return new Manifest(
                            current.hashSeed(),
                            current.segments(),
                            runs,
                            number + 1,
                            unflushed == null
                                    ? current.scanFrom()
                                    : Math.max(segment, current.scanFrom()),
                            Math.max(provenEnd, current.provenEnd()),
                            unflushed == null ? current.unflushed() : unflushed,
                            repairs.get(),
                            current.dropped());
                });
        index.endFlush(flush, run);
        return true;
    }

    SortedRun write(IndexFlush flush, int number) throws IOException {
        boolean done = false;
        try {
            PostingSorter sorter = spareTables.takeSorter();
            flush.write(disk, folder.path(), number, sorter, new RunFormat(isDense, false));
            spareTables.keep(sorter);
            SortedRun run = SortedRun.open(disk, folder.path(), number);
            done = true;
            return run;
        } finally {
            if (!done) {
                delete(number);
            }
        }
    }

    /// Adds a new run to the manifest. The run is open already: if that failed afterwards, the
    /// manifest would name a run whose entries are written once more to the next one.
    private void updateManifest(SortedRun run, UnaryOperator<Manifest> change) throws IOException {
        boolean done = false;
        try {
            folder.update(change);
            done = true;
        } finally {
            if (!done) {
                // The next start may find the new manifest, so the files stay.
                run.release();
            }
        }
    }

    /// {@return the location before which recovery has no reason to doubt that a batch was synced:
    /// flushed entries, unflushed ones in full segments, and truncations}
    private long provenEnd(IndexFlush flush, @Nullable List<EntryLocation> unflushed) {
        long end = Math.max(flush.lastLocation() + 1, syncedEnd.getAsLong());
        if (unflushed != null) {
            for (EntryLocation entry : unflushed) {
                end = Math.max(end, entry.location() + 1);
            }
        }
        return end;
    }

    /// Deletes the files of a run that no manifest names, since a full disk needs the space.
    void delete(int number) {
        for (String path : SortedRun.paths(folder.path(), number)) {
            ChecksummedFile.deleteIfPossible(disk, path);
        }
    }

    /// Does a piece of a merge, or begins one.
    ///
    /// @return false if there was nothing to do
    public boolean merge() throws IOException {
        SortedRunMerger current = merger;
        if (current == null) {
            List<SortedRun> runs = mergeable();
            if (runs.isEmpty()) {
                return false;
            }
            IntPredicate logsInUse = index.logsInUse();
            current = newMerger(runs, logsInUse);
            merger = current;
        }
        if (!current.step()) {
            endMerge(current);
        }
        return true;
    }

    int newRunNumber() throws IOException {
        int number = folder.manifest().nextRun();
        folder.update(manifest -> manifest.withNextRun(number + 1));
        return number;
    }

    SortedRunMerger newMerger(List<SortedRun> runs, IntPredicate logsInUse) throws IOException {
        if (disk.usableBytes() < fileBytes(runs)) {
            throw new Disk.FullException("no space to rewrite the index of " + folder.path());
        }

        int number = newRunNumber();
        boolean done = false;
        try {
            SortedRunMerger created =
                    new SortedRunMerger(
                            disk, folder.path(), number, runs, logsInUse, formatOf(runs));
            done = true;
            return created;
        } finally {
            if (!done) {
                delete(number);
            }
        }
    }

    /// {@return the format of a run that replaces some}
    RunFormat formatOf(List<SortedRun> runs) {
        long entries = runs.stream().mapToLong(run -> run.entries.rowCount()).sum();
        return new RunFormat(isDense, entries >= (long) LARGE_RUN_FLUSHES * flushEvents);
    }

    /// {@return a run anew, after one of its files was replaced} Queries that hold the old one go
    /// on with the old file.
    SortedRun reopen(SortedRun old) throws IOException {
        SortedRun run = SortedRun.open(disk, folder.path(), old.number());
        List<SortedRun> runs = new ArrayList<>(index.runs());
        runs.set(runs.indexOf(old), run);
        index.setRuns(runs);
        old.release();
        obsolete.add(old);
        return run;
    }

    private void endMerge(SortedRunMerger finished) throws IOException {
        SortedRun run = SortedRun.open(disk, folder.path(), finished.number());
        // From here on a manifest may name the new run, so its files must stay.
        merger = null;
        finished.close();
        replace(finished.runs(), run);
    }

    /// Replaces consecutive runs.
    ///
    /// @param run null if nothing remains of them; the caller's hold passes to the index
    void replace(List<SortedRun> old, @Nullable SortedRun run) throws IOException {
        List<SortedRun> runs = new ArrayList<>(index.runs());
        if (run != null) {
            runs.add(runs.indexOf(old.getFirst()), run);
        }
        runs.removeAll(old);
        List<Integer> numbers = runs.stream().map(SortedRun::number).toList();
        if (run == null) {
            folder.update(manifest -> manifest.withRuns(numbers));
        } else {
            updateManifest(run, manifest -> manifest.withRuns(numbers));
        }
        index.setRuns(runs);
        old.forEach(SortedRun::setObsolete);
        old.forEach(SortedRun::release);
        obsolete.addAll(old);
        obsolete.removeIf(each -> !each.isHeld());
    }

    /// {@return the number of events after which the index in memory is flushed}
    int flushEvents() {
        return flushEvents;
    }

    List<SortedRun> runs() {
        return index.runs();
    }

    /// {@return whether a merge is under way}
    public boolean isMerging() {
        return merger != null;
    }

    /// Keeps some runs from being merged, instead of those of the last call.
    void reserve(List<SortedRun> runs) {
        reserved = List.copyOf(runs);
    }

    /// Deletes the files of all runs that are not in use, so that no crash brings them back.
    ///
    /// @return false if a merge or a query still needs some
    boolean deleteUnusedRuns() throws IOException {
        obsolete.removeIf(each -> !each.isHeld());
        if (merger != null || !obsolete.isEmpty()) {
            return false;
        }
        Set<String> used = new HashSet<>();
        folder.manifest()
                .runs()
                .forEach(number -> used.addAll(SortedRun.paths(folder.path(), number)));
        List<String> unused =
                disk.list(folder.path()).stream()
                        .filter(SortedRun::isFileName)
                        .map(folder::path)
                        .filter(path -> !used.contains(path))
                        .toList();
        if (!unused.isEmpty()) {
            // After a failed update, a copy of the manifest may name them.
            folder.update(same -> same);
        }
        for (String path : unused) {
            disk.delete(path);
        }
        disk.syncFolder(folder.path());
        return true;
    }

    /// {@return the newest consecutive runs of similar size, or the oldest of those if they are
    /// many; empty if they are too few to merge}
    private List<SortedRun> mergeable() {
        List<SortedRun> runs = index.runs();
        int first = reserved.stream().mapToInt(runs::indexOf).max().orElse(-1) + 1;
        List<SortedRun> all = runs.subList(first, runs.size());
        int[] tiers = new int[all.size()];
        int highest = 0;
        for (int i = all.size() - 1; i >= 0; i--) {
            // A run that is smaller than a later one must be merged with it.
            highest = Math.max(highest, tier(all.get(i)));
            tiers[i] = highest;
        }
        for (int end = all.size(); end >= FANOUT; end--) {
            if (tiers[end - 1] == tiers[end - FANOUT]) {
                int start = end - FANOUT;
                while (start > 0 && tiers[start - 1] == tiers[end - 1]) {
                    start--;
                }
                return all.subList(start, Math.min(end, start + MERGED_RUNS_MAX));
            }
        }
        return List.of();
    }

    private int tier(SortedRun run) {
        long size = flushEvents;
        int tier = 0;
        while (run.rowCount() > size * 3) {
            size *= FANOUT;
            tier++;
        }
        return tier;
    }

    /// Gives up a merge, if there is one. It begins anew later.
    public void abandonMerge() {
        SortedRunMerger current = merger;
        if (current != null) {
            merger = null;
            current.close();
            delete(current.number());
        }
    }

    @Override
    public void close() {
        abandonMerge();
    }
}

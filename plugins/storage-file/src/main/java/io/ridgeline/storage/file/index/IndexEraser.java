package io.ridgeline.storage.file.index;

import io.ridgeline.storage.file.manifest.BucketFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Removes the traces of erased entries and of dropped logs from the sorted runs of a bucket
/// (decision 54). The segments must be sanitized already, and the erased entries flushed. Only for
/// the thread that may use the [IndexCompactor].
public final class IndexEraser implements AutoCloseable {
    /// Replaces a file of a run that is in use.
    @FunctionalInterface
    public interface Renamer {
        /// Renames a file, given both paths.
        void rename(String from, String to) throws IOException;
    }

    private final BucketFolder folder;
    private final IndexCompactor compactor;
    private final IndexedEntries entries;
    private final Map<Integer, long[]> erasedIndexes;
    private final boolean hasDroppedLogs;
    private final Renamer renamer;

    /// The runs that are not done, oldest first; null before the first step.
    private @Nullable List<SortedRun> pending;

    /// The work on the last pending run.
    private @Nullable RunRewrite rewrite;

    private boolean isDone;

    /// @param erasedIndexes the entries that may have had erased tags, by log id
    /// @param hasDroppedLogs whether the runs may have postings of dropped logs
    public IndexEraser(
            BucketFolder folder,
            IndexCompactor compactor,
            IndexedEntries entries,
            Map<Integer, long[]> erasedIndexes,
            boolean hasDroppedLogs,
            Renamer renamer) {
        this.renamer = renamer;
        this.folder = folder;
        this.compactor = compactor;
        this.entries = entries;
        this.erasedIndexes = erasedIndexes;
        this.hasDroppedLogs = hasDroppedLogs;
    }

    /// {@return whether no file of the index has a trace, even after a crash}
    public boolean isDone() {
        return isDone;
    }

    /// Does a piece of work.
    ///
    /// @return false if it has to wait for a merge or a query
    public boolean step() throws IOException {
        if (pending == null) {
            if (compactor.isMerging()) {
                return false;
            }
            pending = new ArrayList<>(compactor.runs());
        }
        List<SortedRun> runs = pending;
        if (runs.isEmpty()) {
            isDone = compactor.deleteUnusedRuns();
            return isDone;
        }
        if (rewrite == null) {
            rewrite = newRewrite(runs.getLast());
        }
        RunRewrite current = rewrite;
        if (!current.step()) {
            current.close();
            rewrite = null;
            runs.removeLast();
        } else if (current instanceof RunFilter filter) {
            runs.set(runs.size() - 1, filter.run());
        }
        compactor.reserve(runs);
        return true;
    }

    private RunRewrite newRewrite(SortedRun run) {
        if (hasDroppedLogs) {
            return new RunRebuilder(folder, compactor, entries, run, compactor.flushEvents());
        }
        long[] indexes =
                entries.ranges(run).stream()
                        .flatMapToLong(range ->
                                Arrays.stream(
                                                erasedIndexes.getOrDefault(
                                                        range.logId(), new long[0]))
                                        .filter(range::contains))
                        .sorted()
                        .distinct()
                        .toArray();
        return new RunFilter(folder, compactor, entries, run, indexes, renamer);
    }

    @Override
    public void close() {
        if (rewrite != null) {
            rewrite.close();
            rewrite = null;
        }
        compactor.reserve(List.of());
    }
}

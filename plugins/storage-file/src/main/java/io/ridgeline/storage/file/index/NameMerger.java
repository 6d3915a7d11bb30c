package io.ridgeline.storage.file.index;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Merges the [NameTable]s of several runs, in small steps.
final class NameMerger implements AutoCloseable {
    private final List<SortedRun> runs;
    private final IntPredicate isLogInUse;
    private final NameTable.Writer out;

    /// Cursors over the tables that have rows left. Null until the first step.
    private @Nullable List<NameTable.Cursor> cursors;

    /// @param isLogInUse tests the id of a log; the names of other logs are omitted
    NameMerger(List<SortedRun> runs, IntPredicate isLogInUse, NameTable.Writer out) {
        this.runs = runs;
        this.isLogInUse = isLogInUse;
        this.out = out;
    }

    /// Merges some rows.
    ///
    /// @return false once the new file is complete and synced
    boolean step(int rowsMax) throws IOException {
        List<NameTable.Cursor> open = cursors == null ? openCursors() : cursors;
        cursors = open;
        for (int left = rowsMax; left > 0 && !open.isEmpty(); left--) {
            NameTable.Cursor lowest = open.getFirst();
            for (int i = 1; i < open.size(); i++) {
                lowest = open.get(i).row().compareTo(lowest.row()) < 0 ? open.get(i) : lowest;
            }
            if (isLogInUse.test(lowest.row().logId)) {
                out.add(lowest.row());
            }
            if (!lowest.next()) {
                open.remove(lowest);
            }
        }
        if (open.isEmpty()) {
            out.finish();
        }
        return !open.isEmpty();
    }

    private List<NameTable.Cursor> openCursors() {
        List<NameTable.Cursor> open = new ArrayList<>();
        for (SortedRun run : runs) {
            NameTable.Cursor cursor = run.names.allRows();
            if (cursor.next()) {
                open.add(cursor);
            }
        }
        return open;
    }

    @Override
    public void close() {
        out.close();
    }
}

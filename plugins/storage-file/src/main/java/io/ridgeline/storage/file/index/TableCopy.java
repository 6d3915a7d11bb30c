package io.ridgeline.storage.file.index;

import io.ridgeline.storage.file.disk.Disk;
import java.io.IOException;
import java.util.function.Predicate;

/// Copies one [PostingTable] of a run without some rows, in small steps. The copy has the name of a
/// run that no manifest lists, so a start deletes it.
final class TableCopy implements AutoCloseable {
    private static final int STEP_ROWS = 20_000;

    private final PostingTable table;
    private final PostingTable.Cursor rows;
    private final Predicate<PostingTable.Cursor> isLeftOut;
    private final PostingTable.Writer out;

    TableCopy(
            Disk disk,
            String path,
            SortedRun run,
            PostingKind kind,
            RunFormat format,
            Predicate<PostingTable.Cursor> isLeftOut)
            throws IOException {
        table = run.postings(kind);
        if (disk.usableBytes() < table.fileBytes()) {
            throw new Disk.FullException("no space for " + path);
        }
        rows = table.allRows();
        this.isLeftOut = isLeftOut;
        out = new PostingTable.Writer(disk, path, kind, table.keysMax(), format);
    }

    /// Copies some rows.
    ///
    /// @return false once the content of the copy is complete and durable
    boolean step() throws IOException {
        for (int i = 0; i < STEP_ROWS; i++) {
            if (!rows.next()) {
                out.finish(table.idRange());
                return false;
            } else if (!isLeftOut.test(rows)) {
                out.add(rows.key, rows.second, rows.third, rows.location());
            }
        }
        return true;
    }

    @Override
    public void close() {
        out.close();
    }
}

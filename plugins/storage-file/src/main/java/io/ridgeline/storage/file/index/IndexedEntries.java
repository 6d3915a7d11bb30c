package io.ridgeline.storage.file.index;

import io.ridgeline.spi.storage.Entry;
import io.ridgeline.storage.file.segment.Location;
import java.io.IOException;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Reads the entries that sorted runs index.
///
/// @param source finds an entry at its location
/// @param isDropped tests whether the entries of the log with an id may be gone
/// @param onDamage takes the [EntryRef] of an entry that cannot be read
public record IndexedEntries(
        SortedRunVerifier.EntrySource source, IntPredicate isDropped, LongConsumer onDamage) {

    /// {@return the ranges of the logs in a run that are not dropped}
    List<EntryTable.Range> ranges(SortedRun run) {
        return run.entries.ranges().stream()
                .filter(range -> !isDropped.test(range.logId()))
                .toList();
    }

    /// {@return the entry in a row}
    ///
    /// @throws IOException if it is damaged
    Entry read(EntryTable.Block block, int row) throws IOException {
        long index = block.firstIndex + row;
        @Nullable Entry entry =
                source.read(block.logId, index, block.locations[row], block.lengths[row]);
        if (entry == null) {
            onDamage.accept(EntryRef.of(block.logId, index));
            throw new IOException(
                    "cannot read the entry at " + Location.toString(block.locations[row]));
        }
        return entry;
    }
}

package io.ridgeline.spi.storage.support;

import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import java.util.List;

/// Looks up the earlier trims of one stream in one log. Its methods block on the storage.
///
/// @param lastIndex the last entry whose trim counts
public record TrimHistory(LogReader reader, StreamKey stream, long lastIndex) {
    private static final int PAGE_BYTES_MAX = 64 << 10;

    /// {@return the version below which a storage may purge the events} It is below the stream's
    /// first version while trims [hold][Trim.Kind#holds] events.
    public long freedEnd() {
        long version = Long.MAX_VALUE;
        for (int bytes = 1; version >= 0; bytes = Math.min(PAGE_BYTES_MAX, 256 + 4 * bytes)) {
            List<Entry> page = trimsUpTo(version, bytes);
            for (Entry entry : page) {
                if (!Trim.kindOf(entry.transaction()).holds()) {
                    return Trim.freedEnd(entry.transaction());
                }
            }
            version = page.isEmpty() ? -1 : page.getLast().transaction().firstVersion(0) - 1;
        }
        return 0;
    }

    /// {@return the first version that the trims up to a commit time have left}
    public long firstVersionAt(long ordinal) {
        List<Entry> last = trimsUpTo(Long.MAX_VALUE, 1);
        long firstVersion = 0;
        long low = 0;
        long high = last.isEmpty() ? -1 : last.getFirst().transaction().firstVersion(0);
        while (low <= high) {
            long middle = (low + high) >>> 1;
            List<Entry> found = trimsUpTo(middle, 1);
            if (!found.isEmpty() && found.getFirst().transaction().commitTime() > ordinal) {
                high = middle - 1;
            } else {
                firstVersion =
                        found.isEmpty() ? 0 : Trim.firstVersion(found.getFirst().transaction());
                low = middle + 1;
            }
        }
        return firstVersion;
    }

    private List<Entry> trimsUpTo(long version, int bytesMax) {
        return reader.stream(
                Trim.streamOf(stream), version, Direction.BACKWARD, lastIndex, bytesMax);
    }
}

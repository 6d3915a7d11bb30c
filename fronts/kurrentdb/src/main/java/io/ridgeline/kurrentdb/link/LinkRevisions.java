package io.ridgeline.kurrentdb.link;

import io.ridgeline.kurrentdb.call.FrontCall;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Finds the revisions of links by the ordinals of their events, which is quick while these rise.
/// Not thread-safe; its methods block.
public final class LinkRevisions {
    private static final int REMEMBERED_MAX = 4_096;

    private final FrontCall call;
    private final LinkStream stream;

    /// The revisions of consecutive links up to the cursor, by ordinal.
    private final NavigableMap<Long, Long> recent = new TreeMap<>();

    private LinkCursor cursor;

    /// Counts the whole stream, so that no later lookup takes long.
    public LinkRevisions(FrontCall call, LinkStream stream) {
        this.call = call;
        this.stream = stream;
        cursor = LinkCursor.at(call, stream, Long.MAX_VALUE);
        rememberCursor();
    }

    /// {@return the revision of the last link up to an ordinal; −1 if there is none}
    public long lastUpTo(long ordinal) {
        boolean isKnown =
                ordinal >= recent.firstKey()
                        && (ordinal <= cursor.passedOrdinal()
                                || readSome()
                                || ordinal <= cursor.passedOrdinal());
        if (!isKnown) {
            cursor = LinkCursor.nearOrdinal(call, stream, ordinal);
            recent.clear();
            rememberCursor();
            boolean hasEnded = false;
            while (cursor.passedOrdinal() < ordinal && !hasEnded) {
                hasEnded = readSome();
            }
        }
        Map.Entry<Long, Long> last = recent.floorEntry(ordinal);
        return last == null ? -1 : last.getValue();
    }

    private void rememberCursor() {
        recent.put(cursor.passedOrdinal(), cursor.next() - 1);
    }

    /// {@return whether the stream has ended}
    private boolean readSome() {
        while (recent.size() > REMEMBERED_MAX) {
            recent.pollFirstEntry();
        }
        return cursor.readSome((revision, event) -> recent.put(event.ordinal(), revision));
    }
}

package io.ridgeline.runtime.read;

import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.util.List;
import java.util.function.ToLongFunction;

/// The events of a stream that trims have hidden from readers, and keep for consumer groups
/// (decision 30). All methods block, and throw [io.ridgeline.runtime.refusal.RefusedException].
///
/// @param logs those that have had the stream's key, oldest first
public record HeldEvents(StreamKey stream, List<ConfirmedLog> logs) {
    private static final int PAGE_BYTES_MAX = 256 << 10;

    /// Takes an event, which is valid only during the call.
    public interface Visitor {
        /// {@return false to stop}
        boolean visit(Transaction transaction, Events event, long ordinal);
    }

    /// {@return the version below which no event is held any more}
    public long freedEnd() {
        return highest(log -> log.freedEnd(stream));
    }

    /// {@return the first version of the stream at a commit time}
    public long firstVersionAt(long ordinal) {
        return highest(log -> log.firstVersionAt(stream, ordinal));
    }

    private long highest(ToLongFunction<ConfirmedLog> version) {
        return Require.readable(() -> logs.stream().mapToLong(version).max().orElse(0));
    }

    /// Passes on the events from a version on as a group gets them, with placeholders for erased
    /// and skipped ones.
    ///
    /// @param createdOrdinal the time at which the group was created; −1 for all held events
    public void scan(long fromVersion, long createdOrdinal, Visitor visitor) {
        boolean _ =
                Require.readable(() ->
                        logs.stream()
                                .allMatch(log -> scan(log, fromVersion, createdOrdinal, visitor)));
    }

    private boolean scan(ConfirmedLog log, long fromVersion, long createdOrdinal, Visitor visitor) {
        long next = fromVersion;
        for (int bytes = 1; ; bytes = Math.min(PAGE_BYTES_MAX, 256 + 4 * bytes)) {
            List<Entry> page = log.stream(stream, next, Direction.FORWARD, bytes);
            if (page.isEmpty()) {
                return true;
            }
            HiddenEvents hidden = log.hiddenFromGroup(page, createdOrdinal);
            for (Entry entry : page) {
                Transaction stored = entry.transaction();
                int place = stored.streams().indexOf(stream);
                for (Events event = stored.events(); event.next(); ) {
                    long ordinal = Ordinals.of(log.partition().id(), stored, event.place());
                    if (event.streamPlace() == place
                            && event.version() >= next
                            && !hidden.show(
                                    stored,
                                    event,
                                    (transaction, shown) ->
                                            visitor.visit(transaction, shown, ordinal),
                                    () -> true)) {
                        return false;
                    }
                }
                next = stored.nextVersion(place);
            }
        }
    }
}

package io.ridgeline.runtime.read.cursor;

import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.state.SkippedEvent;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Reads the transactions of a partition that may match a filter, with the indexes of the storage.
/// Not thread-safe.
final class FilteredLog {
    /// So few events are cheaper to scan, which is the usual case for a live subscription.
    private static final int SCANNED_EVENTS_MAX = 32;

    private final Direction direction;
    private final Selection selection;
    private final boolean wantsSkipped;
    private final boolean wantsGivenUp;

    private final FewStreams fewStreams;

    private FilteredLog(Direction direction, EventFilter filter, Selection selection) {
        this.direction = direction;
        this.selection = selection;
        wantsSkipped = filter.namesType(HiddenEvents.PLACEHOLDER_TYPE);
        wantsGivenUp =
                filter.namesType(Condition.GIVEN_UP_TYPE)
                        || selection.streamPrefixes().stream()
                                .anyMatch(prefix -> SystemNames.isReserved(prefix));
        fewStreams = new FewStreams(direction, selection);
    }

    /// {@return the log for a filter; null if no index can help}
    static @Nullable FilteredLog of(Direction direction, EventFilter filter) {
        Selection selection = filter.selection();
        return selection == null ? null : new FilteredLog(direction, filter, selection);
    }

    /// {@return the next transactions from a sequence on, without any gap that has a match; empty
    /// at the end} May block on the disk.
    List<Entry> read(ConfirmedLog log, long sequence, long lastSequence, int bytesMax) {
        long eventsLeft =
                direction == Direction.FORWARD
                        ? lastSequence - sequence + 1
                        : Math.min(sequence, lastSequence) + 1;
        // The placeholders for lost events can be newer than the index of their entries.
        if (eventsLeft <= SCANNED_EVENTS_MAX
                || (wantsGivenUp && log.history() > 0)
                || (wantsSkipped && hasErasures(log))) {
            return log.transactions(sequence, direction, bytesMax);
        }
        List<Entry> found =
                fewStreams
                        .read(log, sequence, eventsLeft, bytesMax)
                        .orElseGet(() -> log.select(selection, sequence, direction, bytesMax));

        return wantsSkipped ? withSkipped(log, found, sequence, lastSequence) : found;
    }

    /// No index finds the placeholders of erased events.
    private static boolean hasErasures(ConfirmedLog log) {
        return log.mayHaveTrims() && !log.stream(Erasure.STREAM, 0, Direction.FORWARD, 1).isEmpty();
    }

    /// A skipped event is indexed by its own type, not by that of its placeholder. So a page that
    /// passes one ends with it.
    private List<Entry> withSkipped(
            ConfirmedLog log, List<Entry> found, long from, long lastSequence) {
        boolean isForward = direction == Direction.FORWARD;
        LongStream ahead =
                log.partition().published().skipped().all().stream()
                        .mapToLong(SkippedEvent::sequence)
                        .filter(each ->
                                each <= lastSequence && (isForward ? each >= from : each <= from));
        long skipped = (isForward ? ahead.min() : ahead.max()).orElse(-1);
        if (skipped < 0) {
            return found;
        }
        List<Entry> page = new ArrayList<>(found);
        boolean isPassed =
                page.removeIf(entry ->
                        isForward
                                ? entry.transaction().lastSequence() >= skipped
                                : entry.transaction().firstSequence() <= skipped);
        if (isPassed || found.isEmpty()) {
            page.addAll(log.transactions(skipped, direction, 1));
        }
        return page;
    }
}

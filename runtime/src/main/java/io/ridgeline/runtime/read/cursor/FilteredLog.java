package io.ridgeline.runtime.read.cursor;

import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.state.SkippedEvent;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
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

    private final Partition partition;
    private final Direction direction;
    private final Selection selection;
    private final boolean wantsSkipped;
    private final boolean wantsGivenUp;

    private final FewStreams fewStreams;

    private FilteredLog(
            Partition partition, Direction direction, EventFilter filter, Selection selection) {
        this.partition = partition;
        this.direction = direction;
        this.selection = selection;
        wantsSkipped = filter.namesType(HiddenEvents.PLACEHOLDER_TYPE);
        wantsGivenUp =
                filter.namesType(Condition.GIVEN_UP_TYPE)
                        || selection.streamPrefixes().stream()
                                .anyMatch(prefix -> prefix.startsWith("$"));
        fewStreams = new FewStreams(partition, direction, selection);
    }

    /// {@return the log for a filter; null if no index can help}
    static @Nullable FilteredLog of(Partition partition, Direction direction, EventFilter filter) {
        Selection selection = filter.selection();
        return selection == null ? null : new FilteredLog(partition, direction, filter, selection);
    }

    /// {@return the next transactions from a sequence on, without any gap that has a match; empty
    /// at the end} May block on the disk.
    List<Entry> read(long sequence, ReadIndex.UpTo end, int bytesMax) {
        long eventsLeft =
                direction == Direction.FORWARD
                        ? end.lastSequence() - sequence + 1
                        : Math.min(sequence, end.lastSequence()) + 1;
        // The placeholders for lost events can be newer than the index of their entries.
        if (eventsLeft <= SCANNED_EVENTS_MAX
                || (wantsGivenUp && partition.published().history() > 0)
                || (wantsSkipped && hasErasures(end))) {
            return partition.reader().transactions(sequence, direction, end.index(), bytesMax);
        }
        List<Entry> found =
                fewStreams
                        .read(sequence, eventsLeft, end.index(), bytesMax)
                        .orElseGet(() ->
                                partition
                                        .reader()
                                        .select(
                                                selection,
                                                sequence,
                                                direction,
                                                end.index(),
                                                bytesMax));

        return wantsSkipped ? withSkipped(found, sequence, end) : found;
    }

    /// No index finds the placeholders of erased events.
    private boolean hasErasures(ReadIndex.UpTo end) {
        LogReader reader = partition.reader();
        return reader.mayHaveTrims()
                && !reader.stream(Erasure.STREAM, 0, Direction.FORWARD, end.index(), 1).isEmpty();
    }

    /// A skipped event is indexed by its own type, not by that of its placeholder. So a page that
    /// passes one ends with it.
    private List<Entry> withSkipped(List<Entry> found, long from, ReadIndex.UpTo end) {
        boolean isForward = direction == Direction.FORWARD;
        LongStream ahead =
                partition.published().skipped().all().stream()
                        .mapToLong(SkippedEvent::sequence)
                        .filter(each ->
                                each <= end.lastSequence()
                                        && (isForward ? each >= from : each <= from));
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
            page.addAll(partition.reader().transactions(skipped, direction, end.index(), 1));
        }
        return page;
    }
}

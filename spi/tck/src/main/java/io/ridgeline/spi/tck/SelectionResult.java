package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Selection;
import java.util.ArrayList;
import java.util.List;

/// The result of all pages of [LogReader#select], and slow, obvious models of the searches over all
/// partition keys.
///
/// @param sequences the events that match and are not purged, in the direction of the search
/// @param examined the number of events in all pages
public record SelectionResult(List<Long> sequences, int examined) {
    /// Runs a search, and checks that its pages make progress and do not exceed the last index.
    public static SelectionResult of(
            LogReader reader,
            Selection selection,
            long sequence,
            Direction direction,
            long lastIndex,
            int bytesMax) {
        List<Entry> all = new ArrayList<>();
        boolean isForward = direction == Direction.FORWARD;
        long next = sequence;
        while (true) {
            List<Entry> page = reader.select(selection, next, direction, lastIndex, bytesMax);
            if (page.isEmpty()) {
                return new SelectionResult(
                        scan(isForward ? all : all.reversed(), selection, sequence, direction),
                        all.stream().mapToInt(Entry::eventCount).sum());
            }
            for (Entry entry : page) {
                Transaction transaction = entry.transaction();
                assertThat(entry.index()).isLessThanOrEqualTo(lastIndex);
                assertThat(
                                isForward
                                        ? transaction.lastSequence() >= next
                                        : transaction.firstSequence() <= next)
                        .as("%s continues at sequence %d", entry, next)
                        .isTrue();
                next = isForward ? transaction.lastSequence() + 1 : transaction.firstSequence() - 1;
                all.add(entry);
            }
        }
    }

    /// {@return the sequences of the selected events from a sequence on, without purged ones}
    ///
    /// @param entries in log order
    public static List<Long> scan(
            List<Entry> entries, Selection selection, long sequence, Direction direction) {
        boolean isForward = direction == Direction.FORWARD;
        List<Long> sequences = new ArrayList<>();
        for (Entry entry : entries.stream().filter(Entry::hasEvents).toList()) {
            Events events = entry.transaction().events();
            while (events.next()) {
                if ((isForward ? events.sequence() >= sequence : events.sequence() <= sequence)
                        && !events.isPurged()
                        && selection.matches(events)) {
                    sequences.add(events.sequence());
                }
            }
        }
        return isForward ? sequences : sequences.reversed();
    }

    /// {@return the streams that [LogReader#streams] must list for some entries}
    public static List<StreamKey> streams(
            List<Entry> entries, String prefix, StreamKey after, int countMax) {
        List<StreamKey> streams = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.kind() == EntryKind.TRANSACTION) {
                Transaction transaction = entry.transaction();
                for (int i = 0; i < transaction.streams().size(); i++) {
                    if (transaction.firstVersion(i) == 0) {
                        streams.add(transaction.streams().get(i));
                    }
                }
            }
        }
        return streams.stream()
                .filter(each -> each.stream().startsWith(prefix))
                .filter(each -> StreamKey.BY_NAME.compare(each, after) > 0)
                .sorted(StreamKey.BY_NAME)
                .limit(countMax)
                .toList();
    }
}

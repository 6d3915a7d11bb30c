package io.ridgeline.runtime.erasure;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Collects the selected events of one log, for one record of an erasure at a time. For one thread.
final class Matches {
    private final LogView log;
    private final BiPredicate<PartitionId, Transaction> isCovered;
    private ObjLongConsumer<StreamKey> onEvent = (_, _) -> {};
    private Page page = new Page();

    /// Read when the first erased event is found.
    private long @Nullable [] recorded;

    /// @param events the ids of those that need a record, by sequence
    /// @param streams their streams
    /// @param touched also the streams of those that have one already
    record Page(SortedMap<Long, UUID> events, Set<StreamKey> streams, Set<StreamKey> touched) {
        Page() {
            this(new TreeMap<>(), new HashSet<>(), new HashSet<>());
        }
    }

    Matches(LogView log, BiPredicate<PartitionId, Transaction> isCovered) {
        this.log = log;
        this.isCovered = isCovered;
    }

    /// Sets a listener for the stream and version of each event that needs a record.
    Matches onEvent(ObjLongConsumer<StreamKey> listener) {
        onEvent = listener;
        return this;
    }

    /// Passes on the matches. Blocks.
    ///
    /// @param mustStop is asked after each full page
    void forEach(Selector selector, Consumer<Page> receiver, BooleanSupplier mustStop) {
        selector.search(
                log,
                (transaction, event) -> {
                    if (isCovered.test(log.partition().id(), transaction)) {
                        add(transaction.streams().get(event.streamPlace()), event);
                    }
                    if (Math.max(page.events.size(), page.touched.size()) < Erasure.EVENTS_MAX) {
                        return true;
                    }
                    receiver.accept(page);
                    page = new Page();
                    return !mustStop.getAsBoolean();
                });
        receiver.accept(page);
    }

    private void add(StreamKey stream, Events event) {
        page.touched.add(stream);
        // A restore to an earlier time erases events, but has neither their record nor its notices.
        if (!event.isErased() || !isRecorded(event.sequence())) {
            page.events.put(event.sequence(), event.id());
            page.streams.add(stream);
            onEvent.accept(stream, event.version());
        }
    }

    private boolean isRecorded(long sequence) {
        if (recorded == null) {
            recorded = log.recordedSequences();
        }
        return Arrays.binarySearch(recorded, sequence) >= 0;
    }
}

package io.ridgeline.spi.storage.support;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/// Creates the entries that replace lost ones of an unreplicated partition, see [Condition.GaveUp].
///
/// Placeholder events have their own type, which tells consumers about the loss, and keep the
/// sequences without gaps.
public final class Placeholders {
    private Placeholders() {}

    /// {@return an entry for the position of a lost one}
    ///
    /// @param firstSequence the sequence of the first lost event
    /// @param eventCount the number of lost events, from 0
    /// @param newIds the source of the new events' ids
    public static Entry entry(
            PartitionId partition,
            LogPosition position,
            long firstSequence,
            int eventCount,
            Supplier<UUID> newIds) {
        if (eventCount == 0) {
            return Entry.of(partition, position, EntryKind.GIVEN_UP, ByteBuffer.allocate(0));
        }
        // A new stream, since nothing tells to which streams the lost events belonged.
        String stream = Condition.GIVEN_UP_TYPE + "-" + partition.value() + "-" + position.index();
        List<NewEvent> events = new ArrayList<>(eventCount);
        for (int i = 0; i < eventCount; i++) {
            events.add(
                    new NewEvent(
                            newIds.get(),
                            stream,
                            Condition.GIVEN_UP_TYPE,
                            "",
                            0,
                            0,
                            List.of(),
                            ByteBuffer.allocate(0),
                            ByteBuffer.allocate(0)));
        }
        Transaction transaction = Transaction.of(stream, events);
        transaction.assign(firstSequence, new long[1]);
        return Entry.of(partition, position, transaction);
    }

    /// {@return whether a transaction replaces a lost one} It has no commit time, wherever it is.
    public static boolean isPlaceholder(Transaction transaction) {
        return transaction.types().getFirst().equals(Condition.GIVEN_UP_TYPE);
    }
}

package io.ridgeline.engine.transaction;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// A transaction over several partition keys, with one part for each. Immutable.
public final class MultiKeyTransaction {
    /// The maximum number of parts.
    public static final int PARTS_MAX = 16;

    /// All transactions lock their keys in this order, so none waits for another in a cycle (T1).
    private static final Comparator<Part> LOCK_ORDER =
            Comparator.comparingInt((Part part) -> Slots.slotOf(part.key()))
                    .thenComparing(Part::key);

    private final List<Part> parts;
    private final Part deciding;
    private final String id;

    /// The events and conditions for one partition key.
    ///
    /// @param events [TransactionStep#withoutEvents] if the part has only conditions
    public record Part(Transaction events, List<AppendCondition> conditions) {
        /// {@return the partition key}
        public String key() {
            return events.partitionKey();
        }

        /// {@return whether it appends anything}
        public boolean hasEvents() {
            return TransactionStep.hasEvents(events);
        }
    }

    /// Sorts the parts, and gives all their events the tag of the transaction.
    ///
    /// @throws IllegalArgumentException if there are no events, or two parts have the same key
    public MultiKeyTransaction(List<Part> given) {
        List<Part> sorted = given.stream().sorted(LOCK_ORDER).toList();
        if (sorted.stream().map(Part::key).distinct().count() < sorted.size()) {
            throw new IllegalArgumentException(
                    "two of them have the same partition key; merge them");
        }
        if (sorted.stream().noneMatch(Part::hasEvents)) {
            throw new IllegalArgumentException("none of them has an event");
        }
        id = idOf(sorted.stream().filter(Part::hasEvents).toList());
        Tag tag = new Tag(TransactionAttempt.TAG, id);
        parts =
                sorted.stream()
                        .map(part ->
                                part.hasEvents()
                                        ? new Part(tagged(part.events, tag), part.conditions)
                                        : part)
                        .toList();
        deciding = parts.reversed().stream().filter(Part::hasEvents).findFirst().orElseThrow();
    }

    /// {@return a hash of the keys and event ids, the number of parts with events, and the number
    /// of events that readers see} A retry has the same id, so that its events equal the stored
    /// ones.
    private static String idOf(List<Part> withEvents) {
        ByteWriter out = new ByteWriter(256);
        int count = 0;
        for (Part part : withEvents) {
            out.string(part.key());
            out.varint(part.events.eventCount());
            for (Events event = part.events.events(); event.next(); ) {
                out.uuid(event.id());
                count += TimerStreams.contains(event.stream()) ? 0 : 1;
            }
        }
        return UUID.nameUUIDFromBytes(Arrays.copyOf(out.bytes(), out.position()))
                + "/"
                + withEvents.size()
                + "/"
                + count;
    }

    private static Transaction tagged(Transaction transaction, Tag tag) {
        List<NewEvent> events = new ArrayList<>();
        for (Events event = transaction.events(); event.next(); ) {
            events.add(
                    event.withTags(
                            TimerStreams.contains(event.stream())
                                    ? event.tags()
                                    : Stream.concat(event.tags().stream(), Stream.of(tag))
                                            .sorted()
                                            .toList()));
        }
        return Transaction.of(transaction.partitionKey(), events);
    }

    /// {@return an attempt to commit this transaction, see [TransactionAttempt]}
    public TransactionAttempt attempt(int history, long epoch, long driver, long number) {
        Events first = deciding.events.firstEvent();
        return new TransactionAttempt(
                id,
                deciding.key(),
                first.id(),
                first.contentHash(),
                history,
                epoch,
                driver,
                number);
    }

    /// {@return the parts in the order in which they are locked}
    public List<Part> parts() {
        return parts;
    }

    /// {@return the last part with events, which are the commit record}
    public Part deciding() {
        return deciding;
    }

    /// {@return the parts that are prepared} If the deciding part is the last of all, it needs no
    /// lock.
    public List<Part> prepared() {
        return parts.getLast().hasEvents() ? parts.subList(0, parts.size() - 1) : parts;
    }
}

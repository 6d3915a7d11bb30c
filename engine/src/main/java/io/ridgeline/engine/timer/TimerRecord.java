package io.ridgeline.engine.timer;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A stored record that sets a timer. The timer is pending while no other record follows it in its
/// [stream][TimerStreams], and its subject has no tombstone.
///
/// @param log the partition whose log has the record
/// @param commitTime the ordinal of the first event of its transaction
/// @param records the stream of the timer's records
public record TimerRecord(
        UUID id,
        PartitionId log,
        long sequence,
        long commitTime,
        StreamKey records,
        long version,
        TimerSetting setting) {
    /// {@return the record at a cursor; null for any other event, and for an erased record (J6)}
    public static @Nullable TimerRecord of(PartitionId log, Transaction transaction, Events event) {
        if (!event.type().equals(TimerStreams.SET) || event.isErased() || event.isPurged()) {
            return null;
        }
        return new TimerRecord(
                event.id(),
                log,
                event.sequence(),
                transaction.commitTime(),
                transaction.streams().get(event.streamPlace()),
                event.version(),
                TimerSetting.of(event));
    }

    /// {@return the records in an entry with events, in their order}
    public static List<TimerRecord> allIn(Entry entry) {
        Transaction transaction = entry.transaction();
        List<TimerRecord> found = new ArrayList<>(1);
        if (TimerStreams.isIn(transaction)) {
            for (Events event = transaction.events(); event.next(); ) {
                TimerRecord timer = of(entry.partition(), transaction, event);
                if (timer != null) {
                    found.add(timer);
                }
            }
        }
        return found;
    }

    /// {@return the stream to which the timer appends}
    public StreamKey subject() {
        return new StreamKey(records.partitionKey(), TimerStreams.subjectOf(records.stream()));
    }

    /// {@return the name of the timer}
    public String name() {
        return TimerStreams.nameOf(records.stream());
    }

    /// {@return the conditions of [#firing] and [#cancelling]} Only one write can end a timer (J1).
    public List<AppendCondition> whilePending() {
        return List.of(new StreamCondition(records, new Expectation.ExactVersion(version)));
    }

    /// {@return the transaction that appends the timer's event, and ends the timer} All attempts
    /// have the same ids.
    public Transaction firing(long nowMicros) {
        NewEvent event = setting.toEvent(eventId(), subject().stream(), nowMicros);
        return Transaction.of(records.partitionKey(), List.of(event, end("fired", nowMicros)));
    }

    /// {@return the transaction that ends the timer without its event}
    public Transaction cancelling(long nowMicros) {
        return Transaction.of(records.partitionKey(), List.of(end("cancelled", nowMicros)));
    }

    /// {@return the id of the timer's event}
    public UUID eventId() {
        return derivedId("event");
    }

    /// {@return whether a stored event with [#eventId] is that of this timer}
    boolean isOwnEvent(EventLocation stored) {
        Events event = stored.entry().transaction().events();
        while (event.place() < stored.place() && event.next()) {
            // Moves to the event.
        }
        return event.stream().equals(subject().stream()) && event.type().equals(setting.type());
    }

    /// {@return this timer with ids for its writes that no writer has taken}
    TimerRecord withOtherIds(long nowMicros) {
        return new TimerRecord(
                derivedId("at/" + nowMicros), log, sequence, commitTime, records, version, setting);
    }

    private NewEvent end(String cause, long nowMicros) {
        return TimerSetting.emptyRecord(
                derivedId(cause), records.stream(), TimerStreams.ENDED, nowMicros);
    }

    private UUID derivedId(String purpose) {
        return UUID.nameUUIDFromBytes((id + "/" + purpose).getBytes(StandardCharsets.UTF_8));
    }
}

package io.ridgeline.runtime.read;

import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.runtime.call.StreamingCall.Step;
import io.ridgeline.runtime.read.cursor.HiddenEventLookup;
import io.ridgeline.runtime.read.position.CallReadIndexes;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.Positions;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.RecordedEventWriter;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.EventLocation;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;

/// Answers a `GetEventRequest`.
final class EventLookupReading implements Reading {
    private static final int RESPONSE_EVENT = 1;

    private final GetEventRequest received;
    private final LocalPartitions partitions;
    private final ReadContext context;
    private final CallReadIndexes readIndexes;
    private boolean boundsRequested;

    EventLookupReading(
            GetEventRequest received,
            ReadIndexes readIndexes,
            LocalPartitions partitions,
            ReadContext context) {
        this.received = received;
        this.partitions = partitions;
        this.context = context;
        this.readIndexes = new CallReadIndexes(readIndexes, context.wake());
    }

    @Override
    public Step step(ReadOutput output) {
        UUID id = Uuids.parse("id", received.getId().asReadOnlyByteBuffer());
        if (!boundsRequested) {
            boundsRequested = true;
            requestReadIndexes();
        }
        if (!readIndexes.areKnown()) {
            return Step.WAIT;
        }

        String key = received.getPartitionKey();
        if (!key.isEmpty()) {
            for (Partition partition : partitions.localPartitionsOfKey(key).all().reversed()) {
                Optional<EventLocation> found =
                        partition.reader().event(key, id, readableIndex(partition));
                if (found.isPresent() && answer(partition, found.get(), output)) {
                    return Step.DONE;
                }
            }
        } else {
            // A partition that cannot be read matters only if no other one has the event.
            RefusedException unreadable = null;
            for (Partition partition : partitions.partitions(received.getPartitionsList())) {
                try {
                    Optional<EventLocation> found =
                            partitions
                                    .requireLocal(partition)
                                    .reader()
                                    .event(id, readableIndex(partition));
                    if (found.isPresent() && answer(partition, found.get(), output)) {
                        return Step.DONE;
                    }
                } catch (RefusedException e) {
                    unreadable = e;
                }
            }
            if (unreadable != null) {
                throw unreadable;
            }
        }
        throw RefusedException.of(
                ErrorCode.NOT_FOUND, "no event " + id, Map.of("id", id.toString()));
    }

    /// Makes the call wait, in the partitions that it searches, until this replica has all events
    /// that the client has already seen, or that were acknowledged before.
    private void requestReadIndexes() {
        boolean isLatest = received.getConsistency() == Consistency.LINEARIZABLE;
        if (!received.hasVisible() && !isLatest) {
            return;
        }
        String key = received.getPartitionKey();
        Collection<Partition> searched =
                key.isEmpty()
                        ? partitions.partitions(received.getPartitionsList()).stream()
                                .filter(Partition::servesReads)
                                .toList()
                        : List.of(partitions.localPartitionsOfKey(key).owner());
        SortedMap<PartitionId, Long> visible =
                new Positions(partitions).sequences("visible", received.getVisible(), searched);
        for (Partition partition : searched) {
            Long sequence = visible.get(partition.id());
            if (isLatest) {
                readIndexes.requireLatest(
                        partition, key, sequence == null ? -1 : sequence, context.deadlineNanos());
            } else if (sequence != null) {
                readIndexes.require(partition, sequence, context.deadlineNanos());
            }
        }
    }

    private long readableIndex(Partition partition) {
        if (!partition.published().readable()) {
            throw new RefusedException(ReadRefusals.unreadable(partition.id()));
        }
        long index = partition.published().watermark().index();
        return readIndexes.knows(partition)
                ? Math.max(index, readIndexes.of(partition).index())
                : index;
    }

    /// {@return false if the event is trimmed, or the caller may not see it; it then seems not to
    /// exist}
    private boolean answer(Partition partition, EventLocation location, ReadOutput output) {
        Transaction transaction = location.entry().transaction();
        Events event = transaction.events();
        while (event.next()) {
            if (event.place() == location.place()) {
                return context.access().canSee(event)
                        && HiddenEventLookup.of(
                                        transaction.streams().get(event.streamPlace()),
                                        partition,
                                        readableIndex(partition))
                                .show(
                                        transaction,
                                        event,
                                        (shown, only) -> write(partition, shown, only, output),
                                        () -> false);
            }
        }
        throw new IllegalStateException("no event at place " + location.place());
    }

    private static boolean write(
            Partition partition, Transaction transaction, Events event, ReadOutput output) {
        if (output.reserve(event)) {
            RecordedEventWriter.write(
                    output.response(),
                    RESPONSE_EVENT,
                    partition.id(),
                    partition.published().history(),
                    transaction,
                    event,
                    false);
        }
        return true;
    }
}

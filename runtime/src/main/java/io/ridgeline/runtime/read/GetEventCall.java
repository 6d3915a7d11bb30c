package io.ridgeline.runtime.read;

import io.grpc.ServerCall;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.refusal.ReadRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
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
import org.jspecify.annotations.Nullable;

/// A `GetEvent` call.
final class GetEventCall extends StreamingCall<GetEventRequest> {
    private static final int RESPONSE_EVENT = 1;

    private final ReadPlanner planner;
    private final CallReadIndexes readIndexes;
    private final CallAccess access = CallAccess.current();
    private final long deadlineNanos;
    private volatile @Nullable GetEventRequest request;
    private boolean boundsRequested;

    GetEventCall(
            ServerCall<GetEventRequest, EncodedMessage> call,
            ReadService reads,
            ReadPlanner planner,
            long deadlineNanos) {
        super(call, reads.executor(), reads.unreadResponses());
        this.planner = planner;
        this.deadlineNanos = deadlineNanos;
        this.readIndexes = new CallReadIndexes(reads.readIndexes(), this::wake);
        // A second message, which the method does not allow, must be noticed.
        call.request(2);
    }

    @Override
    public void onMessage(GetEventRequest received) {
        request = received;
    }

    @Override
    Step step() {
        GetEventRequest received = request;
        if (received == null) {
            throw new RefusedException(Refusal.missingRequest());
        }
        UUID id = Uuids.parse("id", received.getId().asReadOnlyByteBuffer());
        if (!boundsRequested) {
            boundsRequested = true;
            requestReadIndexes(received);
        }
        if (!readIndexes.areKnown()) {
            return Step.WAIT;
        }

        String key = received.getPartitionKey();
        if (!key.isEmpty()) {
            for (Partition partition : planner.localPartitionsOfKey(key).all().reversed()) {
                Optional<EventLocation> found =
                        partition.reader().event(key, id, readableIndex(partition));
                if (found.isPresent() && answer(partition, found.get())) {
                    return Step.DONE;
                }
            }
        } else {
            // A partition that cannot be read matters only if no other one has the event.
            RefusedException unreadable = null;
            for (Partition partition : planner.partitions(received.getPartitionsList())) {
                try {
                    Optional<EventLocation> found =
                            planner.requireLocal(partition)
                                    .reader()
                                    .event(id, readableIndex(partition));
                    if (found.isPresent() && answer(partition, found.get())) {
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
        throw new RefusedException(
                Refusal.of(ErrorCode.NOT_FOUND, "no event " + id, Map.of("id", id.toString())));
    }

    /// Makes the call wait, in the partitions that it searches, until this replica has all events
    /// that the client has already seen.
    private void requestReadIndexes(GetEventRequest received) {
        if (!received.hasVisible()) {
            return;
        }
        String key = received.getPartitionKey();
        Collection<Partition> searched =
                key.isEmpty()
                        ? planner.partitions(received.getPartitionsList()).stream()
                                .filter(Partition::servesReads)
                                .toList()
                        : List.of(planner.localPartitionsOfKey(key).owner());
        SortedMap<PartitionId, Long> visible =
                planner.sequences("visible", received.getVisible(), searched);
        for (Partition partition : searched) {
            Long sequence = visible.get(partition.id());
            if (sequence != null) {
                readIndexes.require(partition, sequence, deadlineNanos);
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
    private boolean answer(Partition partition, EventLocation location) {
        Transaction transaction = location.entry().transaction();
        Events event = transaction.events();
        while (event.next()) {
            if (event.place() == location.place()) {
                return access.canSee(event)
                        && !Trims.of(
                                        transaction.streams().get(event.streamPlace()),
                                        partition,
                                        readableIndex(partition))
                                .contains(transaction, event)
                        && PlaceholderSink.of(partition, this::write)
                                .accept(partition, transaction, event);
            }
        }
        throw new IllegalStateException("no event at place " + location.place());
    }

    private boolean write(Partition partition, Transaction transaction, Events event) {
        ProtoOutput out = new ProtoOutput(256 + event.dataLength());
        RecordedEventWriter.write(
                out,
                RESPONSE_EVENT,
                partition.id(),
                partition.published().history(),
                transaction,
                event,
                false);
        send(out.toMessage());
        return true;
    }
}

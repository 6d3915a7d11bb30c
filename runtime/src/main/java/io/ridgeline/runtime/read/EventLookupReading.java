package io.ridgeline.runtime.read;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.GetEventResponse;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.AncestorErasures;
import io.ridgeline.runtime.read.position.CallReadIndexes;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.Positions;
import io.ridgeline.runtime.read.scan.ScanContext;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.EventLocation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// Answers a `GetEventRequest`.
public final class EventLookupReading implements Reading<GetEventResponse> {

    private final GetEventRequest received;
    private final LocalPartitions partitions;
    private final ScanContext context;
    private final CallReadIndexes readIndexes;
    private final AncestorErasures ancestors;
    private boolean boundsRequested;

    public EventLookupReading(GetEventRequest received, ScanContext context) {
        this.received = received;
        this.partitions = context.partitions();
        this.context = context;
        this.readIndexes = new CallReadIndexes(context.readIndexes(), context.wake());
        this.ancestors = new AncestorErasures(readIndexes, context.deadlineNanos());
    }

    @Override
    public Step step(ReadOutput<? super GetEventResponse> output) {
        UUID id = Uuids.parse("id", received.getId().asReadOnlyByteBuffer());
        if (!boundsRequested) {
            boundsRequested = true;
            requestReadIndexes(id);
        }
        String key = received.getPartitionKey();
        do {
            if (!readIndexes.areKnown()) {
                return Step.WAIT;
            }
        } while (!key.isEmpty() && ancestors.request(partitions.localPartitionsOfKey(key), key));
        StoredEvent found =
                (key.isEmpty()
                                ? findInAll(id)
                                : partitions.localPartitionsOfKey(key).all().reversed().stream()
                                        .flatMap(partition -> find(partition, key, id).stream())
                                        .findFirst())
                        .orElseThrow(() ->
                                RefusedException.of(
                                        ErrorCode.NOT_FOUND,
                                        "no event " + id,
                                        Map.of("id", id.toString())));
        output.accept(found);
        return Step.DONE;
    }

    private Optional<StoredEvent> findInAll(UUID id) {
        SortedMap<String, StoredEvent> byKey = new TreeMap<>();
        // A partition that cannot be read matters only if no other one has the event.
        RefusedException unreadable = null;
        for (Partition partition : partitions.partitions(received.getPartitionsList())) {
            try {
                for (String key : keysOf(partitions.requireLocal(partition), id)) {
                    find(partition, key, id).ifPresent(found -> byKey.put(key, found));
                    if (byKey.size() > 1) {
                        break;
                    }
                }
            } catch (RefusedException e) {
                unreadable = e;
            }
            if (byKey.size() > 1) {
                throw RefusedException.invalid(
                        "partition_key",
                        "is needed, since the keys '%s' and '%s' both have an event %s"
                                .formatted(byKey.firstKey(), byKey.lastKey(), id));
            }
        }
        if (byKey.isEmpty() && unreadable != null) {
            throw unreadable;
        }
        return byKey.values().stream().findFirst();
    }

    private List<String> keysOf(Partition partition, UUID id) {
        return logOf(partition).keysOfEvent(id);
    }

    /// Makes the call wait, in the partitions that it searches, until this replica has all events
    /// that the client has already seen, or that were acknowledged before.
    private void requestReadIndexes(UUID id) {
        boolean isLatest =
                ScanRequest.End.of(
                                received.hasConsistency(),
                                received.getConsistency(),
                                "visible",
                                received.getVisible())
                        .isLinearizable();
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
        if (isLatest && key.isEmpty()) {
            searched = withEvent(searched, id);
        }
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

    /// {@return the partitions that are known to have an event; all of them if none is} A lookup
    /// that succeeds then needs no quorum in the other partitions.
    private Collection<Partition> withEvent(Collection<Partition> searched, UUID id) {
        List<Partition> found = new ArrayList<>();
        for (Partition partition : searched) {
            try {
                if (partition.published().end() == null && !keysOf(partition, id).isEmpty()) {
                    found.add(partition);
                }
            } catch (RefusedException _) {
                // It is asked again unless another partition has the event.
            }
        }
        return found.isEmpty() ? searched : found;
    }

    private ConfirmedLog logOf(Partition partition) {
        ConfirmedLog log = ConfirmedLog.published(partition);
        return readIndexes.knows(partition)
                ? log.upTo(Math.max(log.lastIndex(), readIndexes.of(partition).index()))
                : log;
    }

    /// {@return the event; empty also if it is trimmed, or the caller may not see it}
    private Optional<StoredEvent> find(Partition partition, String key, UUID id) {
        ConfirmedLog log = logOf(partition);
        EventLocation location = log.event(key, id).orElse(null);
        if (location == null) {
            return Optional.empty();
        }
        Transaction transaction = location.entry().transaction();
        Events event = StoredEvent.contentAt(transaction, location.place());
        List<StoredEvent> visible = new ArrayList<>(1);
        return context.access().canSee(event)
                        && log.hidden(transaction.streams().get(event.streamPlace()))
                                .show(
                                        transaction,
                                        event,
                                        (shown, only) ->
                                                visible.add(
                                                        new StoredEvent(
                                                                partition.id(),
                                                                log.history(),
                                                                shown,
                                                                only,
                                                                false)),
                                        () -> false)
                ? Optional.of(visible.getFirst())
                : Optional.empty();
    }
}

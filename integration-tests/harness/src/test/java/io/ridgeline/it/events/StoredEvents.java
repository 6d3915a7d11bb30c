package io.ridgeline.it.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.EventStoreGrpc.EventStoreBlockingStub;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.RecordedEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All events that a node returns at one time. Sequences and versions must have no gaps, and ids
/// must be unique per partition key.
public final class StoredEvents {
    private final SortedMap<Integer, List<RecordedEvent>> partitions = new TreeMap<>();
    private final Map<ByteString, RecordedEvent> byId = new HashMap<>();

    private StoredEvents() {}

    /// {@return all events, with a linearizable read}
    public static StoredEvents of(EventStoreBlockingStub node) {
        return of(node, Consistency.LINEARIZABLE);
    }

    /// {@return the same for a cluster with rules or groups} Their hidden records leave gaps in the
    /// sequences, which the node must flag.
    public static StoredEvents amongHiddenOnes(EventStoreBlockingStub node) {
        return read(
                node,
                ReadAllRequest.newBuilder().setConsistency(Consistency.LINEARIZABLE).build(),
                true);
    }

    /// {@return all events that the node knows to be confirmed}
    public static StoredEvents local(EventStoreBlockingStub node) {
        return of(node, Consistency.LOCAL);
    }

    /// {@return all events of some partitions that the node knows to be confirmed; includes
    /// partitions without events}
    public static StoredEvents local(EventStoreBlockingStub node, Set<Integer> partitions) {
        StoredEvents stored =
                read(
                        node,
                        ReadAllRequest.newBuilder()
                                .setConsistency(Consistency.LOCAL)
                                .addAllPartitions(partitions)
                                .build(),
                        false);
        partitions.forEach(
                each -> stored.partitions.computeIfAbsent(each, any -> new ArrayList<>()));
        return stored;
    }

    private static StoredEvents of(EventStoreBlockingStub node, Consistency consistency) {
        return read(node, ReadAllRequest.newBuilder().setConsistency(consistency).build(), false);
    }

    private static StoredEvents read(
            EventStoreBlockingStub node, ReadAllRequest request, boolean hasHiddenEvents) {
        StoredEvents stored = new StoredEvents();
        Iterator<ReadResponse> answers = node.readAll(request);
        while (answers.hasNext()) {
            answers.next().getEventsList().forEach(stored::add);
        }
        stored.check(hasHiddenEvents);
        return stored;
    }

    /// {@return the events of each partition that has some or was requested, in order}
    public SortedMap<Integer, List<RecordedEvent>> partitions() {
        return partitions;
    }

    /// {@return the event with an id, or null}
    public @Nullable RecordedEvent find(ByteString id) {
        return byId.get(id);
    }

    /// {@return the number of events}
    public int size() {
        return partitions.values().stream().mapToInt(List::size).sum();
    }

    /// Requires that all earlier events are still stored, unchanged and at the same positions.
    public void requireContinuationOf(StoredEvents earlier) {
        earlier.partitions.forEach((partition, events) -> {
            List<RecordedEvent> now = partitions.getOrDefault(partition, List.of());
            assertThat(now.size())
                    .as("events in partition %d", partition)
                    .isGreaterThanOrEqualTo(events.size());
            assertThat(now.subList(0, events.size()).equals(events))
                    .as("partition %d still begins with what was seen before", partition)
                    .isTrue();
        });
    }

    private void add(RecordedEvent event) {
        partitions.computeIfAbsent(event.getPartition(), any -> new ArrayList<>()).add(event);
        byId.put(event.getId(), event);
    }

    private void check(boolean hasHiddenEvents) {
        Map<List<String>, Long> nextVersions = new HashMap<>();
        Set<List<Object>> ids = new HashSet<>();
        partitions.forEach((partition, events) -> {
            long nextSequence = 0;
            for (RecordedEvent event : events) {
                String key = keyOf(event);
                if (hasHiddenEvents && event.getAfterGap()) {
                    nextSequence = Math.max(nextSequence, event.getSequence());
                }
                if (event.getSequence() != nextSequence++) {
                    throw new AssertionError(
                            "sequence " + (nextSequence - 1) + " expected: " + event);
                }
                List<String> stream = List.of(key, event.getStream());
                long version = nextVersions.merge(stream, 1L, Long::sum) - 1;
                if (event.getVersion() != version) {
                    throw new AssertionError("version " + version + " expected: " + event);
                }
                if (!ids.add(List.of(key, event.getId()))) {
                    throw new AssertionError("a second event with this id: " + event);
                }
            }
        });
    }

    /// {@return the partition key of an event}
    public static String keyOf(RecordedEvent event) {
        return event.getPartitionKey().isEmpty() ? event.getStream() : event.getPartitionKey();
    }
}

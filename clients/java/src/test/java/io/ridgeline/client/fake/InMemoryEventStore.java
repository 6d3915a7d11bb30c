package io.ridgeline.client.fake;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.AppendCondition;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.AppendResult;
import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SlotRange;
import io.ridgeline.api.v1.StreamCondition;
import io.ridgeline.api.v1.StreamVersions;
import io.ridgeline.api.v1.SubscribeFrame.PartitionEnded;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.client.Lineage;
import io.ridgeline.client.internal.Slots;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A simple in-memory model of the event store: lists and maps with a single lock.
public final class InMemoryEventStore {
    /// The number of partitions before any split or merge.
    public static final int PARTITIONS = 4;

    /// The time of events without one: 2026-11-01, in microseconds.
    public static final long NOW_MICROS = 1_793_491_200_000_000L;

    /// The ordinal at [#NOW_MICROS]. Each transaction is committed 32 µs after the one before it.
    public static final long NOW_ORDINAL = ((NOW_MICROS - 1_577_836_800_000_000L) / 32) << 17;

    private final List<RecordedEvent> ordered = new ArrayList<>();
    private long ticks;
    private final List<List<RecordedEvent>> partitions = new ArrayList<>();
    private final Map<StreamKey, List<RecordedEvent>> streams = new HashMap<>();
    private final Map<IdKey, Done> doneById = new HashMap<>();
    private final List<Runnable> listeners = new ArrayList<>();

    private final int[] partitionOfSlot = new int[Slots.COUNT];
    private final SortedMap<Integer, List<Integer>> parents = new TreeMap<>();

    private record StreamKey(String partitionKey, String stream) {}

    private record IdKey(String partitionKey, ByteString id) {}

    private record Done(AppendRequest request, AppendResponse response) {}

    /// Creates an empty store.
    public InMemoryEventStore() {
        for (int i = 0; i < PARTITIONS; i++) {
            addPartition(List.of());
        }
        Arrays.setAll(partitionOfSlot, slot -> slot / (Slots.COUNT / PARTITIONS));
    }

    private int addPartition(List<Integer> ownParents) {
        parents.put(partitions.size(), ownParents);
        partitions.add(new ArrayList<>());
        return partitions.size() - 1;
    }

    /// Ends a partition. Its children get the next two numbers.
    public void split(int parent) {
        change(() -> {
            int[] slots = slotsOf(List.of(parent));
            int lower = addPartition(List.of(parent));
            int upper = addPartition(List.of(parent));
            for (int i = 0; i < slots.length; i++) {
                partitionOfSlot[slots[i]] = i < slots.length / 2 ? lower : upper;
            }
        });
    }

    /// Ends two partitions. Their child gets the next number.
    public void merge(int first, int second) {
        change(() -> {
            int child = addPartition(List.of(first, second));
            for (int slot : slotsOf(List.of(first, second))) {
                partitionOfSlot[slot] = child;
            }
        });
    }

    private int[] slotsOf(List<Integer> owners) {
        return IntStream.range(0, Slots.COUNT)
                .filter(slot -> owners.contains(partitionOfSlot[slot]))
                .toArray();
    }

    private void change(Runnable change) {
        List<Runnable> toCall;
        synchronized (this) {
            change.run();
            toCall = List.copyOf(listeners);
        }
        toCall.forEach(Runnable::run);
    }

    /// {@return all partitions}
    public synchronized Lineage lineage() {
        return new Lineage(parents);
    }

    /// {@return the partition that takes the writes of a key now}
    public synchronized int currentPartitionOf(String partitionKey) {
        return partitionOfSlot[Slots.slotOf(partitionKey)];
    }

    /// {@return the partitions that have had a key, oldest first} Only for keys without merges.
    synchronized SortedSet<Integer> partitionsOf(String partitionKey) {
        SortedSet<Integer> all = lineage().ancestorsOf(List.of(currentPartitionOf(partitionKey)));
        all.add(currentPartitionOf(partitionKey));
        return all;
    }

    synchronized List<SlotRange> slots() {
        List<SlotRange> ranges = new ArrayList<>();
        int first = 0;
        for (int end = 1; end <= Slots.COUNT; end++) {
            if (end == Slots.COUNT || partitionOfSlot[end] != partitionOfSlot[first]) {
                ranges.add(
                        SlotRange.newBuilder()
                                .setCount(end - first)
                                .setPartition(partitionOfSlot[first])
                                .build());
                first = end;
            }
        }
        return ranges;
    }

    /// {@return the end of a partition; empty if it is live}
    synchronized Optional<PartitionEnded> ended(int partition) {
        return Optional.of(
                        PartitionEnded.newBuilder()
                                .setPartition(partition)
                                .setLastSequence(partition(partition).size() - 1L)
                                .addAllChildren(lineage().childrenOf(partition))
                                .build())
                .filter(it -> it.getChildrenCount() > 0);
    }

    /// {@return the first partition of a key; each partition has the same number of consecutive
    /// slots}
    public static int partitionOf(String partitionKey) {
        return Slots.slotOf(partitionKey) / (Slots.COUNT / PARTITIONS);
    }

    /// Appends events to a stream, one by one.
    public void append(String stream, String type, int count) {
        for (int i = 0; i < count; i++) {
            UUID id = UUID.randomUUID();
            ByteBuffer bytes = ByteBuffer.allocate(16);
            bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
            AppendResult result =
                    append(
                            AppendRequest.newBuilder()
                                    .addEvents(
                                            NewEvent.newBuilder()
                                                    .setId(ByteString.copyFrom(bytes.flip()))
                                                    .setStream(stream)
                                                    .setType(type))
                                    .build());
            if (result.hasError()) {
                throw new IllegalStateException(result.getError().getMessage());
            }
        }
    }

    /// Appends a transaction, or returns the reason for refusing it.
    public AppendResult append(AppendRequest request) {
        AppendResult result;
        List<Runnable> toCall;
        synchronized (this) {
            result = decide(request);
            toCall = List.copyOf(listeners);
        }
        toCall.forEach(Runnable::run);
        return result;
    }

    private AppendResult decide(AppendRequest request) {
        if (request.getEventsCount() == 0) {
            return error(ErrorCode.INVALID_REQUEST, "no events", Map.of("field", "events"));
        }
        String key =
                request.getPartitionKey().isEmpty()
                        ? request.getEvents(0).getStream()
                        : request.getPartitionKey();
        int known = 0;
        for (NewEvent event : request.getEventsList()) {
            if (event.getId().size() != 16 || event.getType().isEmpty()) {
                return error(ErrorCode.INVALID_REQUEST, "bad event", Map.of("field", "id"));
            }
            known += doneById.containsKey(new IdKey(key, event.getId())) ? 1 : 0;
        }
        if (known > 0) {
            Done done = doneById.get(new IdKey(key, request.getEvents(0).getId()));
            if (done != null && done.request().getEventsList().equals(request.getEventsList())) {
                return AppendResult.newBuilder()
                        .setAppended(done.response().toBuilder().setDuplicate(true))
                        .build();
            }
            return error(ErrorCode.EVENT_ID_CONFLICT, "ids are taken", Map.of());
        }
        for (AppendCondition condition : request.getConditionsList()) {
            Optional<AppendResult> conflict = check(key, condition.getStream());
            if (conflict.isPresent()) {
                return conflict.get();
            }
        }
        return AppendResult.newBuilder().setAppended(apply(key, request)).build();
    }

    private Optional<AppendResult> check(String key, StreamCondition condition) {
        long current =
                streams.getOrDefault(new StreamKey(key, condition.getStream()), List.of()).size()
                        - 1L;
        boolean holds =
                switch (condition.getExpectCase()) {
                    case ANY, EXPECT_NOT_SET -> true;
                    case NO_STREAM, EMPTY -> current == -1;
                    case STREAM_EXISTS, NOT_EMPTY -> current >= 0;
                    case EXACT_VERSION -> current == condition.getExactVersion();
                };
        return holds
                ? Optional.empty()
                : Optional.of(
                        error(
                                ErrorCode.VERSION_CONFLICT,
                                "stream " + condition.getStream() + " is at version " + current,
                                Map.of(
                                        "stream",
                                        condition.getStream(),
                                        "expected",
                                        condition.getExpectCase().name(),
                                        "current_version",
                                        Long.toString(current))));
    }

    private AppendResponse apply(String key, AppendRequest request) {
        int partition = currentPartitionOf(key);
        List<RecordedEvent> log = partitions.get(partition);
        long first = log.size();
        Map<String, StreamVersions.Builder> versions = new LinkedHashMap<>();
        for (NewEvent event : request.getEventsList()) {
            List<RecordedEvent> stream =
                    streams.computeIfAbsent(
                            new StreamKey(key, event.getStream()), it -> new ArrayList<>());
            long version = stream.size();
            List<Tag> tags = new ArrayList<>(event.getTagsList());
            tags.sort(Comparator.comparing(Tag::getKey).thenComparing(Tag::getValue));
            RecordedEvent recorded =
                    RecordedEvent.newBuilder()
                            .setId(event.getId())
                            .setStream(event.getStream())
                            .setVersion(version)
                            .setPartition(partition)
                            .setSequence(log.size())
                            .setOrdinal(NOW_ORDINAL + (ticks << 17) + log.size() - first)
                            .setCommitMicros(NOW_MICROS + 32 * ticks)
                            .setType(event.getType())
                            .setContentType(event.getContentType())
                            .setData(event.getData())
                            .setMetadata(event.getMetadata())
                            .addAllTags(tags)
                            .setCreatedMicros(
                                    event.hasCreatedMicros()
                                            ? event.getCreatedMicros()
                                            : NOW_MICROS)
                            .setSchemaId(event.getSchemaId())
                            .setPartitionKey(key.equals(event.getStream()) ? "" : key)
                            .build();
            log.add(recorded);
            ordered.add(recorded);
            stream.add(recorded);
            versions.computeIfAbsent(
                            event.getStream(),
                            it ->
                                    StreamVersions.newBuilder()
                                            .setStream(it)
                                            .setFirstVersion(version))
                    .setLastVersion(version);
        }
        AppendResponse.Builder response =
                AppendResponse.newBuilder()
                        .setPosition(
                                PartitionPosition.newBuilder()
                                        .setPartition(partition)
                                        .setSequence(log.size() - 1L))
                        .setFirstSequence(first)
                        .setLastOrdinal(log.getLast().getOrdinal());
        ticks++;
        versions.values().forEach(response::addStreams);
        AppendResponse built = response.build();
        for (NewEvent event : request.getEventsList()) {
            doneById.put(new IdKey(key, event.getId()), new Done(request, built));
        }
        return built;
    }

    /// {@return an error as the result of an append}
    public static AppendResult error(ErrorCode code, String message, Map<String, String> metadata) {
        return AppendResult.newBuilder()
                .setError(
                        Error.newBuilder()
                                .setCode(code)
                                .setMessage(message)
                                .putAllMetadata(metadata))
                .build();
    }

    /// {@return a copy of the events of a stream}
    public synchronized List<RecordedEvent> stream(String partitionKey, String stream) {
        return List.copyOf(
                streams.getOrDefault(
                        new StreamKey(partitionKey.isEmpty() ? stream : partitionKey, stream),
                        List.of()));
    }

    /// {@return a copy of the events of a partition}
    public synchronized List<RecordedEvent> partition(int partition) {
        return partition < partitions.size() ? List.copyOf(partitions.get(partition)) : List.of();
    }

    /// {@return a copy of all events, by their ordinals}
    public synchronized List<RecordedEvent> ordered() {
        return List.copyOf(ordered);
    }

    /// {@return the number of events}
    public synchronized int size() {
        return partitions.stream().mapToInt(List::size).sum();
    }

    /// {@return the first event with this id in the given partitions, or null}
    public synchronized @Nullable RecordedEvent find(ByteString id, Set<Integer> in) {
        for (int partition : in) {
            for (RecordedEvent event : partitions.get(partition)) {
                if (event.getId().equals(id)) {
                    return event;
                }
            }
        }
        return null;
    }

    /// {@return the end position of all partitions}
    public synchronized Position end() {
        Position.Builder position = Position.newBuilder();
        for (int i = 0; i < partitions.size(); i++) {
            position.addPartitions(
                    PartitionPosition.newBuilder()
                            .setPartition(i)
                            .setSequence(partitions.get(i).size() - 1L));
        }
        return position.build();
    }

    /// Adds a listener that is called after every append, by the appending thread.
    public synchronized void onAppend(Runnable listener) {
        listeners.add(listener);
    }
}

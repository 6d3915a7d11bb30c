package io.ridgeline.client;

import com.google.protobuf.UnsafeByteOperations;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.client.internal.OrdinalLayout;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// Builds the events that a read would return after an append, without that read.
final class AppendedEvents {
    /// The server stores it as the default.
    private static final String JSON = "application/json";

    private AppendedEvents() {}

    /// {@return an event with a time of its own, so that the server sets none}
    static EventData timed(EventData event, Instant now) {
        return event.createdMicros() == null ? event.withCreated(now) : event;
    }

    /// {@return the events of an append} Each must be [timed][#timed].
    static List<RecordedEvent> of(AppendResult result) {
        Map<String, Long> nextVersions = new HashMap<>();
        result.streams().forEach(each -> nextVersions.put(each.stream(), each.firstVersion()));
        if (nextVersions.isEmpty()) {
            // The append, or the earlier attempt that it repeats, had only timers.
            return List.of();
        }
        SentEvents sent = result.sent();
        List<EventData> events = sent.events();
        List<RecordedEvent> recorded = new ArrayList<>(events.size());
        for (EventData event : events) {
            int place = recorded.size();
            String stream = sent.streamOf(place);
            long ordinal = OrdinalLayout.ofEvent(result.lastOrdinal(), events.size(), place);
            recorded.add(
                    toEvent(
                            message(stream, sent.partitionKey(), event)
                                    .setVersion(nextVersions.merge(stream, 1L, Long::sum) - 1)
                                    .setPartition(result.partition())
                                    .setHistory(result.history())
                                    .setSequence(result.firstSequence() + place)
                                    .setOrdinal(ordinal)
                                    .setCommitMicros(OrdinalLayout.commitMicros(ordinal))));
        }
        return recorded;
    }

    /// {@return a [timed][#timed] event that has no position and no commit time yet}
    static RecordedEvent unsent(Source.OneStream stream, EventData event, long version) {
        return toEvent(message(stream.stream(), stream.partitionKey(), event).setVersion(version));
    }

    /// {@return the position after some events; [Position#START] for none}
    static Position positionOf(EventCalls client, List<RecordedEvent> events) {
        SortedMap<Integer, Position.Place> places = new TreeMap<>();
        for (RecordedEvent event : events) {
            places.merge(
                    event.partition(),
                    new Position.Place(event.history(), event.sequence()),
                    (one, other) -> one.sequence() > other.sequence() ? one : other);
        }
        return places.isEmpty()
                ? Position.START
                : new Position(client.connection().clusterId(), places);
    }

    private static io.ridgeline.api.v1.RecordedEvent.Builder message(
            String stream, String partitionKey, EventData event) {
        var message =
                io.ridgeline.api.v1.RecordedEvent.newBuilder()
                        .setId(Ids.encode(event.id()))
                        .setStream(stream)
                        .setPartitionKey(partitionKey.equals(stream) ? "" : partitionKey)
                        .setType(event.type())
                        .setContentType(event.contentType().equals(JSON) ? "" : event.contentType())
                        .setData(UnsafeByteOperations.unsafeWrap(event.dataShared()))
                        .setMetadata(UnsafeByteOperations.unsafeWrap(event.metadataShared()))
                        .setCreatedMicros(Objects.requireNonNull(event.createdMicros()))
                        .setSchemaId(event.schemaId());
        event.tags()
                .forEach(tag -> message.addTagsBuilder().setKey(tag.key()).setValue(tag.value()));
        return message;
    }

    private static RecordedEvent toEvent(io.ridgeline.api.v1.RecordedEvent.Builder message) {
        byte[] bytes = message.build().toByteArray();
        return new RecordedEvent(bytes, 0, bytes.length);
    }
}

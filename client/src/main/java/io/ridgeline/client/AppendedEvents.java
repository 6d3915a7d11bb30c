package io.ridgeline.client;

import com.google.protobuf.UnsafeByteOperations;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.client.internal.OrdinalLayout;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Builds the events that a read would return after an append, without that read.
final class AppendedEvents {
    /// The server stores it as the default.
    private static final String JSON = "application/json";

    private AppendedEvents() {}

    /// Adds events to an append, with the time of its client for those that have none.
    static void addTimed(List<EventData> events, Append append) {
        Instant now = append.client().now();
        events.forEach(event ->
                append.event(event.createdMicros() == null ? event.withCreated(now) : event));
    }

    /// @param events all events of the append, each with its time
    static List<RecordedEvent> of(
            Source.OneStream stream, List<EventData> events, AppendResult result) {
        if (result.streams().isEmpty()) {
            // The append, or the earlier attempt that it repeats, had only timers.
            return List.of();
        }
        List<RecordedEvent> recorded = new ArrayList<>(events.size());
        long firstVersion = result.lastVersion() + 1 - events.size();
        for (EventData event : events) {
            long ordinal =
                    OrdinalLayout.ofEvent(result.lastOrdinal(), events.size(), recorded.size());
            var message =
                    io.ridgeline.api.v1.RecordedEvent.newBuilder()
                            .setId(Ids.encode(event.id()))
                            .setStream(stream.stream())
                            .setPartitionKey(
                                    stream.partitionKey().equals(stream.stream())
                                            ? ""
                                            : stream.partitionKey())
                            .setVersion(firstVersion + recorded.size())
                            .setPartition(result.partition())
                            .setHistory(result.history())
                            .setSequence(result.firstSequence() + recorded.size())
                            .setOrdinal(ordinal)
                            .setCommitMicros(OrdinalLayout.commitMicros(ordinal))
                            .setType(event.type())
                            .setContentType(
                                    event.contentType().equals(JSON) ? "" : event.contentType())
                            .setData(UnsafeByteOperations.unsafeWrap(event.dataShared()))
                            .setMetadata(UnsafeByteOperations.unsafeWrap(event.metadataShared()))
                            .setCreatedMicros(Objects.requireNonNull(event.createdMicros()))
                            .setSchemaId(event.schemaId());
            event.tags()
                    .forEach(tag ->
                            message.addTagsBuilder().setKey(tag.key()).setValue(tag.value()));
            byte[] bytes = message.build().toByteArray();
            recorded.add(new RecordedEvent(bytes, 0, bytes.length));
        }
        return recorded;
    }
}

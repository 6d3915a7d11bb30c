package io.ridgeline.admin.json;

import io.ridgeline.client.AppendResult;
import io.ridgeline.client.StreamPage;
import io.ridgeline.client.StreamVersions;

/// The JSON of the client's records. The names of the fields are part of the public interface.
public final class ClientJson {
    private ClientJson() {}

    /// {@return the result of an append}
    public static JsonFields of(AppendResult result) {
        return JsonFields.partition(result.partition())
                .put("firstSequence", result.firstSequence())
                .put("lastSequence", result.lastSequence())
                .put("streams", result.streams(), ClientJson::of)
                .put("events", result.eventIds())
                .put("duplicate", result.isDuplicate())
                .put("ordinal", Long.toString(result.lastOrdinal()))
                .put("commitTime", result.commitTime().orElse(null))
                .put("position", result.position());
    }

    private static JsonFields of(StreamVersions stream) {
        return new JsonFields()
                .put("stream", stream.stream())
                .put("firstVersion", stream.firstVersion())
                .put("lastVersion", stream.lastVersion());
    }

    /// {@return the summary of a stream}
    public static JsonFields of(StreamPage.Summary stream) {
        return new JsonFields()
                .put("stream", stream.stream())
                .put("partitionKey", stream.partitionKey())
                .put("partition", stream.partition())
                .put("lastVersion", stream.lastVersion())
                .put("events", stream.events())
                .put("lastChange", stream.lastChange());
    }
}

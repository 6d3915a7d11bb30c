package io.ridgeline.client;

import com.google.protobuf.ByteString;
import io.ridgeline.api.forms.Ids;

/// Makes events that look as if they were read.
public final class StoredEvents {
    private StoredEvents() {}

    /// {@return an event as version 7 of the stream `s`}
    public static RecordedEvent of(EventData event) {
        byte[] bytes =
                io.ridgeline.api.v1.RecordedEvent.newBuilder()
                        .setId(Ids.encode(event.id()))
                        .setStream("s")
                        .setVersion(7)
                        .setType(event.type())
                        .setSchemaId(event.schemaId())
                        .setData(ByteString.copyFrom(event.data()))
                        .setMetadata(ByteString.copyFrom(event.metadata()))
                        .build()
                        .toByteArray();
        return new RecordedEvent(bytes, 0, bytes.length);
    }
}

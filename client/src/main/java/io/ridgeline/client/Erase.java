package io.ridgeline.client;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.client.internal.Utf8;
import java.nio.ByteBuffer;
import java.util.UUID;

/// The events whose data, metadata and tags [Erasures#erase] destroys. Immutable.
public final class Erase {
    private final EraseRequest request;

    private Erase(EraseRequest.Builder request) {
        this.request = request.build();
    }

    /// {@return the events of a stream and of its metadata, under the default partition key}
    public static Erase stream(String stream) {
        return new Erase(EraseRequest.newBuilder().setStream(Utf8.checked(stream)));
    }

    /// {@return the events of all streams under a partition key}
    public static Erase key(String partitionKey) {
        return new Erase(EraseRequest.newBuilder().setKey(Utf8.checked(partitionKey)));
    }

    /// {@return the events with a tag, under any partition key}
    public static Erase tag(String key, String value) {
        return new Erase(
                EraseRequest.newBuilder()
                        .setTag(
                                io.ridgeline.api.v1.Tag.newBuilder()
                                        .setKey(Utf8.checked(key))
                                        .setValue(Utf8.checked(value))));
    }

    /// {@return the events with an id, under any partition key}
    public static Erase event(UUID id) {
        ByteBuffer bytes =
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits());
        return new Erase(EraseRequest.newBuilder().setEventId(ByteString.copyFrom(bytes.array())));
    }

    /// {@return the same stream, tag or id under one partition key}
    public Erase underKey(String partitionKey) {
        return new Erase(request.toBuilder().setPartitionKey(Utf8.checked(partitionKey)));
    }

    EraseRequest toRequest(boolean dryRun) {
        return request.toBuilder().setDryRun(dryRun).build();
    }
}

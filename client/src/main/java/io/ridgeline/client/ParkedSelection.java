package io.ridgeline.client;

import io.ridgeline.client.internal.Utf8;
import java.util.Collection;

/// Some of the parked streams of a group. Immutable.
public final class ParkedSelection {
    /// All streams that are parked.
    public static final ParkedSelection ALL =
            new ParkedSelection(io.ridgeline.api.v1.ParkedSelection.newBuilder().setAll(true));

    final io.ridgeline.api.v1.ParkedSelection message;

    private ParkedSelection(io.ridgeline.api.v1.ParkedSelection.Builder message) {
        this.message = message.build();
    }

    /// {@return one stream} In a group by event, these are all its parked events.
    ///
    /// @param partitionKey empty unless streams of this name are parked under several keys
    public static ParkedSelection stream(String stream, String partitionKey) {
        io.ridgeline.api.v1.ParkedSelection.Builder message =
                io.ridgeline.api.v1.ParkedSelection.newBuilder();
        message.addStreamsBuilder()
                .setStream(Utf8.checked(stream))
                .setPartitionKey(Utf8.checked(partitionKey));
        return new ParkedSelection(message);
    }

    /// {@return one stream, but only while it is parked at a version} So a repeated command cannot
    /// skip a second event.
    public static ParkedSelection event(String stream, String partitionKey, long version) {
        io.ridgeline.api.v1.ParkedSelection.Builder message =
                stream(stream, partitionKey).message.toBuilder();
        message.getStreamsBuilder(0).setVersion(version);
        return new ParkedSelection(message);
    }

    /// {@return streams that were listed, but only while they are parked at the same events}
    ///
    /// @param streams 1 to 1,000
    public static ParkedSelection of(Collection<ParkedStream> streams) {
        io.ridgeline.api.v1.ParkedSelection.Builder message =
                io.ridgeline.api.v1.ParkedSelection.newBuilder();
        streams.forEach(each ->
                message.mergeFrom(
                        event(each.stream(), each.partitionKey(), each.version()).message));
        return new ParkedSelection(message);
    }

    /// {@return the streams of both selections}
    public ParkedSelection and(ParkedSelection other) {
        return new ParkedSelection(message.toBuilder().mergeFrom(other.message));
    }
}

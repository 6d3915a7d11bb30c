package io.ridgeline.client;

import io.ridgeline.client.internal.Utf8;
import java.util.Collection;

/// A selection of a group's parked streams, for [Groups#retry] and [Groups#skip]. Immutable.
public final class ParkedSelection {
    /// The selection of all parked streams of a group.
    public static final ParkedSelection ALL =
            new ParkedSelection(io.ridgeline.api.v1.ParkedSelection.newBuilder().setAll(true));

    final io.ridgeline.api.v1.ParkedSelection message;

    private ParkedSelection(io.ridgeline.api.v1.ParkedSelection.Builder message) {
        this.message = message.build();
    }

    /// {@return a selection of one parked stream} In a work queue, it selects all parked events of
    /// the stream.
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

    /// {@return a selection of one stream that applies only while the stream is parked at the given
    /// version} A repeated command therefore cannot skip a second event.
    public static ParkedSelection event(String stream, String partitionKey, long version) {
        io.ridgeline.api.v1.ParkedSelection.Builder message =
                stream(stream, partitionKey).message.toBuilder();
        message.getStreamsBuilder(0).setVersion(version);
        return new ParkedSelection(message);
    }

    /// {@return a selection of streams from [Groups#parked] that applies only while they are parked
    /// at the listed events}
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

    /// {@return a selection with the streams of both this selection and the given one}
    public ParkedSelection and(ParkedSelection other) {
        return new ParkedSelection(message.toBuilder().mergeFrom(other.message));
    }
}

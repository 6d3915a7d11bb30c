package io.ridgeline.client.internal;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.client.Position;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Converts positions from and to protobuf messages.
public final class PositionCodec {
    private PositionCodec() {}

    /// {@return the position in a message}
    public static Position decode(io.ridgeline.api.v1.Position message) {
        SortedMap<Integer, Position.Place> places = new TreeMap<>();
        for (PartitionPosition place : message.getPartitionsList()) {
            places.put(
                    place.getPartition(),
                    new Position.Place(place.getHistory(), place.getSequence()));
        }
        return new Position(cluster(message.getClusterId()), places);
    }

    private static @Nullable UUID cluster(ByteString id) {
        if (id.size() != 2 * Long.BYTES) {
            return null;
        }
        ByteBuffer bytes = id.asReadOnlyByteBuffer();
        return new UUID(bytes.getLong(), bytes.getLong());
    }

    /// {@return the 16 bytes of an id}
    public static ByteString encode(UUID id) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES);
        return ByteString.copyFrom(
                bytes.putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits())
                        .flip());
    }

    /// {@return the message for a position}
    public static io.ridgeline.api.v1.Position encode(Position position) {
        io.ridgeline.api.v1.Position.Builder message = io.ridgeline.api.v1.Position.newBuilder();
        UUID cluster = position.cluster();
        if (cluster != null) {
            message.setClusterId(encode(cluster));
        }
        position.partitions()
                .forEach((partition, place) ->
                        message.addPartitions(
                                PartitionPosition.newBuilder()
                                        .setPartition(partition)
                                        .setHistory(place.history())
                                        .setSequence(place.sequence())));
        return message.build();
    }
}

package io.ridgeline.client.internal;

import com.google.protobuf.ByteString;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.client.Position;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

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
        ByteString cluster = message.getClusterId();
        return new Position(cluster.size() == Ids.BYTES ? Ids.decode(cluster) : null, places);
    }

    /// {@return the message for a position}
    public static io.ridgeline.api.v1.Position encode(Position position) {
        io.ridgeline.api.v1.Position.Builder message = io.ridgeline.api.v1.Position.newBuilder();
        UUID cluster = position.cluster();
        if (cluster != null) {
            message.setClusterId(Ids.encode(cluster));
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

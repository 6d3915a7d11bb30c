package io.ridgeline.client;

import com.google.protobuf.ByteString;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.PositionText;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.client.internal.Slots;
import io.ridgeline.client.internal.Utf8;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A position in the event log, made up of the last sequence that was seen in each partition. It
/// serves as the checkpoint of a subscription, or as the point that a read must include. To store
/// it, use [#toString] and [#parse], whose format is stable.
///
/// A position is valid in its own cluster, and in clusters that were restored from a backup with
/// the events up to it. Other clusters refuse it with [ErrorCode#HISTORY_MISMATCH].
///
/// The position of a read of [Source#key] remembers its key, so that [Append#expectNone] cannot use
/// it with another one. The key plays no part in `equals`.
///
/// @param cluster the id of the cluster; null if it is not known, and is not to be checked
/// @param partitions per partition the last sequence that was seen; those that are not named are at
///   their beginning. However, a place in the child of a split or merge, even before its first
///   event, implies that all of its ancestors were seen to their end
/// @param keyHash a hash of the partition key whose read has returned the position; null for any
///   other position
public record Position(
        @Nullable UUID cluster, SortedMap<Integer, Place> partitions, @Nullable Integer keyHash) {
    /// The position before the first event of every partition.
    public static final Position START = new Position(null, new TreeMap<>());

    /// Creates a position with an unmodifiable copy of the map.
    public Position {
        partitions = Collections.unmodifiableSortedMap(new TreeMap<>(partitions));
        // The text of the start is empty.
        keyHash = partitions.isEmpty() ? null : keyHash;
    }

    /// Creates a position that is not tied to a partition key.
    ///
    /// @param cluster the id of the cluster; null if it is not known, and is not to be checked
    /// @param partitions per partition the last sequence that was seen
    public Position(@Nullable UUID cluster, SortedMap<Integer, Place> partitions) {
        this(cluster, partitions, null);
    }

    /// Creates a position without a cluster id. Any cluster accepts it, provided that its
    /// partitions have these histories and sequences.
    ///
    /// @param partitions per partition the last sequence that was seen
    public Position(SortedMap<Integer, Place> partitions) {
        this(null, partitions);
    }

    /// A place in one partition.
    ///
    /// @param history the history that the sequence belongs to; 0 unless a last-resort repair has
    ///   raised it
    /// @param sequence the sequence of the last event that was seen; -1 for none
    public record Place(int history, long sequence) {}

    /// Parses a position from the text that [#toString] returns.
    ///
    /// @throws IllegalArgumentException if the text is not a position
    public static Position parse(String text) {
        var message = PositionText.parse(text);
        Position plain = Position.of(message);
        if (plain.partitions.isEmpty() || !message.getPartitions(0).hasKeyHash()) {
            return plain;
        }
        return new Position(plain.cluster, plain.partitions, message.getPartitions(0).getKeyHash());
    }

    /// {@return the same position, marked with the key that was read}
    Position ofKey(String partitionKey) {
        return new Position(cluster, partitions, (int) Slots.hash(Utf8.encode(partitionKey), 0));
    }

    /// {@return whether the other object is a position with the same cluster and places}
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Position that
                && Objects.equals(cluster, that.cluster)
                && partitions.equals(that.partitions);
    }

    @Override
    public int hashCode() {
        return Objects.hash(cluster, partitions);
    }

    /// {@return the position as text that can be stored and passed to [#parse]: the id of the
    /// cluster and `/`, if it is known, and then `PARTITION:HISTORY:SEQUENCE` separated by commas;
    /// empty for [#START]} The position of a read of [Source#key] begins with `k`, a hash of the
    /// key and `@`.
    @Override
    public String toString() {
        var message = toMessage().toBuilder();
        if (keyHash != null) {
            message.getPartitionsBuilderList().forEach(each -> each.setKeyHash(keyHash));
        }
        return PositionText.format(message.build());
    }

    /// {@return the position in a message of the gRPC API, without its key}
    ///
    /// @hidden
    public static Position of(io.ridgeline.api.v1.Position message) {
        SortedMap<Integer, Place> places = new TreeMap<>();
        for (PartitionPosition place : message.getPartitionsList()) {
            places.put(place.getPartition(), new Place(place.getHistory(), place.getSequence()));
        }
        ByteString cluster = message.getClusterId();
        return new Position(cluster.size() == Ids.BYTES ? Ids.decode(cluster) : null, places);
    }

    /// {@return this position as a message of the gRPC API, without its key}
    ///
    /// @hidden
    public io.ridgeline.api.v1.Position toMessage() {
        io.ridgeline.api.v1.Position.Builder message = io.ridgeline.api.v1.Position.newBuilder();
        if (cluster != null) {
            message.setClusterId(Ids.encode(cluster));
        }
        partitions.forEach((partition, place) ->
                message.addPartitions(
                        PartitionPosition.newBuilder()
                                .setPartition(partition)
                                .setHistory(place.history())
                                .setSequence(place.sequence())));
        return message.build();
    }
}

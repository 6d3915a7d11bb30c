package io.ridgeline.runtime.read;

import com.google.protobuf.ByteString;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.runtime.read.cursor.EventSink;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.position.CallReadIndexes;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Reads a stream in a replica on this node, for the node itself. All methods block. One instance
/// sees the events up to one position.
public final class InternalStreamReader {
    private final KeyPartitions partitions;
    private final StreamKey stream;
    private final ReadIndex.UpTo end;

    private InternalStreamReader(KeyPartitions partitions, StreamKey stream, ReadIndex.UpTo end) {
        this.partitions = partitions;
        this.stream = stream;
        this.end = end;
    }

    /// {@return a reader of all events that were acknowledged before this call}
    ///
    /// @throws RefusedException if the replica cannot confirm that in time
    public static InternalStreamReader linearizable(
            ReadService reads, StreamKey stream, Duration timeout) {
        KeyPartitions partitions = reads.partitions().localPartitionsOfKey(stream.partitionKey());
        Partition partition = partitions.owner();
        ReadIndex.UpTo end =
                reads.readIndexes()
                        .await(partition, new ReadIndexRequest.Level.Linearizable(), timeout);
        if (end.end() != null) {
            throw new RefusedException(ReadRefusals.awaitingChildren(partition.id()));
        }
        return new InternalStreamReader(partitions, stream, end);
    }

    /// {@return a reader of the events that this node knows to be confirmed}
    ///
    /// @throws RefusedException if the replica cannot be read
    public static InternalStreamReader local(ReadService reads, StreamKey stream) {
        KeyPartitions partitions = reads.partitions().localPartitionsOfKey(stream.partitionKey());
        return new InternalStreamReader(
                partitions,
                stream,
                ReadIndex.UpTo.of(CallReadIndexes.readable(partitions.owner())));
    }

    /// {@return the version that the next event gets}
    ///
    /// @throws RefusedException if the replica cannot be read
    public long nextVersion() {
        try {
            return partitions.nextVersion(stream, end.index());
        } catch (StorageException e) {
            throw new RefusedException(Refusal.storageFailed(e));
        }
    }

    /// {@return the next events from a version on; empty at the end}
    ///
    /// @param bytesMax the size after which to stop
    /// @throws RefusedException if the replica cannot be read
    public List<InternalEvent> read(long fromVersion, int bytesMax) {
        List<InternalEvent> events = new ArrayList<>();

        EventSink sink =
                (_, _, event) ->
                        events.add(
                                new InternalEvent(
                                        event.version(),
                                        event.id(),
                                        event.type(),
                                        ByteString.copyFrom(event.data())));
        try {
            for (Partition partition : partitions.all()) {
                PartitionCursor cursor =
                        new PartitionCursor(partition, stream, Direction.FORWARD, fromVersion);
                boolean mayHaveMore = true;
                while (events.isEmpty() && mayHaveMore) {
                    mayHaveMore = cursor.read(partitions.endOf(partition, end), bytesMax, sink);
                }
                CallReadIndexes.readable(partition);
            }
        } catch (StorageException e) {
            throw new RefusedException(Refusal.storageFailed(e));
        }
        return events;
    }
}

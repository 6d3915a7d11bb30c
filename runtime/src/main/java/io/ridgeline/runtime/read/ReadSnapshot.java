package io.ridgeline.runtime.read;

import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads many streams for the node itself, with one linearizable read index for each partition. It
/// includes everything that was acknowledged before its creation. For one thread; all methods
/// block, and throw [RefusedException].
public final class ReadSnapshot {
    private final ReadService reads;
    private final LocalPartitions partitions;
    private final Duration timeout;
    private final Map<Partition, ReadIndex.UpTo> ends = new HashMap<>();

    /// Also reads the partitions that only other nodes have.
    public ReadSnapshot(ReadService reads) {
        this(reads, reads.scope().partitions(), reads.settings().timeout());
    }

    ReadSnapshot(ReadService reads, LocalPartitions partitions, Duration timeout) {
        this.reads = reads;
        this.partitions = partitions;
        this.timeout = timeout;
    }

    /// {@return a reader of a stream}
    public InternalStreamReader of(StreamKey stream) {
        KeyPartitions ofKey = partitions.localPartitionsOfKey(stream.partitionKey());
        ReadIndex.UpTo end = endOf(ofKey.owner());
        if (end.end() != null) {
            throw new RefusedException(ReadRefusals.awaitingChildren(ofKey.owner().id()));
        }
        return new InternalStreamReader(ofKey, stream, end);
    }

    /// {@return all partitions, once the published states of the open ones are up to date}
    public Collection<Partition> allPartitions() {
        Collection<Partition> all = partitions.localPartitions(List.of());
        all.stream().filter(each -> each.published().end() == null).forEach(this::endOf);
        return all;
    }

    private ReadIndex.UpTo endOf(Partition partition) {
        return ends.computeIfAbsent(
                partition,
                _ ->
                        reads.readIndexes()
                                .await(
                                        partition,
                                        new ReadIndexRequest.Level.Linearizable(),
                                        timeout));
    }
}

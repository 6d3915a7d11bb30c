package io.ridgeline.runtime.read.position;

import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import org.jspecify.annotations.Nullable;

/// Keeps a read that includes the notice of an erasure from returning its content. The notice is in
/// the newest partition of a key, but the record of the erasure can be in an ancestor, whose
/// replica here may lag. For one read, on one thread at a time.
public final class AncestorErasures {
    private final CallReadIndexes readIndexes;
    private final long deadlineNanos;
    private boolean hasRequested;

    /// @param readIndexes those of the read
    public AncestorErasures(CallReadIndexes readIndexes, long deadlineNanos) {
        this.readIndexes = readIndexes;
        this.deadlineNanos = deadlineNanos;
    }

    /// Requests the read indexes of the ancestors, once, if an erasure may concern the read. May
    /// block on the disk.
    ///
    /// @param stream null if the read is not limited to one
    /// @return whether it has requested any
    public boolean request(KeyPartitions ofKey, @Nullable StreamKey stream) {
        if (hasRequested
                || ofKey.ancestors().isEmpty()
                || !readIndexes.knows(ofKey.owner())
                || !mayHaveNotices(ofKey, stream)) {
            return false;
        }
        hasRequested = true;
        for (Partition ancestor : ofKey.ancestors()) {
            readIndexes.requireLatest(ancestor, null, -1, deadlineNanos);
        }
        return true;
    }

    private boolean mayHaveNotices(KeyPartitions ofKey, @Nullable StreamKey stream) {
        long index = readIndexes.of(ofKey.owner()).index();
        if (stream != null) {
            StreamKey notices =
                    new StreamKey(stream.partitionKey(), NoticeStreams.of(stream.stream()));
            return ofKey.nextVersion(notices, index) > 0;
        }
        // A notice in the oldest partition follows its record in the same log.
        return ofKey.all().stream()
                .skip(1)
                .anyMatch(partition ->
                        !ofKey.logOf(partition, index)
                                .select(NoticeStreams.ALL, 0, Direction.FORWARD, 1)
                                .isEmpty());
    }
}

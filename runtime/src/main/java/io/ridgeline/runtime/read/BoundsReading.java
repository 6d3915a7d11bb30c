package io.ridgeline.runtime.read;

import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.CallReadIndexes;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.PartitionEnds;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.read.scan.ScanContext;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Trim;
import org.jspecify.annotations.Nullable;

/// Answers a `GetBoundsRequest`.
public final class BoundsReading implements Reading<GetBoundsResponse> {
    private final GetBoundsRequest received;
    private final LocalPartitions partitions;
    private final ScanContext context;
    private final CallReadIndexes readIndexes;

    /// Null until the read index is requested.
    private @Nullable PartitionCursor cursor;

    public BoundsReading(GetBoundsRequest received, ScanContext context) {
        this.received = received;
        this.partitions = context.partitions();
        this.context = context;
        this.readIndexes = new CallReadIndexes(context.readIndexes(), context.wake());
    }

    @Override
    public Step step(ReadOutput<? super GetBoundsResponse> output) {
        if (!readIndexes.areKnown()) {
            return Step.WAIT;
        }
        KeyPartitions ofKey =
                received.hasPartition() && received.getStream().isEmpty()
                        ? null
                        : partitions.localPartitionsOfKey(received.getPartitionKey());
        Partition partition =
                ofKey == null
                        ? partitions.requireLocal(partitions.partition(received.getPartition()))
                        : ofKey.owner();
        // After a split or merge, the key has another partition.
        if (cursor == null || !cursor.partition().equals(partition)) {
            if (!received.getStream().isEmpty()) {
                context.access().requireStream(received.getStream());
            }
            cursor = PartitionCursor.after(partition, null, -1);
            readIndexes.requireLatest(
                    partition, received.getPartitionKey(), -1, context.deadlineNanos());
            return Step.MORE;
        }
        ReadIndex.UpTo end = readIndexes.of(partition);
        GetBoundsResponse.Builder bounds =
                GetBoundsResponse.newBuilder().setEnd(cursor.positionAt(end.lastSequence()));
        PartitionEnd ended = end.end();
        if (ofKey != null && ended != null) {
            throw new RefusedException(ReadRefusals.awaitingChildren(partition.id()));
        } else if (ended != null) {
            bounds.setEnded(PartitionEnds.toMessage(partition.id(), ended));
        } else if (ofKey != null) {
            describeKey(received, ofKey, end, bounds);
        }
        cursor.requireValid();
        output.send(bounds.build());
        return Step.DONE;
    }

    private static void describeKey(
            GetBoundsRequest received,
            KeyPartitions ofKey,
            ReadIndex.UpTo end,
            GetBoundsResponse.Builder bounds) {
        if (!received.getStream().isEmpty()) {
            StreamKey stream = new StreamKey(received.getPartitionKey(), received.getStream());
            long first = ofKey.firstVersion(stream, end.index());
            long next = ofKey.nextVersion(stream, end.index());
            boolean isDeleted = first == Trim.DELETED;
            bounds.setFirstVersion(isDeleted ? next : first)
                    .setNextVersion(next)
                    .setDeleted(isDeleted)
                    .setErasureNotices(
                            ofKey.nextVersion(
                                    new StreamKey(
                                            stream.partitionKey(),
                                            NoticeStreams.of(stream.stream())),
                                    end.index()))
                    .setSkippedEvents(
                            ofKey.all().stream()
                                    .mapToLong(each -> each.published().skipped().countIn(stream))
                                    .sum());
        }
        for (Partition ancestor : ofKey.ancestors()) {
            bounds.addAncestors(
                    PartitionCursor.after(ancestor, null, -1)
                            .positionAt(
                                    ConfirmedLog.readableState(ancestor).lastVisibleSequence()));
        }
    }
}

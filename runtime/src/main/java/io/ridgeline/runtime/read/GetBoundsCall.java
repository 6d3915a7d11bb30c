package io.ridgeline.runtime.read;

import io.grpc.ServerCall;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.engine.PartitionEnd;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.refusal.ReadRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.spi.event.StreamKey;
import org.jspecify.annotations.Nullable;

/// A `GetBounds` call.
final class GetBoundsCall extends StreamingCall<GetBoundsRequest> {
    private final ReadPlanner planner;
    private final CallReadIndexes readIndexes;
    private final CallAccess access = CallAccess.current();
    private final long deadlineNanos;
    private volatile @Nullable GetBoundsRequest request;

    /// Null until the read index is requested.
    private @Nullable PartitionCursor cursor;

    GetBoundsCall(
            ServerCall<GetBoundsRequest, EncodedMessage> call,
            ReadService reads,
            ReadPlanner planner,
            long deadlineNanos) {
        super(call, reads.executor(), reads.unreadResponses());
        this.planner = planner;
        this.deadlineNanos = deadlineNanos;
        this.readIndexes = new CallReadIndexes(reads.readIndexes(), this::wake);
        // A second message, which the method does not allow, must be noticed.
        call.request(2);
    }

    @Override
    public void onMessage(GetBoundsRequest received) {
        request = received;
    }

    @Override
    Step step() {
        GetBoundsRequest received = request;
        if (received == null) {
            throw new RefusedException(Refusal.missingRequest());
        }
        if (!readIndexes.areKnown()) {
            return Step.WAIT;
        }
        KeyPartitions ofKey =
                received.hasPartition() && received.getStream().isEmpty()
                        ? null
                        : planner.localPartitionsOfKey(received.getPartitionKey());
        Partition partition =
                ofKey == null
                        ? planner.requireLocal(planner.partition(received.getPartition()))
                        : ofKey.owner();
        // After a split or merge, the key has another partition.
        if (cursor == null || cursor.partition() != partition) {
            if (!received.getStream().isEmpty()) {
                access.requireStream(received.getStream());
            }
            cursor = PartitionCursor.after(partition, null, -1);
            readIndexes.requireLatest(partition, received.getPartitionKey(), -1, deadlineNanos);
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
        send(EncodedMessage.of(bounds.build().toByteArray()));
        return Step.DONE;
    }

    private static void describeKey(
            GetBoundsRequest received,
            KeyPartitions ofKey,
            ReadIndex.UpTo end,
            GetBoundsResponse.Builder bounds) {
        if (!received.getStream().isEmpty()) {
            StreamKey stream = new StreamKey(received.getPartitionKey(), received.getStream());
            bounds.setFirstVersion(ofKey.firstVersion(stream, end.index()))
                    .setNextVersion(ofKey.nextVersion(stream, end.index()));
        }
        for (Partition ancestor : ofKey.ancestors()) {
            bounds.addAncestors(
                    PartitionCursor.after(ancestor, null, -1)
                            .positionAt(CallReadIndexes.readable(ancestor).lastVisibleSequence()));
        }
    }
}

package io.ridgeline.runtime.read;

import io.grpc.ServerCall;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.engine.EngineEvent.Transfer.Step;
import io.ridgeline.engine.query.TrimmedEvents;
import io.ridgeline.runtime.access.CallAccess;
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
        if (cursor == null) {
            cursor = plan(received);
            readIndexes.requireLatest(
                    cursor.partition(), received.getPartitionKey(), -1, deadlineNanos);
        }
        if (!readIndexes.areKnown()) {
            return Step.WAIT;
        }
        Partition partition = cursor.partition();
        ReadIndex.UpTo end = readIndexes.of(partition);
        GetBoundsResponse.Builder bounds =
                GetBoundsResponse.newBuilder().setEnd(cursor.positionAt(end.lastSequence()));
        StreamKey stream = cursor.stream();
        if (stream != null) {
            bounds.setFirstVersion(
                            TrimmedEvents.of(stream, partition.reader(), end.index())
                                    .firstVersion(stream))
                    .setNextVersion(
                            new StreamVersionLookup(stream).nextVersion(partition, end.index()));
        }
        cursor.requireValid();
        send(EncodedMessage.of(bounds.build().toByteArray()));
        return Step.DONE;
    }

    private PartitionCursor plan(GetBoundsRequest received) {
        String stream = received.getStream();
        Partition partition =
                received.hasPartition() && stream.isEmpty()
                        ? planner.requireLocal(planner.partition(received.getPartition()))
                        : planner.localPartitionOfKey(received.getPartitionKey());
        if (stream.isEmpty()) {
            return PartitionCursor.after(partition, null, -1);
        }
        access.requireStream(stream);
        return PartitionCursor.after(
                partition, new StreamKey(received.getPartitionKey(), stream), -1);
    }
}

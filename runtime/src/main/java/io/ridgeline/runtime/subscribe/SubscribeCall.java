package io.ridgeline.runtime.subscribe;

import io.grpc.ServerCall;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.CallMemory;
import io.ridgeline.runtime.call.StreamingCall;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.read.ReadPlan;
import io.ridgeline.runtime.read.ReadScope;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSettings;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.merge.MergeContext;
import io.ridgeline.runtime.read.merge.MergeStart;
import io.ridgeline.runtime.read.position.CallReadIndexes;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A `Subscribe` call: first the existing events, then new ones as they are confirmed.
///
/// Both are read from the log by the same cursors, so there are no gaps or duplicates in between.
/// New events only wake the call.
final class SubscribeCall extends StreamingCall<SubscribeRequest> {
    private final LocalPartitions partitions;
    private final ReadSettings settings;
    private final MergeContext merges;
    private final Subscriptions subscriptions;
    private final CallMemory memory;
    private final CallReadIndexes readIndexes;
    private final CallAccess access = CallAccess.current();

    private volatile @Nullable SubscribeRequest request;
    private volatile @Nullable Refusal refusal;
    private volatile boolean checkpointDue;

    // Used by one thread at a time, the one that runs a step.

    private @Nullable Started started;

    /// Null unless the subscription has several partitions.
    private @Nullable MergedSubscription merged;

    private record Started(
            SubscriptionPlan plan, SubscriptionFrames frames, SubscriberProgress progress) {}

    SubscribeCall(
            ServerCall<SubscribeRequest, EncodedMessage> call,
            ReadService reads,
            ReadScope scope,
            Subscriptions subscriptions,
            UnreadResponses unreadResponses,
            CallMemory memory) {
        super(call, scope.executor(), unreadResponses);
        this.partitions = scope.partitions();
        this.settings = reads.settings();
        this.merges = scope.merges();
        this.subscriptions = subscriptions;
        this.memory = memory;
        this.readIndexes = new CallReadIndexes(reads.readIndexes(), this::wake);
        // A second message, which the method does not allow, must be noticed.
        call.request(2);
    }

    @Override
    public void onMessage(SubscribeRequest received) {
        request = received;
    }

    /// Called at every checkpoint interval: a subscription that has read events without a match
    /// sends a checkpoint, so that its client does not have to start over after a reconnect.
    void onCheckpointTimer() {
        checkpointDue = true;
        wake();
    }

    /// Ends the subscription because the node is stopping. Any thread.
    void end(Refusal reason) {
        refusal = reason;
        wake();
    }

    @Override
    protected void release() {
        memory.release();
        if (started != null) {
            subscriptions.unregister(this, started.plan());
        }
        if (merged != null) {
            merged.close();
        }
    }

    @Override
    protected Step step() {
        Refusal refused = refusal;
        if (refused != null) {
            throw new RefusedException(refused);
        }
        Started current = started == null ? start() : started;
        if (current == null) {
            return Step.WAIT;
        }
        boolean any = merged == null ? readAlone(current) : merged.step();
        if (checkpointDue) {
            checkpointDue = false;
            current.frames().onCheckpointInterval();
        }
        current.frames().sendCaughtUpOnce();
        if (current.plan().isDone()) {
            return Step.DONE;
        }
        return any ? Step.MORE : Step.WAIT;
    }

    /// Reads a page of a stream, a key or a partition.
    ///
    /// @return whether there may be more
    private boolean readAlone(Started current) {
        advance(current);
        List<SubscribedPartition> active = current.plan().active();
        boolean any = false;
        if (!active.isEmpty() && active.getFirst().mayHaveNewEvents()) {
            any = active.getFirst().sendPage(current.frames());
            current.progress().onSent(active.getFirst());
        }
        return advance(current) || any;
    }

    /// Moves on from the partitions that were read to their end.
    ///
    /// @return whether there are other partitions to read than before
    private boolean advance(Started current) {
        int before = current.plan().partitions().size();
        List<SubscribeFrame.PartitionEnded> ends =
                current.plan().advance(child -> subscriptions.watch(this, child));
        if (!ends.isEmpty()) {
            current.frames().sendEnds(ends);
        }
        return !ends.isEmpty() || current.plan().partitions().size() > before;
    }

    /// @return null while the coordinator has not answered yet whether the start exists
    private @Nullable Started start() {
        SubscribeRequest received = request;
        if (received == null) {
            throw new RefusedException(Refusal.missingRequest());
        }
        EventFilter filter = EventFilter.of(received.getFilter());
        if (!readIndexes.areKnown()) {
            return null;
        }
        if (received.hasStream()) {
            access.requireStream(received.getStream().getStream());
        }
        SubscriptionPlan newPlan = new SubscriptionPlanner(partitions).plan(received);
        if (!startExists(newPlan)) {
            return null;
        }
        memory.take(newPlan.merge() == null ? 0 : newPlan.partitions().size(), filter.heapBytes());
        SubscriberProgress progress =
                new SubscriberProgress(
                        received, access, newPlan.partitions(), responses::isBlocked);
        SubscriptionFrames frames =
                new SubscriptionFrames(
                        responses, newPlan, access, filter, settings.pageBytes(), received);
        started = new Started(newPlan, frames, progress);
        subscriptions.register(this, newPlan, progress);
        MergeStart start = newPlan.merge();
        if (start != null) {
            merged =
                    new MergedSubscription(
                            merges,
                            start,
                            newPlan,
                            frames,
                            progress,
                            child -> subscriptions.watch(this, child),
                            this::wake);
        }
        return started;
    }

    /// A start beyond the end of this replica may exist on the coordinator, which is asked then.
    private boolean startExists(SubscriptionPlan newPlan) {
        boolean exists = true;
        for (SubscribedPartition subscribed : newPlan.partitions()) {
            // A stream is subscribed to from its oldest partition on, but ends in its newest one.
            KeyPartitions ofStream =
                    subscribed.startVersion() > 0
                            ? partitions.localPartitionsOfKey(subscribed.cursor().partitionKey())
                            : null;
            Partition partition = ofStream == null ? subscribed.partition() : ofStream.owner();
            boolean isLatest = readIndexes.knows(partition);
            ReadIndex.UpTo end =
                    isLatest ? readIndexes.of(partition) : ReadIndex.UpTo.of(partition.published());
            Refusal beyondEnd = beyondEnd(subscribed, ofStream, end);
            if (beyondEnd != null && isLatest) {
                boolean mayBeInChild = end.end() != null && newPlan.scope() == ReadPlan.Scope.KEY;
                throw new RefusedException(
                        mayBeInChild ? ReadRefusals.awaitingChildren(partition.id()) : beyondEnd);
            } else if (beyondEnd != null) {
                exists = false;
                readIndexes.requireLatest(
                        partition, null, -1, System.nanoTime() + settings.timeout().toNanos());
            }
        }
        return exists;
    }

    /// {@return the error for a start beyond the end, where no client can have read; otherwise
    /// null}
    ///
    /// @param ofStream set if the subscription starts at a version
    private static @Nullable Refusal beyondEnd(
            SubscribedPartition subscribed, @Nullable KeyPartitions ofStream, ReadIndex.UpTo end) {
        StreamKey stream = subscribed.stream();
        if (ofStream != null && stream != null) {
            long next = ofStream.nextVersion(stream, end.index());
            return subscribed.startVersion() > next
                    ? ReadRefusals.beyondEnd(
                            ofStream.owner().id(), stream.stream(), subscribed.startVersion(), next)
                    : null;
        }
        return subscribed.readSequence() > end.lastSequence()
                ? ReadRefusals.beyondEnd(
                        subscribed.partition().id(), subscribed.readSequence(), end.lastSequence())
                : null;
    }
}

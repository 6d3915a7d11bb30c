package io.ridgeline.runtime.read;

import io.grpc.ServerCall;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.refusal.ReadRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A `Subscribe` call: first the existing events, then new ones as they are confirmed.
///
/// Both are read from the log by the same cursors, so there are no gaps or duplicates in between.
/// New events only wake the call.
final class SubscribeCall extends StreamingCall<SubscribeRequest> implements EventSink {
    private static final int EVENTS_EVENTS = 1;
    private static final int FRAME_EVENTS = 1;
    private static final int DEFAULT_CHECKPOINT_EVENTS = 1_000;

    private final ReadService reads;
    private final ReadPlanner planner;
    private final CallReadIndexes readIndexes;
    private final CallAccess access = CallAccess.current();
    private volatile @Nullable SubscribeRequest request;
    private volatile @Nullable Refusal refusal;
    private volatile boolean checkpointDue;

    // Used by one thread at a time, the one that runs a step.

    private @Nullable SubscriptionPlan plan;
    private @Nullable SubscriberProgress progress;
    private EventFilter filter = EventFilter.of(Filter.getDefaultInstance());
    private long checkpointEvents = DEFAULT_CHECKPOINT_EVENTS;
    private long eventsSinceCheckpoint;
    private boolean caughtUpSent;

    /// The index of the partition to read next.
    private int nextPartition;

    /// The partition that is being read.
    private @Nullable SubscribedPartition reading;

    /// The output buffer of the thread that runs the current step.
    private ProtoOutput out = new ProtoOutput(0);

    SubscribeCall(
            ServerCall<SubscribeRequest, EncodedMessage> call,
            ReadService reads,
            ReadPlanner planner) {
        super(call, reads.executor(), reads.unreadResponses());
        this.reads = reads;
        this.planner = planner;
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
    void release() {
        if (plan != null) {
            reads.unregister(this, plan);
        }
    }

    @Override
    Step step() {
        Refusal refused = refusal;
        if (refused != null) {
            throw new RefusedException(refused);
        }
        SubscriptionPlan current = plan;
        if (current == null) {
            current = start();
            if (current == null) {
                return Step.WAIT;
            }
        }
        advance(current);
        boolean any = readPage(current);
        any |= advance(current);
        if (checkpointDue) {
            checkpointDue = false;
            sendCheckpoint(current);
        }
        sendCaughtUpOnce(current);
        if (current.isDone()) {
            return Step.DONE;
        }
        return any ? Step.MORE : Step.WAIT;
    }

    /// Moves on from the partitions that were read to their end.
    ///
    /// @return whether there are other partitions to read than before
    private boolean advance(SubscriptionPlan current) {
        int before = current.partitions().size();
        List<SubscribeFrame.PartitionEnded> ends =
                current.advance(child -> reads.watch(this, child));
        if (!ends.isEmpty()) {
            sendCheckpoint(current);
            if (current.scope() == ReadPlan.Scope.PARTITION) {
                // Its client stops at the end.
                sendCaughtUpOnce(current);
            }
            ends.forEach(end -> send(SubscribeFrame.newBuilder().setPartitionEnded(end).build()));
        }
        return !ends.isEmpty() || current.partitions().size() > before;
    }

    private void sendCaughtUpOnce(SubscriptionPlan current) {
        if (!caughtUpSent && current.isCaughtUp()) {
            caughtUpSent = true;
            eventsSinceCheckpoint = 0;
            SubscribeFrame.CaughtUp caughtUp =
                    SubscribeFrame.CaughtUp.newBuilder()
                            .setAfterGap(current.isAfterGap())
                            .setPosition(current.reportPosition())
                            .build();
            send(SubscribeFrame.newBuilder().setCaughtUp(caughtUp).build());
        }
    }

    /// @return null while the coordinator has not answered yet whether the start exists
    private @Nullable SubscriptionPlan start() {
        SubscribeRequest received = request;
        if (received == null) {
            throw new RefusedException(Refusal.missingRequest());
        }
        filter = EventFilter.of(received.getFilter());
        if (received.getCheckpointEvents() != 0) {
            checkpointEvents = Integer.toUnsignedLong(received.getCheckpointEvents());
        }
        if (!readIndexes.areKnown()) {
            return null;
        }
        if (received.hasStream()) {
            access.requireStream(received.getStream().getStream());
        }
        SubscriptionPlan newPlan = planner.plan(received);
        if (!startExists(newPlan)) {
            return null;
        }
        progress = new SubscriberProgress(received, access, newPlan.partitions(), this::isBlocked);
        plan = newPlan;
        reads.register(this, newPlan, progress);
        return newPlan;
    }

    /// A start beyond the end of this replica may exist on the coordinator, which is asked then.
    private boolean startExists(SubscriptionPlan newPlan) {
        boolean exists = true;
        for (SubscribedPartition subscribed : newPlan.partitions()) {
            // A stream is subscribed to from its oldest partition on, but ends in its newest one.
            KeyPartitions ofStream =
                    subscribed.startVersion() > 0
                            ? planner.localPartitionsOfKey(subscribed.cursor().partitionKey())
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
                readIndexes.requireLatest(partition, null, -1, reads.subscribeDeadlineNanos());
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

    /// Reads a page from the next partition that has events, in turn.
    private boolean readPage(SubscriptionPlan current) {
        List<SubscribedPartition> all = current.active();
        for (int tried = 0; tried < all.size(); tried++) {
            int index = (nextPartition + tried) % all.size();
            if (readPage(all.get(index))) {
                nextPartition = (index + 1) % all.size();
                return true;
            }
        }
        return false;
    }

    private boolean readPage(SubscribedPartition partition) {
        if (!partition.mayHaveNewEvents()) {
            return false;
        }
        out = ThreadLocalOutput.take();
        reading = partition;
        partition.cursor().narrowTo(filter);
        long before = partition.readSequence();
        boolean any = partition.read(reads.pageBytes(), this);
        sendEvents();
        if (!any && partition.cursor().isNarrowed()) {
            countEvents(partition.readSequence() - before);
        }
        Objects.requireNonNull(progress).onSent(partition);
        return any;
    }

    @Override
    public boolean accept(Partition partition, Transaction transaction, Events event) {
        SubscribedPartition current = Objects.requireNonNull(reading);
        long events = current.cursor().isNarrowed() ? event.sequence() - current.readSequence() : 1;
        current.onRead(event);
        current.cursor().write(out, EVENTS_EVENTS, access, filter, transaction, event);
        if (out.length() >= reads.pageBytes()) {
            sendEvents();
        }
        countEvents(events);
        return !isStepFull();
    }

    /// Counts events that were read or passed over, and sends a checkpoint after enough of them.
    private void countEvents(long events) {
        eventsSinceCheckpoint += events;
        if (eventsSinceCheckpoint >= checkpointEvents && plan != null) {
            sendEvents();
            sendCheckpoint(plan);
        }
    }

    private void sendEvents() {
        if (out.length() > 0) {
            out.wrap(FRAME_EVENTS);
            send(out.toMessage());
            out.clear();
        }
    }

    private void sendCheckpoint(SubscriptionPlan current) {
        eventsSinceCheckpoint = 0;
        if (current.hasUnreportedProgress()) {
            SubscribeFrame.Checkpoint checkpoint =
                    SubscribeFrame.Checkpoint.newBuilder()
                            .setAfterGap(current.isAfterGap())
                            .setPosition(current.reportPosition())
                            .build();
            send(SubscribeFrame.newBuilder().setCheckpoint(checkpoint).build());
        }
    }

    private void send(SubscribeFrame frame) {
        send(EncodedMessage.of(frame.toByteArray()));
    }

    static Refusal tooMany(int max) {
        return Refusal.of(
                ErrorCode.OVERLOADED,
                "there are " + max + " subscriptions already (ridgeline.limits.subscriptions)");
    }
}

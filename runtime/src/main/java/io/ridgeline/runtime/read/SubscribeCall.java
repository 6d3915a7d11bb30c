package io.ridgeline.runtime.read;

import io.grpc.ServerCall;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.engine.EngineEvent.Transfer.Step;
import io.ridgeline.engine.PartitionView;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.event.Events;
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
        boolean any = readPage(current);
        if (checkpointDue) {
            checkpointDue = false;
            sendCheckpoint(current);
        }
        if (!caughtUpSent
                && current.partitions().stream().allMatch(SubscribedPartition::isCaughtUp)) {
            caughtUpSent = true;
            eventsSinceCheckpoint = 0;
            SubscribeFrame.CaughtUp caughtUp =
                    SubscribeFrame.CaughtUp.newBuilder()
                            .setAfterGap(isAfterGap(current))
                            .setPosition(position(current))
                            .build();
            send(SubscribeFrame.newBuilder().setCaughtUp(caughtUp).build());
        }
        return any ? Step.MORE : Step.WAIT;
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
            Partition partition = subscribed.partition();
            if (readIndexes.knows(partition)) {
                subscribed.requireStartExists(readIndexes.of(partition));
                continue;
            }
            PartitionView now = partition.published();
            try {
                subscribed.requireStartExists(
                        new ReadIndex.UpTo(now.watermark().index(), now.lastSequence()));
            } catch (RefusedException _) {
                exists = false;
                readIndexes.requireLatest(partition, null, -1, reads.subscribeDeadlineNanos());
            }
        }
        return exists;
    }

    /// Reads a page from the next partition that has events, in turn.
    private boolean readPage(SubscriptionPlan current) {
        List<SubscribedPartition> all = current.partitions();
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
        boolean any = partition.read(reads.pageBytes(), this);
        sendEvents();
        Objects.requireNonNull(progress).onSent(partition);
        return any;
    }

    @Override
    public boolean accept(Partition partition, Transaction transaction, Events event) {
        eventsSinceCheckpoint++;
        SubscribedPartition current = Objects.requireNonNull(reading);
        current.onRead(event);
        current.cursor().write(out, EVENTS_EVENTS, access, filter, transaction, event);
        if (out.length() >= reads.pageBytes()) {
            sendEvents();
        }
        if (eventsSinceCheckpoint >= checkpointEvents && plan != null) {
            sendEvents();
            sendCheckpoint(plan);
        }
        return !isStepFull();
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
        if (current.partitions().stream().anyMatch(SubscribedPartition::hasUnreportedProgress)) {
            SubscribeFrame.Checkpoint checkpoint =
                    SubscribeFrame.Checkpoint.newBuilder()
                            .setAfterGap(isAfterGap(current))
                            .setPosition(position(current))
                            .build();
            send(SubscribeFrame.newBuilder().setCheckpoint(checkpoint).build());
        }
    }

    private void send(SubscribeFrame frame) {
        send(EncodedMessage.of(frame.toByteArray()));
    }

    private static boolean isAfterGap(SubscriptionPlan current) {
        return current.partitions().stream()
                .anyMatch(each -> each.stream() != null && each.cursor().isAfterGap());
    }

    private static Position position(SubscriptionPlan current) {

        return Position.newBuilder()
                .addAllPartitions(
                        current.partitions().stream()
                                .map(SubscribedPartition::reportPosition)
                                .toList())
                .setClusterId(Uuids.encode(current.clusterId()))
                .build();
    }

    static Refusal tooMany(int max) {
        return Refusal.of(
                ErrorCode.OVERLOADED,
                "there are " + max + " subscriptions already (ridgeline.limits.subscriptions)");
    }
}

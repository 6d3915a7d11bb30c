package io.ridgeline.runtime.subscribe;

import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.ResponseStream;
import io.ridgeline.runtime.call.ThreadLocalOutput;
import io.ridgeline.runtime.read.ReadPlan;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.cursor.EventWriter;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Sends the frames of a subscription: pages of events, checkpoints and notices. For one thread at
/// a time.
final class SubscriptionFrames {
    private static final int EVENTS_EVENTS = 1;
    private static final int FRAME_EVENTS = 1;
    private static final int DEFAULT_CHECKPOINT_EVENTS = 1_000;

    private final ResponseStream responses;
    private final SubscriptionPlan plan;
    private final CallAccess access;
    private final EventFilter filter;
    private final int pageBytes;
    private final long checkpointEvents;
    private long eventsSinceCheckpoint;
    private boolean caughtUpSent;
    private boolean sendsHeartbeats;

    /// Whether a frame was sent since the last checkpoint interval began.
    private boolean hasSent;

    private List<PartitionId> stalled = List.of();
    private Supplier<String> opaqueCheckpoint = () -> "";
    private LongSupplier checkpointOrdinal = () -> 0;

    /// The output buffer of the thread that runs the current step.
    private ProtoOutput out = new ProtoOutput(0);

    SubscriptionFrames(
            ResponseStream responses,
            SubscriptionPlan plan,
            CallAccess access,
            EventFilter filter,
            int pageBytes,
            SubscribeRequest request) {
        int checkpointEvents = request.getCheckpointEvents();
        sendsHeartbeats = request.getHeartbeats();
        this.responses = responses;
        this.plan = plan;
        this.access = access;
        this.filter = filter;
        this.pageBytes = pageBytes;
        this.checkpointEvents =
                checkpointEvents == 0
                        ? DEFAULT_CHECKPOINT_EVENTS
                        : Integer.toUnsignedLong(checkpointEvents);
    }

    EventFilter filter() {
        return filter;
    }

    /// Adds an opaque checkpoint to every frame, and sends the first one.
    void beginOrdered(Supplier<String> checkpoints, LongSupplier ordinals) {
        checkpointOrdinal = ordinals;
        opaqueCheckpoint = checkpoints;
        sendsHeartbeats = true;
        sendHeartbeat();
    }

    /// Sets the partitions that heartbeats name.
    void setStalled(List<PartitionId> partitions) {
        stalled = partitions;
    }

    /// Sends a checkpoint if there is progress to report, or else a heartbeat after an interval
    /// without frames.
    void onCheckpointInterval() {
        sendCheckpoint();
        if (sendsHeartbeats && !hasSent) {
            sendHeartbeat();
        }
        hasSent = false;
    }

    void sendHeartbeat() {
        send(
                SubscribeFrame.newBuilder()
                        .setHeartbeat(
                                SubscribeFrame.Heartbeat.newBuilder()
                                        .addAllStalledPartitions(
                                                stalled.stream()
                                                        .map(PartitionId::value)
                                                        .toList())));
    }

    /// Begins a page, which [#sendEvents] ends on the same thread.
    ///
    /// @return its size
    int beginPage() {
        out = ThreadLocalOutput.take();
        return pageBytes;
    }

    /// Adds an event to the page, if the subscriber gets it.
    ///
    /// @param events the number of events that were read or passed over up to this one
    /// @return false if the step should end
    boolean add(EventWriter writer, Transaction transaction, Events event, long events) {
        writer.write(out, EVENTS_EVENTS, access, filter, transaction, event);
        if (out.length() >= pageBytes) {
            sendEvents();
        }
        countEvents(events);
        return !responses.isStepFull();
    }

    void sendEnds(List<SubscribeFrame.PartitionEnded> ends) {
        sendCheckpoint();
        if (plan.scope() == ReadPlan.Scope.PARTITION) {
            // Its client stops at the end.
            sendCaughtUpOnce();
        }
        ends.forEach(end -> send(SubscribeFrame.newBuilder().setPartitionEnded(end)));
    }

    void sendCaughtUpOnce() {
        if (!caughtUpSent && plan.isCaughtUp()) {
            caughtUpSent = true;
            eventsSinceCheckpoint = 0;
            SubscribeFrame.CaughtUp caughtUp =
                    SubscribeFrame.CaughtUp.newBuilder()
                            .setAfterGap(plan.isAfterGap())
                            .setPosition(plan.reportPosition())
                            .build();
            send(SubscribeFrame.newBuilder().setCaughtUp(caughtUp));
        }
    }

    /// Counts events that were read or passed over, and sends a checkpoint after enough of them.
    void countEvents(long events) {
        eventsSinceCheckpoint += events;
        if (eventsSinceCheckpoint >= checkpointEvents) {
            sendEvents();
            sendCheckpoint();
        }
    }

    void sendEvents() {
        if (out.length() > 0) {
            out.wrap(FRAME_EVENTS);
            out.text(SubscribeFrame.OPAQUE_CHECKPOINT_FIELD_NUMBER, opaqueCheckpoint.get());
            hasSent = true;
            responses.send(out.toMessage());
            out.clear();
        }
    }

    private void sendCheckpoint() {
        eventsSinceCheckpoint = 0;
        if (plan.hasUnreportedProgress()) {
            SubscribeFrame.Checkpoint checkpoint =
                    SubscribeFrame.Checkpoint.newBuilder()
                            .setAfterGap(plan.isAfterGap())
                            .setPosition(plan.reportPosition())
                            .build();
            send(SubscribeFrame.newBuilder().setCheckpoint(checkpoint));
        }
    }

    private void send(SubscribeFrame.Builder frame) {
        hasSent = true;
        responses.send(
                EncodedMessage.of(
                        frame.setOpaqueCheckpoint(opaqueCheckpoint.get())
                                .setCheckpointOrdinal(checkpointOrdinal.getAsLong())
                                .build()
                                .toByteArray()));
    }
}

package io.ridgeline.runtime.subscribe;

import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.ResponseStream;
import io.ridgeline.runtime.call.ThreadLocalOutput;
import io.ridgeline.runtime.read.ReadPlan;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.cursor.EventWriter;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import java.util.List;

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

    /// The output buffer of the thread that runs the current step.
    private ProtoOutput out = new ProtoOutput(0);

    /// @param checkpointEvents as in the request
    SubscriptionFrames(
            ResponseStream responses,
            SubscriptionPlan plan,
            CallAccess access,
            EventFilter filter,
            int pageBytes,
            int checkpointEvents) {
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
        ends.forEach(end -> send(SubscribeFrame.newBuilder().setPartitionEnded(end).build()));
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
            send(SubscribeFrame.newBuilder().setCaughtUp(caughtUp).build());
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
            responses.send(out.toMessage());
            out.clear();
        }
    }

    void sendCheckpoint() {
        eventsSinceCheckpoint = 0;
        if (plan.hasUnreportedProgress()) {
            SubscribeFrame.Checkpoint checkpoint =
                    SubscribeFrame.Checkpoint.newBuilder()
                            .setAfterGap(plan.isAfterGap())
                            .setPosition(plan.reportPosition())
                            .build();
            send(SubscribeFrame.newBuilder().setCheckpoint(checkpoint).build());
        }
    }

    private void send(SubscribeFrame frame) {
        responses.send(EncodedMessage.of(frame.toByteArray()));
    }
}

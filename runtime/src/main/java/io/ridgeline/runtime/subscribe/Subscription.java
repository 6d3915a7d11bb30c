package io.ridgeline.runtime.subscribe;

import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.runtime.read.ReadOutput;
import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.read.Reading;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.merge.PartitionMerge;
import io.ridgeline.runtime.read.position.PartitionEnds;
import io.ridgeline.runtime.read.scan.EventScan;
import io.ridgeline.runtime.read.scan.PendingScan;
import io.ridgeline.runtime.read.scan.ScanContext;
import io.ridgeline.runtime.read.scan.ScanLane;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.read.scan.ScanSink;
import io.ridgeline.runtime.read.scan.TrimmedEvents;
import io.ridgeline.runtime.wire.PrefixParser;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A read without an end: first the existing events, then new ones as they are confirmed, with
/// checkpoints in between.
///
/// Both kinds of events come from the same scan, so there are no gaps or duplicates. New events
/// only wake the task.
final class Subscription implements Reading<SubscribeFrame>, ScanSink {
    private static final int DEFAULT_CHECKPOINT_EVENTS = 1_000;

    private final SubscribeRequest request;
    private final ScanContext context;
    private final Subscriptions subscriptions;
    private final ReadTask<?> task;
    private final BooleanSupplier isBlocked;
    private final PendingScan pending;
    private final long checkpointEvents;

    /// Null unless the subscriber has asked for placeholders of trimmed events.
    private final @Nullable TrimmedEvents trimmed;

    private volatile boolean isCheckpointDue;

    // Used by one thread at a time, the one that runs a step.
    private @Nullable EventScan scan;
    private @Nullable ReadOutput<? super SubscribeFrame> output;
    private long eventsSinceCheckpoint;
    private boolean hasSentCaughtUp;
    private boolean isOrdered;

    /// Whether a frame was sent since the last checkpoint interval began.
    private boolean hasSent;

    private List<PartitionId> stalled = List.of();

    /// @param isBlocked tells whether the connection accepts no more events
    Subscription(
            SubscribeRequest request,
            ScanRequest events,
            ScanContext context,
            Subscriptions subscriptions,
            ReadTask<?> task,
            BooleanSupplier isBlocked) {
        this.request = request;
        this.context = context;
        this.subscriptions = subscriptions;
        this.task = task;
        this.isBlocked = isBlocked;
        pending = new PendingScan(events, context);
        trimmed =
                request.getAll().getReportsTrimmed()
                        ? new TrimmedEvents(EventFilter.of(PrefixParser.parse(request.getFilter())))
                        : null;
        checkpointEvents =
                request.getCheckpointEvents() == 0
                        ? DEFAULT_CHECKPOINT_EVENTS
                        : Integer.toUnsignedLong(request.getCheckpointEvents());
    }

    ReadTask<?> task() {
        return task;
    }

    /// Called at every checkpoint interval: a subscription that has read events without a match
    /// sends a checkpoint, so that its client does not have to start over after a reconnect.
    void onCheckpointTimer() {
        isCheckpointDue = true;
        task.wake();
    }

    @Override
    public Step step(ReadOutput<? super SubscribeFrame> current) {
        output = current;
        if (scan == null && !begin()) {
            return Step.WAIT;
        }
        LogMerge.Pause pause = scan().step(current.pageBytes());
        if (request.getProgressId() == 0) {
            scan().lanes().forEach(lane -> lane.takenSequence().set(lane.passed()));
        }
        noteStalled();
        if (isCheckpointDue) {
            isCheckpointDue = false;
            sendCheckpoint();
            if (!hasSent && (isOrdered || request.getHeartbeats())) {
                sendHeartbeat();
            }
            hasSent = false;
        }
        sendCaughtUpOnce();
        return scan().isDone()
                ? Step.DONE
                : pause == LogMerge.Pause.YIELDED ? Step.MORE : Step.WAIT;
    }

    private boolean begin() {
        scan = pending.tryBegin(this);
        if (scan != null) {
            subscriptions.register(
                    this,
                    scan.lanes(),
                    new SubscriberProgress(request, context.access(), scan.lanes(), isBlocked));
        }
        return scan != null;
    }

    private EventScan scan() {
        return Objects.requireNonNull(scan);
    }

    private void noteStalled() {
        PartitionMerge merge = scan().merge();
        boolean wasStalled = !stalled.isEmpty();
        stalled = merge == null ? List.of() : merge.stalledPartitions();
        if (!stalled.isEmpty() && !wasStalled) {
            sendHeartbeat();
        }
    }

    @Override
    public boolean accept(StoredEvent event) {
        StoredEvent shown = trimmed == null ? event : trimmed.forSubscriber(event, scan().lanes());
        if (shown == null) {
            return true;
        }
        hasSent = true;
        return Objects.requireNonNull(output).accept(shown);
    }

    @Override
    public void onPassed(long events) {
        eventsSinceCheckpoint += events;
        if (eventsSinceCheckpoint >= checkpointEvents) {
            sendCheckpoint();
        }
    }

    @Override
    public void onBegun(ScanLane lane) {
        subscriptions.watch(task, lane);
    }

    @Override
    public void onOrdered() {
        isOrdered = true;
        sendHeartbeat();
    }

    @Override
    public void onEnded(PartitionId partition, PartitionEnd end) {
        sendCheckpoint();
        if (request.hasPartition()) {
            // Its client stops at the end.
            sendCaughtUpOnce();
        }
        send(
                SubscribeFrame.newBuilder()
                        .setPartitionEnded(PartitionEnds.toMessage(partition, end)));
    }

    private void sendHeartbeat() {
        SubscribeFrame.Builder frame = SubscribeFrame.newBuilder();
        frame.getHeartbeatBuilder()
                .addAllStalledPartitions(stalled.stream().map(PartitionId::value).toList());
        send(frame);
    }

    private void sendCaughtUpOnce() {
        if (!hasSentCaughtUp && scan().isCaughtUp()) {
            hasSentCaughtUp = true;
            subscriptions.announce();
            eventsSinceCheckpoint = 0;
            SubscribeFrame.Builder frame = SubscribeFrame.newBuilder();
            frame.getCaughtUpBuilder()
                    .setAfterGap(scan().isAfterGap())
                    .setPosition(reportPosition());
            send(frame);
        }
    }

    private void sendCheckpoint() {
        eventsSinceCheckpoint = 0;
        if (scan().hasUnreportedProgress()) {
            SubscribeFrame.Builder frame = SubscribeFrame.newBuilder();
            frame.getCheckpointBuilder()
                    .setAfterGap(scan().isAfterGap())
                    .setPosition(reportPosition());
            send(frame);
        }
    }

    private Position.Builder reportPosition() {
        return Position.newBuilder()
                .addAllPartitions(scan().reportPosition())
                .setClusterId(subscriptions.clusterId());
    }

    private void send(SubscribeFrame.Builder frame) {
        hasSent = true;
        if (isOrdered) {
            frame.setOpaqueCheckpoint(checkpoint())
                    .setReportsTrimmed(trimmed != null)
                    .setCheckpointOrdinal(
                            Objects.requireNonNull(scan().merge()).checkpointOrdinal());
        }
        Objects.requireNonNull(output).send(frame.build());
    }

    @Override
    public String checkpoint() {
        return scan().checkpoint();
    }

    @Override
    public void release() {
        if (scan != null) {
            subscriptions.unregister(this, scan.lanes());
            scan.close();
        }
    }
}

package io.ridgeline.runtime.read.scan;

import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.cursor.ProcessEvents;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.merge.PartitionMerge;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// Reads the events of a [ScanRequest] into a [ScanSink], a page at a time (decision 62). Reads,
/// subscriptions, groups, retention and the node's own streams all get their events here.
///
/// For one thread at a time. A step may block on the disk or on other nodes, and throws
/// [RefusedException] or `StorageException` instead of leaving events out.
public abstract sealed class EventScan implements AutoCloseable permits SerialScan, MergedScan {
    private static final EventFilter EVERYTHING =
            EventFilter.of(Filter.newBuilder().setErasureNotices(true).build());

    final Scope scope;
    final ScanSink sink;

    /// The lanes that the position names.
    final List<ScanLane> begun = new ArrayList<>();

    private final List<ScanLane> lanes;
    private long eventsLeft;
    private int endedLanes;

    /// The events that a scan delivers.
    ///
    /// @param ends the partitions that are not read up to their published state
    /// @param isOfKey whether it reads one partition key, or one stream of it
    /// @param isEndless whether it waits for new events
    record Scope(
            CallAccess access,
            EventFilter filter,
            long limit,
            Map<Partition, ReadIndex.UpTo> ends,
            boolean isOfStream,
            boolean isOfKey,
            boolean isEndless,
            boolean followsChildren) {}

    EventScan(ScanPlan plan, Scope scope, ScanSink sink) {
        this.scope = scope;
        this.sink = sink;
        lanes = new CopyOnWriteArrayList<>(plan.lanes());
        eventsLeft = scope.limit();
    }

    /// {@return a scan of all events of a stream, for the node itself}
    ///
    /// @param end the read index of the partition that has its key
    public static EventScan ofStream(
            StreamKey stream,
            KeyPartitions ofKey,
            ReadIndex.UpTo end,
            long version,
            Direction direction,
            ScanSink sink) {
        Scope scope =
                new Scope(
                        CallAccess.NODE,
                        EVERYTHING,
                        Long.MAX_VALUE,
                        Map.of(ofKey.owner(), end),
                        true,
                        true,
                        false,
                        true);
        return new SerialScan(
                ScanPlan.ofStream(stream, ofKey, version, direction), direction, scope, null, sink);
    }

    /// Delivers about a page. A scan with an end is over once it is `DRAINED`.
    ///
    /// @param pageBytes the size of a page; a merge chooses its own
    public abstract LogMerge.Pause step(int pageBytes);

    /// {@return the merge; null unless the scan has several partitions}
    public @Nullable PartitionMerge merge() {
        return null;
    }

    /// {@return the opaque checkpoint after the events so far; empty unless the scan is ordered}
    public String checkpoint() {
        return "";
    }

    /// {@return the end of the range that was searched; null unless the scan reads a key}
    public @Nullable PartitionPosition searchedPosition() {
        return null;
    }

    @Override
    public void close() {}

    /// {@return all lanes so far, whether they wait, are being read or have ended} The list grows.
    /// Any thread may read it.
    public final List<ScanLane> lanes() {
        return lanes;
    }

    /// {@return whether a subscription has named its partitions, and all of them have ended}
    public final boolean isDone() {
        return !scope.followsChildren() && endedLanes == lanes.size();
    }

    /// {@return whether all events from before the scan have been passed}
    public final boolean isCaughtUp() {
        return lanes.stream().allMatch(ScanLane::isCaughtUp);
    }

    /// {@return whether the scan has moved since [#reportPosition]}
    public final boolean hasUnreportedProgress() {
        return begun.stream().anyMatch(ScanLane::hasUnreportedProgress);
    }

    /// {@return whether events of the stream were omitted since the last one that was delivered}
    public final boolean isAfterGap() {
        return begun.stream().anyMatch(lane -> lane.stream() != null && lane.cursor().isAfterGap());
    }

    /// {@return the place of a forward scan in each partition} A child that waits is left out,
    /// because it would imply the ends of its parents.
    public final List<PartitionPosition> reportPosition() {
        return begun.stream()
                .sorted(Comparator.comparing(lane -> lane.partition().id()))
                .map(ScanLane::reportPosition)
                .toList();
    }

    final boolean isAtLimit() {
        return eventsLeft <= 0;
    }

    final ReadIndex.UpTo endOf(Partition partition) {
        ReadIndex.UpTo end = scope.ends().get(partition);
        return end != null ? end : ReadIndex.UpTo.of(ConfirmedLog.readableState(partition));
    }

    /// Hands an event to the sink, unless the reader's rights or the filter exclude it.
    ///
    /// @param passed the number of events since the last call
    /// @return whether the step may go on
    final boolean deliver(
            PartitionCursor cursor, Transaction transaction, Events event, long passed) {
        boolean goesOn = true;
        if (!scope.access().canSee(event)
                || isUnrequested(event)
                || isOfUnnamedProcess(transaction, event)) {
            cursor.onGap();
        } else if (scope.filter().matches(event)) {
            eventsLeft--;
            goesOn = sink.accept(cursor.toStored(transaction, event));
        }
        sink.onPassed(passed);
        return goesOn && eventsLeft > 0;
    }

    /// {@return whether an event is a notice or a snapshot that the reader has not asked for}
    private boolean isUnrequested(Events event) {
        String stream = event.stream();
        return SystemNames.isReserved(stream)
                && (scope.filter().hides(event)
                        || (!scope.isOfStream() && SnapshotStreams.contains(stream)));
    }

    /// The node itself needs all events. It also reads for groups, which apply the rule themselves.
    private boolean isOfUnnamedProcess(Transaction transaction, Events event) {
        if (scope.isOfKey() || scope.access().equals(CallAccess.NODE)) {
            return false;
        }
        String process = ProcessEvents.processOf(transaction, event);
        return process != null && !scope.filter().asksFor(process);
    }

    final void onEnded(ScanLane lane, PartitionEnd end) {
        endedLanes++;
        sink.onEnded(lane.partition().id(), end);
    }
}

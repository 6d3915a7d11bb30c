package io.ridgeline.runtime.group.feed;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.call.ReadFailures;
import io.ridgeline.runtime.call.ThreadLocalOutput;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.merge.PartitionMerge;
import io.ridgeline.runtime.read.scan.EventScan;
import io.ridgeline.runtime.read.scan.PendingScan;
import io.ridgeline.runtime.read.scan.ScanLane;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.read.scan.ScanSink;
import io.ridgeline.runtime.read.scan.TrimmedEvents;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.runtime.wire.RecordedEventWriter;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the events of a group with an ordered merge of all partitions. After a failure, the next
/// read continues where it was. For one thread at a time.
public final class GroupFeed implements EventFeed {
    private final ReadService reads;
    private final GroupSelection selection;
    private final SortedMap<PartitionId, Long> origin;
    private final long firstVersion;
    private final Runnable wake;
    private final List<ScanLane> begun = new ArrayList<>();
    private EventFilter indexFilter;
    private @Nullable TrimmedEvents trimmed;
    private Consumer<Partition> onPartition = _ -> {};
    private @Nullable EventScan scan;
    private @Nullable Sink sink;
    private long reached;
    private long eventMicros;

    /// @param streams if not empty, other streams may be left out
    /// @param wake called once a time for which it waits may be closed
    public GroupFeed(
            ReadService reads,
            GroupSelection selection,
            GroupOrigin origin,
            List<StreamKey> streams,
            Runnable wake) {
        this.reads = reads;
        this.selection = selection;
        this.indexFilter = selection.indexFilter(streams);
        this.origin = origin.byPartition();
        this.firstVersion = origin.firstVersion();
        this.wake = wake;
        reached = origin.after();
    }

    /// Adds a placeholder for each trimmed event of the group (G19). Call it before the first read.
    public void reportTrimmed() {
        indexFilter = indexFilter.withTrimmed();
        trimmed = selection.trimmedEvents();
    }

    /// Tells a listener of each partition that a merge begins to read.
    public void onPartition(Consumer<Partition> listener) {
        onPartition = listener;
    }

    /// {@return the payload for a trimmed event}
    public static byte[] trimmedPlaceholder(StreamKey stream, long version, long ordinal) {
        return ConsumeResponse.Batch.newBuilder()
                .addEvents(
                        RecordedEvent.newBuilder()
                                .setStream(stream.stream())
                                .setPartitionKey(
                                        stream.partitionKey().equals(stream.stream())
                                                ? ""
                                                : stream.partitionKey())
                                .setVersion(version)
                                .setType(ReservedNames.TRIMMED_TYPE)
                                .setOrdinal(ordinal))
                .build()
                .toByteArray();
    }

    /// {@inheritDoc} Each payload is a field `events` of a batch. May block on the disk, or on
    /// other nodes.
    ///
    /// @throws RefusedException if a partition cannot be read here at the moment
    @Override
    public LogMerge.Pause read(Sink receiver, long goal) {
        sink = receiver;
        try {
            EventScan open = scan == null ? open() : scan;
            scan = open;
            PartitionMerge merge = Objects.requireNonNull(open.merge());
            merge.awaitClosing(goal);
            LogMerge.Pause pause = open.step(reads.settings().pageBytes());
            reached = Math.max(reached, merge.reached());
            return pause;
        } catch (RefusedException | StorageException e) {
            close();
            throw new RefusedException(ReadFailures.report(e));
        }
    }

    private EventScan open() {
        OrderStart after =
                reached < 0
                        ? OrderStart.getDefaultInstance()
                        : OrderStart.newBuilder().setOrdinal(reached).build();
        ScanRequest request =
                ScanRequest.endless(
                        new ScanRequest.Source.Merged(List.of(), after, true),
                        new ScanRequest.Start.At(0),
                        () -> indexFilter);
        // A scan from an ordinal asks no coordinator.
        return Objects.requireNonNull(
                new PendingScan(request, reads.contextOfNode(wake)).tryBegin(new Receiver()));
    }

    @Override
    public long reached() {
        return reached;
    }

    /// {@return the commit time of the last event, or else its creation time, in microseconds since
    /// 1970}
    long eventMicros() {
        return eventMicros;
    }

    /// {@return the number of events in the logs that it has not passed, whether they match or not}
    long eventsLeft() {
        return begun.stream()
                .mapToLong(each ->
                        Math.max(
                                0,
                                each.partition().published().lastVisibleSequence() - each.passed()))
                .sum();
    }

    /// {@return the partitions for which it waits}
    List<PartitionId> awaitedPartitions() {
        return scan == null ? List.of() : Objects.requireNonNull(scan.merge()).awaitedPartitions();
    }

    /// Frees the memory of the merge. A further read begins a new one.
    @Override
    public void close() {
        if (scan != null) {
            scan.close();
        }
        scan = null;
        begun.clear();
    }

    private final class Receiver implements ScanSink {
        @Override
        public void onBegun(ScanLane lane) {
            Partition partition = lane.partition();
            long leftOutUpTo = origin.getOrDefault(partition.id(), -1L);
            if (leftOutUpTo > reached) {
                PartitionView state = partition.published();
                lane.skipTo(
                        ConfirmedLog.of(partition, state)
                                .lastUpTo(leftOutUpTo, state.lastVisibleSequence()));
            }
            begun.add(lane);
            onPartition.accept(partition);
        }

        @Override
        public boolean accept(StoredEvent event) {
            long ordinal = event.ordinal();
            boolean isTrimmed = isSelectedAndTrimmed(event);
            if (ordinal <= origin.getOrDefault(event.partition(), -1L)
                    || event.content().version() < firstVersion
                    || !(isTrimmed || selection.matches(event.transaction(), event.content()))) {
                return true;
            }
            reached = ordinal;
            eventMicros =
                    Ordinals.isTimed(ordinal)
                            ? Ordinals.toMicros(ordinal)
                            : event.content().createdMicros();
            return Objects.requireNonNull(sink)
                    .accept(
                            subjectOf(event.stream()),
                            event.content().version(),
                            ordinal,
                            () ->
                                    isTrimmed
                                            ? trimmedPlaceholder(
                                                    event.stream(),
                                                    event.content().version(),
                                                    ordinal)
                                            : encode(event));
        }

        private boolean isSelectedAndTrimmed(StoredEvent event) {
            return trimmed != null
                    && (trimmed.contains(event, begun)
                            || GroupSelection.isImportedGap(event.content()))
                    && selection.hasSource(event.transaction(), event.content());
        }

        /// A notice follows the events of its subject to the same member.
        private static StreamKey subjectOf(StreamKey stream) {
            return NoticeStreams.contains(stream.stream())
                    ? new StreamKey(stream.partitionKey(), NoticeStreams.subjectOf(stream.stream()))
                    : stream;
        }

        /// The member gets only some of the events, so it is told of no gaps.
        private static byte[] encode(StoredEvent event) {
            ProtoOutput out = ThreadLocalOutput.take();
            RecordedEventWriter.write(
                    out,
                    ConsumeResponse.Batch.EVENTS_FIELD_NUMBER,
                    new StoredEvent(
                            event.partition(),
                            event.history(),
                            event.transaction(),
                            event.content(),
                            false));
            return out.toByteArray();
        }
    }
}

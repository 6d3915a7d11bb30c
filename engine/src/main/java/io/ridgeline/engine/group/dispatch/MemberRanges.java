package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The ranges of a member with their events: from the assignment, through reading, failing and
/// parking, to the release.
final class MemberRanges {
    /// The queue takes this much even while the node is short of memory.
    private static final int QUEUE_BYTES_MIN = 64 << 10;

    private static final int QUEUE_BYTES_MAX = 4 << 20;

    private final Dispatcher.Host host;
    private final boolean storesPosition;
    private final @Nullable OwnedRange[] ranges;
    private final DeliveryQueue queue;
    private final Backlogs backlogs;
    private final RangeReaders readers;
    private GroupSettings settings;
    private ByteBuffer origin = ByteBuffer.allocate(0);
    private boolean usesOrigin;
    private long queueBytesMax = QUEUE_BYTES_MIN;
    private long generation;
    private long replayUntil = -1;
    private long lastBatch;
    private long handled;
    private long failures;
    private long changes;
    private boolean isDraining;

    MemberRanges(Dispatcher.Host host, GroupSettings settings, Dispatcher.Options options) {
        this.host = host;
        this.settings = settings;
        storesPosition = options.storesPosition();
        ranges = new OwnedRange[settings.ranges()];
        queue = new DeliveryQueue(settings.isShared(), options.batches());
        // A member's own position also overrides the start of the group.
        Dispatcher.Feeds feeds =
                (after, streams) ->
                        host.open(
                                after,
                                streams,
                                origin,
                                usesOrigin && owned().noneMatch(range -> range.isResumed));
        // A long backlog leaves most of the queue to the other streams.
        backlogs = new Backlogs(queue, feeds, () -> queue.catchUpBytes() < queueBytesMax / 4);
        readers = new RangeReaders(settings, ranges, queue, backlogs, feeds, this::hasRoom);
    }

    private boolean hasRoom() {
        return queue.bytes() - queue.catchUpBytes() < queueBytesMax;
    }

    private Stream<OwnedRange> owned() {
        return Arrays.stream(ranges).filter(Objects::nonNull);
    }

    DeliveryQueue queue() {
        return queue;
    }

    /// {@return a number that rises when there may be progress to report}
    long changes() {
        return changes + handled + readers.events() + backlogs.changes();
    }

    /// {@return a number that rises when the parked streams change}
    long parkedChanges() {
        return backlogs.changes();
    }

    Report.Activity activity(long nowNanos) {
        return new Report.Activity(
                handled, failures, queue.eventsInFlight(), queue.busyNanos(nowNanos));
    }

    Dispatcher.Share share() {
        return new Dispatcher.Share(
                generation,
                (double) owned().filter(range -> !range.isRevoked).count() / ranges.length,
                owned().anyMatch(range -> range.awaitsPosition));
    }

    /// @param seenRevision that of the assignment before
    void assign(Assignment assignment, long seenRevision) {
        settings = assignment.settings();
        origin = assignment.origin();
        usesOrigin = assignment.usesOrigin();
        replayUntil = Math.max(replayUntil, assignment.replayUntil());
        dropAllBut(assignment.ranges());
        List<OwnedRange> added = new ArrayList<>();
        for (Assignment.Range assigned : assignment.ranges()) {
            OwnedRange range = ranges[assigned.index()];
            if (range == null) {
                range = new OwnedRange(assigned);
                range.awaitsPosition = storesPosition;
                ranges[range.index] = range;
                generation = Math.max(generation, range.generation);
                added.add(range);
            }
            if (assigned.isRevoked()) {
                revoke(range);
            }
        }
        for (ParkedStream stream : assignment.parked()) {
            OwnedRange range = Objects.requireNonNull(ranges[settings.rangeOf(stream.stream())]);
            // Otherwise the state here is at least as new.
            if (added.contains(range) || stream.revision() > seenRevision) {
                backlogs.put(range, stream);
            }
        }
        readers.closeUnused();
        added.removeIf(range -> range.isRevoked || range.awaitsPosition);
        if (!added.isEmpty()) {
            readers.add(added);
        }
    }

    private void dropAllBut(List<Assignment.Range> kept) {
        long[] generations = new long[ranges.length];
        kept.forEach(range -> generations[range.index()] = range.generation());
        for (OwnedRange range :
                owned().filter(each -> each.generation != generations[each.index]).toList()) {
            revoke(range);
            range.isDropped = true;
            ranges[range.index] = null;
            backlogs.removeAll(range);
        }
        queue.drop(event -> event.range.isDropped);
    }

    private void revoke(OwnedRange range) {
        range.moveTo(null);
        range.isRevoked = true;
        range.awaitsPosition = false;
        isDraining = true;
    }

    /// Begins to read the range of an exclusive group. Ignores the answer to an earlier assignment.
    void resume(long ofGeneration, OptionalLong after) {
        OwnedRange range = ranges[0];
        if (range == null || !range.awaitsPosition || range.generation != ofGeneration) {
            return;
        }
        range.awaitsPosition = false;
        if (after.isPresent()) {
            // The checkpoint has passed parked events, but they are no replays.
            long passed =
                    backlogs.states().stream()
                            .mapToLong(ParkedStream::after)
                            .reduce(range.floor, Math::min);
            replayUntil = Math.max(replayUntil, after.getAsLong() < passed ? passed : -1);
            range.resume(after.getAsLong());
            if (settings.parkedMax() == 1) {
                // Such a group never passes a failed event, so the position describes all streams.
                backlogs.removeAll(range);
            }
            changes++;
        }
        readers.add(List.of(range));
    }

    /// Fills the queue.
    ///
    /// @return whether events may be left that can be read without waiting
    boolean read() {
        queueBytesMax =
                Math.clamp(queue.bytes() + host.freeBytes(), QUEUE_BYTES_MIN, QUEUE_BYTES_MAX);
        if (storesPosition && share().needsPosition()) {
            return false;
        }
        LogMerge.Pause catchUp = backlogs.read();
        // The ranges stand still for streams that are about to join them, and for the cluster
        // order.
        if (backlogs.isBehind() && (catchUp != LogMerge.Pause.YIELDED || !settings.isShared())) {
            return catchUp == LogMerge.Pause.YIELDED;
        }
        return readers.read() || backlogs.isBehind();
    }

    /// {@return whether [#read] would add events that are left}
    boolean wantsEvents() {
        boolean takesCatchUp = backlogs.isBehind() && queue.catchUpBytes() < queueBytesMax / 4;
        return takesCatchUp
                || (readers.hasMore()
                        && hasRoom()
                        && (settings.isShared() || !backlogs.isBehind()));
    }

    /// Sends as many batches as the member takes.
    void send(int batchEvents, long nowNanos) {
        // The leader will revoke the ranges, but no event may pass until then (G6, G7).
        while (backlogs.parkedCount() < settings.parkedMax()) {
            List<PendingEvent> events =
                    queue.send(lastBatch + 1, generation, batchEvents, nowNanos);
            if (events.isEmpty()) {
                return;
            }
            List<byte[]> payloads = new ArrayList<>(events.size());
            events.forEach(event -> payloads.add(event.payload));
            host.deliver(
                    new Batch(
                            ++lastBatch,
                            generation,
                            events.getFirst().failures + 1,
                            replayUntil,
                            payloads));
        }
    }

    /// Ends a batch.
    ///
    /// @param error null unless the event after the handled ones has failed
    void onAnswer(
            long id,
            List<PendingEvent> events,
            int count,
            @Nullable String error,
            boolean parks,
            long nowNanos) {
        queue.onAnswered(id);
        for (PendingEvent event : events.subList(0, count)) {
            queue.forget(event);
            if (!event.range.isDropped) {
                backlogs.onHandled(event);
                if (settings.isShared()) {
                    event.range.onHandled(event.ordinal);
                }
            }
        }
        handled += count;
        if (count < events.size()) {
            queue.putBack(events.subList(count, events.size()));
            if (error != null && !events.get(count).range.isDropped) {
                onFailed(events.get(count), error, parks, nowNanos);
            }
            if (events.stream().anyMatch(event -> event.range.isDropped)) {
                queue.drop(event -> event.range.isDropped);
            }
        }
    }

    private void onFailed(PendingEvent event, String error, boolean parks, long nowNanos) {
        failures++;
        if (++event.failures < settings.attempts() && !parks) {
            queue.delay(event.stream, nowNanos + settings.backoffNanos(event.failures));
            return;
        }
        queue.drop(other -> other.stream.equals(event.stream));
        backlogs.put(
                event.range,
                new ParkedStream(
                        event.stream,
                        ParkedStream.State.PARKED,
                        event.version,
                        event.ordinal,
                        event.failures,
                        error,
                        host.micros(),
                        0));
    }

    /// Releases the revoked ranges that have no events in flight (G5).
    void releaseDrained() {
        if (!isDraining) {
            return;
        }
        BitSet busy = new BitSet();
        queue.forEachInFlight(event -> busy.set(event.range.index));
        isDraining = false;
        for (OwnedRange range :
                owned().filter(each -> each.isRevoked && !each.isReleased).toList()) {
            range.isReleased = !busy.get(range.index);
            isDraining |= !range.isReleased;
            changes += range.isReleased ? 1 : 0;
        }
    }

    /// Gives up the batches in flight, and releases all ranges.
    void releaseAll() {
        owned().forEach(this::revoke);
        readers.closeUnused();
        backlogs.close();
        queue.abandon();
        releaseDrained();
    }

    /// {@return the progress of all ranges} No checkpoint passes an event in the queue (G2).
    List<Report.Progress> progress() {
        owned().forEach(range -> range.checkpoint = range.position());
        Set<StreamKey> catchingUp = new HashSet<>();
        queue.forEach(event -> {
            if (event.isCatchUp) {
                catchingUp.add(event.stream);
            } else {
                event.range.checkpoint = Math.min(event.range.checkpoint, event.ordinal - 1);
            }
        });
        backlogs.forgetCaughtUp(catchingUp);
        return owned().map(OwnedRange::report).toList();
    }

    List<ParkedStream> parked() {
        return backlogs.states();
    }
}

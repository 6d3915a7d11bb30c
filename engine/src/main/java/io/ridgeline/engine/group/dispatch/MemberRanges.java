package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.Attempts;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.ReplayMarks;
import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The ranges of a member with their events: from the assignment, through reading, failing and
/// parking, to the release.
final class MemberRanges implements DeliveryQueue.Owner {
    /// The queue takes this much even while the node is short of memory.
    private static final int QUEUE_BYTES_MIN = 64 << 10;

    private static final int QUEUE_BYTES_MAX = 4 << 20;

    /// A stream that waits this long for its next attempt is set aside. Shorter waits are cheaper
    /// in the queue.
    private static final long LONG_PAUSE_NANOS = 10_000_000_000L;

    private final Dispatcher.Host host;
    private final boolean storesPosition;
    private final @Nullable StoredPositions storedRanges;
    private final @Nullable OwnedRange[] ranges;
    private final DeliveryQueue queue;
    private final OverloadDetector overload;
    private final Parking parking;
    private final RangeReaders readers;
    private GroupSettings settings;
    private ByteBuffer origin = ByteBuffer.allocate(0);
    private boolean usesOrigin;
    private long queueBytesMax = QUEUE_BYTES_MIN;
    private long generation;
    private long replayUntil = -1;
    private ReplayMarks replays = ReplayMarks.NONE;
    private long removalsBeforeRead;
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
        queue = new DeliveryQueue(this, settings, options.batches());
        // A member's own position also overrides the start of the group.
        Dispatcher.Feeds feeds =
                (after, streams) ->
                        host.open(
                                after,
                                streams,
                                origin,
                                usesOrigin && owned().noneMatch(range -> range.isResumed));
        // A long backlog leaves most of the queue to the other streams.
        BooleanSupplier hasRoomForRetries = () -> queue.catchUpBytes() < queueBytesMax / 4;
        parking =
                settings.isByEvent()
                        ? new EventParking(queue, feeds, hasRoomForRetries)
                        : new Backlogs(queue, feeds, hasRoomForRetries);
        readers =
                new RangeReaders(() -> this.settings, ranges, queue, parking, feeds, this::hasRoom);
        overload = new OverloadDetector(queue, readers::hasMore);
        storedRanges =
                options.positions() == Dispatcher.Positions.RANGES
                        ? new StoredPositions(
                                ranges.length,
                                queue,
                                parking,
                                parked -> settings.rangeOf(parked.stream()))
                        : null;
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
        return changes + handled + readers.events() + parking.changes();
    }

    /// {@return a number that rises when the parked streams change}
    long parkedChanges() {
        return parking.changes();
    }

    /// Notes that the leader has taken the parked streams up to a value of [#parkedChanges].
    void onParkedConfirmed(long upTo) {
        parking.onConfirmed(upTo);
    }

    Report.Activity activity(long nowNanos) {
        return new Report.Activity(
                handled,
                failures,
                queue.eventsInFlight(),
                queue.busyNanos(nowNanos),
                settings.balancesLoad() ? overload.load(nowNanos) : Report.Load.NONE);
    }

    Dispatcher.Share share() {
        return new Dispatcher.Share(
                generation,
                (double) owned().filter(range -> !range.isRevoked).count() / ranges.length,
                owned().filter(range -> range.awaitsPosition)
                        .map(range ->
                                new RangePosition(
                                        range.index, range.generation, range.floor, false, false))
                        .toList());
    }

    /// {@return the positions that the member may store; none unless it stores those of ranges}
    List<RangePosition> advancePositions(long nowNanos) {
        return storedRanges == null
                ? List.of()
                : storedRanges.advance(
                        owned().filter(range -> range.isResumed).toList(),
                        host.present(),
                        nowNanos);
    }

    /// {@return whether a range has yet to read up to its goal}
    boolean lacksGoal() {
        return owned().anyMatch(OwnedRange::lacksGoal);
    }

    /// @param seenRevision that of the assignment before
    void assign(Assignment assignment, long seenRevision) {
        if (settings.spreadsStreams() != assignment.settings().spreadsStreams()) {
            // The leader has voided all ranges, whose events now belong to other ones.
            owned().forEach(this::drop);
        }
        settings = assignment.settings();
        origin = assignment.origin();
        usesOrigin = assignment.usesOrigin();
        replayUntil = Math.max(replayUntil, assignment.replayUntil());
        replays = assignment.replays();
        dropAllBut(assignment.ranges());
        List<OwnedRange> added = new ArrayList<>();
        for (Assignment.Range assigned : assignment.ranges()) {
            OwnedRange range = ranges[assigned.index()];
            if (range == null) {
                range =
                        new OwnedRange(
                                assigned,
                                assignment
                                        .attempts()
                                        .getOrDefault(assigned.index(), Attempts.NONE));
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
            OwnedRange range =
                    Objects.requireNonNull(
                            ranges[settings.rangeOf(stream.stream(), stream.version())]);
            boolean isNew = added.contains(range) || stream.revision() > seenRevision;
            if (isNew && range.isResumed) {
                parking.onCommand(range, stream);
            } else {
                parking.onAssigned(range, stream, isNew);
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
            drop(range);
            ranges[range.index] = null;
        }
        queue.drop(event -> event.range.isDropped);
    }

    private void drop(OwnedRange range) {
        revoke(range);
        range.isDropped = true;
        parking.removeAll(range);
    }

    private void revoke(OwnedRange range) {
        if (!range.isRevoked) {
            overload.onRevoked();
        }
        range.moveTo(null);
        range.isRevoked = true;
        range.awaitsPosition = false;
        isDraining = true;
    }

    /// Begins to read ranges at the member's own positions. Ignores answers to earlier assignments.
    void resume(List<Dispatcher.Resume> answers, long nowNanos) {
        List<OwnedRange> resumed = new ArrayList<>();
        for (Dispatcher.Resume answer : answers) {
            OwnedRange range = ranges[answer.range()];
            if (range != null && range.awaitsPosition && range.generation == answer.generation()) {
                range.awaitsPosition = false;
                answer.after().ifPresent(after -> resume(range, after, nowNanos));
                resumed.add(range);
            }
        }
        if (!resumed.isEmpty()) {
            readers.add(resumed);
        }
    }

    private void resume(OwnedRange range, long after, long nowNanos) {
        if (settings.isShared()) {
            parking.onResumed(range, after);
        } else {
            // The checkpoint has passed parked events, but they are no replays.
            long passed =
                    parking.states().stream()
                            .mapToLong(ParkedStream::after)
                            .reduce(range.floor, Math::min);
            replayUntil = Math.max(replayUntil, after < passed ? passed : -1);
            // Such a group never passes a failed event, so the position describes all streams.
            parking.removeAll(range);
        }
        range.resume(after);
        if (storedRanges != null) {
            StoredPositions.setGoal(range, host.present(), nowNanos);
        }
        changes++;
    }

    /// Fills the queue.
    ///
    /// @return whether events may be left that can be read without waiting
    boolean read() {
        removalsBeforeRead = host.removals();
        queueBytesMax =
                Math.clamp(queue.bytes() + host.freeBytes(), QUEUE_BYTES_MIN, QUEUE_BYTES_MAX);
        if (storesPosition && owned().anyMatch(range -> range.awaitsPosition)) {
            return false;
        }
        LogMerge.Pause catchUp = parking.read();
        // The ranges stand still for streams that are about to join them, and for the cluster
        // order.
        if (parking.isBehind() && (catchUp != LogMerge.Pause.YIELDED || !settings.isShared())) {
            return catchUp == LogMerge.Pause.YIELDED;
        }
        return readers.read() || parking.isBehind();
    }

    /// {@return whether [#read] would add events that are left}
    boolean wantsEvents() {
        boolean takesCatchUp = parking.isBehind() && queue.catchUpBytes() < queueBytesMax / 4;
        return takesCatchUp
                || (readers.hasMore() && hasRoom() && (settings.isShared() || !parking.isBehind()));
    }

    /// Sends as many batches as the member takes.
    void send(int batchEvents, long nowNanos) {
        // The leader will revoke the ranges, but no event may pass until then (G6, G7).
        while (!parking.isFull(settings.parkedMax())) {
            List<PendingEvent> events =
                    queue.send(lastBatch + 1, generation, batchEvents, nowNanos);
            if (events.isEmpty()) {
                break;
            }
            List<byte[]> payloads = new ArrayList<>(events.size());
            events.forEach(event -> payloads.add(event.payload));
            PendingEvent first = events.getFirst();
            host.deliver(
                    new Batch(
                            ++lastBatch,
                            generation,
                            first.range.attempts.failuresOf(first.ordinal) + 1,
                            replayUntil(first),
                            payloads,
                            storedRanges == null ? List.of() : storedRanges.placesOf(events)));
        }
        if (settings.balancesLoad()) {
            overload.onSent(nowNanos);
        }
    }

    @Override
    public long replayUntil(PendingEvent event) {
        return Math.max(replayUntil, replays.of(event.range.index, event.stream, event.ordinal));
    }

    @Override
    public long removals() {
        return host.removals();
    }

    @Override
    public boolean isRemoved(PendingEvent event) {
        long removals = host.removals();
        if (!event.isPlaceholder
                && event.removals < host.lastRemovalIn(event.stream)
                && host.isRemoved(event.stream, event.version, event.ordinal)) {
            return true;
        }
        event.removals = removals;
        return false;
    }

    @Override
    public long removalsBeforeRead() {
        return removalsBeforeRead;
    }

    /// No event leaves the queue after its removal (G14).
    @Override
    public boolean passesIfRemoved(PendingEvent event) {
        long removals = host.removals();
        boolean mayBeRemoved =
                event.removals < host.lastRemovalIn(event.stream)
                        || event.range.attempts.failuresOf(event.ordinal) > 0;
        if (mayBeRemoved && host.isRemoved(event.stream, event.version, event.ordinal)) {
            byte[] placeholder =
                    host.trimmedPlaceholder(event.stream, event.version, event.ordinal);
            if (placeholder == null) {
                pass(event);
                changes++;
                return true;
            }
            event.payload = placeholder;
            event.isPlaceholder = true;
        }
        event.removals = removals;
        return false;
    }

    private void pass(PendingEvent event) {
        queue.forget(event);
        if (!event.range.isDropped) {
            event.range.attempts.forget(event.ordinal);
            parking.onHandled(event);
            // The next owner's database may lack the event, so that one must get it again (G18).
            if (settings.isShared() && !storesPosition) {
                event.range.onHandled(event.ordinal);
            }
        }
    }

    /// Ends a batch.
    ///
    /// @param failure null unless the event after the handled ones has failed
    void onAnswer(
            long id,
            List<PendingEvent> events,
            int count,
            @Nullable HandlerFailure failure,
            long nowNanos) {
        queue.onAnswered(id);
        overload.onAnswer(failure != null);
        events.subList(0, count).forEach(this::pass);
        handled += count;
        if (count < events.size()) {
            queue.putBack(events.subList(count, events.size()));
            if (failure != null && !events.get(count).range.isDropped) {
                onFailed(events.get(count), failure, nowNanos);
            }
            if (events.stream().anyMatch(event -> event.range.isDropped)) {
                queue.drop(event -> event.range.isDropped);
            }
        }
    }

    private void onFailed(PendingEvent event, HandlerFailure failure, long nowNanos) {
        failures++;
        changes++;
        int count = event.range.attempts.onFailed(event.stream, event.ordinal);
        if (failure.allowsRetry(count >= settings.attempts())) {
            long pause =
                    failure.pauseNanos() > 0 ? failure.pauseNanos() : settings.backoffNanos(count);
            // Neither the queue nor the checkpoint of its range waits for the stream (G6).
            if (settings.isShared() && (pause >= LONG_PAUSE_NANOS || !hasRoom())) {
                parking.setAside(event, stateAt(event, ParkedStream.State.RETRYING, count, ""));
            }
            queue.delay(event, nowNanos, pause);
            return;
        }
        // The error of an erased event may quote it, and must not be stored (G14).
        if (!event.isPlaceholder && host.isRemoved(event.stream, event.version, event.ordinal)) {
            queue.delay(event, nowNanos, settings.backoffNanos(count));
            return;
        }
        event.range.attempts.forget(event.ordinal);
        parking.park(event, stateAt(event, ParkedStream.State.PARKED, count, failure.error()));
    }

    private ParkedStream stateAt(
            PendingEvent event, ParkedStream.State state, int attempts, String error) {
        return new ParkedStream(
                event.stream,
                state,
                event.version,
                event.ordinal,
                attempts,
                error,
                host.micros(),
                0);
    }

    /// Lets the streams catch up whose pause is over.
    ///
    /// @return whether there are any
    boolean wake() {
        return parking.wake();
    }

    /// Releases the revoked ranges that have no events in flight (G5).
    void releaseDrained() {
        if (!isDraining) {
            return;
        }
        BitSet busy = queue.rangesInFlight();
        isDraining = false;
        for (OwnedRange range :
                owned().filter(each -> each.isRevoked && !each.isReleased).toList()) {
            range.isReleased = !busy.get(range.index);
            isDraining |= !range.isReleased;
            changes += range.isReleased ? 1 : 0;
        }
    }

    /// Notes that the member has died with its batches (G12).
    void onLost(long nowNanos) {
        PendingEvent isolated = queue.isolated();
        Map<OwnedRange, LongSummaryStatistics> lost = new LinkedHashMap<>();
        queue.forEachInFlight(event ->
                lost.computeIfAbsent(event.range, _ -> new LongSummaryStatistics())
                        .accept(event.ordinal));
        lost.forEach(
                (range, ordinals) -> range.attempts.onLost(ordinals.getMin(), ordinals.getMax()));
        queue.abandon();
        if (isolated != null && !isolated.range.isDropped) {
            onFailed(
                    isolated,
                    new HandlerFailure(
                            "the member has died or timed out while it handled this event",
                            HandlerFailure.Parks.AFTER_LAST_ATTEMPT,
                            0),
                    nowNanos);
        }
    }

    /// Gives up the batches in flight, and releases all ranges.
    void releaseAll() {
        owned().forEach(this::revoke);
        readers.closeUnused();
        parking.close();
        queue.abandon();
        releaseDrained();
    }

    /// {@return the progress of all ranges} No checkpoint passes an event in the queue (G2).
    List<Report.Progress> progress() {
        owned().forEach(range -> {
            range.checkpoint = range.position();
            range.clearUpTo = range.checkpoint;
        });
        Set<StreamKey> catchingUp = new HashSet<>();
        queue.forEach(event -> {
            if (event.isCatchUp) {
                catchingUp.add(event.stream);
            } else {
                event.range.checkpoint = Math.min(event.range.checkpoint, event.ordinal - 1);
                if (settings.isByEvent() || !event.range.attempts.isFailing(event.stream)) {
                    event.range.clearUpTo = Math.min(event.range.clearUpTo, event.ordinal - 1);
                }
            }
        });
        parking.forgetCaughtUp(catchingUp);
        return owned().map(OwnedRange::report).toList();
    }

    /// {@return the attempts by range, as of the last [#progress]}
    Map<Integer, Attempts> attempts() {
        Map<Integer, Attempts> all = new TreeMap<>();
        long caughtUpTo = parking.caughtUpTo();
        owned().forEach(range -> {
            range.attempts.forgetUpTo(Math.min(range.checkpoint, caughtUpTo));
            Attempts attempts = range.attempts.report(range.clearUpTo);
            if (!attempts.equals(Attempts.NONE)) {
                all.put(range.index, attempts);
            }
        });
        return all;
    }

    List<ParkedStream> parked() {
        return parking.states();
    }
}

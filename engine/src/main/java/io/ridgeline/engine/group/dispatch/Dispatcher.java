package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.GroupTimings;
import io.ridgeline.engine.group.Report;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Delivers the events of one member, and reports its progress to the leader. Deterministic, and
/// not thread-safe.
///
/// Its driver passes inputs, and then calls [#step] for as long as that asks for it, and again
/// after [#nanosUntilStep].
public final class Dispatcher {
    /// The time between two reports with news, unless a caller waits for the group.
    private static final long NEWS_NANOS = 10_000_000;

    /// The time for which a caller counts as waiting. It asks again before that ends.
    private static final long AWAITED_NANOS = 1_500_000_000;

    /// The time after which a report counts as lost.
    private static final long RESEND_NANOS = 250_000_000;

    /// The time without a lease after which the member should try another node.
    private static final long PATIENCE_NANOS = 2 * GroupTimings.LEASE_NANOS;

    /// The time between two lists of positions for a member that stores them.
    private static final long POSITIONS_NANOS = 100_000_000;

    /// The node that the member is connected to.
    public interface Host {
        /// {@return the events of the group after an ordinal}
        ///
        /// @param streams if not empty, the feed may leave out all others
        /// @param origin as the leader has stored it
        /// @param usesOrigin false if a member's own position has replaced it
        EventFeed open(long after, List<StreamKey> streams, ByteBuffer origin, boolean usesOrigin);

        /// Sends a message to the leader, which may be lost.
        void send(Report report);

        /// Sends a batch to the member.
        void deliver(Batch batch);

        /// Tells the member its share.
        void onAssigned(Share share);

        /// Tells a member with [Positions#RANGES] the positions that it may store.
        void onPositions(List<RangePosition> positions);

        /// Ends the member's call. Not called after [Dispatcher#leave].
        void onEnded(Ending reason);

        /// {@return the memory that the queues of all members may still take; negative if they have
        /// too much}
        long freeBytes();

        /// {@return the wall clock, in microseconds since 1970}
        long micros();

        /// {@return the hybrid clock, as an ordinal}
        long present();

        /// {@return a number that rises whenever an event may have been trimmed, skipped or erased}
        /// It is cheap.
        long removals();

        /// {@return the value of [#removals] after the last one that may concern a stream} It is
        /// cheap.
        long lastRemovalIn(StreamKey stream);

        /// {@return whether an event that a feed has passed on is trimmed, skipped or erased}
        boolean isRemoved(StreamKey stream, long version, long ordinal);

        /// {@return the payload to deliver for a removed event; null unless it is trimmed, and the
        /// member has asked to be told (G19)}
        byte @Nullable [] trimmedPlaceholder(StreamKey stream, long version, long ordinal);
    }

    /// Opens feeds with the current origin.
    interface Feeds {
        EventFeed open(long after, List<StreamKey> streams);
    }

    /// The wishes of a member.
    ///
    /// @param batches the number of batches in flight
    /// @param batchEvents the size of the first batches
    public record Options(int batches, int batchEvents, Positions positions) {
        /// {@return whether each assignment waits for [#onResume]}
        public boolean storesPosition() {
            return positions != Positions.NONE;
        }
    }

    /// The positions that a member stores itself.
    public enum Positions {
        /// It begins at the checkpoints of the group.
        NONE,
        /// The last event of an exclusive group.
        ORDINAL,
        /// One for each range, and one for each stream that has overtaken its range (G18).
        RANGES
    }

    /// A member's position in a range.
    ///
    /// @param range its index, which the group must have
    /// @param after empty for the checkpoint of the group
    public record Resume(int range, long generation, OptionalLong after) {}

    /// The part of a group that a member has.
    ///
    /// @param fraction of the ranges, from 0 to 1
    /// @param awaited the ranges that wait for [#onResume]
    public record Share(long generation, double fraction, List<RangePosition> awaited) {
        /// {@return whether any range waits for its position}
        public boolean needsPosition() {
            return !awaited.isEmpty();
        }
    }

    /// The reason why a member is removed.
    public enum Ending {
        /// The member has sent nothing for too long.
        SILENT,
        /// The leader does not know the member, or its group.
        REMOVED,
        /// The group has too many members.
        GROUP_FULL,
        /// The leader has not answered for a long time.
        NO_LEADER,
        /// The member has answered a batch that it does not have in this generation (G3).
        STALE_ANSWER,
        /// The member has answered more events than its batch had.
        INVALID_ANSWER
    }

    private final Host host;
    private final Report.Session session;
    private final MemberRanges ranges;
    private final boolean storesPosition;
    private final boolean isByEvent;
    private int batchEvents;
    private @Nullable Share share;
    private long term;
    private long revision;
    private long leaseEndNanos;
    private long heardAtNanos;
    private boolean mayHaveEvents = true;
    private boolean isLeaving;
    private boolean isDone;

    // The last report, and the first ones with the latest changes.
    private long sequence;
    private long reportedAtNanos;
    private long reportedChanges;
    private long reportedParkedChanges;
    private long progressSequence;
    private long parkedSequence;
    private long confirmed;
    private boolean isAnswered;
    private boolean isUrgent = true;
    private long awaitedUntilNanos;

    /// The time at which events arrived in the empty queue; empty once the member has answered.
    private OptionalLong busySinceNanos = OptionalLong.empty();

    // The last positions that the member was told.
    private final boolean storesRanges;
    private List<RangePosition> positions = List.of();
    private long positionsAtNanos;
    private long positionsChanges;

    /// @param settings those of the group; only its mode counts
    public Dispatcher(
            Host host,
            Report.Session session,
            GroupSettings settings,
            Options options,
            long nowNanos) {
        this.host = host;
        this.session = session;
        ranges = new MemberRanges(host, settings, options);
        batchEvents = options.batchEvents();
        storesPosition = options.storesPosition();
        storesRanges = options.positions() == Positions.RANGES;
        positionsAtNanos = nowNanos - POSITIONS_NANOS;
        isByEvent = settings.isByEvent();
        leaseEndNanos = nowNanos;
        awaitedUntilNanos = nowNanos;
        heardAtNanos = nowNanos;
    }

    /// The member is alive. Call it for each of its messages.
    public void onHeartbeat(long nowNanos) {
        heardAtNanos = nowNanos;
    }

    /// A feed may have further events.
    public void onEvents() {
        mayHaveEvents = true;
    }

    /// A caller waits for the group, so progress is reported without delay for a while.
    public void onAwaited(long nowNanos) {
        awaitedUntilNanos = nowNanos + AWAITED_NANOS;
    }

    /// Takes the answer to a batch.
    ///
    /// @param handled the number of events that were handled, from the first one on
    /// @param failure null unless the next event has failed
    /// @param nextBatchEvents 0 to keep the size of batches
    public void onAnswer(
            long batch,
            long generation,
            int handled,
            @Nullable HandlerFailure failure,
            int nextBatchEvents,
            long nowNanos) {
        DeliveryQueue.InFlight sent = ranges.queue().inFlight(batch);
        if (sent == null || sent.generation() != generation) {
            end(Ending.STALE_ANSWER);
        } else if (handled < 0 || handled > sent.events().size() - (failure == null ? 0 : 1)) {
            end(Ending.INVALID_ANSWER);
        } else {
            busySinceNanos = OptionalLong.empty();
            batchEvents = nextBatchEvents > 0 ? nextBatchEvents : batchEvents;
            ranges.onAnswer(batch, sent.events(), handled, failure, nowNanos);
            // Parking a stream can end a catch-up that the ranges have waited for.
            mayHaveEvents |= failure != null;
            if (isByEvent && !isLeaving) {
                // The order of deliveries must not depend on how many answers a step takes (G15).
                sendBatches(nowNanos);
            }
        }
    }

    /// Takes the positions of a member that stores its own.
    public void onResume(List<Resume> answers, long nowNanos) {
        ranges.resume(answers, nowNanos);
        share = ranges.share();
        mayHaveEvents = true;
    }

    public void onDirective(Directive directive) {
        switch (directive) {
            case Directive.NewTerm next -> onTerm(next.term());
            case Directive.Lease lease -> onLease(lease);
            case Directive.Removed removed -> {
                // If an earlier leader says so, the present one may still count on this member.
                isDone = isLeaving;
                end(removed.isGroupFull() ? Ending.GROUP_FULL : Ending.REMOVED);
            }
        }
    }

    private void onTerm(long next) {
        if (next != term) {
            term = next;
            confirmed = 0;
            progressSequence = sequence + 1;
            parkedSequence = sequence + 1;
            isUrgent = true;
        }
    }

    private void onLease(Directive.Lease lease) {
        Assignment assignment = lease.assignment();
        if (lease.term() != term || isLeaving) {
            return;
        }
        if (assignment != null && storesPosition && !assignment.settings().allowsPositions()) {
            // One position cannot describe a stream that was passed. The member is refused when it
            // joins again.
            end(Ending.REMOVED);
            return;
        }
        if (assignment != null && lease.revision() > revision) {
            ranges.assign(assignment, revision);
            revision = lease.revision();
            mayHaveEvents = true;
            if (!ranges.share().equals(share)) {
                share = ranges.share();
                host.onAssigned(share);
            }
        }
        if (lease.revision() == revision) {
            long end = lease.sentAtNanos() + GroupTimings.LEASE_NANOS;
            leaseEndNanos = end - leaseEndNanos > 0 ? end : leaseEndNanos;
            confirmed = Math.max(confirmed, lease.confirmed());
            if (confirmed >= parkedSequence) {
                ranges.onParkedConfirmed(reportedParkedChanges);
            }
            isAnswered |= lease.sentAtNanos() == reportedAtNanos;
        }
    }

    private void end(Ending reason) {
        if (!isLeaving) {
            leave();
            host.onEnded(reason);
        }
    }

    /// Notes that the member has ended without leaving, perhaps because of an event that it had.
    /// Call [#leave] next.
    public void onMemberLost(long nowNanos) {
        if (!isLeaving) {
            ranges.onLost(nowNanos);
        }
    }

    /// Gives up all ranges, because the member's call has ended. Steps go on until [#isDone].
    public void leave() {
        if (!isLeaving) {
            isLeaving = true;
            isUrgent = true;
            ranges.releaseAll();
        }
    }

    /// {@return whether the member has left, and nothing remains to tell the leader}
    public boolean isDone() {
        return isDone;
    }

    /// {@return the memory of the events that were read for the member}
    public long queuedBytes() {
        return ranges.queue().bytes();
    }

    /// Reads events, and sends batches and reports.
    ///
    /// @return whether another step should follow at once
    public boolean step(long nowNanos) {
        if (nowNanos - heardAtNanos >= GroupTimings.MEMBER_TIMEOUT_NANOS) {
            onMemberLost(nowNanos);
            end(Ending.SILENT);
        }
        boolean hasGivenUp = nowNanos - leaseEndNanos >= PATIENCE_NANOS;
        if (hasGivenUp) {
            end(Ending.NO_LEADER);
        }
        boolean hasRead = false;
        if (!isLeaving) {
            // A busy member should not wait for the read. It gets new events in the next step.
            sendBatches(nowNanos);
            mayHaveEvents |= ranges.wake();
            if (mayHaveEvents) {
                long before = queuedBytes();
                mayHaveEvents = ranges.read();
                hasRead = queuedBytes() > before;
                if (hasRead && before == 0) {
                    busySinceNanos = OptionalLong.of(nowNanos);
                    sendBatches(nowNanos);
                    hasRead = false;
                }
            }
            ranges.releaseDrained();
            if (nanosUntilPositions(nowNanos) <= 0) {
                hasRead |= sendPositions(nowNanos);
            }
        }
        if (!isDone && nanosUntilReport(nowNanos) <= 0) {
            report(nowNanos);
        }
        isDone |= hasGivenUp;
        return !isLeaving && (hasRead || (mayHaveEvents && ranges.wantsEvents()));
    }

    private void sendBatches(long nowNanos) {
        // Without a lease, other members may have these streams (G1).
        if (leaseEndNanos - nowNanos > 0) {
            ranges.send(batchEvents, nowNanos);
        }
    }

    private long nanosUntilPositions(long nowNanos) {
        if (!storesRanges || ranges.changes() == positionsChanges) {
            return Long.MAX_VALUE;
        }
        // A read model serves no query until it has heard that it has caught up.
        boolean endsCatchUp =
                !mayHaveEvents
                        && queuedBytes() == 0
                        && !positions.stream().allMatch(RangePosition::isCaughtUp);
        return endsCatchUp ? 0 : positionsAtNanos + POSITIONS_NANOS - nowNanos;
    }

    /// @return whether a range has a goal to read up to
    private boolean sendPositions(long nowNanos) {
        positionsAtNanos = nowNanos;
        positionsChanges = ranges.changes();
        List<RangePosition> next = ranges.advancePositions(nowNanos);
        if (!next.equals(positions)) {
            positions = next;
            host.onPositions(next);
        }
        boolean lacksGoal = ranges.lacksGoal();
        mayHaveEvents |= lacksGoal;
        return lacksGoal;
    }

    /// {@return the time until the next step without an input}
    public long nanosUntilStep(long nowNanos) {
        long nanos = nanosUntilReport(nowNanos);
        if (!isLeaving) {
            long retry = ranges.queue().nanosUntilRetry(nowNanos);
            nanos = Math.min(nanos, heardAtNanos + GroupTimings.MEMBER_TIMEOUT_NANOS - nowNanos);
            nanos = retry > 0 ? Math.min(nanos, retry) : nanos;
            nanos = Math.min(nanos, nanosUntilPositions(nowNanos));
        }
        return Math.max(0, nanos);
    }

    private long nanosUntilReport(long nowNanos) {
        if (isUrgent) {
            return 0;
        }
        if (!isAnswered || ranges.changes() == reportedChanges) {
            long pause = isAnswered ? GroupTimings.REPORT_NANOS : RESEND_NANOS;
            return reportedAtNanos + pause - nowNanos;
        }
        // A report just before the member's answer would delay the one that tells of it.
        long untilAnswer = busySinceNanos.orElse(nowNanos - NEWS_NANOS) + NEWS_NANOS - nowNanos;
        boolean isAwaited = awaitedUntilNanos - nowNanos > 0;
        return Math.max(untilAnswer, isAwaited ? 0 : reportedAtNanos + NEWS_NANOS - nowNanos);
    }

    private void report(long nowNanos) {
        sequence++;
        progressSequence = ranges.changes() == reportedChanges ? progressSequence : sequence;
        List<Report.Progress> progress =
                progressSequence > confirmed || isLeaving ? ranges.progress() : List.of();
        parkedSequence =
                ranges.parkedChanges() == reportedParkedChanges ? parkedSequence : sequence;
        reportedChanges = ranges.changes();
        reportedParkedChanges = ranges.parkedChanges();
        reportedAtNanos = nowNanos;
        isAnswered = false;
        isUrgent = false;
        host.send(
                new Report(
                        session,
                        term,
                        sequence,
                        nowNanos,
                        revision,
                        isLeaving,
                        ranges.activity(nowNanos),
                        progress,
                        parkedSequence > confirmed ? ranges.parked() : null,
                        progress.isEmpty() ? Map.of() : ranges.attempts()));
    }
}

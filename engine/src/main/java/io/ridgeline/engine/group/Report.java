package io.ridgeline.engine.group;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The state of a member, which its dispatcher sends to the leader. Each report replaces the
/// earlier ones, so any of them may be lost.
///
/// @param term the last term that the dispatcher has heard of. Other leaders only tell theirs
/// @param sequence rises with each report, from 1
/// @param sentAtNanos on the dispatcher's clock
/// @param revision that of the last assignment; 0 before the first one
/// @param isLeaving whether the member's call has ended
/// @param ranges all ranges of the member; empty if the leader has confirmed their state
/// @param parked all parked streams of these ranges; null if the leader has confirmed them. In a
///   group by event, only the outcomes that it has not confirmed
/// @param attempts by range, for those of `ranges` that have any
public record Report(
        Session session,
        long term,
        long sequence,
        long sentAtNanos,
        long revision,
        boolean isLeaving,
        Activity activity,
        List<Progress> ranges,
        @Nullable List<ParkedStream> parked,
        Map<Integer, Attempts> attempts) {
    /// {@return the same report with other parked streams}
    public Report withParked(List<ParkedStream> others) {
        return new Report(
                session,
                term,
                sequence,
                sentAtNanos,
                revision,
                isLeaving,
                activity,
                ranges,
                others,
                attempts);
    }

    /// {@return the same report with a profile in its activity}
    public Report withProfile(ByteBuffer profile) {
        return with(activity.load, profile);
    }

    Report with(Load load, ByteBuffer profile) {
        return new Report(
                session,
                term,
                sequence,
                sentAtNanos,
                revision,
                isLeaving,
                new Activity(
                        activity.handled,
                        activity.failures,
                        activity.eventsInFlight,
                        activity.busyNanos,
                        load,
                        profile),
                ranges,
                parked,
                attempts);
    }

    /// One call of a member.
    ///
    /// @param groupId tells groups of the same name apart
    /// @param id random, and not 0
    /// @param previous a session that the member has given up; 0 for none
    /// @param member the name for operators
    public record Session(String group, long groupId, long id, long previous, String member) {}

    /// The work of a member.
    ///
    /// @param busyNanos the age of its oldest unanswered batch
    /// @param profile further facts, which the engine passes on without reading them
    public record Activity(
            long handled,
            long failures,
            int eventsInFlight,
            long busyNanos,
            Load load,
            ByteBuffer profile) {
        public static final Activity NONE = new Activity(0, 0, 0, 0, Load.NONE);

        /// An activity without a profile.
        public Activity(
                long handled, long failures, int eventsInFlight, long busyNanos, Load load) {
            this(handled, failures, eventsInFlight, busyNanos, load, ByteBuffer.allocate(0));
        }
    }

    /// The facts by which the leader balances a work queue (G17).
    ///
    /// @param isIdle whether the member could take more events than it has
    /// @param surplus ranges that idle members should take over
    public record Load(boolean isIdle, List<Integer> surplus) {
        public static final Load NONE = new Load(false, List.of());
    }

    /// The progress in a range.
    ///
    /// @param generation that in which the range was assigned
    /// @param after all events up to this ordinal are handled, or belong to parked streams
    /// @param isResumed whether the member has given its own position, which can be below the
    ///   checkpoint
    /// @param isReleased whether the member has no batch of the range, and will get none
    /// @param handled for a released range: later events that are handled too
    public record Progress(
            int range,
            long generation,
            long after,
            boolean isResumed,
            boolean isReleased,
            List<Long> handled) {}
}

package io.ridgeline.engine.group.leader;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.Attempts;
import io.ridgeline.engine.group.GroupAccess;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.ReplayMarks;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The leader's state of one group, and the commands that change it. A change must not be shown to
/// anybody before [GroupLeader#flush].
public final class Group {
    /// The listener for changes, and the source of revisions.
    interface Context {
        /// {@return a time in microseconds that never falls, even when the leader changes}
        long micros();

        /// {@return the value of [GroupLeader.Host#firstRange]}
        int firstRange(GroupSettings settings);

        /// The members or their assignments have changed, which must be stored at once.
        void onRevised(Group group);

        /// Other state has changed that must be stored at once.
        void onUrgentProgress(Group group);

        /// The progress has changed.
        ///
        /// @param isWorthStoring whether the next checkpoint should include it
        void onProgress(Group group, boolean isWorthStoring);
    }

    /// Older skips are forgotten. A member whose position is below them gets these events again.
    private static final int SKIPPED_MAX = 256;

    private final Context context;
    private final String name;
    private final long id;
    private final ParkedStreams parked = new ParkedStreams();
    private final ParkedEvents parkedEvents = new ParkedEvents();
    private final RangeAssignor assignor = new RangeAssignor();
    final List<HashRange> ranges;

    /// By session, the oldest first.
    final SequencedMap<Long, MemberState> members = new LinkedHashMap<>();

    /// The last events that were skipped in an exclusive group, or in one whose members store
    /// positions. Such a member resumes before them until it has handled a later one (G7).
    List<Long> skipped = List.of();

    GroupSettings settings;
    ByteBuffer origin = ByteBuffer.allocate(0);

    /// False once a member has given its own position.
    boolean usesOrigin = true;

    String pauseReason = "";
    String gap = "";
    GroupAccess access = GroupAccess.OPEN;
    long revision;
    long replayUntil = -1;
    ReplayMarks replays = ReplayMarks.NONE;
    long handledEvents;
    long failures;

    int rewinds;

    /// The retries of events that have ended in this revision. A new leader does not know them.
    private int endedRetries = MemberShare.RETRIES_MAX;

    /// The last search that has left out failing streams, and the ordinal up to which it has found
    /// nothing.
    private @Nullable Checkpoints searchedAround;

    private long clearAround;

    /// The checkpoints at one moment.
    ///
    /// @param usesOrigin false if a member's own position has replaced the origin
    /// @param after the checkpoint of each range
    /// @param ignored streams whose events all count as covered
    /// @param passed in a group by event, later ordinals that are handled or parked
    public record Checkpoints(
            GroupSettings settings,
            ByteBuffer origin,
            boolean usesOrigin,
            List<Long> after,
            Set<StreamKey> ignored,
            Set<Long> passed,
            int rewinds) {
        /// {@return whether an event is at or below the checkpoint of its range}
        public boolean cover(StreamKey stream, long version, long ordinal) {
            return ordinal <= after.get(settings.rangeOf(stream, version))
                    || ignored.contains(stream)
                    || passed.contains(ordinal);
        }

        /// {@return the lowest checkpoint}
        public long lowest() {
            return Collections.min(after);
        }
    }

    Group(Context context, String name, long id, GroupSettings settings) {
        this.context = context;
        this.name = name;
        this.id = id;
        this.settings = settings;
        ranges = Stream.generate(HashRange::new).limit(settings.ranges()).toList();
        ranges.forEach(range -> range.after = -1);
    }

    public String name() {
        return name;
    }

    /// {@return the time of its creation in microseconds, which no earlier group of this name had}
    public long id() {
        return id;
    }

    public GroupSettings settings() {
        return settings;
    }

    public ParkedStreams parked() {
        return parked;
    }

    public ParkedEvents parkedEvents() {
        return parkedEvents;
    }

    /// {@return the number of streams, or of events, that wait for an operator}
    public int parkedCount() {
        return parked.parkedCount() + parkedEvents.parkedCount();
    }

    /// {@return the number of streams, or of events, that an operator has had retried}
    public int retryingCount() {
        return parked.all().size() - parked.parkedCount() + parkedEvents.retryingCount();
    }

    /// {@return the members, the oldest first}
    public Collection<MemberState> members() {
        return Collections.unmodifiableCollection(members.values());
    }

    /// {@return the reason for a pause; empty if there is none}
    public String pauseReason() {
        return pauseReason;
    }

    /// {@return the first loss of events that no operator has accepted; empty if there is none}
    public String gap() {
        return gap;
    }

    /// Stores a loss of events (X10).
    ///
    /// @param description empty to accept all losses so far
    public void setGap(String description) {
        gap = description;
        revise();
    }

    public GroupAccess access() {
        return access;
    }

    public void setAccess(GroupAccess changed) {
        access = changed;
        revise();
    }

    /// {@return whether it has as many parked streams as it may (G7)}
    public boolean isStopped() {
        return parkedCount() >= settings.parkedMax();
    }

    /// {@return the number of events that were handled in this term}
    public long handledEvents() {
        return handledEvents;
    }

    /// {@return the number of failed attempts in this term}
    public long failures() {
        return failures;
    }

    /// {@return the ordinal up to which all events are handled, or belong to parked streams}
    public long checkpoint() {
        long lowest = Long.MAX_VALUE;
        for (HashRange range : ranges) {
            lowest = Math.min(lowest, range.after);
        }
        return lowest;
    }

    /// {@return the number of times that checkpoints went back in this term}
    public int rewinds() {
        return rewinds;
    }

    public Checkpoints checkpoints() {
        return new Checkpoints(
                settings,
                origin,
                usesOrigin,
                ranges.stream().map(range -> range.after).toList(),
                Set.of(),
                passedEvents(),
                rewinds);
    }

    private Set<Long> passedEvents() {
        if (!settings.isByEvent()) {
            return Set.of();
        }
        Set<Long> passed = new HashSet<>(parkedEvents.all().tailMap(checkpoint(), false).keySet());
        ranges.forEach(range -> passed.addAll(range.handled));
        return passed;
    }

    /// {@return the checkpoints without the streams that wait for another attempt}
    public Checkpoints checkpointsAroundFailures() {
        if (settings.isByEvent()) {
            return checkpoints();
        }
        return new Checkpoints(
                settings,
                origin,
                usesOrigin,
                ranges.stream().map(HashRange::clearUpTo).toList(),
                ranges.stream()
                        .flatMap(range -> range.attempts.failures().stream())
                        .map(Attempts.Failure::stream)
                        .collect(Collectors.toSet()),
                Set.of(),
                rewinds);
    }

    /// {@return the attempts of those of some ranges that have any}
    Map<Integer, Attempts> attempts(Predicate<HashRange> wanted) {
        Map<Integer, Attempts> found = new TreeMap<>();
        for (int index = 0; index < ranges.size(); index++) {
            HashRange range = ranges.get(index);
            if (!range.attempts.equals(Attempts.NONE) && wanted.test(range)) {
                found.put(index, range.attempts);
            }
        }
        return found;
    }

    /// {@return the ranges that a member has not released}
    public List<Assignment.Range> rangesOf(MemberState member) {
        return new MemberShare(this, member).ranges();
    }

    Assignment assignmentOf(MemberState member) {
        return new MemberShare(this, member).assignment();
    }

    void onRetryEnded() {
        endedRetries++;
    }

    /// {@return whether members may soon run out of events to retry, although more are left}
    boolean needsFurtherRetries() {
        return endedRetries >= MemberShare.RETRIES_MAX / 2 && parkedEvents.retryingCount() > 0;
    }

    HashRange rangeOf(ParkedStream stream) {
        return ranges.get(settings.rangeOf(stream.stream(), stream.version()));
    }

    /// {@return whether all events up to an ordinal are handled, except in streams that wait for an
    /// operator (G9)}
    public boolean hasHandled(long ordinal) {
        return checkpoint() >= ordinal
                && !parkedEvents.isRetryingUpTo(ordinal)
                && parked.all().values().stream()
                        .allMatch(each -> each.isParked() || each.after() >= ordinal);
    }

    /// {@return whether all events up to a write are handled, except in other streams that have
    /// failed (G9)}
    ///
    /// @param written the streams of the write; empty for all
    public boolean hasHandled(long ordinal, List<StreamKey> written) {
        if (written.isEmpty() || settings.mode() != GroupSettings.Mode.SHARED) {
            return hasHandled(ordinal);
        }
        boolean isClear =
                searchedAround != null
                        && searchedAround.rewinds() == rewinds
                        && clearAround >= ordinal
                        && Collections.disjoint(searchedAround.ignored(), written);
        return (isClear || checkpoint() >= ordinal)
                && written.stream()
                        .map(parked.all()::get)
                        .allMatch(each -> each == null || each.after() >= ordinal);
    }

    /// Passes a stretch of the log without events to handle (G8).
    ///
    /// @param searched these cover every event of the group up to the ordinal
    /// @param isWorthStoring false to store it only with other progress (G10)
    public void onNoEventsUpTo(long ordinal, Checkpoints searched, boolean isWorthStoring) {
        if (!searched.ignored().isEmpty()) {
            searchedAround = searched;
            clearAround = ordinal;
            context.onProgress(this, false);
            return;
        }
        if (searched.rewinds() == rewinds && ordinal > checkpoint()) {
            ranges.forEach(range -> range.after = Math.max(range.after, ordinal));
            context.onProgress(this, isWorthStoring);
        }
    }

    /// Moves the checkpoints forward for a reader that is not a member (G20).
    ///
    /// @param ordinal the reader has handled all events up to this one
    /// @return false if the group is paused, or has members or parked streams, and so has not moved
    public boolean advance(long ordinal) {
        if (!members.isEmpty() || !pauseReason.isEmpty() || parkedCount() + retryingCount() > 0) {
            return false;
        }
        if (ordinal > checkpoint()) {
            ranges.forEach(range -> range.after = Math.max(range.after, ordinal));
            onProgress();
        }
        return true;
    }

    /// Changes the treatment of failures, or the form of the selection.
    ///
    /// @param changed with the same events, and the same mode unless both are by event
    public void setSettings(GroupSettings changed) {
        if (changed.spreadsStreams() != settings.spreadsStreams()) {
            // Events move to other ranges, for which only the lowest checkpoint and mark hold.
            replays = Replays.lowered(replays);
            rewind(checkpoint());
        }
        settings = changed;
        assignor.forgetShifts();
        revise();
    }

    /// Revokes all ranges until [#resume].
    ///
    /// @param reason not empty
    public void pause(String reason) {
        pauseReason = reason;
        revise();
    }

    /// Pauses the group before its leader has begun. The stored members may not be the present
    /// ones, so they must join again.
    void pauseAfterLoss() {
        pauseReason =
                "its stored state may be incomplete after damage; check its position and its parked streams";
        revision = nextRevision();
        members.clear();
        ranges.forEach(HashRange::free);
    }

    public void resume() {
        pauseReason = "";
        revise();
    }

    /// Moves all checkpoints, and forgets the parked streams.
    ///
    /// @param newOrigin further events to leave out, which only the runtime understands
    public void reset(long after, ByteBuffer newOrigin) {
        origin = newOrigin;
        usesOrigin = true;
        replayUntil = Math.max(replayUntil, passed());
        replays = Replays.passedBy(this);
        skipped = List.of();
        List.copyOf(parked.all().keySet()).forEach(parked::remove);
        parkedEvents.clear();
        rewind(after);
        revise();
    }

    private void rewind(long after) {
        rewinds++;
        for (HashRange range : ranges) {

            range.after = after;
            range.handled = List.of();
            range.attempts = Attempts.NONE;
            if (range.hold != HashRange.Hold.FREE) {
                range.hold = HashRange.Hold.VOID;
            }
        }
    }

    /// {@return the ordinal up to which no event is left} An event that was never handled must not
    /// count as replayed.
    long passed() {
        return Stream.concat(
                        parked.all().values().stream(), parkedEvents.unhandledAfter(-1).limit(1))
                .mapToLong(ParkedStream::after)
                .reduce(checkpoint(), Math::min);
    }

    /// Lets parked streams, or events, go on.
    ///
    /// @param skips whether their failed events are left out
    public void unpark(List<ParkedStream> streams, boolean skips) {
        long next = nextRevision();
        ParkedStream.State state =
                skips ? ParkedStream.State.SKIPPING : ParkedStream.State.RETRYING;
        for (ParkedStream each : streams) {
            if (settings.isByEvent()) {
                parkedEvents.put(each.continued(state, next));
            } else {
                parked.put(each.continued(state, next));
            }
        }
        if (skips && (!settings.isShared() || !usesOrigin)) {
            skipped =
                    Stream.concat(skipped.stream(), streams.stream().map(ParkedStream::ordinal))
                            .skip(Math.max(0, skipped.size() + streams.size() - SKIPPED_MAX))
                            .toList();
        }
        revise(next);
    }

    /// Removes a member, whose ranges are free at once.
    void remove(long session) {
        if (members.remove(session) != null) {
            ranges.stream().filter(range -> range.owner == session).forEach(HashRange::free);
            revise();
        }
    }

    /// Spreads ranges of an overloaded member over the idle ones (G17).
    ///
    /// @param surplus the indexes of ranges that it holds in the present revision
    void relieve(MemberState overloaded, List<Integer> surplus) {
        if (surplus.isEmpty()) {
            return;
        }
        List<MemberState> idle = members.values().stream().filter(each -> each.isIdle).toList();
        List<HashRange> offered =
                surplus.stream()
                        .filter(index -> index < ranges.size())
                        .map(ranges::get)
                        .filter(range ->
                                range.owner == overloaded.session
                                        && range.hold == HashRange.Hold.HELD)
                        .toList();
        if (idle.isEmpty() || offered.isEmpty()) {
            return;
        }
        for (int i = 0; i < offered.size(); i++) {
            MemberState helper = idle.get(i % idle.size());
            helper.isIdle = false;
            assignor.shift(offered.get(i), helper.session);
        }
        revise();
    }

    /// Begins a revision, and reassigns ranges if necessary.
    void revise() {
        revise(nextRevision());
    }

    private void revise(long next) {
        revision = next;
        endedRetries = 0;
        replays = Replays.areOver(this) ? ReplayMarks.NONE : replays;
        boolean runs = pauseReason.isEmpty() && !isStopped();
        int workingMax = settings.mode() == GroupSettings.Mode.BY_EVENT_SINGLE ? 1 : members.size();
        assignor.assign(
                settings.balancesLoad()
                        ? RangeAssignor.inTurns(ranges, context.firstRange(settings))
                        : ranges,
                members.keySet().stream().limit(runs ? workingMax : 0).toList(),
                revision);
        context.onRevised(this);
    }

    /// Revisions follow the time, so that they also rise after a restore or a deletion (G3).
    private long nextRevision() {
        return Math.max(revision + 1, context.micros());
    }

    void storeAtOnce() {
        context.onUrgentProgress(this);
    }

    void onProgress() {
        context.onProgress(this, true);
    }
}

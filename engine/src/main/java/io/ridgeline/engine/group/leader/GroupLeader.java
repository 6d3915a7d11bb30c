package io.ridgeline.engine.group.leader;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.GroupTimings;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.Report;
import io.ridgeline.spi.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Leads all groups for one *term*. Deterministic, and not thread-safe.
///
/// Its driver works in turns: it passes reports and commands, carries out each [#nextWrite] without
/// passing anything in between, and calls [#flush]. If a write fails in any way, the driver
/// discards the leader, and may load a new one.
public final class GroupLeader {
    /// The number of groups in a cluster.
    public static final int GROUPS_MAX = 2_000;

    /// The number of members of a group.
    public static final int MEMBERS_MAX = 64;

    /// The number of parked streams of all groups together, with those that are catching up.
    public static final int PARKED_MAX = 10_000;

    /// The number of parked events of a group by event.
    public static final int PARKED_EVENTS_MAX = 100_000;

    /// The heap for the parked streams and events of all groups together, if the node has enough.
    public static final int PARKED_BYTES_MAX = 72 << 20;

    /// The node that runs the leader.
    public interface Host {
        /// {@return the time of the node's hybrid clock, in microseconds since 1970}
        long micros();

        /// Raises the hybrid clock to an ordinal.
        void raiseClock(long ordinal);

        /// Sends a message, which may be lost.
        void send(NodeId to, Directive directive);

        /// Something has changed in a group. It must not be shown before the next
        /// [GroupLeader#flush].
        void onChanged(Group group);

        /// {@return the value of [GroupLeader#parkedBytes] from which no further event is parked}
        default long parkedBytesMax() {
            return PARKED_BYTES_MAX;
        }

        /// {@return the range of version 0 if a group has only one stream, otherwise 0} In a work
        /// queue, the oldest member gets it.
        default int firstRange(GroupSettings settings) {
            return 0;
        }
    }

    /// A request to the stream of the groups. It succeeds only if the stream has `version` events.
    ///
    /// @param event the event to append; null only to check the version with a linearizable read
    public record Write(long version, @Nullable ByteBuffer event) {}

    private record Refused(NodeId node, Directive directive) {}

    private final long term;
    private final Host host;
    private final NavigableMap<String, Group> groups = new TreeMap<>();
    private final GroupLog log = new GroupLog(groups);
    private final Group.Context context = new Changes();

    // The messages of the next flush.
    private final Map<MemberState, Group> unanswered = new LinkedHashMap<>();
    private final List<Refused> refusals = new ArrayList<>();

    private boolean hasBegun;
    private boolean hasLostRecords;
    private boolean wantsConfirmation;
    private boolean hasWrittenInTurn;
    private long writeBeganNanos;
    private long confirmedAtNanos;
    private long checkpointAtNanos;
    private long earlierLeasesEndNanos;

    /// Loads the groups. The first turn must pass nothing: it only fences earlier leaders.
    ///
    /// @param term random, and not 0
    /// @param events the data of the stream's events, from the [first needed
    ///   one][GroupLog#firstNeeded] on
    /// @param nextVersion the version after them
    public GroupLeader(long term, Host host, List<ByteBuffer> events, long nextVersion) {
        this.term = term;
        this.host = host;
        log.load(events, nextVersion, context);
    }

    /// Pauses all groups, because a reset, a pause or a parked stream may be missing from the
    /// loaded state (G11). Call it before the first turn, which then stores a snapshot.
    public void onRecordsLost() {
        hasLostRecords = true;
        log.beginSnapshot();
        for (Group group : groups.values()) {
            group.pauseAfterLoss();
            log.onRevised(group.name());
        }
    }

    /// {@return whether writes remain until the damaged state is replaced}
    public boolean isOverwriting() {
        return hasLostRecords && log.hasRevisions();
    }

    /// {@return the groups by name}
    public NavigableMap<String, Group> groups() {
        return Collections.unmodifiableNavigableMap(groups);
    }

    /// Creates a group with an unused name.
    ///
    /// @param after its checkpoint
    /// @param origin further events to leave out, which only the runtime understands
    public Group create(String name, GroupSettings settings, long after, ByteBuffer origin) {
        Group group = new Group(context, name, host.micros(), settings);
        groups.put(name, group);
        group.reset(after, origin);
        return group;
    }

    public void delete(Group group) {
        groups.remove(group.name());
        log.onRevised(group.name());
        for (MemberState member : group.members()) {
            if (member.node != null) {
                refusals.add(
                        new Refused(member.node, new Directive.Removed(member.session, false)));
            }
        }
        group.members.clear();
        host.onChanged(group);
    }

    /// Makes this turn check that no other leader has changed anything.
    public void requireConfirmation() {
        wantsConfirmation = true;
    }

    public void onReport(NodeId from, Report report, long nowNanos) {
        long session = report.session().id();
        if (report.term() != term) {
            // It may be older than the stored state, or omit streams that only an earlier leader
            // knew.
            refusals.add(new Refused(from, new Directive.NewTerm(session, term)));
            return;
        }
        Group group = groups.get(report.session().group());
        if (group == null || group.id() != report.session().groupId()) {
            refusals.add(new Refused(from, new Directive.Removed(session, false)));
            return;
        }
        boolean joins =
                report.revision() == 0
                        && !report.isLeaving()
                        && !group.members.containsKey(session);
        if (joins) {
            join(group, report.session());
        }
        MemberState member = group.members.get(session);
        if (member != null && report.sequence() > member.sequence) {
            take(group, member, report, nowNanos);
            member.node = from;
            unanswered.put(member, group);
        }
        if (!group.members.containsKey(session)) {
            refusals.add(new Refused(from, new Directive.Removed(session, joins)));
        }
    }

    private static void join(Group group, Report.Session session) {
        if (group.members.size() < MEMBERS_MAX || group.members.containsKey(session.previous())) {
            group.members.put(session.id(), new MemberState(session.id(), session.member()));
            if (group.members.containsKey(session.previous())) {
                group.remove(session.previous());
            } else {
                group.revise();
            }
        }
    }

    private void take(Group group, MemberState member, Report report, long nowNanos) {
        if (member.sequence > 0) {
            group.handledEvents += report.activity().handled() - member.activity.handled();
            group.failures += report.activity().failures() - member.activity.failures();
        }
        // The reports in between may have told a later leader of parked events, which this one
        // would take for handled (G16).
        wantsConfirmation |=
                group.settings().isByEvent() && report.sequence() > member.sequence + 1;
        member.sequence = report.sequence();
        member.sentAtNanos = report.sentAtNanos();
        member.revision = report.revision();
        member.activity = report.activity();
        member.isIdle = report.activity().load().isIdle();
        member.expiresAtNanos = nowNanos + GroupTimings.SESSION_NANOS;
        long room = report.parked() == null ? 0 : roomToPark(group);
        if (new ProgressUpdate(group, report, room, host.parkedBytesMax()).apply()) {
            member.confirmed = report.sequence();
        }
        if (report.isLeaving()) {
            group.remove(member.session);
        } else if (report.revision() == group.revision) {
            group.relieve(member, report.activity().load().surplus());
        }
    }

    /// {@return the streams, or the bytes of events, that all groups together may still park}
    private long roomToPark(Group group) {
        return group.settings().isByEvent()
                ? host.parkedBytesMax() - parkedBytes()
                : PARKED_MAX
                        - groups.values().stream()
                                .mapToInt(each -> each.parked().all().size())
                                .sum();
    }

    /// {@return an estimate of the heap for the parked streams and events of all groups}
    public long parkedBytes() {
        return groups.values().stream()
                .mapToLong(each -> each.parked().heapBytes() + each.parkedEvents().heapBytes())
                .sum();
    }

    /// Removes the members whose dispatchers are silent. Call it a few times a second.
    public void onTimer(long nowNanos) {
        if (nowNanos - earlierLeasesEndNanos < 0) {
            return;
        }
        for (Group group : groups.values()) {
            for (MemberState member : List.copyOf(group.members.values())) {
                if (member.sequence == 0 || nowNanos - member.expiresAtNanos >= 0) {
                    group.remove(member.session);
                }
            }
        }
    }

    /// {@return the next write of this turn; null if there is none}
    public @Nullable Write nextWrite(long nowNanos) {
        writeBeganNanos = nowNanos;
        // An earlier leader may still be writing. Without groups it has no members, and the first
        // change will do.
        boolean fences = !hasBegun && !groups.isEmpty();
        boolean isCheckpointDue =
                log.hasProgress() && nowNanos - checkpointAtNanos >= GroupTimings.CHECKPOINT_NANOS;
        if (fences || log.hasRevisions() || isCheckpointDue) {
            return new Write(log.nextVersion(), nextEvent(nowNanos));
        }
        boolean isOld = nowNanos - confirmedAtNanos > GroupTimings.LEADERSHIP_NANOS / 2;
        boolean confirms =
                !hasBegun
                        || wantsConfirmation
                        || (isOld && !(unanswered.isEmpty() && refusals.isEmpty()));
        return confirms && !hasWrittenInTurn ? new Write(log.nextVersion(), null) : null;
    }

    private ByteBuffer nextEvent(long nowNanos) {
        ByteBuffer event = log.next();
        if (!log.hasProgress()) {
            checkpointAtNanos = nowNanos;
        }
        return event;
    }

    /// The last write has succeeded.
    public void onWritten(long nowNanos) {
        confirmedAtNanos = writeBeganNanos;
        hasWrittenInTurn = true;
        if (!hasBegun) {
            hasBegun = true;
            checkpointAtNanos = nowNanos;
            // The fenced leader may still grant leases for a while (G1).
            earlierLeasesEndNanos =
                    nowNanos + GroupTimings.LEADERSHIP_NANOS + GroupTimings.SESSION_NANOS;
        }
    }

    /// Ends a turn, and sends its messages.
    public void flush(long nowNanos) {
        if (nowNanos - confirmedAtNanos <= GroupTimings.LEADERSHIP_NANOS) {
            refusals.forEach(each -> host.send(each.node(), each.directive()));
            unanswered.forEach(this::renew);
        }
        refusals.clear();
        hasLostRecords = false;
        unanswered.clear();
        wantsConfirmation = false;
        hasWrittenInTurn = false;
    }

    private void renew(MemberState member, Group group) {
        if (member.node != null && member.equals(group.members.get(member.session))) {
            Assignment assignment =
                    member.revision == group.revision ? null : group.assignmentOf(member);
            host.send(
                    member.node,
                    new Directive.Lease(
                            member.session,
                            term,
                            member.sentAtNanos,
                            member.confirmed,
                            group.revision,
                            assignment));
        }
    }

    private final class Changes implements Group.Context {
        @Override
        public int firstRange(GroupSettings settings) {
            return host.firstRange(settings);
        }

        @Override
        public long micros() {
            return host.micros();
        }

        @Override
        public void onRevised(Group group) {
            log.onRevised(group.name());
            group.members().forEach(member -> unanswered.put(member, group));
            onProgress(group, false);
        }

        @Override
        public void onUrgentProgress(Group group) {
            log.onRevised(group.name());
        }

        @Override
        public void onProgress(Group group, boolean isWorthStoring) {
            group.parkedEvents().forgetFinishedUpTo(group.checkpoint());
            if (isWorthStoring) {
                log.onProgress(group.name());
            }
            // A checkpoint is committed after the events that it covers, so no restore has it
            // without them.
            long highest =
                    group.ranges.stream().mapToLong(range -> range.after).max().orElseThrow();
            for (ParkedStream stream : group.parked().all().values()) {
                highest = Math.max(highest, stream.ordinal());
            }
            NavigableMap<Long, ParkedStream> events = group.parkedEvents().all();
            host.raiseClock(events.isEmpty() ? highest : Math.max(highest, events.lastKey()));
            host.onChanged(group);
        }
    }
}

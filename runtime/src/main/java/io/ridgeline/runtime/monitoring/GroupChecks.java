package io.ridgeline.runtime.monitoring;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.v1.GroupMode;
import io.ridgeline.api.v1.GroupState;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.group.leader.LeaderLoop;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The rules for findings about consumer groups (G4, G8). Only their leader reports them.
///
/// Every user may see findings, so they name no streams and no errors of handlers.
///
/// @param patience the time without progress after which a group or a member is reported
record GroupChecks(Duration patience) {
    /// The groups that are named for each code. One further finding counts the others.
    private static final int NAMED_MAX = 10;

    void check(List<GroupStatus> groups, HealthFindings findings) {
        report(
                findings,
                HealthCode.GROUP_STOPPED,
                groups.stream().filter(GroupChecks::hasStopped),
                GroupStatus::getParkedStreams,
                GroupChecks::describeStop);
        report(
                findings,
                HealthCode.GROUP_GAP,
                groups.stream().filter(group -> !group.getGap().isEmpty()),
                _ -> 0,
                group -> "has a gap: " + group.getGap());
        report(
                findings,
                HealthCode.PREFIX_WITH_STAR,
                groups.stream().filter(GroupChecks::hasStar),
                _ -> 0,
                _ -> "has a prefix whose final * is part of the names");
        report(
                findings,
                HealthCode.GROUP_MEMBER_BUSY,
                groups.stream().filter(group -> group.getBusyMillis() > patience.toMillis()),
                GroupStatus::getBusyMillis,
                group ->
                        "has a member that has been busy with one batch for %d s, and keeps its streams"
                                .formatted(group.getBusyMillis() / 1_000));
        report(
                findings,
                HealthCode.GROUP_STALLED,
                groups.stream().filter(this::isStalled),
                GroupStatus::getStalledMillis,
                GroupChecks::describeStall);
        report(
                findings,
                HealthCode.GROUP_STREAMS_PARKED,
                groups.stream().filter(group -> group.getParkedStreams() > 0 && !hasStopped(group)),
                GroupStatus::getParkedStreams,
                group -> "has " + parked(group));
    }

    /// Without logins, groups have no use for owners.
    static void checkOwners(List<GroupStatus> groups, HealthFindings findings) {
        report(
                findings,
                HealthCode.GROUP_WITHOUT_OWNER,
                groups.stream().filter(group -> group.getOwner().isEmpty()),
                _ -> 0,
                _ -> "has no owner, so every reader of its streams can take its events");
    }

    private static boolean hasStar(GroupStatus group) {
        return group.getDefinition().getFilter().getStreamPrefixesList().stream()
                .anyMatch(Prefixes::hasStar);
    }

    /// {@return whether a group should make progress, but does not} A pause or a stop explains it.
    boolean isStalled(GroupStatus group) {
        return group.getStalledMillis() > patience.toMillis()
                && group.getState() != GroupState.GROUP_STATE_PAUSED
                && group.getState() != GroupState.GROUP_STATE_STOPPED;
    }

    /// {@return whether the leader has paused a group, and not an operator}
    static boolean isPausedAutomatically(GroupStatus group) {
        return group.getState() == GroupState.GROUP_STATE_PAUSED
                && !group.getPauseReason().equals(LeaderLoop.PAUSED_BY_OPERATOR);
    }

    private static boolean hasStopped(GroupStatus group) {
        return group.getState() == GroupState.GROUP_STATE_STOPPED || isPausedAutomatically(group);
    }

    private static String describeStop(GroupStatus group) {
        return isPausedAutomatically(group)
                ? "was paused: " + group.getPauseReason()
                : "has stopped at its limit of " + parked(group);
    }

    private static String parked(GroupStatus group) {
        boolean isByEvent = group.getDefinition().getMode() == GroupMode.GROUP_MODE_BY_EVENT;
        String parked =
                group.getParkedStreams()
                        + (isByEvent ? " parked event" : " parked stream")
                        + (group.getParkedStreams() == 1 ? "" : "s");
        return isByEvent || !group.getDefinition().containsLabels(GroupSelection.KURRENTDB_LABEL)
                ? parked
                : parked
                        + ", whose later events wait; a persistent subscription that is created with ridgeline.kurrentdb.work-queues=true parks single events";
    }

    private static String describeStall(GroupStatus group) {
        StringBuilder text =
                new StringBuilder(
                        "has made no progress for " + group.getStalledMillis() / 1_000 + " s");
        if (group.getLagEvents() > 0) {
            text.append(", with ").append(group.getLagEvents()).append(" waiting");
        }
        if (group.getMemberCount() == 0) {
            text.append(", and has no members");
            if (GroupSelection.isProjection(group.getName(), group.getDefinition())) {
                text.append(
                        "; it holds back retention until its version is started again, or retired with 'ridgeline projection retire'");
            }
        }
        if (!group.getProblem().isEmpty()) {
            text.append(": ").append(group.getProblem());
        }
        return text.toString();
    }

    /// Names the worst groups.
    private static void report(
            HealthFindings findings,
            HealthCode code,
            Stream<GroupStatus> affected,
            ToLongFunction<GroupStatus> severity,
            Function<GroupStatus, String> description) {
        List<GroupStatus> worstFirst =
                affected.sorted(Comparator.comparingLong(severity).reversed()).toList();
        worstFirst.stream()
                .limit(NAMED_MAX)
                .forEach(group ->
                        findings.addForGroup(
                                code,
                                group.getName(),
                                "group " + group.getName() + " " + description.apply(group)));
        if (worstFirst.size() > NAMED_MAX) {
            // The commands of the next step need a name: that of the worst group without a finding.
            String next = worstFirst.get(NAMED_MAX).getName();
            findings.addForGroup(
                    code,
                    next,
                    "this affects %d groups in all, of which %s is the next; see 'ridgeline group list'"
                            .formatted(worstFirst.size(), next));
        }
    }
}

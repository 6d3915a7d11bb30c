package io.ridgeline.adapter;

import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.RefusedException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Checks whether the groups of a client's members handle all their events. One bad event fails
/// this check in all instances at once, so it is for alerts, and never for readiness.
public final class GroupHealth {
    private static final int NAMED_STREAMS_MAX = 3;

    private final RidgelineClient client;

    /// Set once a request has waited in vain, so that the others do not wait, too.
    private boolean isUnreachable;

    private GroupHealth(RidgelineClient client) {
        this.client = client;
    }

    /// {@return a report with a detail `group.NAME` for each group in which the client has a
    /// member} It is down if a member is not connected, or if its group is stopped, is paused,
    /// cannot read, or has parked streams. So it is while a projection has stopped, or waits for
    /// its database. Blocks for a request or two for each group.
    public static HealthReport of(RidgelineClient client) {
        Map<String, List<GroupMember>> byGroup =
                client.groupMembers().stream()
                        .collect(
                                Collectors.groupingBy(
                                        GroupMember::group, TreeMap::new, Collectors.toList()));
        GroupHealth check = new GroupHealth(client);
        Map<String, String> details = new TreeMap<>();
        boolean isUp = true;
        for (Map.Entry<String, List<GroupMember>> group : byGroup.entrySet()) {
            List<String> problems = check.problems(group.getKey(), group.getValue());
            isUp &= problems.isEmpty();
            details.put(
                    "group." + group.getKey(),
                    problems.isEmpty() ? "running" : String.join("; ", problems));
        }
        return new HealthReport(isUp, details).and(ProjectionHealth.progress(client));
    }

    private List<String> problems(String group, List<GroupMember> members) {
        List<String> problems = new ArrayList<>();
        members.stream()
                .filter(member -> !member.isConnected())
                .map(GroupMembers::describe)
                .distinct()
                .forEach(problems::add);
        if (members.stream().noneMatch(GroupMember::isConnected)) {
            return problems;
        }
        if (isUnreachable) {
            problems.add("unknown: the cluster does not answer");
            return problems;
        }
        try {
            addProblems(client.groups().status(group), problems);
        } catch (RidgelineException e) {
            isUnreachable = e instanceof RefusedException || e instanceof IndeterminateException;
            problems.add("unknown: " + e.getMessage());
        }
        return problems;
    }

    private void addProblems(GroupStatus status, List<String> problems) {
        if (status.state() == GroupStatus.State.STOPPED) {
            problems.add("stopped");
        } else if (status.state() == GroupStatus.State.PAUSED) {
            problems.add(
                    status.pauseReason().isEmpty() ? "paused" : "paused: " + status.pauseReason());
        }
        if (!status.problem().isEmpty()) {
            problems.add(status.problem());
        }
        if (status.parkedStreams() > 0) {
            // Errors are left out: they can quote events, and health endpoints are often public.
            String first =
                    client.groups().parked(status.name(), "", NAMED_STREAMS_MAX).streams().stream()
                            .map(parked -> parked.stream() + "@" + parked.version())
                            .collect(Collectors.joining(", "));
            String more = status.parkedStreams() > NAMED_STREAMS_MAX ? ", …" : "";
            problems.add(status.parkedStreams() + " parked: " + first + more);
        }
    }
}

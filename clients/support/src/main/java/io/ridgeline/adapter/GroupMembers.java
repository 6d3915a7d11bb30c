package io.ridgeline.adapter;

import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/// The members that an application declares with annotations. Thread-safe.
public final class GroupMembers {
    private final Map<String, GroupMember> members = new ConcurrentSkipListMap<>();

    /// The names of all groups, even while their members do not run.
    private volatile List<String> declared = List.of();

    /// Joins all groups. Blocks for the first attempt of each member; those that find no node keep
    /// trying.
    ///
    /// @throws IllegalStateException if a group refuses its member. The others have then left again
    public synchronized void start(
            RidgelineClient client, Map<GroupMethod, GroupMethod.Invoker> handlers) {
        start(client, () -> TypedClient.of(client), handlers);
    }

    /// Like [#start(RidgelineClient, Map)], with the application's mapping of typed events.
    ///
    /// @param typed is called only for a handler that takes records
    public synchronized void start(
            RidgelineClient client,
            Supplier<TypedClient> typed,
            Map<GroupMethod, GroupMethod.Invoker> handlers) {
        declared = handlers.keySet().stream().map(GroupMethod::groupName).toList();
        handlers.forEach((method, invoker) -> {
            try {
                members.put(method.groupName(), method.start(client, typed, invoker));
            } catch (RuntimeException e) {
                stop();
                throw new IllegalStateException(
                        "%s cannot join group %s: %s"
                                .formatted(method, method.groupName(), e.getMessage()),
                        e);
            }
        });
    }

    /// Lets running handlers finish, and leaves all groups.
    public synchronized void stop() {
        members.values().forEach(GroupMember::close);
        members.clear();
    }

    /// {@return a report with a detail for each member} It is down if a member has ended or is not
    /// connected.
    public HealthReport addTo(HealthReport cluster) {
        boolean isUp = cluster.up();
        Map<String, String> details = new TreeMap<>(cluster.details());
        for (String group : declared) {
            GroupMember member = members.get(group);
            isUp &= member != null && member.isConnected();
            details.put("group." + group, member == null ? "not running" : describe(member));
        }
        return new HealthReport(isUp, details);
    }

    static String describe(GroupMember member) {
        if (member.done().isDone()) {
            return member.done()
                    .handle((none, failure) ->
                            failure == null ? "not running" : "ended: " + failure.getMessage())
                    .join();
        }
        if (member.isConnected()) {
            return "connected, with %d%% of the streams"
                    .formatted(Math.round(100 * member.share()));
        }
        return "not connected"
                + member.problem().map(problem -> ": " + problem.getMessage()).orElse("");
    }
}

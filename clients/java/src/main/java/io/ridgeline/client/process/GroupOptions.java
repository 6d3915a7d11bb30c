package io.ridgeline.client.process;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RidgelineClient;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Applies the options of a runner to its groups.
///
/// @param attempts 0 for the default
/// @param ofHandlers adds the backoff and the endless retries, if any
record GroupOptions(int concurrency, int attempts, UnaryOperator<Group> ofHandlers) {
    /// About a day, with the default backoff.
    private static final int HANDLER_ATTEMPTS = 3_000;

    /// The default of groups, which the handlers of Ridgeline 0.5 have.
    private static final int GROUP_ATTEMPTS = 8;

    Group decisions(Group group, String prefix) {
        return withAttempts(group.shared().streamPrefix(prefix).concurrency(concurrency));
    }

    /// @param existing empty for a new group
    Group handlers(Group group, String prefix, Optional<GroupStatus> existing) {
        if (existing.stream().allMatch(it -> it.attempts() == GROUP_ATTEMPTS)) {
            group.attempts(HANDLER_ATTEMPTS);
        }
        return ofHandlers.apply(decisions(group, prefix));
    }

    void updateRouter(RidgelineClient client, GroupStatus router) {
        if (attempts != 0 && attempts != router.attempts()) {
            Group group = client.group(router.name()).exclusive();
            router.streamPrefixes().stream().map(Prefixes::of).forEach(group::streamPrefix);
            withAttempts(group.from(ResumePoints.after(router.checkpoint()))).create();
        }
    }

    private Group withAttempts(Group group) {
        return attempts == 0 ? group : group.attempts(attempts);
    }
}

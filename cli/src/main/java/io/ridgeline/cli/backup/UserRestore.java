package io.ridgeline.cli.backup;

import io.ridgeline.admin.Users;
import io.ridgeline.api.v1.AddUserRequest;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.client.RidgelineException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The users to add to a restored cluster. They come from the newest backup that has users,
/// whichever time is restored, so that a removed user or a replaced token stays invalid.
record UserRestore(int backup, List<AddUserRequest> users) {
    /// {@return the users in a folder; empty if no backup has saved them}
    static Optional<UserRestore> of(BackupChain chain) {
        return chain.backups().reversed().stream()
                .filter(each -> each.manifest().hasUsers())
                .findFirst()
                .map(each ->
                        new UserRestore(each.number(), each.manifest().getUsers().getUsersList()));
    }

    /// {@return those whose names a cluster lacks} The others keep their rights and tokens.
    UserRestore missingIn(Users cluster) {
        Set<String> present =
                cluster.list().stream().map(UserInfo::getName).collect(Collectors.toSet());
        return new UserRestore(
                backup,
                users.stream()
                        .filter(each -> !present.contains(each.getUser().getName()))
                        .toList());
    }

    List<String> names() {
        return users.stream().map(each -> each.getUser().getName()).toList();
    }

    /// {@return a tally of the users that the cluster has accepted}
    CommandTally addTo(Users cluster) {
        List<CommandTally.Shortfall> refused = new ArrayList<>();
        for (AddUserRequest each : users) {
            try {
                var _ = cluster.restore(each);
            } catch (RidgelineException e) {
                refused.add(
                        new CommandTally.Shortfall(
                                1, each.getUser().getName() + ": " + e.getMessage()));
            }
        }
        return CommandTally.of(
                "users were added after the events were restored", users.size(), refused);
    }
}

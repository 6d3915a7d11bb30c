package io.ridgeline.runtime.access.users;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.v1.AddUserRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ListUsersRequest;
import io.ridgeline.api.v1.ListUsersResponse;
import io.ridgeline.api.v1.RemoveUserRequest;
import io.ridgeline.api.v1.RotateTokenRequest;
import io.ridgeline.api.v1.UserChange;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.Account;
import io.ridgeline.runtime.access.Role;
import io.ridgeline.runtime.access.User;
import io.ridgeline.runtime.access.users.ManagedUsers.Change;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.spi.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Executes a command about users. Each first learns the changes that a majority of the members
/// has, and is done once a majority has its own. All methods block, and throw [RefusedException].
///
/// @param members includes this node
/// @param connected the other members that it is connected to
public record UserCommands(
        NodeId self,
        AccessControl access,
        UserReplica replica,
        Collection<NodeId> members,
        List<NodeId> connected) {
    private static final Duration MAJORITY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration OTHERS_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration GRACE_MAX = Duration.ofDays(365);

    /// Half of what a storage must accept, which leaves room for removals and for changes on other
    /// nodes.
    private static final int BYTES_MAX = 512 << 10;

    public UserCommands {
        members = new TreeSet<>(members);
    }

    /// {@return the users} Without a majority, those that the nodes within reach know.
    public ListUsersResponse list(ListUsersRequest request) {
        learn();
        ListUsersResponse.Builder response = ListUsersResponse.newBuilder();
        for (Account account : accounts().values()) {
            User user = account.user();
            UserInfo info =
                    UserInfo.newBuilder()
                            .setName(user.name())
                            .addAllRoles(
                                    user.roles().stream().sorted().map(Role::toString).toList())
                            .addAllStreams(user.streamPrefixes())
                            .setCertificate(account.get(Account.CERTIFICATE))
                            .setSubject(account.get(Account.SUBJECT))
                            .setFromFile(replica.users().get(user.name()) == null)
                            .build();
            response.addUsers(info);
            if (request.getWithDefinitions() && !info.getFromFile()) {
                response.addDefinitionsBuilder()
                        .setUser(info)
                        .setTokenHash(account.get(Account.TOKEN));
            }
        }
        return response.build();
    }

    /// Adds a user.
    public UserChange add(AddUserRequest request) {
        Account account = valid(() -> account(request.getUser(), request.getTokenHash()));
        String name = account.user().name();
        requireChangeable();
        requireMajority(learn());
        Account existing = accounts().get(name);
        Change last = replica.users().get(name);
        if (existing != null
                && last != null
                && existing.properties().equals(account.properties())) {
            return commit(name, last);
        } else if (existing != null || (last == null && replica.isInFileOfPeer(name))) {
            throw RefusedException.of(
                    ErrorCode.COMMAND_REFUSED,
                    "user %s exists; give it a new token with 'ridgeline user rotate', or remove it first"
                            .formatted(name));
        }
        return commit(
                account, new Change(nextGeneration(name), 0, self.name(), account.properties()));
    }

    private static Account account(UserInfo user, String tokenHash) {
        List<String> beginnings =
                user.getStreamsList().stream().map(Prefixes::withoutStar).toList();
        if (beginnings.stream()
                .anyMatch(prefix -> prefix.contains(",") || !prefix.equals(prefix.strip()))) {
            throw new IllegalArgumentException(
                    "streams: a prefix cannot contain a comma, or begin or end with a space");
        }
        Map<String, String> properties =
                new TreeMap<>(
                        Map.of(
                                Account.ROLES, String.join(",", user.getRolesList()),
                                Account.TOKEN, tokenHash,
                                Account.CERTIFICATE, user.getCertificate(),
                                Account.SUBJECT, user.getSubject()));
        properties.values().removeIf(String::isEmpty);
        if (user.getStreamsCount() > 0 && !user.getStreamsList().equals(List.of("*"))) {
            properties.put(Account.STREAMS, String.join(",", beginnings));
        }
        return new Account(user.getName(), properties);
    }

    /// Gives a user a new token.
    public UserChange rotate(RotateTokenRequest request) {
        long graceSeconds = Integer.toUnsignedLong(request.getGraceSeconds());
        if (graceSeconds > GRACE_MAX.toSeconds()) {
            throw RefusedException.invalid("grace_seconds", "must be at most 365 days");
        } else if (request.getTokenHash().isEmpty()) {
            throw RefusedException.invalid("token_hash", "must not be empty");
        }
        String name = request.getName();
        requireChangeable();
        requireMajority(learn());
        Account existing = accounts().get(name);
        Change last = replica.users().get(name);
        if (existing == null) {
            throw unknown(name);
        } else if (last != null && existing.get(Account.TOKEN).equals(request.getTokenHash())) {
            return commit(name, last);
        }
        long oldUntil =
                graceSeconds == 0
                        ? 0
                        : System.currentTimeMillis() + TimeUnit.SECONDS.toMillis(graceSeconds);
        Account account = valid(() -> existing.withToken(request.getTokenHash(), oldUntil));
        return commit(
                account,
                new Change(
                        last == null ? 0 : last.generation(),
                        last == null ? 0 : last.revision() + 1,
                        self.name(),
                        account.properties()));
    }

    /// Removes a user. Without a majority, the removal takes effect on the nodes within reach.
    public UserChange remove(RemoveUserRequest request) {
        String name = request.getName();
        requireChangeable();
        SortedSet<NodeId> asked = learn();
        SortedMap<String, Account> others = accounts();
        Account existing = others.remove(name);
        Change last = replica.users().get(name);
        if (last != null && last.properties().isEmpty()) {
            return commit(name, last);
        } else if (existing == null && last == null && !replica.isInFileOfPeer(name)) {
            requireMajority(asked);
            throw unknown(name);
        } else if (existing != null
                && isAdmin(existing)
                && !access.hasIdentityProvider()
                && others.values().stream().noneMatch(UserCommands::isAdmin)) {
            throw RefusedException.of(
                    ErrorCode.COMMAND_REFUSED,
                    "user %s is the last admin; add another one first, or give it a new token with 'ridgeline user rotate'"
                            .formatted(name));
        }
        return commit(name, new Change(nextGeneration(name), 0, self.name(), new TreeMap<>()));
    }

    private static boolean isAdmin(Account account) {
        return account.canLogIn() && account.user().roles().contains(Role.ADMIN);
    }

    /// The time lets a removal without a majority win over earlier changes that this node has
    /// missed.
    private long nextGeneration(String name) {
        Change last = replica.users().get(name);
        return Math.max(last == null ? 1 : last.generation() + 1, System.currentTimeMillis());
    }

    /// {@return the users of this node, by name}
    private SortedMap<String, Account> accounts() {
        SortedMap<String, Account> accounts = new TreeMap<>(access.fileAccounts());
        replica.users()
                .accounts()
                .forEach((name, account) -> accounts.compute(name, (_, _) -> account.orElse(null)));
        return accounts;
    }

    private void requireChangeable() {
        if (!access.isEnabled()) {
            throw RefusedException.of(
                    ErrorCode.COMMAND_REFUSED,
                    "logins are off, so anybody could change the users; create the first admin with 'ridgeline user add NAME --role admin' on each host, and set ridgeline.auth.users");
        }
    }

    private int majority() {
        return members.size() / 2 + 1;
    }

    private SortedSet<NodeId> learn() {
        return replica.confirm(Math.min(majority(), connected.size() + 1), MAJORITY_TIMEOUT);
    }

    private void requireMajority(SortedSet<NodeId> nodes) {
        if (nodes.size() < majority()) {
            throw RefusedException.of(
                    ErrorCode.QUORUM_UNAVAILABLE,
                    "only %s of the members %s can save a change of the users, which needs %d; start the others"
                            .formatted(nodes, members, majority()));
        }
    }

    private UserChange commit(Account account, Change change) {
        String name = account.user().name();
        accounts()
                .forEach((otherName, other) -> {
                    if (!otherName.equals(name) && other.sharesLoginWith(account)) {
                        throw RefusedException.of(
                                ErrorCode.COMMAND_REFUSED,
                                "user %s has the same token, certificate or subject"
                                        .formatted(otherName));
                    }
                });
        if (!account.canLogIn()) {
            throw RefusedException.invalid("user", "needs a token, a certificate or a subject");
        }
        int bytes = replica.users().merge(ManagedUsers.of(name, change)).encode().remaining();
        Require.atMost("user", "for all users", "bytes", bytes, BYTES_MAX);
        return commit(name, change);
    }

    private UserChange commit(String name, Change change) {
        replica.apply(ManagedUsers.of(name, change));
        SortedSet<NodeId> nodes = replica.confirm(connected.size() + 1, OTHERS_TIMEOUT);
        if (nodes.size() < majority()) {
            nodes.addAll(learn());
        }
        nodes.retainAll(members);
        if (!change.equals(replica.users().get(name))) {
            throw RefusedException.of(
                    ErrorCode.COMMAND_REFUSED,
                    "another command has changed user %s at the same time; check 'ridgeline user list'"
                            .formatted(name));
        } else if (nodes.size() < majority()) {
            throw RefusedException.of(
                    ErrorCode.INDETERMINATE,
                    "the change is in effect, but saved only on %s of the members %s; the others learn it when they reach one of these"
                            .formatted(nodes, members));
        }
        UserChange.Builder result = UserChange.newBuilder();
        for (NodeId member : members) {
            if (nodes.contains(member)) {
                result.addNodes(member.name());
            } else {
                result.addPendingNodes(member.name());
            }
        }
        return result.build();
    }

    private static Account valid(Supplier<Account> account) {
        try {
            return account.get();
        } catch (IllegalArgumentException e) {
            throw RefusedException.invalid("user", String.valueOf(e.getMessage()));
        }
    }

    private static RefusedException unknown(String name) {
        return RefusedException.of(
                ErrorCode.NOT_FOUND,
                "there is no user %s; see 'ridgeline user list'".formatted(name));
    }
}

package io.ridgeline.runtime.group;

import static io.ridgeline.runtime.group.leader.GroupRefusals.requireAtMost;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Context;
import io.ridgeline.api.v1.AdvanceGroupRequest;
import io.ridgeline.api.v1.AwaitGroupRequest;
import io.ridgeline.api.v1.AwaitGroupResponse;
import io.ridgeline.api.v1.ChangeGroupAccessRequest;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.DeleteGroupRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetGroupRequest;
import io.ridgeline.api.v1.GroupChange;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.ListGroupsRequest;
import io.ridgeline.api.v1.ListGroupsResponse;
import io.ridgeline.api.v1.ListParkedStreamsRequest;
import io.ridgeline.api.v1.ListParkedStreamsResponse;
import io.ridgeline.api.v1.ParkedSelection;
import io.ridgeline.api.v1.ParkedStreamsChange;
import io.ridgeline.api.v1.PauseGroupRequest;
import io.ridgeline.api.v1.ResetGroupRequest;
import io.ridgeline.api.v1.ResumeGroupRequest;
import io.ridgeline.api.v1.RetryParkedStreamsRequest;
import io.ridgeline.api.v1.SkipParkedEventsRequest;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.group.GroupAccess;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.engine.group.leader.GroupLeader;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.Permission;
import io.ridgeline.runtime.call.CallMemory;
import io.ridgeline.runtime.call.ClientBudget;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.feed.GroupOrigin;
import io.ridgeline.runtime.group.feed.GroupPlaces;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.group.feed.LagSearch;
import io.ridgeline.runtime.group.feed.NewEventWatcher;
import io.ridgeline.runtime.group.leader.GroupRefusals;
import io.ridgeline.runtime.group.leader.LeaderLink;
import io.ridgeline.runtime.group.leader.LeaderRequest;
import io.ridgeline.runtime.group.leader.LeaderRequest.Kind;
import io.ridgeline.runtime.group.leader.ParkedErrors;
import io.ridgeline.runtime.group.member.MemberCall;
import io.ridgeline.runtime.group.member.MemberClient;
import io.ridgeline.runtime.group.member.MemberDependencies;
import io.ridgeline.runtime.group.member.Members;
import io.ridgeline.runtime.memory.MemoryBudget;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// The entry point for consumer groups. It checks requests and turns their places into ordinals,
/// and the leader does the rest. Thread-safe.
///
/// Methods throw [RefusedException], or fail with it.
public final class GroupService {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);
    private static final int DEFAULT_AWAIT_MILLIS = 10_000;
    private static final int AWAIT_MILLIS_MAX = 3_600_000;
    private static final int ATTEMPTS_MAX = 1_000_000;
    private static final int STREAMS_MAX = 1_000;
    private static final int USERS_MAX = 1_000;
    private static final int REQUESTS_MAX = 10_000;

    private final NodeContext context;
    private final ReadService reads;
    private final NewEventWatcher watcher;
    private final GroupPlaces places;
    private final Members members = new Members();
    private final LeaderLink leader;
    private final MemberDependencies forMembers;
    private final Executor lookups;
    private final ClientBudget clients;
    private final Semaphore requests = new Semaphore(REQUESTS_MAX);

    /// @param history the time for which old checkpoints are kept
    public GroupService(
            NodeContext context,
            ReadService reads,
            MemoryBudget memory,
            ClientBudget clients,
            Duration history) {

        this.context = context;
        this.reads = reads;
        watcher = new NewEventWatcher(context, reads);
        places = new GroupPlaces(context, reads);
        leader = new LeaderLink(context, reads, watcher, memory, history, members::onDirective);
        lookups = context.threads().pool("group-request", 4);
        forMembers =
                new MemberDependencies(
                        context,
                        reads,
                        watcher,
                        places,
                        leader,
                        context.threads().timer("group-members"),
                        memory.share(MemoryUse.GROUPS),
                        memory.share(MemoryUse.PARKED));
        this.clients = clients;
    }

    /// Adds a partition of clients, before its loop serves it.
    public void addPartition(Partition partition) {
        watcher.addPartition(partition);
    }

    /// Begins the work in the background, once the node has opened its partitions.
    public void start() {
        leader.loop().start();
        Executor threads = context.threads().pool("group-leases", 4);
        forMembers
                .timer()
                .repeat(
                        MemberCall.STEP_DELAY_MAX,
                        MemberCall.STEP_DELAY_MAX,
                        () -> members.stepOverdue(threads));
    }

    /// Ends the calls of the present members that can join again elsewhere.
    public void endMembers(Refusal reason) {
        members.sendAway(reason);
    }

    /// Ends the calls of all members, and waits a moment until the leader has stored their
    /// progress.
    public void stop() {
        members.stop();
    }

    /// {@return the groups as of the last second, without their members; empty unless this node
    /// leads them}
    public List<GroupStatus> ledGroups() {
        return leader.loop().statuses();
    }

    /// {@return the call of a new member}
    ///
    /// @param memory counts the call once it has joined
    /// @param onCreated gets the result if the member asks to create its group
    public MemberCall consume(
            MemberClient client,
            CallAccess caller,
            CallMemory memory,
            BiConsumer<CreateGroupRequest, GroupChange> onCreated) {
        return members.consume(
                client,
                caller,
                memory,
                forMembers,
                join ->
                        admit(join, caller, onCreated)
                                .thenApply(found -> requireGrant(found, caller)));
    }

    private static Members.Admission requireGrant(Members.Admission found, CallAccess caller) {
        GroupStatus group = found.status();
        if (!new GroupAccess(group.getOwner(), group.getGrantsList()).admits(caller.userName())) {
            throw new RefusedException(caller.refuseGroupOf(group.getOwner(), group.getName()));
        }
        return found;
    }

    private CompletableFuture<Members.Admission> admit(
            ConsumeRequest.Join join,
            CallAccess caller,
            BiConsumer<CreateGroupRequest, GroupChange> onCreated) {

        if (join.hasCreate()) {
            CreateGroupRequest create =
                    join.getCreate().toBuilder().setGroup(join.getGroup()).build();
            return sendCreate(create, caller)
                    .thenApply(answer -> {
                        GroupChange change = answer.as(GroupChange.parser());
                        onCreated.accept(create, change);
                        return new Members.Admission(answer.groupId(), change.getStatus());
                    });
        }
        return ask(
                        join.getGroup(),
                        caller,
                        LeaderRequest.of(
                                Kind.GET,
                                GetGroupRequest.newBuilder().setGroup(join.getGroup()).build(),
                                caller))
                .thenApply(answer ->
                        new Members.Admission(answer.groupId(), answer.as(GroupStatus.parser())));
    }

    public CompletableFuture<GroupChange> create(CreateGroupRequest request, CallAccess caller) {
        caller.requireReaderOrOperator("CreateGroup");
        return sendCreate(request, caller).thenApply(answer -> answer.as(GroupChange.parser()));
    }

    private CompletableFuture<LeaderRequest.Answer> sendCreate(
            CreateGroupRequest request, CallAccess caller) {
        GroupSelection _ = GroupSelection.of(request.getDefinition());
        requireAtMost("retries.attempts", request.getRetries().getAttempts(), ATTEMPTS_MAX);
        requireAtMost(
                "retries.backoff_millis",
                request.getRetries().getBackoffMillis(),
                GroupSettings.BACKOFF_MILLIS_MAX);
        // The leader knows the mode, and so the exact limit.
        requireAtMost(
                "retries.parked_max",
                request.getRetries().getParkedMax(),
                GroupLeader.PARKED_EVENTS_MAX);
        LeaderRequest create =
                LeaderRequest.of(Kind.CREATE, request.toBuilder().clearStart().build(), caller);
        // The start of an existing group may have become invalid, and is ignored.
        return ask(request.getGroup(), caller, create)
                .exceptionallyCompose(failure ->
                        UnaryResponses.refusal(failure).code() == ErrorCode.NOT_FOUND
                                ? lookUpAndAsk(
                                        request.getGroup(),
                                        caller,
                                        () -> create.with(originOfNew(request, caller)),
                                        LEADER_TIMEOUT)
                                : CompletableFuture.failedFuture(failure));
    }

    private GroupOrigin originOfNew(CreateGroupRequest request, CallAccess caller) {
        GroupDefinition definition = request.getDefinition();
        if (!definition.getStream().isEmpty() && definition.getPartitionKey().isEmpty()) {
            reads.names().require(definition.getStream(), caller);
        }
        return places.origin(request.getStart()).forNew(definition);
    }

    public CompletableFuture<ListGroupsResponse> list(
            ListGroupsRequest request, CallAccess caller) {
        caller.requireAnyRole("ListGroups");
        return query("all", Kind.LIST, request, caller, ListGroupsResponse.parser());
    }

    public CompletableFuture<GroupStatus> get(GetGroupRequest request, CallAccess caller) {
        caller.requireReaderOrOperator("GetGroup");
        return query(request.getGroup(), Kind.GET, request, caller, GroupStatus.parser())
                .thenApply(group ->
                        GroupSelection.isProjection(group.getName(), group.getDefinition())
                                ? group.toBuilder()
                                        .setClusterSkippedEvents(watcher.skippedEvents())
                                        .build()
                                : group);
    }

    public CompletableFuture<ListParkedStreamsResponse> listParkedWithoutErrors(
            ListParkedStreamsRequest request, CallAccess caller) {
        caller.requireReaderOrOperator("ListParkedStreams");
        requireAtMost("limit", request.getLimit(), STREAMS_MAX);
        return query(
                request.getGroup(),
                Kind.LIST_PARKED,
                request,
                caller,
                ListParkedStreamsResponse.parser());
    }

    public CompletableFuture<ListParkedStreamsResponse> listParked(
            ListParkedStreamsRequest request, CallAccess caller) {
        return listParkedWithoutErrors(request, caller)
                .thenCompose(page ->
                        lookUp(() ->
                                page.toBuilder()
                                        .clearStreams()
                                        .addAllStreams(
                                                ParkedErrors.fillIn(
                                                        page.getStreamsList(), reads, caller))
                                        .build()));
    }

    public CompletableFuture<AwaitGroupResponse> await(
            AwaitGroupRequest request, CallAccess caller) {
        caller.requireReaderOrOperator("AwaitGroup");
        requireAtMost("timeout_millis", request.getTimeoutMillis(), AWAIT_MILLIS_MAX);
        Duration timeout =
                Duration.ofMillis(
                        request.getTimeoutMillis() == 0
                                ? DEFAULT_AWAIT_MILLIS
                                : request.getTimeoutMillis());
        LeaderRequest await =
                LeaderRequest.of(Kind.AWAIT, request.toBuilder().clearPosition().build(), caller);
        CompletableFuture<LeaderRequest.Answer> answer =
                lookUpAndAsk(
                        request.getGroup(),
                        caller,
                        () -> await.with(places.write(request.getPosition())),
                        timeout.plus(LEADER_TIMEOUT));
        members.onAwaited(request.getGroup());
        RefusedException late =
                RefusedException.of(
                        ErrorCode.TIMEOUT,
                        "group %1$s has not handled the write within %2$d ms; the write is stored, so do not repeat it; see 'ridgeline group show %1$s'"
                                .formatted(request.getGroup(), timeout.toMillis()),
                        Map.of("group", request.getGroup()));
        Context.current().addListener(_ -> answer.completeExceptionally(late), Runnable::run);
        return answer.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .handle((_, failure) -> {
                    if (failure != null) {
                        throw failure instanceof TimeoutException
                                ? late
                                : new CompletionException(failure);
                    }
                    return AwaitGroupResponse.getDefaultInstance();
                });
    }

    public CompletableFuture<GroupChange> advance(AdvanceGroupRequest request, CallAccess caller) {

        LeaderRequest advance =
                LeaderRequest.of(Kind.ADVANCE, request.toBuilder().clearTo().build(), caller);
        return lookUpAndAsk(
                        request.getGroup(),
                        caller,
                        () ->
                                advance.with(
                                        GroupOrigin.after(places.ordinal("to", request.getTo()))),
                        LEADER_TIMEOUT)
                .thenApply(answer -> answer.as(GroupChange.parser()));
    }

    public CompletableFuture<GroupChange> changeAccess(
            ChangeGroupAccessRequest request, CallAccess caller) {
        caller.requireReaderOrOperator("ChangeGroupAccess");
        if (!request.getOwner().isEmpty()) {
            // Otherwise, any reader could take an open group away from its application.
            caller.require(Permission.OPERATE, "ChangeGroupAccess with an owner");
            requireUser("owner", request.getOwner());
        }
        requireAtMost("grant", request.getGrantCount(), USERS_MAX);
        requireAtMost("revoke", request.getRevokeCount(), USERS_MAX);
        request.getGrantList().forEach(user -> requireUser("grant", user));
        return lookUpAndAsk(
                        request.getGroup(),
                        caller,
                        () -> {
                            requireVersion(
                                    Protocol.GROUP_OWNERS,
                                    "change the access to",
                                    request.getGroup());
                            return LeaderRequest.ofOperator(Kind.ACCESS, request, caller);
                        },
                        LEADER_TIMEOUT)
                .thenApply(answer -> answer.as(GroupChange.parser()));
    }

    private void requireVersion(int version, String action, String group) {
        if (!leader.speaks(version)) {
            throw GroupRefusals.beforeUpgrade(action, group);
        }
    }

    /// The user need not exist yet, and that of an identity provider is not known to the cluster.
    private static void requireUser(String field, String user) {
        if (user.isEmpty()
                || !user.equals(user.strip())
                || user.chars().anyMatch(Character::isISOControl)) {
            throw RefusedException.invalid(field, "expected the name of a user");
        }
    }

    public CompletableFuture<GroupChange> pause(PauseGroupRequest request, CallAccess caller) {
        return command(request.getGroup(), Kind.PAUSE, request, caller, GroupChange.parser());
    }

    public CompletableFuture<GroupChange> resume(ResumeGroupRequest request, CallAccess caller) {
        return command(request.getGroup(), Kind.RESUME, request, caller, GroupChange.parser());
    }

    /// Stores that a group loses events, unless it has such a gap already.
    public CompletableFuture<GroupChange> addGap(String group, String description) {
        GroupStatus gap = GroupStatus.newBuilder().setName(group).setGap(description).build();
        return command(group, Kind.GAP, gap, CallAccess.NODE, GroupChange.parser());
    }

    public CompletableFuture<GroupChange> delete(DeleteGroupRequest request, CallAccess caller) {
        return command(request.getGroup(), Kind.DELETE, request, caller, GroupChange.parser());
    }

    public CompletableFuture<GroupChange> reset(ResetGroupRequest request, CallAccess caller) {
        LeaderRequest reset =
                LeaderRequest.ofOperator(
                        Kind.RESET, request.toBuilder().clearStart().build(), caller);
        return lookUp(() -> places.origin(request.getStart()))
                .thenCompose(origin ->
                        ask(request.getGroup(), caller, reset.with(origin))
                                .thenApplyAsync(
                                        answer ->
                                                withEventsAfter(
                                                        origin, answer.as(GroupChange.parser())),
                                        lookups));
    }

    private GroupChange withEventsAfter(GroupOrigin origin, GroupChange change) {
        GroupSelection selection =
                GroupSelection.of(change.getStatus().getDefinition())
                        .ofGroup(
                                change.getStatus().getName(),
                                change.getStatus().getCreatedMicros());
        GroupSettings settings = selection.settings(change.getStatus().getRetries());
        Group.Checkpoints start =
                new Group.Checkpoints(
                        settings,
                        origin.places(),
                        true,
                        Collections.nCopies(settings.ranges(), origin.after()),
                        Set.of(),
                        Set.of(),
                        0);
        LagSearch.Lag lag =
                new LagSearch(reads, selection, start, LagSearch.COUNTED_MAX)
                        .run(context.time().clock().now());
        return lag.isComplete() || lag.events() > 0
                ? change.toBuilder().setEventsAfterReset(lag.events()).build()
                : change;
    }

    public CompletableFuture<ParkedStreamsChange> retry(
            RetryParkedStreamsRequest request, CallAccess caller) {
        requireValid(request.getSelection());
        return command(
                        request.getGroup(),
                        Kind.RETRY,
                        request,
                        caller,
                        ParkedStreamsChange.parser())
                .thenCompose(change -> withErrors(change, caller));
    }

    public CompletableFuture<ParkedStreamsChange> skip(
            SkipParkedEventsRequest request, CallAccess caller) {
        requireValid(request.getSelection());
        String group = request.getGroup();
        GetGroupRequest status = GetGroupRequest.newBuilder().setGroup(group).build();
        return command(group, Kind.GET, status, caller, GroupStatus.parser())
                .thenCompose(found ->
                        GroupSelection.isProjection(group, found.getDefinition())
                                ? skipExceptNotices(request, caller)
                                : skipUnchecked(request, caller))
                .thenCompose(change -> withErrors(change, caller));
    }

    private CompletableFuture<ParkedStreamsChange> skipExceptNotices(
            SkipParkedEventsRequest request, CallAccess caller) {
        return skipUnchecked(request.toBuilder().setDryRun(true).build(), caller)
                .thenCompose(found ->
                        lookUp(() ->
                                ParkedNotices.requireNone(request, found.getStreamsList(), reads)))
                .thenCompose(checked -> skipUnchecked(checked, caller));
    }

    private CompletableFuture<ParkedStreamsChange> skipUnchecked(
            SkipParkedEventsRequest request, CallAccess caller) {
        return command(
                request.getGroup(), Kind.SKIP, request, caller, ParkedStreamsChange.parser());
    }

    /// The command has taken effect, so it must not fail for lack of the errors.
    private CompletableFuture<ParkedStreamsChange> withErrors(
            ParkedStreamsChange change, CallAccess caller) {
        return CompletableFuture.completedFuture(change.getStreamsList())
                .thenCompose(streams ->
                        lookUp(() ->
                                change.toBuilder()
                                        .clearStreams()
                                        .addAllStreams(ParkedErrors.fillIn(streams, reads, caller))
                                        .build()))
                .exceptionally(_ ->
                        change.toBuilder()
                                .clearStreams()
                                .addAllStreams(
                                        change.getStreamsList().stream()
                                                .map(ParkedErrors::withoutError)
                                                .toList())
                                .build());
    }

    private static void requireValid(ParkedSelection selection) {
        requireAtMost("selection.streams", selection.getStreamsCount(), STREAMS_MAX);
        if (selection.getAll() == (selection.getStreamsCount() > 0)) {
            throw RefusedException.invalid("selection", "needs either streams or all");
        }
    }

    private <R> CompletableFuture<R> query(
            String group, Kind kind, MessageLite request, CallAccess caller, Parser<R> parser) {
        return ask(group, caller, LeaderRequest.of(kind, request, caller))
                .thenApply(answer -> answer.as(parser));
    }

    private <R> CompletableFuture<R> command(
            String group, Kind kind, MessageLite request, CallAccess caller, Parser<R> parser) {
        return ask(group, caller, LeaderRequest.ofOperator(kind, request, caller))
                .thenApply(answer -> answer.as(parser));
    }

    private CompletableFuture<LeaderRequest.Answer> ask(
            String group, CallAccess caller, LeaderRequest request) {
        return send(group, caller, _ -> CompletableFuture.completedFuture(request), LEADER_TIMEOUT);
    }

    /// @param request reads the logs, which may block while a partition has no quorum
    private CompletableFuture<LeaderRequest.Answer> lookUpAndAsk(
            String group, CallAccess caller, Supplier<LeaderRequest> request, Duration timeout) {
        return send(
                group,
                caller,
                isAbandoned ->
                        lookUp(() -> {
                            if (isAbandoned.getAsBoolean()) {
                                throw new CancellationException();
                            }
                            return request.get();
                        }),
                timeout);
    }

    /// {@return the leader's answer} Completing it earlier ends the attempts.
    ///
    /// @param request gets a test for whether the caller has stopped waiting
    private CompletableFuture<LeaderRequest.Answer> send(
            String group,
            CallAccess caller,
            Function<BooleanSupplier, CompletableFuture<LeaderRequest>> request,
            Duration timeout) {
        if (!NAME.matcher(group).matches()) {
            throw RefusedException.invalid(
                    "group",
                    "expected 1 to 100 characters a-z, A-Z, 0-9, \".\", \"_\" and \"-\", beginning with a letter or a digit");
        }
        CompletableFuture<LeaderRequest.Answer> result = new CompletableFuture<>();
        CompletableFuture<?> _ =
                request.apply(result::isDone)
                        .thenCompose(prepared -> askLeader(prepared, timeout, result::isDone))
                        .whenComplete((answer, failure) -> {
                            if (failure == null) {
                                result.complete(answer);
                            } else if (!result.isDone()) {
                                result.completeExceptionally(
                                        new RefusedException(
                                                worded(
                                                        UnaryResponses.refusal(failure),
                                                        group,
                                                        caller)));
                            }
                        });
        return result;
    }

    private static Refusal worded(Refusal refusal, String group, CallAccess caller) {
        if (refusal.code() != ErrorCode.PERMISSION_DENIED) {
            return refusal;
        }
        String owner = refusal.metadata().get("owner");
        return owner == null ? caller.refuseGroup(group) : caller.refuseGroupOf(owner, group);
    }

    /// Counts the streams of an awaited write until the leader has let go of them, which may be
    /// after the caller has left.
    private CompletableFuture<LeaderRequest.Answer> askLeader(
            LeaderRequest request, Duration timeout, BooleanSupplier isAbandoned) {
        long bytes = request.write().heapBytes();
        if (bytes > 0 && !clients.tryTake(ClientBudget.Kind.SUBSCRIPTION, bytes)) {
            throw RefusedException.of(
                    ErrorCode.OVERLOADED,
                    "this node has no memory for another call that awaits a group, which needs %,d KiB for the %,d streams of its write; the write is stored, so do not repeat it; use another node, or raise RIDGELINE_HEAP"
                            .formatted(
                                    Math.ceilDiv(bytes, 1_024), request.write().streams().size()));
        }
        return leader.ask(request, timeout, isAbandoned)
                .whenComplete((_, _) -> clients.release(bytes));
    }

    private <T> CompletableFuture<T> lookUp(Supplier<T> work) {
        if (!requests.tryAcquire()) {
            throw new RefusedException(Refusal.overloaded("requests for groups", 100));
        }
        return CompletableFuture.supplyAsync(work, lookups)
                .whenComplete((_, _) -> requests.release());
    }
}

package io.ridgeline.kurrentdb.persistent;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.CreateReq;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.DeleteReq;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.GetInfoReq;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.GetInfoResp;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.ListReq;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.ListResp;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.ReplayParkedReq;
import io.kurrent.dbclient.proto.shared.Shared.Empty;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.DeleteGroupRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetGroupRequest;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupStart;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.ListGroupsRequest;
import io.ridgeline.api.v1.ListGroupsResponse;
import io.ridgeline.api.v1.ListParkedStreamsRequest;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.ParkedSelection;
import io.ridgeline.api.v1.ParkedStream;
import io.ridgeline.api.v1.RetryParkedStreamsRequest;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.event.Filters;
import io.ridgeline.kurrentdb.link.LinkCursor;
import io.ridgeline.kurrentdb.link.LinkStream;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.Comparator;
import java.util.Optional;

/// Serves the calls that create, change, show and delete persistent subscriptions.
public final class SubscriptionCommands {
    /// The start of a subscription to a stream that gets only new events.
    private static final long END = -1;

    private static final int PARKED_PAGE_MAX = 1_000;

    private final FrontCall call;

    /// @param call the call to serve with one of the methods
    public SubscriptionCommands(FrontCall call) {
        this.call = call;
    }

    /// Serves `Create`.
    public void create() {
        CreateReq.Options options = call.request(CreateReq.parser()).getOptions();
        SubscriptionName name = nameOf(options);
        CreateGroupRequest.Builder create =
                options.hasAll() ? toAll(name, options) : toStream(name, options);
        ask(
                name,
                ConsumerGroupsGrpc.getCreateGroupMethod(),
                create.setExpectExisting(false).build());
        call.send(Empty.getDefaultInstance());
    }

    @SuppressWarnings("deprecation") // The Node.js client sends only the old field.
    private static SubscriptionName nameOf(CreateReq.Options options) {
        return SubscriptionName.of(
                options.hasAll(),
                options.hasStream()
                        ? options.getStream().getStreamIdentifier()
                        : options.getStreamIdentifier(),
                options.getGroupName());
    }

    private CreateGroupRequest.Builder toAll(SubscriptionName name, CreateReq.Options options) {
        CreateReq.AllOptions all = options.getAll();
        long first = firstPosition(all);
        CreateReq.AllOptions.FilterOptions filter = all.getFilter();
        GroupDefinition.Builder events =
                GroupDefinition.newBuilder()
                        .setFilter(
                                filter.hasEventType()
                                        ? Filters.onTypes(
                                                filter.getEventType().getRegex(),
                                                filter.getEventType().getPrefixList())
                                        : Filters.onStreams(
                                                filter.getStreamIdentifier().getRegex(),
                                                filter.getStreamIdentifier().getPrefixList()));
        return SubscriptionSettings.of(
                        name, options.getSettings(), SubscriptionSettings.position(first))
                .toRequest(events.build(), call.config().kurrentdb().workQueues())
                .setStart(first < 0 ? atEnd() : after(first - 1));
    }

    private static long firstPosition(CreateReq.AllOptions all) {
        return all.hasEnd() ? END : all.getPosition().getCommitPosition();
    }

    @SuppressWarnings("deprecation") // The Node.js client sends only the old field.
    private static long firstRevision(CreateReq.Options options) {
        CreateReq.StreamOptions stream = options.getStream();
        long given =
                options.hasStream() ? stream.getRevision() : options.getSettings().getRevision();
        return stream.hasEnd() ? END : Math.max(END, given);
    }

    private CreateGroupRequest.Builder toStream(SubscriptionName name, CreateReq.Options options) {
        long first = firstRevision(options);
        if (name.isToAll()) {
            throw RefusedException.invalid(
                    "stream", "create a subscription to $all with the client's method for $all");
        }
        GroupDefinition.Builder events = GroupDefinition.newBuilder();
        name.links()
                .ifPresentOrElse(
                        links -> events.setFilter(links.events().filter()),
                        () -> events.setStream(name.stream()));
        CreateGroupRequest.Builder create =
                SubscriptionSettings.of(name, options.getSettings(), Long.toString(first))
                        .toRequest(events.build(), call.config().kurrentdb().workQueues());
        LinkStream links = name.links().orElse(null);
        if (first == END) {
            return create.setStart(atEnd());
        } else if (links != null) {
            return create.setStart(after(LinkCursor.at(call, links, first).passedOrdinal()));
        }
        return first == 0 ? create : startingAt(first, name.stream(), create);
    }

    private CreateGroupRequest.Builder startingAt(
            long revision, String stream, CreateGroupRequest.Builder create) {
        Optional<SubscriptionProgress.Place> before =
                new SubscriptionProgress(call).lastUpTo(stream, revision - 1);
        if (before.filter(event -> event.revision() == revision - 1).isEmpty()) {
            create.getDefinitionBuilder()
                    .putLabels(GroupSelection.FIRST_VERSION_LABEL, Long.toString(revision));
        }
        return create.setStart(after(before.map(SubscriptionProgress.Place::ordinal).orElse(-1L)));
    }

    private static GroupStart atEnd() {
        return GroupStart.newBuilder().setEnd(true).build();
    }

    private static GroupStart after(long ordinal) {
        return ordinal < 0
                ? GroupStart.getDefaultInstance()
                : GroupStart.newBuilder()
                        .setOrder(OrderStart.newBuilder().setOrdinal(ordinal))
                        .build();
    }

    /// Serves `Update`. Its request has the fields of `Create`, without the filter. Its start moves
    /// no checkpoint, since clients send a default for it. A work queue shows it nevertheless.
    public void update() {
        CreateReq.Options options = call.request(CreateReq.parser()).getOptions();
        SubscriptionName name = nameOf(options);
        GroupStatus group = status(name);
        SubscriptionSettings settings =
                SubscriptionSettings.of(
                        name,
                        options.getSettings(),
                        SubscriptionSettings.of(group).info().getStartFrom());
        boolean isWorkQueue = SubscriptionSettings.isWorkQueue(group);
        if (!isWorkQueue && settings.mode() != group.getDefinition().getMode()) {
            throw RefusedException.invalid(
                    "consumer_strategy",
                    "cannot be changed between one with a single active consumer (DispatchToSingle, PinnedByCorrelation) and another; create another subscription");
        }
        GroupDefinition definition =
                isWorkQueue
                        ? SubscriptionSettings.showingStart(
                                group.getDefinition(), startOf(name, options))
                        : group.getDefinition();
        CreateGroupRequest.Builder update =
                settings.toRequest(definition, isWorkQueue).setExpectExisting(true);
        update.getRetriesBuilder().clearBackoffMillis().clearParkedMax();
        ask(name, ConsumerGroupsGrpc.getCreateGroupMethod(), update.build());
        call.send(Empty.getDefaultInstance());
    }

    /// {@return the start in a request, as clients print it}
    private static String startOf(SubscriptionName name, CreateReq.Options options) {
        if (!name.isToAll()) {
            return Long.toString(firstRevision(options));
        }
        // A request may also name $all as a stream, and clients parse its start as a position.
        return SubscriptionSettings.position(
                options.hasAll() ? firstPosition(options.getAll()) : firstRevision(options));
    }

    /// Serves `Delete`.
    public void delete() {
        DeleteReq.Options options = call.request(DeleteReq.parser()).getOptions();
        SubscriptionName name =
                SubscriptionName.of(
                        options.hasAll(), options.getStreamIdentifier(), options.getGroupName());
        ask(
                name,
                ConsumerGroupsGrpc.getDeleteGroupMethod(),
                DeleteGroupRequest.newBuilder().setGroup(name.groupName()).build());
        call.send(Empty.getDefaultInstance());
    }

    /// Serves `GetInfo`.
    public void getInfo() {
        GetInfoReq.Options options = call.request(GetInfoReq.parser()).getOptions();
        SubscriptionName name =
                SubscriptionName.of(
                        options.hasAll(), options.getStreamIdentifier(), options.getGroupName());
        GroupStatus group = status(name);
        GetInfoResp.Builder response =
                GetInfoResp.newBuilder()
                        .setSubscriptionInfo(SubscriptionSettings.of(group).describe(group));
        new SubscriptionProgress(call).describe(name, group, response.getSubscriptionInfoBuilder());
        call.send(response.build());
    }

    /// Serves `List`. It leaves out the positions that need reads.
    public void list() {
        ListReq.Options options = call.request(ListReq.parser()).getOptions();
        ListReq.StreamOption wanted = options.getListForStream();
        String stream =
                !options.hasListForStream()
                        ? null
                        : wanted.hasAll()
                                ? SubscriptionName.ALL
                                : SubscriptionName.sourceOf(wanted.getStream());
        ListResp.Builder response = ListResp.newBuilder();
        String token = "";
        do {
            ListGroupsResponse page =
                    call.store()
                            .command(
                                    ConsumerGroupsGrpc.getListGroupsMethod(),
                                    ListGroupsRequest.newBuilder().setPageToken(token).build());
            for (GroupStatus group : page.getGroupsList()) {
                SubscriptionSettings settings = SubscriptionSettings.of(group);
                if (settings.name().groupName().equals(group.getName())
                        && (stream == null || stream.equals(settings.name().stream()))) {
                    response.addSubscriptions(settings.describe(withMembers(group)));
                }
            }
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        if (stream != null && response.getSubscriptionsCount() == 0) {
            throw new SubscriptionName(stream, "").missing();
        }
        call.send(response.build());
    }

    /// {@return a listed group with its members, unless it is gone, or the user may only list it}
    private GroupStatus withMembers(GroupStatus listed) {
        try {
            return listed.getMemberCount() == 0
                    ? listed
                    : call.store()
                            .command(
                                    ConsumerGroupsGrpc.getGetGroupMethod(),
                                    GetGroupRequest.newBuilder()
                                            .setGroup(listed.getName())
                                            .build());
        } catch (RefusedException e) {
            ErrorCode code = e.refusal().code();
            if (code != ErrorCode.NOT_FOUND && code != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
            return listed;
        }
    }

    /// Serves `ReplayParked`. Its limit counts streams, except in a work queue.
    public void replayParked() {
        ReplayParkedReq.Options options = call.request(ReplayParkedReq.parser()).getOptions();
        SubscriptionName name =
                SubscriptionName.of(
                        options.hasAll(), options.getStreamIdentifier(), options.getGroupName());
        ParkedSelection.Builder selection =
                ParkedSelection.newBuilder()
                        .setAll(!options.hasStopAt() || options.getStopAt() > PARKED_PAGE_MAX);
        if (options.hasStopAt() && SubscriptionSettings.isWorkQueue(status(name))) {
            selection
                    .setAll(options.getStopAt() > 0)
                    .setLimit(Math.clamp(options.getStopAt(), 0, Integer.MAX_VALUE));
        } else if (!selection.getAll()) {
            ask(
                            name,
                            ConsumerGroupsGrpc.getListParkedStreamsMethod(),
                            ListParkedStreamsRequest.newBuilder()
                                    .setGroup(name.groupName())
                                    .setLimit(PARKED_PAGE_MAX)
                                    .build())
                    .getStreamsList()
                    .stream()
                    .sorted(Comparator.comparingLong(ParkedStream::getParkedMicros))
                    .limit(Math.max(0, options.getStopAt()))
                    .forEach(parked ->
                            selection
                                    .addStreamsBuilder()
                                    .setStream(parked.getStream())
                                    .setPartitionKey(
                                            parked.getPartitionKey().isEmpty()
                                                    ? parked.getStream()
                                                    : parked.getPartitionKey()));
        }
        if (selection.getAll() || selection.getStreamsCount() > 0) {
            ask(
                    name,
                    ConsumerGroupsGrpc.getRetryParkedStreamsMethod(),
                    RetryParkedStreamsRequest.newBuilder()
                            .setGroup(name.groupName())
                            .setSelection(selection)
                            .build());
        }
        call.send(Empty.getDefaultInstance());
    }

    /// {@return false only if the subscription is known to be missing}
    boolean exists(SubscriptionName name) {
        try {
            var _ = status(name);
            return true;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() != Status.Code.NOT_FOUND;
        }
    }

    GroupStatus status(SubscriptionName name) {
        return ask(
                name,
                ConsumerGroupsGrpc.getGetGroupMethod(),
                GetGroupRequest.newBuilder().setGroup(name.groupName()).build());
    }

    private <Q, R> R ask(SubscriptionName name, MethodDescriptor<Q, R> method, Q request) {
        try {
            return call.store().command(method, request);
        } catch (RefusedException e) {
            throw name.error(e.refusal());
        }
    }
}

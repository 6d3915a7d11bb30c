package io.ridgeline.client;

import static io.ridgeline.api.v1.GroupAffinity.GROUP_AFFINITY_ALL;
import static io.ridgeline.api.v1.GroupAffinity.GROUP_AFFINITY_STREAM;
import static io.ridgeline.api.v1.GroupAffinity.GROUP_AFFINITY_UNSPECIFIED;

import io.ridgeline.api.v1.AwaitGroupRequest;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupMode;
import io.ridgeline.client.internal.FailureException;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.GroupAwait;
import io.ridgeline.client.internal.NodeSelector;
import io.ridgeline.client.internal.PositionCodec;
import io.ridgeline.client.internal.Utf8;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A consumer group: the instances of an application share its events, and the cluster remembers
/// its place. Not thread-safe.
///
/// ```java
/// client.group("billing").streamPrefix("order-").shared().start(event -> charge(event));
/// ```
///
/// The first member creates the group. Its mode, source and filter cannot change afterwards: a
/// member that names other ones is refused with [ErrorCode#COMMAND_REFUSED], and one that names
/// none joins the group as it is. By default, a group is exclusive, and gets all events from the
/// oldest one on.
public final class Group {
    private final FeedFactory feeds;
    private final StartedMembers members;
    private final CreateGroupRequest.Builder create = CreateGroupRequest.newBuilder();
    private String member = "";
    private int concurrency = 1;
    private int batchEvents;
    private boolean mustExist;
    private boolean reportsTrimmed;
    private GroupHandler.@Nullable StoredPosition position;
    private GroupMember.@Nullable Listener listener;

    Group(FeedFactory feeds, StartedMembers members, String name) {
        this.members = members;
        this.feeds = feeds;
        create.setGroup(Utf8.checked(name));
    }

    /// Selects a stream, a partition key, or everything.
    ///
    /// @throws IllegalArgumentException for a partition, which ends when it is split
    public Group source(Source source) {
        GroupDefinition.Builder definition =
                create.getDefinitionBuilder().clearStream().clearPartitionKey();
        if (source instanceof Source.OneStream one) {
            definition.setStream(one.stream()).setPartitionKey(one.partitionKey());
        } else if (source instanceof Source.OneKey one) {
            definition.setPartitionKey(one.partitionKey());
        }
        if (!(source instanceof Source.Everything)
                && definition.getStream().isEmpty()
                && definition.getPartitionKey().isEmpty()) {
            throw new IllegalArgumentException(
                    "a group needs all events, a key or a stream; a partition ends when it is split");
        }
        return this;
    }

    /// Selects streams with this prefix. Several prefixes are alternatives.
    public Group streamPrefix(String prefix) {
        filter().addStreamPrefixes(Utf8.checked(prefix));
        return this;
    }

    /// Selects events of this type. Several types are alternatives.
    public Group type(String type) {
        filter().addTypes(Utf8.checked(type));
        return this;
    }

    /// Selects events with this tag. Several tags must all be present.
    public Group tag(String key, String value) {
        filter().addTagsBuilder().setKey(Utf8.checked(key)).setValue(Utf8.checked(value));
        return this;
    }

    /// Includes the [notices of erasures][RecordedEvent#isErasureNotice] in the selected streams,
    /// whatever the types and tags. Each follows the events of its stream to the same member.
    public Group erasureNotices() {
        filter().setErasureNotices(true);
        return this;
    }

    /// Selects events that match a query.
    public Group matching(Query query) {
        filter().setQuery(query.toMessage());
        return this;
    }

    private Filter.Builder filter() {
        return create.getDefinitionBuilder().getFilterBuilder();
    }

    /// Gives each stream to one member at a time, in order. Different streams are handled in
    /// parallel.
    public Group shared() {
        create.getDefinitionBuilder().setMode(GroupMode.GROUP_MODE_SHARED).clearAffinity();
        return this;
    }

    /// Makes the group a work queue: each event is handled, retried and parked by itself. No order
    /// is promised, and even one stream is spread over all members. It takes no [#erasureNotices].
    public Group byEvent() {
        return byEvent(GroupAffinity.NONE);
    }

    /// Like [#byEvent()], but keeps some events with one member.
    public Group byEvent(GroupAffinity affinity) {
        GroupDefinition.Builder definition =
                create.getDefinitionBuilder().setMode(GroupMode.GROUP_MODE_BY_EVENT);
        definition.setAffinity(
                switch (affinity) {
                    case NONE -> GROUP_AFFINITY_UNSPECIFIED;
                    case STREAM -> GROUP_AFFINITY_STREAM;
                    case ALL -> GROUP_AFFINITY_ALL;
                });
        return this;
    }

    /// Gives all events to one member, in the cluster order. The others stand by.
    public Group exclusive() {
        create.getDefinitionBuilder().setMode(GroupMode.GROUP_MODE_EXCLUSIVE).clearAffinity();
        return this;
    }

    /// Sets the place at which the group begins, if it is new.
    public Group from(GroupStart start) {
        create.setStart(start.message);
        return this;
    }

    /// Sets the number of failures of an event after which its stream is parked. Like the next two
    /// settings, it also changes an existing group.
    ///
    /// @param count 1 to 1,000,000; by default 8
    public Group attempts(int count) {
        create.getRetriesBuilder().setAttempts(within("attempts", count, 1_000_000));
        return this;
    }

    /// Sets the pause after the first failure. It doubles with each one, up to 30 seconds. With 1
    /// ms, a group [by event][#byEvent] makes the first four retries at once.
    ///
    /// @param pause 1 ms to 30 s; by default 100 ms
    public Group backoff(Duration pause) {
        create.getRetriesBuilder()
                .setBackoffMillis(
                        within(
                                "backoff in milliseconds",
                                TimeUnit.MILLISECONDS.convert(pause),
                                30_000));
        return this;
    }

    /// Sets the number of parked streams at which the group stops. Above 1, an exclusive group
    /// passes failed events, too.
    ///
    /// @param streams 1 to 1,000; by default 1,000 for a shared group, and 1 for an exclusive one.
    ///   A group by event counts events, up to its default of 100,000
    public Group parkedMax(int streams) {

        create.getRetriesBuilder().setParkedMax(within("parkedMax", streams, 100_000));
        return this;
    }

    /// Names this member for operators.
    ///
    /// @param name at most 100 characters; by default, its IP address
    public Group member(String name) {
        member = Utf8.checked(name);
        return this;
    }

    /// Sets the number of threads on which this member handles different streams of a shared group,
    /// or different events of a group by event.
    ///
    /// @param threads 1 to 256; by default 1
    public Group concurrency(int threads) {
        concurrency = within("concurrency", threads, 256);
        return this;
    }

    /// Limits the events that each thread gets at once. All of them are repeated if the member
    /// crashes.
    ///
    /// @param events 1 to 4,096. By default, 1,000 for [#startBatches]; otherwise as many as the
    ///   handler takes in a tenth of a second
    public Group batchEvents(int events) {
        batchEvents = within("batchEvents", events, GroupBatches.EVENTS_MAX);
        return this;
    }

    /// Starts at a position in the handler's own database, instead of the group's checkpoint. If
    /// the handler stores each ordinal in the transaction of its effect, and checks the
    /// [generation][Delivery#generation] there, each event takes effect exactly once.
    ///
    /// Only for an exclusive group that stops at a failed event. An ordinal cannot reveal lost
    /// history; [#startRanges] can, and also suits a shared group.
    public Group resumeFrom(GroupHandler.StoredPosition stored) {
        position = stored;
        return this;
    }

    /// Gives this member a [placeholder][RecordedEvent#isTrimmed] for each trimmed event that the
    /// group would have delivered. Not for a filter with tags or a query. Nodes of release 0.4
    /// ignore it.
    public Group reportTrimmed() {
        reportsTrimmed = true;
        return this;
    }

    /// Stores a text with the group. If any labels are given, they replace those that it has.
    public Group label(String key, String value) {
        create.getDefinitionBuilder().putLabels(Utf8.checked(key), Utf8.checked(value));
        return this;
    }

    /// Joins the group only if it exists, and as it is.
    public Group existing() {
        mustExist = true;
        return this;
    }

    /// Reports failures to a listener, instead of logging them.
    public Group listener(GroupMember.Listener other) {
        listener = other;
        return this;
    }

    private static int within(String name, long value, int max) {
        if (value < 1 || value > max) {
            throw new IllegalArgumentException(
                    "%s is %d, expected 1 to %d".formatted(name, value, max));
        }
        return (int) value;
    }

    /// Creates the group without joining it. Blocks, and is safe to repeat.
    ///
    /// @throws RidgelineException if it exists with another mode, source or filter
    public GroupChange create() {
        return create(create.build(), NodeSelector.any(feeds.nodes(), false));
    }

    /// Like [#create()], but never accepts or changes an existing group. Of several concurrent
    /// calls, at most one succeeds. After [Outcome#UNKNOWN], a repeat is refused if the first call
    /// has created the group.
    ///
    /// @throws RidgelineException with [ErrorCode#COMMAND_REFUSED] if a group has this name
    public GroupChange createNew() {
        return create(
                create.clone().setExpectExisting(false).build(), NodeSelector.once(feeds.nodes()));
    }

    private GroupChange create(CreateGroupRequest request, NodeSelector selector) {
        return new GroupChange(
                RidgelineClient.await(
                        feeds.unaryCalls()
                                .command(
                                        ConsumerGroupsGrpc.getCreateGroupMethod(),
                                        request,
                                        selector)));
    }

    /// Joins the group, and handles events on threads of its own until the member is closed. Blocks
    /// for the first attempt to join. If that finds no node or no quorum, the member keeps trying.
    /// If its client [fails fast][RidgelineClient.Builder#failFast] and no server accepts a
    /// connection, it [ends][GroupMember#done] instead.
    ///
    /// @throws RidgelineException if the group refuses the member
    public GroupMember start(GroupHandler handler) {
        return start((event, delivery) -> handler.onEvent(event));
    }

    /// Like [#start(GroupHandler)], for a handler that needs the generation or the replay flag.
    public GroupMember start(GroupHandler.WithDelivery handler) {
        return start(GroupBatches.ofEvents(handler, batchEvents));
    }

    /// Like [#start(GroupHandler)], for a handler of several events at once.
    public GroupMember startBatches(GroupHandler.Batches handler) {
        return start(GroupBatches.ofBatches(handler, batchEvents));
    }

    /// Like [#start(GroupHandler)], for a handler whose database has the positions. The member uses
    /// only nodes of release 0.5 or later. All members of the group must be of this kind, so
    /// [reset][Groups#reset] a group that has had others.
    ///
    /// @throws IllegalStateException if the member has a [#concurrency], or [#resumeFrom]
    public GroupMember startRanges(RangeHandler handler) {
        if (concurrency > 1 || position != null) {
            throw new IllegalStateException(
                    "startRanges cannot be combined with concurrency or resumeFrom");
        }
        return start(GroupBatches.ofRanges(handler, batchEvents), new OwnPositions.Ranges(handler));
    }

    private GroupMember start(GroupBatches batches) {
        return start(batches, position == null ? null : new OwnPositions.Ordinal(position));
    }

    private GroupMember start(GroupBatches batches, @Nullable OwnPositions positions) {
        ConsumeRequest.Join.Builder join =
                ConsumeRequest.Join.newBuilder()
                        .setGroup(create.getGroup())
                        .setMember(member)
                        .setBatches(concurrency)
                        .setBatchEvents(batches.nextSize())
                        .setStoresPosition(positions instanceof OwnPositions.Ordinal)
                        .setStoresRanges(positions instanceof OwnPositions.Ranges)
                        .setReportsTrimmed(reportsTrimmed);
        if (!mustExist) {
            join.setCreate(create);
        }
        GroupMember started =
                new GroupMember(feeds, members, join.build(), batches, positions, listener);
        started.start();
        return started;
    }

    /// Waits until the group has handled all events up to a write, also if its filter excludes that
    /// write. Other parked streams do not count, nor in a shared group those that are being
    /// retried. A group by event waits for earlier events until they are handled or parked.
    ///
    /// @param write from [AppendResult#position]; [Position#START] for all events that were
    ///   acknowledged before this call
    /// @throws RidgelineException with [ErrorCode#GROUP_BLOCKED] at once if the stream of the write
    ///   is parked, or the group is paused or stopped; with [ErrorCode#TIMEOUT] after the timeout.
    ///   Such an error concerns only the wait: the write stays stored
    public void await(Position write, Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout " + timeout + " is not positive");
        }
        try {
            GroupAwait.await(
                    feeds,
                    AwaitGroupRequest.newBuilder()
                            .setGroup(create.getGroup())
                            .setPosition(PositionCodec.encode(write)),
                    timeout);
        } catch (FailureException e) {
            throw RidgelineException.of(e.failure());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RidgelineException.of(RidgelineClient.INTERRUPTED);
        }
    }
}

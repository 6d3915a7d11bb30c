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
import io.ridgeline.client.internal.Utf8;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Configures, creates and joins a consumer group. The instances of an application share the
/// group's events, and the cluster stores its checkpoint. Not thread-safe.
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
    private MemberRetries retries = MemberRetries.OF_GROUP;
    private boolean mustExist;
    private boolean reportsTrimmed;
    private GroupHandler.@Nullable StoredPosition position;
    private GroupMember.@Nullable Listener listener;

    Group(FeedFactory feeds, StartedMembers members, String name) {
        this.members = members;
        this.feeds = feeds;
        create.setGroup(Utf8.checked(name));
    }

    /// Sets the source of the group's events: a stream, a partition key, or all events, which is
    /// the default.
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

    /// Limits the group to the streams whose names begin with a prefix. With several prefixes, a
    /// stream must match one of them. A final `*` stands for anything.
    public Group streamPrefix(String prefix) {
        filter().addStreamPrefixes(Utf8.checked(prefix));
        return this;
    }

    /// Limits the group to the events of a type. With several types, an event must have one of
    /// them.
    public Group type(String type) {
        filter().addTypes(Utf8.checked(type));
        return this;
    }

    /// Limits the group to the events with a tag. With several tags, an event must have all of
    /// them.
    public Group tag(String key, String value) {
        filter().addTagsBuilder().setKey(Utf8.checked(key)).setValue(Utf8.checked(value));
        return this;
    }

    /// Also delivers the [erasure notices][RecordedEvent#isErasureNotice] of the selected streams,
    /// regardless of the filters on types and tags. A notice follows the events of its stream, and
    /// goes to the same member. By default, a group gets no notices.
    public Group erasureNotices() {
        filter().setErasureNotices(true);
        return this;
    }

    /// Limits the group to the events that match a query.
    public Group matching(Query query) {
        filter().setQuery(query.toMessage());
        return this;
    }

    private Filter.Builder filter() {
        return create.getDefinitionBuilder().getFilterBuilder();
    }

    /// Makes the group shared: each stream goes to one member at a time, in order, and different
    /// streams are handled in parallel. By default, a group is [exclusive][#exclusive].
    public Group shared() {
        create.getDefinitionBuilder().setMode(GroupMode.GROUP_MODE_SHARED).clearAffinity();
        return this;
    }

    /// Makes the group a work queue: each event is handled, retried and parked by itself. No order
    /// is promised, and even one stream is spread over all members. A work queue cannot have
    /// [#erasureNotices].
    public Group byEvent() {
        return byEvent(GroupAffinity.NONE);
    }

    /// Makes the group a work queue with an affinity, which keeps the events of each stream, or all
    /// events, with one member. Each event is handled, retried and parked by itself, and no order
    /// is promised. A work queue cannot have [#erasureNotices].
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

    /// Makes the group exclusive, which is the default: one member gets all events, in the cluster
    /// order, and the others stand by.
    public Group exclusive() {
        create.getDefinitionBuilder().setMode(GroupMode.GROUP_MODE_EXCLUSIVE).clearAffinity();
        return this;
    }

    /// Sets where a new group begins. The default is the oldest event. It has no effect on an
    /// existing group.
    public Group from(GroupStart start) {
        create.setStart(start.message);
        return this;
    }

    /// Sets the number of failures of an event after which its stream is parked. This also changes
    /// an existing group.
    ///
    /// @param count 1 to 1,000,000; by default 8
    public Group attempts(int count) {
        create.getRetriesBuilder().setAttempts(within("attempts", count, 1_000_000));
        return this;
    }

    /// Sets the pause before the first retry of a failed event. The pause doubles with each
    /// failure, up to 30 seconds. With 1 ms, a [work queue][#byEvent] makes the first four retries
    /// at once. This also changes an existing group.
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

    /// Sets the pauses after the failures of this member, instead of the group's. They double with
    /// each failure of an event. Meanwhile, a shared group goes on with its other streams. A pause
    /// ends early if the stream moves to another member.
    ///
    /// @param first from 1 ms
    /// @param longest from `first` to one day
    public Group backoff(Duration first, Duration longest) {
        int longestMillis =
                within(
                        "the longest backoff in milliseconds",
                        TimeUnit.MILLISECONDS.convert(longest),
                        (int) GroupHandler.RetryAfterException.PAUSE_MAX.toMillis());
        int firstMillis =
                within(
                        "the first backoff in milliseconds",
                        TimeUnit.MILLISECONDS.convert(first),
                        longestMillis);
        retries = new MemberRetries(firstMillis, longestMillis, retries.isEndless());
        return this;
    }

    /// Makes this member retry a failed event until it succeeds, whatever the group's [#attempts].
    /// Only an event that keeps killing its members is still parked.
    public Group retryWithoutEnd() {
        retries = new MemberRetries(retries.firstMillis(), retries.longestMillis(), true);
        return this;
    }

    /// Sets the number of parked streams at which the group stops delivering events. With more than
    /// 1, an exclusive group also continues past a failed event. This also changes an existing
    /// group.
    ///
    /// @param streams 1 to 1,000; by default 1,000 for a shared group, and 1 for an exclusive one.
    ///   A [work queue][#byEvent] counts parked events instead, and 100,000 is both its limit and
    ///   its default
    public Group parkedMax(int streams) {

        create.getRetriesBuilder().setParkedMax(within("parkedMax", streams, 100_000));
        return this;
    }

    /// Sets the name under which operators see this member.
    ///
    /// @param name at most 100 characters; by default, its IP address
    public Group member(String name) {
        member = Utf8.checked(name);
        return this;
    }

    /// Sets the number of threads on which this member handles different streams of a shared group,
    /// or different events of a [work queue][#byEvent].
    ///
    /// @param threads 1 to 256; by default 1
    public Group concurrency(int threads) {
        concurrency = within("concurrency", threads, 256);
        return this;
    }

    /// Sets the maximum number of events that each thread of this member gets at once. All of them
    /// are delivered again if the member crashes.
    ///
    /// @param events 1 to 4,096. By default, 1,000 for [#startBatches]; otherwise as many as the
    ///   handler takes in a tenth of a second, or in half a second for [#startRanges]
    public Group batchEvents(int events) {
        batchEvents = within("batchEvents", events, GroupBatches.EVENTS_MAX);
        return this;
    }

    /// Makes the member resume from a position that the handler stores in its own database, instead
    /// of from the group's checkpoint. If the handler stores each ordinal in the transaction of its
    /// effect, and checks the [generation][Delivery#generation] there, each event takes effect
    /// exactly once.
    ///
    /// This works only for an exclusive group that stops at a failed event. A stored ordinal cannot
    /// reveal that the cluster has lost events; [#startRanges] detects that, and also suits a
    /// shared group.
    public Group resumeFrom(GroupHandler.StoredPosition stored) {
        position = stored;
        return this;
    }

    /// Gives this member a [placeholder][RecordedEvent#isTrimmed] for each trimmed event that the
    /// group would have delivered. By default, trimmed events are left out. The setting does not
    /// work with a filter by tags or a query.
    public Group reportTrimmed() {
        reportsTrimmed = true;
        return this;
    }

    /// Adds a label, which is a key and a text that the cluster stores with the group. If any
    /// labels are given, they replace all labels of an existing group.
    public Group label(String key, String value) {
        create.getDefinitionBuilder().putLabels(Utf8.checked(key), Utf8.checked(value));
        return this;
    }

    /// Makes the member join an existing group as it is, without creating or changing it. If there
    /// is no such group, the start fails with [ErrorCode#NOT_FOUND].
    public Group existing() {
        mustExist = true;
        return this;
    }

    /// Sets a listener for failed events and lost connections of this member. By default, they are
    /// logged.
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
        return create(create.build(), NodeSelector.any(feeds.nodes()));
    }

    /// Creates the group without joining it, and fails if it already exists. Blocks. Of several
    /// concurrent calls, at most one succeeds. After [Outcome#UNKNOWN], a repeat is refused if the
    /// first call has created the group.
    ///
    /// @throws RidgelineException with [ErrorCode#COMMAND_REFUSED] if a group has this name
    public GroupChange createNew() {
        return create(
                create.clone().setExpectExisting(false).build(), NodeSelector.once(feeds.nodes()));
    }

    private GroupChange create(CreateGroupRequest request, NodeSelector selector) {
        return new GroupChange(
                RidgelineException.await(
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

    /// Joins the group with a handler that gets each event together with its [Delivery]: the
    /// generation, the attempt and the replay flag. Blocks for the first attempt to join, and then
    /// handles events on threads of its own until the member is closed. See [#start(GroupHandler)]
    /// for failures to join.
    public GroupMember start(GroupHandler.WithDelivery handler) {
        return start(GroupBatches.ofEvents(handler, batchEvents));
    }

    /// Joins the group with a handler that gets several events at once, for example to write them
    /// in one database transaction. Blocks for the first attempt to join, and then handles events
    /// on threads of its own until the member is closed. See [#start(GroupHandler)] for failures to
    /// join.
    public GroupMember startBatches(GroupHandler.Batches handler) {
        return start(GroupBatches.ofBatches(handler, batchEvents));
    }

    /// Joins the group with a handler that stores its positions in its own database. Blocks for the
    /// first attempt to join, and then handles events on a thread of its own until the member is
    /// closed. See [#start(GroupHandler)] for failures to join.
    ///
    /// The member uses only nodes of release 0.5 or later. All members of the group must be started
    /// with this method, so [reset][Groups#reset] a group that has had other members.
    ///
    /// @throws IllegalStateException if the member has a [#concurrency] above 1, or uses
    ///   [#resumeFrom]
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
                new GroupMember(
                        feeds,
                        members::add,
                        members::remove,
                        join.build(),
                        batches,
                        retries,
                        positions,
                        listener);
        started.start();
        return started;
    }

    /// Waits until the group has handled all events up to a write, even if its filter excludes that
    /// write. It does not wait for other streams that are parked, nor in a shared group for other
    /// streams that are being retried. In a [work queue][#byEvent], it waits until the earlier
    /// events are handled or parked.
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
                            .setPosition(write.toMessage()),
                    timeout);
        } catch (FailureException e) {
            throw RidgelineException.of(e.failure());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RidgelineException.of(RidgelineException.INTERRUPTED);
        }
    }
}

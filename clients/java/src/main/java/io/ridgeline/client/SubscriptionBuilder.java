package io.ridgeline.client;

import com.google.protobuf.Message;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.api.v1.SubscribeRequest.AllSource;
import io.ridgeline.api.v1.SubscribeRequest.PartitionSource;
import io.ridgeline.api.v1.SubscribeRequest.StreamSource;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.client.internal.Cursor;
import io.ridgeline.client.internal.Feed;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.OrderedPlace;
import io.ridgeline.client.internal.Utf8;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Builds a subscription. By default, it starts at the oldest event, and delivers all events in the
/// [cluster order][#ordered].
public final class SubscriptionBuilder {
    private static final AtomicInteger THREADS = new AtomicInteger();

    private final FeedFactory feeds;
    private final Source source;
    private final Filter.Builder filter = Filter.newBuilder();
    private String name = "";
    private long from;
    private @Nullable Position after;
    private boolean atEnd;
    private boolean ordered;
    private boolean reportsTrimmed;
    private OrderStart orderStart = OrderStart.getDefaultInstance();
    private int checkpointEvents;
    private long limit = Long.MAX_VALUE;
    private Executor executor =
            task -> {
                Thread thread =
                        new Thread(task, "ridgeline-subscription-" + THREADS.incrementAndGet());
                thread.setDaemon(true);
                thread.start();
            };

    SubscriptionBuilder(FeedFactory feeds, Source source) {
        this.feeds = feeds;
        this.source = source;
        ordered = source instanceof Source.Everything;
    }

    /// Starts at a version of the stream, an [offset][KeyOffsets] of the key or a sequence of the
    /// partition, inclusive.
    ///
    /// @param first the first version, offset or sequence, from 0
    /// @throws IllegalStateException for [Source#all], which needs [#after]
    public SubscriptionBuilder from(long first) {
        if (source instanceof Source.Everything) {
            throw new IllegalStateException(
                    "all partitions have no common sequence: use after() or afterOrdinal()");
        }
        if (first < 0) {
            throw new IllegalArgumentException("from " + first + " is below 0");
        }
        from = first;
        after = null;
        atEnd = false;
        return this;
    }

    /// Starts after a position, such as a stored checkpoint, which can come from another source,
    /// too. If the cluster does not contain this position, because it was set up again or restored
    /// from an older copy, the subscription ends with [ErrorCode#HISTORY_MISMATCH].
    ///
    /// @param position the last position that was seen
    public SubscriptionBuilder after(Position position) {
        after = position;
        atEnd = false;
        orderStart = OrderStart.getDefaultInstance();
        return this;
    }

    /// Delivers the events of [Source#all] in the [cluster order][Read#ordered], including new
    /// events. This is the default. Other sources always have this order.
    ///
    /// While any partition has no quorum, no events arrive: see [EventHandler#onStalled].
    public SubscriptionBuilder ordered() {
        ordered = source instanceof Source.Everything;
        return this;
    }

    /// Gives up the [cluster order][#ordered] of [Source#all], so that a partition without a quorum
    /// holds up no others. An effect can then arrive before its cause, unless they share a
    /// partition key. The subscription has no opaque checkpoints, and does not hear of trims.
    ///
    /// @throws IllegalStateException after a call that needs the order
    public SubscriptionBuilder unordered() {
        if (hasOrderStart() || reportsTrimmed) {
            throw new IllegalStateException(
                    "a start at a checkpoint, an ordinal or a time, and reportTrimmed(), need the cluster order");
        }
        ordered = false;
        return this;
    }

    /// Starts at the checkpoint of an earlier [#ordered] subscription or read. Implies [#ordered].
    ///
    /// @param checkpoint from [EventHandler#onOpaqueCheckpoint] or [EventIterator#checkpoint];
    ///   empty for the beginning. Other clusters refuse it with [ErrorCode#HISTORY_MISMATCH]
    /// @throws IllegalStateException unless the source is [Source#all]
    public SubscriptionBuilder fromCheckpoint(String checkpoint) {
        return startAt(OrderedPlace.atCheckpoint(checkpoint, false));
    }

    /// Starts with the first event above an [ordinal][RecordedEvent#ordinal]. Implies [#ordered].
    ///
    /// @param ordinal at least 0. Unlike a checkpoint, it is not checked against the cluster and
    ///   its history
    /// @throws IllegalStateException unless the source is [Source#all]
    public SubscriptionBuilder afterOrdinal(long ordinal) {
        return startAt(OrderedPlace.atOrdinal(ordinal));
    }

    /// Starts with the first event that was [committed][RecordedEvent#commitTime] at or after a
    /// time. Implies [#ordered].
    ///
    /// @param time precise to 32 µs. Events without a commit time count as earlier than any time
    /// @throws IllegalStateException unless the source is [Source#all]
    public SubscriptionBuilder fromTime(Instant time) {
        return startAt(OrderedPlace.atTime(time));
    }

    private SubscriptionBuilder startAt(OrderStart start) {
        OrderedPlace.requireAll(source);
        orderStart = start;
        after = null;
        atEnd = false;
        return ordered();
    }

    /// Names the subscription for operators, metrics and alerts. A named subscription reports its
    /// position to its nodes once a second, so that they notice a handler that hangs.
    ///
    /// @param subscriber the purpose, such as `billing`; at most 100 characters. It need not be
    ///   unique
    public SubscriptionBuilder name(String subscriber) {
        name = Utf8.checked(subscriber);
        return this;
    }

    /// Starts at the end of the source, so that only new events are delivered. By default, a
    /// subscription starts at the oldest event.
    public SubscriptionBuilder fromEnd() {
        atEnd = true;
        orderStart = OrderStart.getDefaultInstance();
        return this;
    }

    /// Delivers only the events of streams whose names begin with a prefix. With several prefixes,
    /// a stream must match one of them.
    ///
    /// @param prefix the beginning of the names, with or without a final `*`
    public SubscriptionBuilder streamPrefix(String prefix) {
        filter.addStreamPrefixes(Utf8.checked(prefix));
        return this;
    }

    /// Delivers only the events of a type. With several types, an event must have one of them.
    ///
    /// @param type the type
    public SubscriptionBuilder type(String type) {
        filter.addTypes(Utf8.checked(type));
        return this;
    }

    /// Delivers only the events with a tag. With several tags, an event must have all of them.
    ///
    /// @param key the key of the tag
    /// @param value the value of the tag
    public SubscriptionBuilder tag(String key, String value) {
        filter.addTags(Tag.newBuilder().setKey(Utf8.checked(key)).setValue(Utf8.checked(value)));
        return this;
    }

    /// Also delivers the [erasure notices][RecordedEvent#isErasureNotice] of the selected streams,
    /// regardless of the filters on types and tags. By default, a subscription gets no notices.
    ///
    /// @throws IllegalStateException if the source is a single stream
    public SubscriptionBuilder erasureNotices() {
        if (source instanceof Source.OneStream) {
            throw new IllegalStateException(
                    "the notices of a stream are not in that stream; use its partition key, or all events");
        }
        filter.setErasureNotices(true);
        return this;
    }

    /// Also delivers the events that processes keep in their own streams, as a full copy needs. By
    /// default, a subscription gets them only if it names them, as with the prefix `checkout/`.
    public SubscriptionBuilder processStreams() {
        filter.setProcessStreams(true);
        return this;
    }

    /// Delivers a [placeholder][RecordedEvent#isTrimmed] for each selected event that was trimmed
    /// before the subscription reached it, instead of calling [EventHandler#onTrimmed]. Implies
    /// [#ordered].
    ///
    /// Trimmed events lose their tags, so the subscription ends with [ErrorCode#INVALID_REQUEST] if
    /// it selects by tags or a query.
    ///
    /// @throws IllegalStateException unless the source is [Source#all]
    public SubscriptionBuilder reportTrimmed() {
        if (!(source instanceof Source.Everything)) {
            throw new IllegalStateException(
                    "only a subscription to Source.all() reports trimmed events");
        }
        reportsTrimmed = true;
        return ordered();
    }

    /// Delivers only events that match a query. Except in a single stream, the server uses an index
    /// for it.
    public SubscriptionBuilder matching(Query query) {
        filter.setQuery(query.toMessage());
        return this;
    }

    /// Sets the maximum number of events between two checkpoints, including those that do not
    /// match.
    ///
    /// @param count above 0; the server's default is 1,000
    public SubscriptionBuilder checkpointEvents(int count) {
        checkpointEvents = count;
        return this;
    }

    /// Ends the subscription after a number of events. [Subscription#position] is then the position
    /// of the last one. By default, there is no limit.
    ///
    /// @param count above 0
    public SubscriptionBuilder limit(long count) {
        if (count < 1) {
            throw new IllegalArgumentException("limit " + count + " is below 1");
        }
        limit = count;
        return this;
    }

    /// Runs the subscription in an executor, where it occupies a thread until it ends. By default,
    /// it gets a thread of its own.
    ///
    /// @param other the executor
    public SubscriptionBuilder executor(Executor other) {
        executor = other;
        return this;
    }

    /// Starts the subscription.
    ///
    /// @param handler handles the events
    /// @return the running subscription
    /// @throws RidgelineException if the end of the stream, at which it should start, cannot be
    ///   found
    public Subscription start(EventHandler handler) {
        SubscriptionBuilder again = copyFromStart();
        return Subscription.of(run(handler), () -> again.run(handler), feeds.receivers());
    }

    /// {@return a builder with the same settings, which begins at the first event}
    private SubscriptionBuilder copyFromStart() {
        SubscriptionBuilder copy = new SubscriptionBuilder(feeds, source);
        copy.filter.mergeFrom(filter.build());
        copy.name = name;
        copy.ordered = ordered;
        copy.reportsTrimmed = reportsTrimmed;
        copy.checkpointEvents = checkpointEvents;
        copy.limit = limit;
        copy.executor = executor;
        return copy;
    }

    private SubscriptionRun run(EventHandler handler) {
        boolean complete = filter.build().equals(Filter.getDefaultInstance());
        Long next = after == null ? from : null;
        @Nullable Position begin = after == null ? Position.START : after;
        if (atEnd) {
            begin = null;
            // The end is determined once, so that it stays the same after a lost connection.
            next = source instanceof Source.OneStream ? endOfStream() : null;
        } else if (source instanceof Source.Everything) {
            next = null;
        }
        Cursor cursor =
                ordered
                        ? Cursor.ordered(
                                feeds.session(),
                                hasOrderStart() ? null : begin,
                                new OrderedPlace(orderStart, false, true))
                        : new Cursor(feeds.session(), source, next, begin, false, complete);
        AtomicReference<Position> handled = new AtomicReference<>(cursor.position());
        Feed.Request requests =
                new Feed.Request() {
                    @Override
                    public Message next() {
                        return request(cursor);
                    }

                    @Override
                    public Position handled() {
                        return Objects.requireNonNull(handled.get());
                    }
                };
        Feed feed = feeds.open(cursor, requests, true);
        SubscriptionRun subscription =
                new SubscriptionRun(
                        feed,
                        cursor,
                        kindOfStart(next),
                        reportsTrimmed,
                        limit,
                        feeds.options().timeout(),
                        handler,
                        observed(handler, name),
                        handled::set,
                        feeds.refresher()::notePartition);
        try {
            executor.execute(subscription::run);
        } catch (Throwable e) {
            // The caller's executor refused the task, so nobody else would close the feed.
            feed.close();
            throw e;
        }
        return subscription;
    }

    private Consumer<List<RecordedEvent>> observed(EventHandler handler, String subscriber) {
        return events -> {
            long beganNanos = System.nanoTime();
            boolean hasFailed = true;
            CurrentCause cause = CurrentCause.ofThread();
            cause.isHandling = true;
            try {
                handler.onEvents(events);
                hasFailed = false;
            } finally {
                cause.isHandling = false;
                feeds.options()
                        .observers()
                        .onSubscriptionBatch(
                                subscriber,
                                hasFailed ? List.of() : events,
                                System.nanoTime() - beganNanos,
                                hasFailed);
            }
        };
    }

    private boolean hasOrderStart() {
        return !orderStart.equals(OrderStart.getDefaultInstance());
    }

    /// @param next the first version, offset or sequence, if the subscription starts at one
    private SubscriptionRun.Start kindOfStart(@Nullable Long next) {
        boolean isZero = next != null && next == 0;
        if (atEnd || hasOrderStart()) {
            return isZero
                    ? SubscriptionRun.Start.END_OF_EMPTY_STREAM
                    : SubscriptionRun.Start.NUMBER_OR_END;
        }
        return next == null || isZero
                ? SubscriptionRun.Start.POSITION
                : SubscriptionRun.Start.NUMBER_OR_END;
    }

    /// Trimmed events have lost their tags. And a scan that includes them selects placeholders by
    /// their former type.
    private boolean canReportTrims() {
        return filter.getTagsCount() == 0
                && !filter.hasQuery()
                && !filter.getTypesList().contains(ReservedNames.SKIPPED_TYPE);
    }

    private long endOfStream() {
        try (EventIterator last = new Read(feeds, source).backward().limit(1).iterator()) {
            // If all events are trimmed, the first one after version 0 is new as well.
            return last.hasNext() ? last.next().version() + 1 : 0;
        }
    }

    private Message request(Cursor cursor) {
        SubscribeRequest.Builder request =
                SubscribeRequest.newBuilder()
                        .setName(name)
                        .setFilter(filter)
                        .setCheckpointEvents(checkpointEvents);
        if (!name.isEmpty()) {
            request.setProgressId(UUID.randomUUID().getLeastSignificantBits());
        }
        SubscribeRequest.End end = SubscribeRequest.End.getDefaultInstance();
        Long next = cursor.next();
        Position seen = cursor.position();
        OrderedPlace order = cursor.order();
        if (source instanceof Source.OneStream one) {
            StreamSource.Builder stream =
                    StreamSource.newBuilder()
                            .setStream(one.stream())
                            .setPartitionKey(one.partitionKey());
            request.setStream(
                    seen.partitions().isEmpty()
                            ? stream.setFromVersion(next == null ? 0 : next)
                            : stream.setAfter(seen.toMessage()));
        } else if (source instanceof Source.OneKey one) {
            SubscribeRequest.KeySource.Builder key =
                    request.getKeyBuilder().setPartitionKey(one.partitionKey());
            if (!seen.partitions().isEmpty()) {
                key.setAfter(seen.toMessage());
            } else if (cursor.isAnchored()) {
                key.setFromSequence(next == null ? 0 : next);
            } else {
                key.setEnd(end);
            }
        } else if (source instanceof Source.OnePartition one) {
            PartitionSource.Builder partition =
                    PartitionSource.newBuilder().setPartition(one.partition());
            if (seen.partitions().containsKey(one.partition())) {
                partition.setAfter(seen.toMessage());
            } else if (next != null) {
                partition.setFromSequence(next);
            } else if (cursor.isAnchored()) {
                partition.setFromSequence(0);
            } else {
                partition.setEnd(end);
            }
            request.setPartition(partition);
        } else if (order != null) {
            AllSource.Builder all =
                    request.getAllBuilder()
                            .setOrdered(true)
                            .setStart(order.start())
                            .setReportsTrimmed(reportsTrimmed || canReportTrims());
            if (!order.hasCheckpoint() && cursor.isAnchored()) {
                all.setAfter(seen.toMessage());
            } else if (!order.hasCheckpoint() && atEnd) {
                all.setEnd(end);
            }
        } else {
            AllSource.Builder all = AllSource.newBuilder().setOrdered(false);
            request.setAll(cursor.isAnchored() ? all.setAfter(seen.toMessage()) : all.setEnd(end));
        }
        return request.build();
    }
}

package io.ridgeline.client;

import com.google.protobuf.Message;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RemovedEvent;
import io.ridgeline.client.internal.Cursor;
import io.ridgeline.client.internal.Failure;
import io.ridgeline.client.internal.FailureException;
import io.ridgeline.client.internal.Feed;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.OrderedPlace;
import io.ridgeline.client.internal.Slots;
import io.ridgeline.client.internal.Utf8;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Builds a read. By default, it returns all events from the oldest on, is [#linearizable], and has
/// the [cluster order][#ordered].
///
/// ```java
/// try (var events = client.read(Source.stream("orders-42")).stream()) { … }
/// ```
public final class Read {
    private final FeedFactory feeds;
    private final Source source;
    private final Filter.Builder filter = Filter.newBuilder();
    private @Nullable Long from;
    private @Nullable Position after;

    /// Null for the default: ordered, unless the read is local.
    private @Nullable Boolean ordered;

    /// The start in the cluster order, given whether the read goes backward.
    private @Nullable Function<Boolean, OrderStart> orderStart;

    /// `ERASED` stands for all causes but `TRIMMED`.
    private final Set<RemovedEvent.Cause> refused = EnumSet.noneOf(RemovedEvent.Cause.class);

    private long limit = -1;
    private boolean backward;
    private Consistency consistency = Consistency.LINEARIZABLE;
    private Position atLeast = Position.START;
    private boolean isForCommand;

    Read(FeedFactory feeds, Source source) {
        this.feeds = feeds;
        this.source = source;
    }

    /// Starts at a version of the stream, an [offset][KeyOffsets] of the key or a sequence of the
    /// partition, inclusive.
    ///
    /// @param first the first version, offset or sequence, from 0
    /// @throws IllegalStateException for [Source#all], which needs [#after]
    public Read from(long first) {
        if (source instanceof Source.Everything) {
            throw new IllegalStateException(
                    "all partitions have no common sequence: use after() or afterOrdinal()");
        }
        if (first < 0) {
            throw new IllegalArgumentException("from " + first + " is below 0");
        }
        from = first;
        after = null;
        return this;
    }

    /// Starts after a position, such as that of a subscription or of an [AppendResult].
    ///
    /// @param position the last position that was seen
    public Read after(Position position) {
        after = position;
        from = null;
        orderStart = null;
        return this;
    }

    /// Returns the events of [Source#all] in the *cluster order*, which is the order of their
    /// [ordinals][RecordedEvent#ordinal]. It is the same for all ordered readers, and has causes
    /// before their effects. This is the default, unless the read is [#local]. Other sources always
    /// have this order.
    ///
    /// The read waits for the coordinators of all partitions, and fails with
    /// [ErrorCode#QUORUM_UNAVAILABLE] if one does not answer.
    public Read ordered() {
        ordered = true;
        return this;
    }

    /// Gives up the [cluster order][#ordered] of [Source#all]. The events are still merged by
    /// commit time, but the newest ones can be out of order, and the read has no checkpoints. A
    /// start at a checkpoint, an ordinal or a time keeps the order.
    public Read unordered() {
        ordered = false;
        return this;
    }

    /// Starts at the checkpoint of an earlier [#ordered] read or subscription. A [#backward] read
    /// begins with the last event before the checkpoint.
    ///
    /// @param checkpoint from [EventIterator#checkpoint] or [EventHandler#onOpaqueCheckpoint];
    ///   empty for the beginning. Other clusters refuse it with [ErrorCode#HISTORY_MISMATCH]
    /// @throws IllegalStateException unless the source is [Source#all]
    public Read fromCheckpoint(String checkpoint) {
        return startAt(isBackward -> OrderedPlace.atCheckpoint(checkpoint, isBackward));
    }

    /// Starts with the first event above an ordinal, or [#backward] with the first one below it.
    ///
    /// @param ordinal at least 0. Unlike a checkpoint, it is not checked against the cluster and
    ///   its history
    /// @throws IllegalStateException unless the source is [Source#all]
    public Read afterOrdinal(long ordinal) {
        OrderStart start = OrderedPlace.atOrdinal(ordinal);
        return startAt(isBackward -> start);
    }

    /// Starts with the first event that was [committed][RecordedEvent#commitTime] at or after a
    /// time, or [#backward] with the last one at or before it. Unlike [#since], this needs no scan.
    ///
    /// @param time precise to 32 µs. Events without a commit time count as earlier than any time
    /// @throws IllegalStateException unless the source is [Source#all]
    public Read fromTime(Instant time) {
        OrderStart start = OrderedPlace.atTime(time);
        return startAt(isBackward -> start);
    }

    private Read startAt(Function<Boolean, OrderStart> start) {
        OrderedPlace.requireAll(source);
        orderStart = start;
        after = null;
        return this;
    }

    /// Returns only the events of streams whose names begin with a prefix. With several prefixes, a
    /// stream must match one of them.
    ///
    /// @param prefix the beginning of the names, with or without a final `*`
    public Read streamPrefix(String prefix) {
        filter.addStreamPrefixes(Utf8.checked(prefix));
        return this;
    }

    /// Returns only the events of a type. With several types, an event must have one of them.
    ///
    /// @param type the event type, which may also be that of placeholders, such as `$skipped`
    public Read type(String type) {
        filter.addTypes(Utf8.checked(type));
        return this;
    }

    /// Returns only the events with a tag. With several tags, an event must have all of them.
    ///
    /// @param key the key of the tag
    /// @param value the value of the tag
    public Read tag(String key, String value) {
        filter.addTagsBuilder().setKey(Utf8.checked(key)).setValue(Utf8.checked(value));
        return this;
    }

    /// Also returns the [erasure notices][RecordedEvent#isErasureNotice] of the selected streams,
    /// regardless of the filters on types and tags. By default, a read returns no notices.
    ///
    /// @throws IllegalStateException if the source is a single stream
    public Read erasureNotices() {
        if (source instanceof Source.OneStream) {
            throw new IllegalStateException(
                    "the notices of a stream are not in that stream; use its partition key, or all events");
        }
        return includingNotices();
    }

    /// Also returns the events that processes keep in their own streams, as a full copy needs. By
    /// default, a read gets them only if it names them, as with the prefix `checkout/`.
    public Read processStreams() {
        filter.setProcessStreams(true);
        return this;
    }

    Read includingNotices() {
        filter.setErasureNotices(true);
        return this;
    }

    /// Ends the read of a partition key with a [MissingEventsException] if a trimmed event may have
    /// matched its [query][#matching], even one before the start of the read. A trimmed event loses
    /// its tags when its space is freed, and then counts if its type fits. A read that reaches its
    /// [#limit] checks nothing. By default, trimmed events are left out.
    ///
    /// @throws IllegalStateException unless the source is a partition key
    public Read refuseTrimmed() {
        return refuse(RemovedEvent.Cause.TRIMMED);
    }

    /// Like [#refuseTrimmed], but for skipped and erased events. An erased event has no tags, so it
    /// counts if its type fits, unless its stream was wholly erased.
    ///
    /// @throws IllegalStateException unless the source is a partition key
    public Read refuseErased() {
        return refuse(RemovedEvent.Cause.ERASED);
    }

    private Read refuse(RemovedEvent.Cause cause) {
        if (!(source instanceof Source.OneKey)) {
            throw new IllegalStateException(
                    "only the read of a partition key can refuse removed events; for a stream, use history()");
        }
        refused.add(cause);
        return this;
    }

    /// Returns only the events that match a query. Except in a single stream, the server uses an
    /// index for it.
    public Read matching(Query query) {
        filter.setQuery(query.toMessage());
        return this;
    }

    /// Returns only the events that happened at or after a time. Writers choose the times, which
    /// therefore need not rise, so the server scans the source.
    ///
    /// @param time compared to the microsecond
    public Read since(Instant time) {
        filter.setCreatedFromMicros(Micros.of(time));
        return this;
    }

    /// Sets the maximum number of events to return. By default, there is no limit.
    ///
    /// @param count at least 0
    public Read limit(long count) {
        if (count < 0) {
            throw new IllegalArgumentException("limit " + count + " is below 0");
        }
        limit = count;
        return this;
    }

    /// Returns the newest events first, from the end or from the start that was set.
    ///
    /// @throws IllegalStateException for [Source#key]
    public Read backward() {
        if (source instanceof Source.OneKey) {
            throw new IllegalStateException("a key can only be read forward");
        }
        backward = true;
        return this;
    }

    /// Makes the read linearizable: it includes all events that anyone has successfully appended
    /// before it began, or fails if the coordinator cannot reach a quorum. This is the default.
    public Read linearizable() {
        consistency = Consistency.LINEARIZABLE;
        return this;
    }

    /// Returns the confirmed events that the answering node has, without waiting for other nodes.
    /// The result may lack events that this client has written or read. It works without a quorum,
    /// and implies [#unordered].
    public Read local() {
        consistency = Consistency.LOCAL;
        return this;
    }

    /// Asks for less than a [#linearizable] read: only for the events up to a position, such as the
    /// [AppendResult#position] of another client, and those that this client has written or read. A
    /// node that has them answers by itself.
    ///
    /// @param position the position to include; [Position#START] for none
    public Read atLeast(Position position) {
        consistency = Consistency.SESSION;
        atLeast = position;
        return this;
    }

    /// Makes this a session read for a command, which goes to the coordinator like its append.
    /// Another node would wait to learn that the client's last append is confirmed.
    Read forCommand() {
        isForCommand = true;
        return atLeast(Position.START);
    }

    /// {@return an iterator over the events of this read} Close it, unless you read it to its end.
    ///
    /// @throws IllegalStateException for a backward read with [#after]
    public EventIterator iterator() {
        Position begin = after == null ? Position.START : after;
        if (backward && after != null) {
            throw new IllegalStateException("a read from behind a position goes forward only");
        }
        try {
            atLeast = feeds.adopt(atLeast);
        } catch (FailureException e) {
            throw RidgelineException.of(e.failure());
        }
        Cursor cursor =
                source instanceof Source.Everything
                                && (isOrdered() || orderStart != null || backward)
                        ? orderedCursor(begin)
                        : new Cursor(feeds.session(), source, from, begin, backward, !isFiltered());
        // The feed requests the events that the iterator still needs, and the iterator reads the
        // feed.
        EventIterator[] self = new EventIterator[1];
        Feed feed =
                feeds.open(
                        cursor,
                        new Feed.Request() {
                            @Override
                            public Message next() {
                                return request(cursor, self[0].remaining());
                            }

                            @Override
                            public boolean prefersCoordinator() {
                                return isForCommand || consistency == Consistency.LINEARIZABLE;
                            }

                            @Override
                            public boolean isMended(Failure failure) {
                                return consistency == Consistency.SESSION
                                        && feeds.session().forget(failure);
                            }
                        },
                        false);
        self[0] =
                new EventIterator(
                        feed, cursor, limit, Set.copyOf(refused), feeds.options().observers());
        return self[0];
    }

    private boolean isOrdered() {
        return ordered == null ? consistency != Consistency.LOCAL : ordered;
    }

    private Cursor orderedCursor(Position begin) {
        OrderStart start =
                orderStart == null ? OrderStart.getDefaultInstance() : orderStart.apply(backward);
        boolean hasPosition = !backward && start.equals(OrderStart.getDefaultInstance());
        boolean isGuaranteed = isOrdered() || !backward;
        return Cursor.ordered(
                feeds.session(),
                hasPosition ? begin : null,
                new OrderedPlace(start, backward, isGuaranteed));
    }

    /// {@return the events as a sequential stream} Close it, unless you read it to its end.
    public Stream<RecordedEvent> stream() {
        EventIterator events = iterator();
        return StreamSupport.stream(
                        Spliterators.spliteratorUnknownSize(
                                events,
                                Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.IMMUTABLE),
                        false)
                .onClose(events::close);
    }

    /// {@return the first event; empty if there is none}
    public Optional<RecordedEvent> first() {
        try (Stream<RecordedEvent> events = limit(1).stream()) {
            return events.findFirst();
        }
    }

    private boolean isFiltered() {
        return filter.hasQuery()
                || filter.hasCreatedFromMicros()
                || filter.getStreamPrefixesCount() + filter.getTypesCount() + filter.getTagsCount()
                        > 0;
    }

    private Message request(Cursor cursor, long remaining) {
        Direction direction = backward ? Direction.BACKWARD : Direction.FORWARD;
        Long next = cursor.next();
        Position visible = consistency == Consistency.SESSION ? visible() : Position.START;
        if (source instanceof Source.OneStream one) {
            ReadStreamRequest.Builder request =
                    ReadStreamRequest.newBuilder()
                            .setFilter(filter)
                            .setStream(one.stream())
                            .setPartitionKey(one.partitionKey())
                            .setDirection(direction)
                            .setConsistency(consistency)
                            .setAfter(visible.toMessage());
            if (remaining >= 0) {
                request.setLimit(remaining);
            }
            if (after != null) {
                request.setStartAfter(cursor.position().toMessage());
            } else if (next != null) {
                request.setFromVersion(next);
            }
            return request.build();
        } else if (source instanceof Source.OneKey one) {
            ReadQueryRequest.Builder request =
                    ReadQueryRequest.newBuilder()
                            .setPartitionKey(one.partitionKey())
                            .setReportsRemoved(!refused.isEmpty())
                            .setFilter(filter)
                            .setConsistency(consistency)
                            .setVisible(visible.toMessage());
            if (remaining >= 0) {
                request.setLimit(remaining);
            }
            if (!cursor.position().partitions().isEmpty()) {
                request.setAfter(cursor.position().toMessage());
            } else if (next != null) {
                request.setFromSequence(next);
            }
            return request.build();
        } else if (source instanceof Source.OnePartition one) {
            ReadPartitionRequest.Builder request =
                    ReadPartitionRequest.newBuilder()
                            .setFilter(filter)
                            .setPartition(one.partition())
                            .setDirection(direction)
                            .setConsistency(consistency)
                            .setAfter(visible.toMessage());
            if (remaining >= 0) {
                request.setLimit(remaining);
            }
            if (after != null) {
                request.setStartAfter(cursor.position().toMessage());
            } else if (next != null) {
                request.setFromSequence(next);
            }
            return request.build();
        }
        ReadAllRequest.Builder request =
                ReadAllRequest.newBuilder()
                        .setFilter(filter)
                        .setConsistency(consistency)
                        .setVisible(visible.toMessage());
        OrderedPlace order = cursor.order();
        request.setOrdered(order != null && order.isGuaranteed());
        if (order != null) {
            request.setDirection(direction).setStart(order.start());
        }
        if (order == null || !(order.hasCheckpoint() || backward)) {
            request.setAfter(cursor.position().toMessage());
        }
        if (remaining >= 0) {
            request.setLimit(remaining);
        }
        return request.build();
    }

    private Position visible() {
        IntPredicate isRead = any -> true;
        if (source instanceof Source.OneStream one) {
            isRead = feeds.refresher().mayHold(Slots.slotOf(one.stream(), one.partitionKey()));
        } else if (source instanceof Source.OneKey one) {
            isRead = feeds.refresher().mayHold(Slots.slotOf(one.partitionKey()));
        } else if (source instanceof Source.OnePartition one) {
            isRead = each -> each == one.partition();
        }
        return feeds.session().including(isRead, atLeast);
    }
}

package io.ridgeline.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.v1.AppendCondition;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendStreamRequest;
import io.ridgeline.api.v1.QueryCondition;
import io.ridgeline.api.v1.StreamCondition;
import io.ridgeline.client.internal.ClusterConnection;
import io.ridgeline.client.internal.EncodedAppend;
import io.ridgeline.client.internal.Failure;
import io.ridgeline.client.internal.FailureException;
import io.ridgeline.client.internal.MetadataFields;
import io.ridgeline.client.internal.OrdinalLayout;
import io.ridgeline.client.internal.PendingAppend;
import io.ridgeline.client.internal.Slots;
import io.ridgeline.client.internal.Traces;
import io.ridgeline.client.internal.Utf8;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A transaction to append: either all of its events and timers take effect, or none.
///
/// ```java
/// connection.append("orders-42").expect(Expect.version(3)).event("OrderPaid", json).send();
/// ```
///
/// It is safe to send the same object again: the event ids stay the same, so it takes effect once.
/// Not thread-safe while it is being built.
public final class Append {
    static final Failure INTERRUPTED =
            Failure.of(
                    ErrorCode.INDETERMINATE,
                    Outcome.UNKNOWN,
                    "interrupted while waiting for the answer");

    private final ClusterConnection connection;
    private final List<EventData> events = new ArrayList<>(1);
    private final List<byte[]> streamOfEvent = new ArrayList<>(1);
    private final Map<String, Expect> conditions = new LinkedHashMap<>(2);
    private final List<QueryCondition> queries = new ArrayList<>();
    private final List<StreamTimer> timers = new ArrayList<>();
    private final String firstStream;
    private final byte[] firstStreamBytes;
    private String stream;
    private byte[] streamBytes;
    private boolean severalStreams;
    private @Nullable String partitionKey;
    private boolean isKeyGiven;
    private @Nullable Duration timeout;
    private String traceparent = "";
    private @Nullable String tracestate;

    /// The state of the trace, if its parent comes from an event.
    private String tracestateOfEvent = "";

    private long afterOrdinal;
    private long erasureNotices = -1;
    private long firstVersion;
    private long skippedEvents;
    private io.ridgeline.api.v1.@Nullable Trim trim;

    /// @param spareId its id if it has none, and the transaction has no events
    private record StreamTimer(
            String stream, TimerChange change, UUID spareId, AddedMetadata metadata) {}

    Append(ClusterConnection connection, String stream) {
        this.connection = connection;
        this.stream = stream;
        this.streamBytes = Utf8.encode(stream);
        this.firstStream = stream;
        this.firstStreamBytes = streamBytes;
        this.partitionKey = Slots.keyOfSubject(stream);
    }

    /// Sets the partition key, which is the name of the first stream by default. All streams of a
    /// transaction must share it. Streams with the same name but different keys are different
    /// streams. Without a key, the append fails if its stream exists only under another one.
    ///
    /// @param key 1 to 512 bytes of UTF-8; empty for the default
    public Append partitionKey(String key) {
        isKeyGiven = !key.isEmpty();
        partitionKey = key.isEmpty() ? Slots.keyOfSubject(firstStream) : key;
        return this;
    }

    /// Switches to another stream for the conditions, events and timers that follow. A transaction
    /// that writes to several streams needs a [#partitionKey].
    ///
    /// @param other the stream
    public Append stream(String other) {
        stream = other;
        streamBytes = Utf8.encode(other);
        return this;
    }

    /// Sets the expected version or state of the current stream, even if the transaction adds no
    /// event to it. If the condition does not hold, the append fails with a
    /// [VersionConflictException]. By default, the stream can have any version.
    ///
    /// @param expect the condition
    public Append expect(Expect expect) {
        conditions.put(stream, expect);
        return this;
    }

    /// Adds the condition that no event of the partition key matches a query after a position.
    /// Trimmed events do not count.
    ///
    /// If an event matches, the append fails with a [QueryConflictException]. It fails with
    /// [ErrorCode#CONDITION_TOO_WIDE] if the server would have to examine more than about 10,000
    /// events, and with [ErrorCode#POSITION_INVALID] if the position is from elsewhere, such as a
    /// read of another partition key.
    ///
    /// @param after [QueryResult#position] of the same key; [Position#START] for all of its events
    /// @throws IllegalArgumentException if the position covers several partitions
    public Append expectNone(Query query, Position after) {
        var position = after.toMessage();
        if (position.getPartitionsCount() > 1) {
            throw new IllegalArgumentException(
                    "the position covers several partitions; use that of a read of the partition key");
        }
        QueryCondition.Builder condition =
                QueryCondition.newBuilder()
                        .setQuery(query.toMessage())
                        .setClusterId(position.getClusterId());
        position.getPartitionsList().forEach(condition::setAfter);
        Integer keyHash = after.keyHash();
        if (condition.hasAfter() && keyHash != null) {
            condition.getAfterBuilder().setKeyHash(keyHash);
        }
        queries.add(condition.build());
        return this;
    }

    /// Adds the condition that the first stream has had no erasure, trim or skip since a revision.
    Append expectRevision(KnownAggregate.Revision revision) {
        erasureNotices = revision.erasureNotices();
        firstVersion = revision.firstVersion();
        skippedEvents = revision.skippedEvents();
        return this;
    }

    /// Sends a trim instead of events.
    Append trim(io.ridgeline.api.v1.Trim message) {
        trim = message;
        return this;
    }

    /// Adds an event with JSON as its data to the current stream.
    ///
    /// @param type the type of the event, such as `OrderPaid`
    /// @param json the data, which is not checked
    public Append event(String type, String json) {
        return event(EventData.json(type, json));
    }

    /// Adds an event to the current stream.
    ///
    /// @param event the event
    public Append event(EventData event) {
        // A snapshot is no effect of the event that its thread happens to handle.
        boolean isEffect =
                connection.correlates() && !event.type().equals(ReservedNames.SNAPSHOT_TYPE);
        EventData added = isEffect ? Correlation.addTo(event) : event;
        if (traceparent.isEmpty()) {
            traceparent = added.trace(Traces.TRACEPARENT);
            tracestateOfEvent = added.trace(Traces.TRACESTATE);
        }
        events.add(added);
        streamOfEvent.add(streamBytes);
        severalStreams |= !stream.equals(firstStream);
        return this;
    }

    /// Sets a timer that appends an event to the current stream at a given time. See
    /// [TimerChange#at] for the range of the time.
    ///
    /// @param type the type of the event that it appends
    public Append timer(String name, Instant dueAt, String type) {
        return timer(TimerChange.at(name, dueAt, type));
    }

    /// Sets a timer that appends an event to the current stream after a delay, which counts from
    /// this append. See [TimerChange#after] for the range of the delay.
    ///
    /// @param type the type of the event that it appends
    public Append timer(String name, Duration delay, String type) {
        return timer(TimerChange.after(name, delay, type));
    }

    /// Cancels a timer of the current stream. The append also succeeds if there is no such timer.
    public Append cancelTimer(String name) {
        return timer(TimerChange.cancel(name));
    }

    /// Sets or cancels a timer of the current stream, without changing the stream's version. The
    /// transaction needs no events, unless it is a part of an [AppendAcross].
    ///
    /// @param change at most one for each timer
    public Append timer(TimerChange change) {
        return timer(change, connection.correlates() ? Correlation.current() : AddedMetadata.NONE);
    }

    /// Adds a timer with the metadata of its command.
    Append timer(TimerChange change, AddedMetadata metadata) {
        timers.add(new StreamTimer(stream, change, EventIds.next(), metadata));
        severalStreams |= !stream.equals(firstStream);
        return this;
    }

    /// Places the new events after a given event in the [cluster order][Read#ordered]. Use it for
    /// an event that another client has written or read; the events that this client has seen need
    /// no such call. If it is called several times, the highest ordinal counts.
    ///
    /// @param ordinal a [RecordedEvent#ordinal] or [AppendResult#lastOrdinal] of this cluster; one
    ///   that lies more than a minute in the future is refused
    /// @throws IllegalArgumentException if it is negative
    public Append after(long ordinal) {
        afterOrdinal = Math.max(afterOrdinal, OrdinalLayout.checked(ordinal));
        return this;
    }

    /// Sets the time limit for sending, including retries. The default is the client's timeout.
    ///
    /// @param limit above zero
    public Append timeout(Duration limit) {
        timeout = limit;
        return this;
    }

    /// Makes the append a part of a trace. If the trace is sampled, nodes with tracing export a
    /// span for each phase.
    ///
    /// @param header the parent span, like the header `traceparent` of W3C Trace Context; an
    ///   invalid one is ignored
    public Append traceparent(String header) {
        traceparent = header;
        tracestateOfEvent = "";
        return this;
    }

    /// Sets the vendor-specific trace state, which nodes pass on to the spans of the
    /// [trace][#traceparent].
    ///
    /// @param header like the header `tracestate` of W3C Trace Context; members beyond 512
    ///   characters are left out
    public Append tracestate(String header) {
        tracestate = header;
        return this;
    }

    /// Sends the transaction and waits until it is on stable storage. Also waits while too many
    /// appends are in flight.
    ///
    /// @return the position and versions of the events
    /// @throws VersionConflictException if a stream does not have the expected version
    /// @throws QueryConflictException if an event matches a query
    /// @throws IndeterminateException if the outcome is unknown: send the same object again
    /// @throws RidgelineException if it failed for another reason
    /// @throws IllegalStateException if there are no events or timers, if several streams have no
    ///   partition key, or in a callback on the client's own thread, which must not block
    public AppendResult send() {
        Sent sent = new Sent(this, encode(connection.timeout()), connection.timeout());
        try {
            connection.appends().put(sent);
        } catch (FailureException e) {
            sent.onFailed(e.failure());
            throw RidgelineException.of(e.failure());
        }
        return RidgelineException.await(sent, INTERRUPTED);
    }

    /// Sends the transaction without blocking. If too many appends are in flight, it fails at once
    /// with [ErrorCode#OVERLOADED], and nothing happened. An [Appender] waits instead.
    ///
    /// Concurrent appends with the same partition key take effect in the order of these calls,
    /// unless one has to be retried. Use an [Appender] to keep the order in this case, too, or
    /// [#expect] to have the server check it.
    ///
    /// @return completes on the client's own thread, so dependent actions must not block, or must
    ///   use the `…Async` methods; fails with a [RidgelineException]
    /// @throws IllegalStateException if there are no events or timers, or if several streams have
    ///   no partition key
    public CompletableFuture<AppendResult> sendAsync() {
        Sent sent = new Sent(this, encode(connection.timeout()), connection.timeout());
        connection.appends().offer(sent);
        return sent;
    }

    /// {@return the ids of the events, in their order}
    public List<UUID> eventIds() {
        return events.stream().map(EventData::id).toList();
    }

    /// {@return the events, in their order}
    public List<EventData> events() {
        return List.copyOf(events);
    }

    /// {@return the partition key of the transaction, which is the name of its first stream by
    /// default}
    public String partitionKey() {
        return partitionKey == null ? firstStream : partitionKey;
    }

    boolean hasContent() {
        return !events.isEmpty() || !conditions.isEmpty() || !queries.isEmpty();
    }

    boolean hasOnlyTimers() {
        return events.isEmpty() && !timers.isEmpty();
    }

    ClusterConnection connection() {
        return connection;
    }

    /// Tells the client's observers the result.
    void report(long sentNanos, @Nullable ErrorCode failure) {
        connection.observers().onAppend(events.size(), System.nanoTime() - sentNanos, failure);
    }

    int slot() {
        return Slots.slotOf(partitionKey == null ? firstStreamBytes : Utf8.encode(partitionKey));
    }

    Duration timeoutOr(Duration otherwise) {
        return timeout == null ? otherwise : timeout;
    }

    /// {@return whether a conflict on the stream can never go away, so that no copy of this
    /// transaction that is still on its way can take effect}
    boolean isLastingConflict(String conflicting, long currentVersion) {
        if (erasureNotices >= 0 && conflicting.startsWith(ReservedNames.NOTICE_PREFIX)) {
            return currentVersion >= erasureNotices;
        }
        Expect expect = conditions.getOrDefault(conflicting, Expect.any());
        return expect instanceof Expect.NoStream
                || (expect instanceof Expect.Version exact && currentVersion > exact.lastVersion());
    }

    /// {@return the transaction in protobuf's wire format}
    EncodedAppend encode(Duration defaultTimeout) {
        if (events.isEmpty() && timers.isEmpty() && trim == null) {
            throw new IllegalStateException("a transaction needs an event or a timer");
        }
        if (partitionKey == null && severalStreams) {
            throw new IllegalStateException(
                    "several streams in one transaction need a partition key");
        }
        AppendRequest withoutEvents = withoutEvents(timeoutOr(defaultTimeout));
        int count = events.size();
        int[] sizes = new int[count];
        int body = withoutEvents.getSerializedSize();
        for (int i = 0; i < count; i++) {
            sizes[i] = NewEventCodec.size(events.get(i), streamOfEvent.get(i));
            body += NewEventCodec.messageSize(AppendRequest.EVENTS_FIELD_NUMBER, sizes[i]);
        }
        int field = AppendStreamRequest.APPENDS_FIELD_NUMBER;
        byte[] bytes = new byte[NewEventCodec.messageSize(field, body)];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            NewEventCodec.startMessage(out, field, body);
            withoutEvents.writeTo(out);
            for (int i = 0; i < count; i++) {
                NewEventCodec.startMessage(out, AppendRequest.EVENTS_FIELD_NUMBER, sizes[i]);
                NewEventCodec.write(out, events.get(i), streamOfEvent.get(i));
            }
        } catch (IOException e) {
            throw new IllegalStateException("an append is larger than its computed size", e);
        }
        return new EncodedAppend(bytes, bytes.length - body);
    }

    /// {@return the transaction as a part of one over several keys, which may have only conditions}
    AppendRequest toPart() {
        if (events.isEmpty() && timers.isEmpty()) {
            return withoutEvents(connection.timeout()).toBuilder()
                    .setPartitionKey(partitionKey())
                    .setIsDefaultKey(!isKeyGiven)
                    .build();
        }
        try {
            return AppendStreamRequest.parseFrom(encode(connection.timeout()).bytes())
                    .getAppends(0);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("an append is not encoded correctly", e);
        }
    }

    private AppendRequest withoutEvents(Duration limit) {
        int timeoutMillis = (int) Math.min(Integer.MAX_VALUE, Math.max(1, limit.toMillis()));
        AppendRequest.Builder request =
                AppendRequest.newBuilder()
                        .setTimeoutMillis(timeoutMillis)
                        .setAfterOrdinal(Math.max(afterOrdinal, connection.highestOrdinal()))
                        .setTraceparent(traceparent)
                        .setTracestate(
                                Traces.shortened(
                                        Objects.requireNonNullElse(tracestate, tracestateOfEvent)));
        if (partitionKey != null) {
            request.setPartitionKeyBytes(ByteString.copyFrom(Utf8.encode(partitionKey)))
                    .setIsDefaultKey(!isKeyGiven);
        }
        conditions.forEach((name, expect) -> {
            if (!(expect instanceof Expect.Any)) {
                request.addConditions(
                        AppendCondition.newBuilder().setStream(condition(name, expect)));
            }
        });
        queries.forEach(query -> request.addConditionsBuilder().setNoMatch(query));
        if (!timers.isEmpty()) {
            addTimers(request);
        }
        if (trim != null) {
            request.setTrim(trim);
        }
        if (erasureNotices >= 0) {
            request.setErasureNotices(erasureNotices)
                    .setFirstVersion(firstVersion)
                    .setSkippedEvents(skippedEvents);
        }
        return request.build();
    }

    private void addTimers(AppendRequest.Builder request) {
        // Nodes of release 0.5.0 require this condition.
        request.addConditionsBuilder()
                .setTimersSupported(AppendCondition.TimersSupported.getDefaultInstance());
        for (StreamTimer timer : timers) {
            TimerChange change = timer.change;
            boolean needsId = events.isEmpty() && change.id().isEmpty();
            change = needsId ? change.withId(timer.spareId) : change;
            request.addTimers(withFields(change, timer).toMessage(timer.stream));
        }
        if (events.isEmpty() && traceparent.isEmpty() && connection.correlates()) {
            request.setTraceparent(Traces.current());
        }
    }

    /// The cause of a timer's event is the last event of its stream, or else the first of all.
    private TimerChange withFields(TimerChange change, StreamTimer timer) {
        AddedMetadata added = timer.metadata;
        EventData cause = events.isEmpty() ? null : events.get(0);
        if (cause != null) {
            byte[] name = Utf8.encode(timer.stream);
            int last = events.size() - 1;
            while (last > 0 && !Arrays.equals(streamOfEvent.get(last), name)) {
                last--;
            }
            cause = events.get(last);
            added = added.fields().isEmpty() ? cause.addedMetadata() : added;
        }
        if (change.isCancellation() || added.fields().isEmpty()) {
            return change;
        } else if (cause != null) {
            Map<String, String> ofCause =
                    MetadataFields.read(ByteBuffer.wrap(cause.metadataShared())).orElse(Map.of());
            added = added.withCause(Correlation.namingCause(cause.id(), ofCause));
        } else if (added.cause().isEmpty()) {
            added = added.withCause(Correlation.namingCause(change.id().orElseThrow(), Map.of()));
        }
        return change.withAddedMetadata(added);
    }

    static StreamCondition condition(String name, Expect expect) {
        StreamCondition.Builder condition =
                StreamCondition.newBuilder().setStreamBytes(ByteString.copyFrom(Utf8.encode(name)));
        if (expect instanceof Expect.Version exact) {
            condition.setExactVersion(exact.lastVersion());
        } else if (expect instanceof Expect.NoStream) {
            condition.setNoStream(StreamCondition.NoStream.getDefaultInstance());
        } else if (expect instanceof Expect.Empty) {
            condition.setEmpty(StreamCondition.Empty.getDefaultInstance());
        } else if (expect instanceof Expect.NotEmpty) {
            condition.setNotEmpty(StreamCondition.NotEmpty.getDefaultInstance());
        } else {
            condition.setStreamExists(StreamCondition.StreamExists.getDefaultInstance());
        }
        return condition.build();
    }

    /// @param message contains an `AppendResponse` at the given place
    AppendResult resultOf(byte[] message, int offset, int length) {
        SentEvents sent = new SentEvents(events, streamOfEvent, partitionKey());
        return new AppendResult(connection, sent, message, offset, length);
    }

    /// An [Append] on its way. Completes with the result or the exception for the user.
    static class Sent extends PendingAppend<AppendResult> {
        private final Append append;
        private final long sentNanos = System.nanoTime();

        Sent(Append append, EncodedAppend encoded, Duration defaultTimeout) {
            super(
                    encoded,
                    append.slot(),
                    System.nanoTime() + append.timeoutOr(defaultTimeout).toNanos());
            this.append = append;
        }

        @Override
        protected final void onAppended(byte[] message, int offset, int length) {
            append.report(sentNanos, null);
            onResult(append.resultOf(message, offset, length));
        }

        void onResult(AppendResult result) {
            complete(result);
        }

        @Override
        protected final void onFailed(Failure failure) {
            append.report(sentNanos, failure.code());
            onError(failure);
        }

        void onError(Failure failure) {
            completeExceptionally(RidgelineException.of(failure));
        }

        @Override
        protected final boolean isLastingConflict(String stream, long currentVersion) {
            return append.isLastingConflict(stream, currentVersion);
        }
    }
}

package io.ridgeline.runtime.append.message;

import static io.ridgeline.api.v1.AppendRequest.AFTER_ORDINAL_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.CONDITIONS_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.ERASURE_NOTICES_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.EVENTS_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.FIRST_VERSION_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.IS_DEFAULT_KEY_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.PARTITION_KEY_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.SKIPPED_EVENTS_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.TIMEOUT_MILLIS_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.TIMERS_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.TRACEPARENT_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.TRACESTATE_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.TRIM_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendStreamRequest.APPENDS_FIELD_NUMBER;
import static io.ridgeline.runtime.refusal.RefusedException.invalid;

import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.transaction.MultiKeyTransaction;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.ridgeline.runtime.wire.NameParser;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Parses `AppendRequest` and `AppendStreamRequest` messages into encoded transactions, and checks
/// all limits. Each instance parses one message.
public final class AppendRequestParser {

    private static final int TRACE_HEADER_BYTES_MAX = 512;

    private final AppendLimits limits;
    private final ProtoReader in;
    private final NewEventParser events;
    private final NameParser names;
    private final Arrival arrival;

    /// Whether the requests are the parts of a transaction over several keys.
    private boolean areParts;

    private AppendRequestParser(byte[] message, AppendLimits limits, Arrival arrival) {
        this.limits = limits;
        this.arrival = arrival;
        in = new ProtoReader(message, 0, message.length);
        names = new NameParser(in, message, limits.nameBytesMax());
        events = new NewEventParser(in, names, limits, arrival.micros());
    }

    /// Parses an `AppendStreamRequest`, or an `AppendInOrderRequest`, which has the same field.
    ///
    /// @param message must not be changed afterwards
    /// @param appendsMax the maximum number of appends
    /// @return one element for each append, in order
    /// @throws MalformedProtoException if the bytes are not such a message
    /// @throws RefusedException if there are too many appends
    public static List<ParsedAppend> parseStreamRequest(
            byte[] message, int appendsMax, AppendLimits limits, Arrival arrival) {
        AppendRequestParser reader = new AppendRequestParser(message, limits, arrival);
        List<ParsedAppend> appends = new ArrayList<>();
        ProtoReader in = reader.in;
        for (int field = in.field(); field != 0; field = in.field()) {
            if (field == APPENDS_FIELD_NUMBER) {
                Require.atMost(
                        "appends",
                        "ridgeline.limits.call-appends",
                        "count",
                        appends.size() + 1L,
                        appendsMax);
                int outer = in.enter();
                int appendEnd = in.end();
                appends.add(reader.parseAppend());
                in.leave(outer, appendEnd);
            } else {
                in.skip();
            }
        }
        return appends;
    }

    /// Parses an `AppendRequest`.
    ///
    /// @param message must not be changed afterwards
    /// @throws MalformedProtoException if the bytes are not such a message
    public static ParsedAppend parseRequest(byte[] message, AppendLimits limits, Arrival arrival) {
        return new AppendRequestParser(message, limits, arrival).parseAppend();
    }

    /// The content of an `AppendAcrossRequest`.
    ///
    /// @param parts all of them are valid
    public record ParsedParts(List<ParsedAppend> parts, long timeoutMillis) {}

    /// Parses an `AppendAcrossRequest`.
    ///
    /// @throws MalformedProtoException if the bytes are not such a message
    /// @throws RefusedException if a part is invalid
    public static ParsedParts parseParts(byte[] message, AppendLimits limits, Arrival arrival) {
        AppendRequestParser parser = new AppendRequestParser(message, limits, arrival);
        parser.areParts = true;
        parser.requireSize("parts", message.length);
        ProtoReader in = parser.in;
        List<ParsedAppend> parts = new ArrayList<>();
        long timeoutMillis = 0;
        for (int field = in.field(); field != 0; field = in.field()) {
            switch (field) {
                case AppendAcrossRequest.PARTS_FIELD_NUMBER -> {
                    Require.atMost(
                            "parts", "count", parts.size() + 1L, MultiKeyTransaction.PARTS_MAX);
                    int outer = in.enter();
                    parts.add(parser.parseFields(in.remaining()));
                    in.leave(outer);
                }
                case AppendAcrossRequest.TIMEOUT_MILLIS_FIELD_NUMBER -> timeoutMillis = in.number();
                default -> in.skip();
            }
        }
        return new ParsedParts(parts, parser.timeoutMillis(timeoutMillis));
    }

    private ParsedAppend parseAppend() {
        int bytes = in.remaining();
        try {
            return parseFields(bytes);
        } catch (RefusedException e) {
            return ParsedAppend.refused(e.refusal(), bytes);
        }
    }

    private ParsedAppend parseFields(int bytes) {
        String partitionKey = "";
        ConditionParser conditions = null;
        TrimRequest trim = null;
        TimerParser timers = null;
        List<NewEvent> read = new ArrayList<>(1);
        long timeoutMillis = 0;
        String traceparent = "";
        String tracestate = "";
        long afterOrdinal = 0;
        Long erasureNotices = null;
        Long firstVersion = null;
        Long skippedEvents = null;
        boolean isDefaultKey = false;
        for (int field = in.field(); field != 0; field = in.field()) {
            switch (field) {
                case PARTITION_KEY_FIELD_NUMBER -> partitionKey = names.partitionKey();
                case CONDITIONS_FIELD_NUMBER -> {
                    if (conditions == null) {
                        conditions = new ConditionParser(in, names);
                    }
                    conditions.parse();
                }
                case TRIM_FIELD_NUMBER -> trim = TrimRequest.parse(in, names);
                case EVENTS_FIELD_NUMBER -> {
                    requireRoom("events", read, timers);
                    int outer = in.enter();
                    read.add(events.parse(read.size()));
                    in.leave(outer);
                }
                case TIMERS_FIELD_NUMBER -> {
                    timers = timers == null ? new TimerParser(in, names, limits, arrival) : timers;
                    requireRoom("timers", read, timers);
                    timers.parse();
                }
                case TIMEOUT_MILLIS_FIELD_NUMBER -> timeoutMillis = in.number();
                case TRACEPARENT_FIELD_NUMBER -> traceparent = parseTraceHeader();
                case TRACESTATE_FIELD_NUMBER -> tracestate = parseTraceHeader();
                case AFTER_ORDINAL_FIELD_NUMBER -> afterOrdinal = in.number();
                case ERASURE_NOTICES_FIELD_NUMBER -> erasureNotices = in.number();
                case FIRST_VERSION_FIELD_NUMBER -> firstVersion = in.number();
                case SKIPPED_EVENTS_FIELD_NUMBER -> skippedEvents = in.number();
                case IS_DEFAULT_KEY_FIELD_NUMBER -> isDefaultKey = in.number() != 0;
                default -> in.skip();
            }
        }
        TraceHeaders named = TraceHeaders.of(traceparent, tracestate);
        TraceHeaders trace = named.isEmpty() ? arrival.trace() : named;
        if (timers != null) {
            Require.valid(
                    !areParts || !read.isEmpty(),
                    "timers",
                    "need an event in their part of a transaction over several keys");
            read.addAll(timers.toRecords(read, trace));
        }
        if (trim != null && (areParts || !read.isEmpty())) {
            throw invalid("trim", "cannot be combined with events, or with other partition keys");
        }
        SnapshotCheck.requireAppend(read, areParts, erasureNotices != null && firstVersion != null);
        if (erasureNotices != null && !read.isEmpty()) {
            conditions = conditions == null ? new ConditionParser(in, names) : conditions;
            conditions.expectNotices(streamOfState(read), erasureNotices);
        }
        if (firstVersion != null && !read.isEmpty() && !areParts) {
            conditions = conditions == null ? new ConditionParser(in, names) : conditions;
            conditions.expectNotTrimmed(streamOfState(read), firstVersion);
        }
        if (skippedEvents != null && !read.isEmpty() && !areParts) {
            conditions = conditions == null ? new ConditionParser(in, names) : conditions;
            conditions.expectSkippedAtMost(streamOfState(read), skippedEvents);
        }
        Transaction transaction =
                trim == null
                        ? transaction(partitionKey, read)
                        : trim.toTransaction(partitionKey, arrival.micros());
        return toParsedAppend(
                transaction,
                !partitionKey.isEmpty() && !isDefaultKey,
                conditions,
                timeoutMillis,
                trace,
                afterOrdinal,
                bytes);
    }

    private void requireRoom(String field, List<NewEvent> events, @Nullable TimerParser timers) {
        Require.atMost(
                field,
                "ridgeline.limits.transaction-events",
                "count",
                events.size() + (timers == null ? 0 : timers.count()) + 1L,
                limits.transactionEventsMax());
    }

    /// {@return the stream whose state the writer has cached}
    private static String streamOfState(List<NewEvent> events) {
        return SnapshotStreams.subjectOf(TimerStreams.subjectOf(events.getFirst().stream()));
    }

    private String parseTraceHeader() {
        ByteBuffer text = in.bytes();
        return text.remaining() > TRACE_HEADER_BYTES_MAX
                ? ""
                : StandardCharsets.US_ASCII.decode(text).toString();
    }

    private Transaction transaction(String givenKey, List<NewEvent> read) {
        if (read.isEmpty() && areParts && !givenKey.isEmpty()) {
            return TransactionStep.withoutEvents(givenKey, UUID.randomUUID());
        }
        if (read.isEmpty()) {
            throw invalid("events", "is empty");
        }
        if (!givenKey.isEmpty()) {
            return Transaction.of(givenKey, read);
        }
        String stream = read.getFirst().stream();
        String key = SystemNames.subjectOf(stream);
        for (NewEvent event : read) {
            if (!event.stream().equals(stream)
                    && !SystemNames.subjectOf(event.stream()).equals(key)) {
                throw invalid(
                        "partition_key",
                        "is needed for events of several streams, here \"%s\" and \"%s\""
                                .formatted(
                                        TimerStreams.subjectOf(stream),
                                        TimerStreams.subjectOf(event.stream())));
            }
        }
        return Transaction.of(key, read);
    }

    private ParsedAppend toParsedAppend(
            Transaction transaction,
            boolean isKeyGiven,
            @Nullable ConditionParser conditions,
            long timeoutMillis,
            TraceHeaders trace,
            long afterOrdinal,
            int bytes) {
        if (afterOrdinal < 0) {
            throw invalid("after_ordinal", "is negative");
        }

        String key = transaction.partitionKey();
        // Conditions are forwarded to the coordinator together with the transaction.
        long totalBytes =
                transaction.lengthBytes() + (conditions == null ? 0 : conditions.bytes(key));
        requireSize("events", totalBytes);
        return new ParsedAppend(
                transaction,
                isKeyGiven,
                conditions == null ? List.of() : conditions.conditions(key),
                conditions == null ? null : conditions.cluster(),
                timeoutMillis(timeoutMillis),
                Math.max(bytes, transaction.lengthBytes()),
                trace,
                afterOrdinal,
                null,
                null);
    }

    private long timeoutMillis(long given) {
        if (given == 0) {
            return limits.timeoutMillis();
        }
        // A client with more patience repeats the append when this time is up.
        return Long.compareUnsigned(given, limits.timeoutMillisMax()) > 0
                ? limits.timeoutMillisMax()
                : given;
    }

    private void requireSize(String field, long bytes) {
        Require.atMost(
                field,
                "ridgeline.limits.transaction-bytes",
                "bytes",
                bytes,
                limits.transactionBytesMax());
    }
}

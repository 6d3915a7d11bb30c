package io.ridgeline.runtime.wire;

import static io.ridgeline.api.v1.AppendRequest.CONDITIONS_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.EVENTS_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.PARTITION_KEY_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.TIMEOUT_MILLIS_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendRequest.TRACEPARENT_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendStreamRequest.APPENDS_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.ANY_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.EXACT_VERSION_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.NO_STREAM_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.STREAM_EXISTS_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.STREAM_FIELD_NUMBER;

import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.engine.AppendCondition;
import io.ridgeline.engine.Expectation;
import io.ridgeline.engine.StreamCondition;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Parses `AppendRequest` and `AppendStreamRequest` messages into encoded transactions, and checks
/// all limits. Each instance parses one message.
public final class AppendRequestParser {
    /// A transaction that depends on more streams indicates a misuse of conditions.
    private static final int CONDITIONS_MAX = 1_000;

    /// The size of a condition without its names.
    private static final int CONDITION_BYTES = 32;

    private static final int TRACEPARENT_BYTES_MAX = 128;

    private final AppendLimits limits;
    private final ProtoReader in;
    private final NewEventParser events;
    private final NameParser names;

    private AppendRequestParser(byte[] message, AppendLimits limits, long nowMicros) {
        this.limits = limits;
        in = new ProtoReader(message, 0, message.length);
        names = new NameParser(in, message, limits.nameBytesMax());
        events = new NewEventParser(in, names, limits, nowMicros);
    }

    /// Parses an `AppendStreamRequest`.
    ///
    /// @param message must not be changed afterwards
    /// @param appendsMax the maximum number of appends
    /// @return one element for each append, in order
    /// @throws MalformedProtoException if the bytes are not such a message
    /// @throws RefusedException if there are too many appends
    public static List<ParsedAppend> parseStreamRequest(
            byte[] message, int appendsMax, AppendLimits limits, long nowMicros) {
        AppendRequestParser reader = new AppendRequestParser(message, limits, nowMicros);
        List<ParsedAppend> appends = new ArrayList<>();
        ProtoReader in = reader.in;
        for (int field = in.field(); field != 0; field = in.field()) {
            if (field == APPENDS_FIELD_NUMBER) {
                if (appends.size() == appendsMax) {
                    throw new RefusedException(
                            Refusal.tooLarge(
                                    "appends",
                                    "ridgeline.limits.call-appends",
                                    "count",
                                    appends.size() + 1L,
                                    appendsMax));
                }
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
    public static ParsedAppend parseRequest(byte[] message, AppendLimits limits, long nowMicros) {
        return new AppendRequestParser(message, limits, nowMicros).parseAppend();
    }

    private ParsedAppend parseAppend() {
        int bytes = in.remaining();
        try {
            return parseFields(bytes);
        } catch (RefusedException e) {
            return ParsedAppend.refused(e.refusal(), bytes);
        }
    }

    /// A condition without its partition key, which may follow later in the message.
    private record StreamExpectation(String stream, Expectation expect) {}

    private ParsedAppend parseFields(int bytes) {
        String partitionKey = "";
        List<StreamExpectation> expectations = List.of();
        List<NewEvent> read = new ArrayList<>(1);
        long timeoutMillis = 0;
        String traceparent = "";
        for (int field = in.field(); field != 0; field = in.field()) {
            switch (field) {
                case PARTITION_KEY_FIELD_NUMBER -> partitionKey = names.partitionKey();
                case CONDITIONS_FIELD_NUMBER -> {
                    if (expectations.isEmpty()) {
                        expectations = new ArrayList<>(1);
                    }
                    if (expectations.size() == CONDITIONS_MAX) {
                        throw invalid("conditions", "has more than " + CONDITIONS_MAX);
                    }
                    int outer = in.enter();
                    expectations.add(parseCondition());
                    in.leave(outer);
                }
                case EVENTS_FIELD_NUMBER -> {
                    if (read.size() == limits.transactionEventsMax()) {
                        throw new RefusedException(
                                Refusal.tooLarge(
                                        "events",
                                        "ridgeline.limits.transaction-events",
                                        "count",
                                        read.size() + 1L,
                                        limits.transactionEventsMax()));
                    }
                    int outer = in.enter();
                    read.add(events.parse(read.size()));
                    in.leave(outer);
                }
                case TIMEOUT_MILLIS_FIELD_NUMBER -> timeoutMillis = in.number();
                case TRACEPARENT_FIELD_NUMBER -> traceparent = parseTraceparent();
                default -> in.skip();
            }
        }
        return toParsedAppend(partitionKey, expectations, read, timeoutMillis, traceparent, bytes);
    }

    private String parseTraceparent() {
        ByteBuffer text = in.bytes();
        return text.remaining() > TRACEPARENT_BYTES_MAX
                ? ""
                : StandardCharsets.US_ASCII.decode(text).toString();
    }

    private ParsedAppend toParsedAppend(
            String givenKey,
            List<StreamExpectation> expectations,
            List<NewEvent> read,
            long timeoutMillis,
            String traceparent,
            int bytes) {
        if (read.isEmpty()) {
            throw invalid("events", "is empty");
        }
        if (timeoutMillis < 0 || timeoutMillis > limits.timeoutMillisMax()) {
            throw invalid(
                    "timeout_millis",
                    Long.toUnsignedString(timeoutMillis)
                            + " is above ridgeline.timings.write-timeout-max, "
                            + limits.timeoutMillisMax());
        }
        String partitionKey = givenKey;
        if (givenKey.isEmpty()) {
            partitionKey = read.getFirst().stream();
            for (NewEvent event : read) {
                if (!event.stream().equals(partitionKey)) {
                    throw invalid(
                            "partition_key",
                            "is needed for events of several streams, here \"%s\" and \"%s\""
                                    .formatted(partitionKey, event.stream()));
                }
            }
        }
        List<AppendCondition> conditions = List.of();
        if (!expectations.isEmpty()) {
            conditions = new ArrayList<>(expectations.size());
            for (StreamExpectation each : expectations) {
                conditions.add(
                        new StreamCondition(
                                new StreamKey(partitionKey, each.stream()), each.expect()));
            }
        }
        Transaction transaction = Transaction.of(partitionKey, read);
        // Conditions are forwarded to the coordinator together with the transaction.
        long totalBytes = transaction.lengthBytes() + conditionBytes(conditions);
        if (totalBytes > limits.transactionBytesMax()) {
            throw new RefusedException(
                    Refusal.tooLarge(
                            "events",
                            "ridgeline.limits.transaction-bytes",
                            "bytes",
                            totalBytes,
                            limits.transactionBytesMax()));
        }
        return new ParsedAppend(
                transaction,
                conditions,
                timeoutMillis == 0 ? limits.timeoutMillis() : timeoutMillis,
                Math.max(bytes, transaction.lengthBytes()),
                traceparent,
                null);
    }

    private static long conditionBytes(List<AppendCondition> conditions) {
        long bytes = 0;
        for (AppendCondition condition : conditions) {
            StreamKey stream =
                    switch (condition) {
                        case StreamCondition(StreamKey key, Expectation _) -> key;
                    };
            // A character has at most three bytes in UTF-8.
            long names = 3L * (stream.partitionKey().length() + stream.stream().length());
            bytes += CONDITION_BYTES + names;
        }
        return bytes;
    }

    private StreamExpectation parseCondition() {
        StreamExpectation condition = null;
        for (int field = in.field(); field != 0; field = in.field()) {
            // Unknown conditions are refused. If they were skipped, the append could succeed
            // although they do not hold.
            if (field != io.ridgeline.api.v1.AppendCondition.STREAM_FIELD_NUMBER) {
                throw invalid("conditions", "this server does not know kind " + field);
            }
            int outer = in.enter();
            condition = parseStreamCondition();
            in.leave(outer);
        }
        if (condition == null) {
            throw invalid("conditions", "contains one without a kind");
        }
        return condition;
    }

    private StreamExpectation parseStreamCondition() {
        String stream = "";
        Expectation expect = null;
        for (int field = in.field(); field != 0; field = in.field()) {
            switch (field) {
                case STREAM_FIELD_NUMBER -> stream = names.conditionStream();
                case ANY_FIELD_NUMBER -> expect = skipField(new Expectation.Any());
                case NO_STREAM_FIELD_NUMBER -> expect = skipField(new Expectation.NoStream());
                case STREAM_EXISTS_FIELD_NUMBER ->
                        expect = skipField(new Expectation.StreamExists());
                case EXACT_VERSION_FIELD_NUMBER -> {
                    long version = in.number();
                    if (version < 0) {
                        throw invalid("conditions.stream.exact_version", "above 2^63");
                    }
                    expect = new Expectation.ExactVersion(version);
                }
                default ->
                        throw invalid(
                                "conditions.stream", "this server does not know field " + field);
            }
        }
        if (stream.isEmpty()) {
            throw invalid("conditions.stream.stream", "is empty");
        }
        if (expect == null) {
            throw invalid("conditions.stream", "has no expectation for stream \"" + stream + "\"");
        }
        return new StreamExpectation(stream, expect);
    }

    private Expectation skipField(Expectation expectation) {
        in.skip();
        return expectation;
    }

    private static RefusedException invalid(String field, String problem) {
        return new RefusedException(Refusal.invalid(field, problem));
    }
}

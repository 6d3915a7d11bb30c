package io.ridgeline.http.append;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.client.EventData;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.JsonValue;
import io.ridgeline.http.exchange.MediaTypes;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.RequestBody;
import io.ridgeline.http.selection.StreamAddress;
import io.ridgeline.input.CloudEventsSource;
import io.ridgeline.input.EventParser;
import io.ridgeline.input.InputEvent;
import io.ridgeline.input.InputException;
import io.ridgeline.input.InputLimits;
import io.ridgeline.input.JsonSource;
import io.ridgeline.input.Timestamps;
import io.ridgeline.runtime.append.message.AppendLimits;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Receives the bodies with events, and adds their content to a [Transaction].
final class EventBodies {
    private static final List<String> TYPES =
            List.of(
                    MediaTypes.JSON,
                    MediaTypes.LINES,
                    MediaTypes.JSONL,
                    MediaTypes.CLOUD_EVENT,
                    MediaTypes.CLOUD_EVENTS);

    /// Allows for the names of fields, and for tags.
    private static final int OVERHEAD_BYTES = 256 << 10;

    private static final int BUFFER_BYTES_MAX = 8 << 10;
    private static final int ATTRIBUTES_MAX = 256;

    private final AppendLimits limits;
    private final RequestBody.Limit bodyLimit;
    private final RequestBody.Limit dataLimit;

    EventBodies(AppendLimits limits) {
        this.limits = limits;
        bodyLimit =
                new RequestBody.Limit(
                        asJson(limits.transactionBytesMax()),
                        "that follows from ridgeline.limits.transaction-bytes");
        dataLimit =
                new RequestBody.Limit(
                        (int) Math.min(limits.eventBytesMax(), Integer.MAX_VALUE),
                        "ridgeline.limits.event-bytes");
    }

    /// Base64 and escapes make data longer, and an export can have it in two forms.
    private static int asJson(long bytes) {
        return (int) Math.min(2 * bytes + OVERHEAD_BYTES, Integer.MAX_VALUE);
    }

    /// {@return the limit for a body that is the data of one event}
    RequestBody.Limit dataLimit() {
        return dataLimit;
    }

    /// Receives events in any of their forms.
    ///
    /// @param target the stream in the URL; null if the events name theirs
    Future<Transaction> events(
            Exchange exchange, @Nullable StreamAddress target, Transaction transaction) {
        HttpServerRequest request = exchange.request();
        String type = MediaTypes.withoutParameters(request.getHeader(HttpHeaders.CONTENT_TYPE));
        boolean isStructured = type.startsWith("application/cloudevents");
        boolean isBinary = !isStructured && BinaryCloudEvent.isIn(request);
        if (!isBinary) {
            MediaTypes.require(request, TYPES);
        }
        if (isBinary || isStructured) {
            transaction.acceptResent(limits.transactionBytesMax());
        }
        // The specification allows an empty batch. A condition, however, needs a write to be
        // checked.
        boolean mayBeEmpty = type.equals(MediaTypes.CLOUD_EVENTS) && Conditions.areAbsent(exchange);
        return exchange.body(
                isBinary ? dataLimit : bodyLimit,
                body ->
                        parse(
                                transaction,
                                mayBeEmpty && body.isReadable(),
                                () ->
                                        addEvents(
                                                isBinary || isStructured
                                                        ? cloudEvents(request, isBinary, body)
                                                        : parser(body, target, transaction),
                                                target,
                                                transaction)));
    }

    private JsonSource cloudEvents(HttpServerRequest request, boolean isBinary, ByteBuf body)
            throws IOException {
        // The limits come first, since the conversion consumes the body.
        InputLimits input = inputLimits(body);
        InputStream in =
                isBinary
                        ? new ByteArrayInputStream(BinaryCloudEvent.toStructured(request, body))
                        : new ByteBufInputStream(body);
        return new CloudEventsSource(
                in, input, Timestamps::parseUnambiguous, CloudEventsSource.SUBJECT);
    }

    /// The stream in the URL overrides the subjects of CloudEvents.
    private void addEvents(
            JsonSource source, @Nullable StreamAddress target, Transaction transaction)
            throws IOException {
        try (source) {
            for (InputEvent event = source.next(); event != null; event = source.next()) {
                if (target != null
                        && source instanceof EventParser
                        && !(event.stream().equals(target.stream())
                                && event.partitionKey().equals(target.partitionKey()))) {
                    throw Problem.invalid(
                            "body",
                            "line %d: the event has the stream '%s' and the partition key '%s', which differ from those in the URL; post it to /v1/events"
                                    .formatted(
                                            event.number(), event.stream(), event.partitionKey()));
                }
                add(
                        transaction,
                        target == null
                                ? addressOf(event, source instanceof EventParser, transaction)
                                : target,
                        event.event());
            }
        }
    }

    /// Receives an object with events, timers and conditions.
    Future<Transaction> transaction(Exchange exchange, Transaction transaction) {
        MediaTypes.require(exchange.request(), List.of(MediaTypes.JSON));
        return exchange.body(
                bodyLimit, body -> parse(transaction, false, () -> addObject(body, transaction)));
    }

    private void addObject(ByteBuf body, Transaction transaction) throws IOException {
        Map<String, List<JsonValue>> arrays = new HashMap<>();
        try (JsonSource source = parser(body, null, transaction)) {
            source.readObject(
                    "events",
                    event -> add(transaction, addressOf(event, true, transaction), event.event()),
                    name -> receiverOf(name, arrays));
        }
        arrays.getOrDefault("conditions", List.of())
                .forEach(each -> Conditions.add(each, transaction));
        arrays.getOrDefault("timers", List.of())
                .forEach(each -> TimerBodies.add(each, transaction));
    }

    /// {@return the receiver of the elements of a field} It stops at the limit that the store has
    /// for them.
    private Consumer<String> receiverOf(String name, Map<String, List<JsonValue>> arrays) {
        int countMax =
                switch (name) {
                    case "conditions" -> AppendLimits.CONDITIONS_MAX;
                    case "timers" -> limits.transactionEventsMax();
                    default ->
                            throw Problem.invalid(
                                    name,
                                    "is not a known field; there are events, conditions, timers");
                };
        List<JsonValue> elements = new ArrayList<>();
        if (arrays.put(name, elements) != null) {
            throw Problem.invalid(name, "appears twice");
        }
        return json -> {
            if (elements.size() == countMax) {
                throw tooLarge(name, "more than " + countMax + " items");
            }
            elements.add(JsonValue.parse(name + "[" + elements.size() + "]", json));
        };
    }

    private JsonSource parser(ByteBuf body, @Nullable StreamAddress target, Transaction transaction)
            throws IOException {
        return new EventParser(
                new ByteBufInputStream(body),
                inputLimits(body),
                Timestamps::parseUnambiguous,
                new Defaults(target, transaction));
    }

    /// @param usesDefaults whether the event's parser has told the transaction of a missing key
    private static StreamAddress addressOf(
            InputEvent event, boolean usesDefaults, Transaction transaction) {
        String key = event.partitionKey();
        boolean isGiven =
                !key.equals(StreamAddress.defaultKey(event.stream()))
                        || (usesDefaults && !transaction.hasDefaultKey(key));
        return new StreamAddress(event.stream(), key, isGiven);
    }

    private InputLimits inputLimits(ByteBuf body) {
        return new InputLimits(
                Math.clamp(body.readableBytes(), Long.SIZE, BUFFER_BYTES_MAX),
                asJson(limits.eventBytesMax()),
                Math.max(ATTRIBUTES_MAX, limits.eventTagsMax() + 1));
    }

    private void add(Transaction transaction, StreamAddress target, EventData event) {
        if (transaction.eventCount() == limits.transactionEventsMax()) {
            throw tooLarge(
                    "body",
                    "more than "
                            + limits.transactionEventsMax()
                            + " events, the limit ridgeline.limits.transaction-events");
        }
        transaction.add(target, event);
    }

    private interface Parsing {
        void run() throws IOException;
    }

    private static Transaction parse(Transaction transaction, boolean mayBeEmpty, Parsing parsing)
            throws IOException {
        try {
            parsing.run();
        } catch (InputException e) {
            String cause = "line " + e.line() + ": " + e.getMessage();
            throw e.isTooLarge() ? tooLarge("body", cause) : Problem.invalid("body", cause);
        }
        if (transaction.isEmpty() && !mayBeEmpty) {
            throw Problem.invalid(
                    "body",
                    "has no events; send at least one, such as {\"type\": \"Placed\", \"data\": {}}");
        }
        return transaction;
    }

    private static Problem tooLarge(String field, String cause) {
        return new Problem(
                Refusal.of(ErrorCode.TOO_LARGE, field + ": " + cause, Map.of("field", field)));
    }

    private record Defaults(@Nullable StreamAddress target, Transaction transaction)
            implements EventParser.Defaults {
        @Override
        public @Nullable String stream() {
            return target == null ? null : target.stream();
        }

        @Override
        public String partitionKey(String stream) {
            return target == null ? transaction.defaultKey(stream) : target.partitionKey();
        }

        @Override
        public UUID id(
                String partitionKey, String stream, EventData event, @Nullable Instant timestamp) {
            return transaction.nextId(partitionKey);
        }
    }
}

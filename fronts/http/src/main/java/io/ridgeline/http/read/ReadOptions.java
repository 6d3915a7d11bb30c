package io.ridgeline.http.read;

import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.MediaTypes;
import io.ridgeline.http.exchange.Parameters;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.StreamedResponse;
import io.ridgeline.http.selection.Filters;
import io.ridgeline.http.selection.Places;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.wire.StoredEvent;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/// The options that reads of streams, keys and all events share.
final class ReadOptions {
    private static final String LAST_EVENT_ID = "Last-Event-ID";
    private static final List<String> TYPES =
            List.of(
                    MediaTypes.JSON,
                    MediaTypes.LINES,
                    MediaTypes.JSONL,
                    MediaTypes.EVENT_STREAM,
                    MediaTypes.CLOUD_EVENTS);

    private final Exchange exchange;
    private final Parameters parameters;
    private final Places places;
    private final String mediaType;
    private final Filter filter;

    /// Chooses the media type of the response.
    ReadOptions(Exchange exchange, Places places) {
        this.exchange = exchange;
        this.places = places;
        parameters = exchange.parameters();
        mediaType = MediaTypes.choose(exchange.request(), TYPES);
        exchange.reply().type(mediaType);
        filter = Filters.of(parameters);

        parameters.requireAtMostOne("from", "after", "afterOrdinal");
        if (isSubscription()) {
            parameters.refuse("in a subscription", "limit", "direction", "consistency");
        } else {
            parameters.refuse("without Accept: text/event-stream", "name");
        }
    }

    boolean isSubscription() {
        return mediaType.equals(MediaTypes.EVENT_STREAM);
    }

    Filter filter() {
        return filter;
    }

    Optional<Long> limit() {
        return parameters.number("limit");
    }

    Direction direction() {
        return parameters.isChosen("direction", "forward", "backward")
                ? Direction.BACKWARD
                : Direction.FORWARD;
    }

    static Consistency consistency(Exchange exchange) {
        return exchange.parameters().isChosen("consistency", "linearizable", "local")
                ? Consistency.LOCAL
                : Consistency.LINEARIZABLE;
    }

    /// {@return the place after which to continue} That of a reconnection overrides the URL.
    ///
    /// @param parser takes the name of the field, and its text
    <T> Optional<T> after(BiFunction<String, String, T> parser) {
        return exchange.header(LAST_EVENT_ID)
                .filter(id -> isSubscription() && !id.isEmpty())
                .map(id -> parser.apply(LAST_EVENT_ID, id))
                .or(() -> parameters.text("after").map(text -> parser.apply("after", text)));
    }

    /// {@return the value of `from`, unless it is `start` or `end`}
    Optional<String> from() {
        Optional<String> from = parameters.text("from");
        boolean isBackward = direction() == Direction.BACKWARD;
        if (!isSubscription() && from.equals(Optional.of(isBackward ? "start" : "end"))) {
            throw Problem.invalid(
                    "from",
                    "a read from there would be empty; change the direction, or subscribe with Accept: text/event-stream");
        }
        return from.filter(value -> !value.equals("start") && !value.equals("end"));
    }

    boolean isFromEnd() {
        return parameters.text("from").equals(Optional.of("end"));
    }

    Future<?> read(ScanRequest request, Predicate<StoredEvent> isWanted) {
        return StreamedResponse.send(
                exchange,
                new EventList(mediaType, places, isWanted),
                body -> exchange.store().read(request, body));
    }

    Future<?> subscribe(SubscribeRequest.Builder request, Predicate<StoredEvent> isWanted) {
        parameters.text("name").ifPresent(request::setName);
        request.setFilter(filter).setHeartbeats(true);
        return StreamedResponse.send(
                exchange,
                new ServerSentEvents(places, isWanted),
                body -> exchange.store().subscribe(request.build(), body));
    }
}

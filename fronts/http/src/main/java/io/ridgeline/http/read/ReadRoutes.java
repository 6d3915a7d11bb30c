package io.ridgeline.http.read;

import io.ridgeline.admin.json.EventJson;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.MediaTypes;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.Route;
import io.ridgeline.http.exchange.StreamedResponse;
import io.ridgeline.http.selection.Filters;
import io.ridgeline.http.selection.Places;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// The requests that read events, or subscribe to them.
public final class ReadRoutes {
    private static final SubscribeRequest.End END = SubscribeRequest.End.getDefaultInstance();

    private final Places places;

    /// @param places writes the positions in responses
    public ReadRoutes(Places places) {
        this.places = places;
    }

    /// {@return the routes}
    public List<Route> routes() {
        return List.of(
                new Route(
                        HttpMethod.GET,
                        "/v1/streams/{stream}",
                        Filters.parametersAnd(
                                "partitionKey",
                                "from",
                                "after",
                                "limit",
                                "direction",
                                "consistency",
                                "name"),
                        new StreamReads(places)::get),
                new Route(
                        HttpMethod.HEAD,
                        "/v1/streams/{stream}",
                        List.of("partitionKey"),
                        StreamReads::head),
                new Route(
                        HttpMethod.GET,
                        "/v1/streams/{stream}/metadata",
                        List.of("partitionKey"),
                        StreamReads::metadata),
                new Route(
                        HttpMethod.GET,
                        "/v1/keys/{partitionKey}",
                        Filters.parametersAnd("from", "after", "limit", "consistency", "name"),
                        this::key),
                new Route(
                        HttpMethod.GET,
                        "/v1/events",
                        Filters.parametersAnd(
                                "from", "after", "afterOrdinal", "limit", "direction", "name"),
                        this::all),
                new Route(
                        HttpMethod.GET,
                        "/v1/events/{id}",
                        List.of("partitionKey", "consistency"),
                        ReadRoutes::event));
    }

    private Future<?> key(Exchange exchange) {
        String key = exchange.variable("partitionKey");
        ReadOptions options = new ReadOptions(exchange, places);
        options.from()
                .ifPresent(from -> {
                    throw Problem.invalid(
                            "from",
                            "is '%s'; expected start or end, or give a position as after"
                                    .formatted(from));
                });
        Optional<Position> after = options.after(Places::position);
        if (options.isSubscription()) {
            var source = SubscribeRequest.KeySource.newBuilder().setPartitionKey(key);
            if (options.isFromEnd()) {
                source.setEnd(END);
            }
            after.ifPresent(source::setAfter);
            return options.subscribe(SubscribeRequest.newBuilder().setKey(source), _ -> true);
        }
        ReadQueryRequest.Builder request =
                ReadQueryRequest.newBuilder()
                        .setPartitionKey(key)
                        .setFilter(options.filter())
                        .setConsistency(ReadOptions.consistency(exchange));
        after.ifPresent(request::setAfter);
        options.limit().ifPresent(request::setLimit);
        return options.read(ScanRequest.of(request.build()), _ -> true);
    }

    private Future<?> all(Exchange exchange) {
        ReadOptions options = new ReadOptions(exchange, places);
        Optional<OrderStart> start =
                options.<OrderStart>after(Places::checkpoint)
                        .or(() ->
                                exchange.parameters()
                                        .number("afterOrdinal")
                                        .map(ordinal ->
                                                OrderStart.newBuilder()
                                                        .setOrdinal(ordinal)
                                                        .build()))
                        .or(() -> options.from().map(time -> Places.time("from", time)));
        if (options.isSubscription()) {
            var source = SubscribeRequest.AllSource.newBuilder().setOrdered(true);
            start.ifPresent(source::setStart);
            if (start.isEmpty() && options.isFromEnd()) {
                source.setEnd(END);
            }
            return options.subscribe(SubscribeRequest.newBuilder().setAll(source), _ -> true);
        }
        ReadAllRequest.Builder request =
                ReadAllRequest.newBuilder()
                        .setOrdered(true)
                        .setConsistency(Consistency.LINEARIZABLE)
                        .setFilter(options.filter())
                        .setDirection(options.direction());
        start.ifPresent(request::setStart);
        options.limit().ifPresent(request::setLimit);
        return options.read(ScanRequest.of(request.build()), _ -> true);
    }

    private static Future<?> event(Exchange exchange) {
        String mediaType =
                MediaTypes.choose(
                        exchange.request(), List.of(MediaTypes.JSON, MediaTypes.CLOUD_EVENT));
        String text = exchange.variable("id");
        UUID id =
                Ids.parse(text)
                        .orElseThrow(
                                () -> Problem.invalid("id", "is '" + text + "'; expected a UUID"));
        GetEventRequest request =
                GetEventRequest.newBuilder()
                        .setId(Ids.encode(id))
                        .setPartitionKey(exchange.parameters().text("partitionKey").orElse(""))
                        .setConsistency(ReadOptions.consistency(exchange))
                        .build();
        return exchange.ask(store ->
                        store.event(
                                request,
                                stored ->
                                        StreamedResponse.Text.bytes(out -> {
                                            EventJson event = StoredEventJson.of(stored);
                                            if (mediaType.equals(MediaTypes.JSON)) {
                                                event.write(out);
                                            } else {
                                                event.asCloudEvent().write(out);
                                            }
                                            out.writeRaw('\n');
                                        })))
                .onSuccess(body -> exchange.reply().type(mediaType).send(200, body));
    }
}

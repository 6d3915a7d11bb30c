package io.ridgeline.http.append;

import io.netty.buffer.ByteBuf;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.admin.json.TimerJson;
import io.ridgeline.api.v1.ListTimersRequest;
import io.ridgeline.api.v1.TimersGrpc;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.RequestBody;
import io.ridgeline.http.exchange.Route;
import io.ridgeline.http.selection.StreamAddress;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.List;

/// The requests for the timers of one stream. Setting and cancelling are appends without events.
public final class TimerRoutes {
    private static final String ALL = "/v1/streams/{stream}/timers";
    private static final String ONE = ALL + "/{name}";
    private static final int LIMIT_MAX = 1_000;

    private TimerRoutes() {}

    /// {@return the routes}
    public static List<Route> routes() {
        return List.of(
                new Route(
                        HttpMethod.GET,
                        ALL,
                        List.of("partitionKey", "pageToken", "limit"),
                        TimerRoutes::list),
                new Route(HttpMethod.PUT, ONE, List.of("expect", "partitionKey"), TimerRoutes::set),
                new Route(
                        HttpMethod.DELETE,
                        ONE,
                        List.of("expect", "partitionKey"),
                        TimerRoutes::cancel));
    }

    private static Future<?> list(Exchange exchange) {
        StreamAddress target = StreamAddress.of(exchange);
        ListTimersRequest request =
                ListTimersRequest.newBuilder()
                        .setStream(target.stream())
                        .setPartitionKey(target.givenKey())
                        .setPageToken(exchange.parameters().text("pageToken").orElse(""))
                        .setLimit(
                                exchange.parameters()
                                        .number("limit", LIMIT_MAX)
                                        .orElse(0L)
                                        .intValue())
                        .build();
        return exchange.call(TimersGrpc.getListTimersMethod(), request)
                .map(page ->
                        new JsonFields()
                                .put(
                                        "timers",
                                        page.getTimersList(),
                                        timer -> TimerJson.of(PendingTimer.of(timer)))
                                .putOrNull("nextPageToken", page.getNextPageToken()))
                .onSuccess(page -> exchange.reply().send(200, page));
    }

    private static Future<?> set(Exchange exchange) {
        StreamAddress target = StreamAddress.of(exchange);
        Transaction transaction = onStream(exchange, target);
        return exchange.jsonBody()
                .compose(body -> {
                    TimerBodies.addSet(body, target, exchange.variable("name"), transaction);
                    return transaction.commit();
                })
                .onSuccess(_ -> exchange.reply().send(204));
    }

    private static Future<?> cancel(Exchange exchange) {
        StreamAddress target = StreamAddress.of(exchange);
        Transaction transaction = onStream(exchange, target);
        TimerBodies.addCancellation(target, exchange.variable("name"), transaction);
        return exchange.body(RequestBody.Limit.SMALL, ByteBuf::isReadable)
                .compose(hasBody -> {
                    if (hasBody) {
                        throw Problem.invalid(
                                "body", "this request has none; give its options in the URL");
                    }
                    return transaction.commit();
                })
                .onSuccess(_ -> exchange.reply().send(204));
    }

    /// The preconditions of HTTP would be about the timer, which has no entity tag.
    private static Transaction onStream(Exchange exchange, StreamAddress target) {
        if (Conditions.areInHeaders(exchange)) {
            throw Problem.invalid(
                    "If-Match", "a timer has no version; use expect for a condition on its stream");
        }
        Transaction transaction = new Transaction(exchange);
        Conditions.addOfStream(exchange, target, transaction);
        return transaction;
    }
}

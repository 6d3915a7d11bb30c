package io.ridgeline.http.read;

import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.front.ClientPool;
import io.ridgeline.front.StreamPages;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.Parameters;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.Route;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.concurrent.Semaphore;

/// Lists streams.
public final class ListRoute {
    private static final int LIMIT_MAX = 1_000;

    /// Each listing may hold a client, and a page of every partition.
    private static final int LISTINGS_MAX = 8;

    private final ClientPool clients;
    private final Semaphore listings = new Semaphore(LISTINGS_MAX);

    /// @param clients reaches the other nodes
    public ListRoute(ClientPool clients) {
        this.clients = clients;
    }

    /// {@return the route}
    public Route route() {
        return new Route(
                HttpMethod.GET, "/v1/streams", List.of("prefix", "pageToken", "limit"), this::list);
    }

    private Future<?> list(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        ListStreamsRequest request =
                ListStreamsRequest.newBuilder()
                        .setPrefix(parameters.text("prefix").orElse(""))
                        .setLimit(parameters.number("limit", LIMIT_MAX).orElse(0L).intValue())
                        .build();

        String token = parameters.text("pageToken").orElse("");
        StreamPages pages =
                new StreamPages(
                        exchange.store(), clients, Exchange.credentialsOf(exchange.request()));
        if (!listings.tryAcquire()) {
            throw new Problem(Refusal.overloaded(LISTINGS_MAX + " listings at a time", 1_000));
        }
        return exchange.context()
                .executeBlocking(() -> pages.page(request, token), false)
                .andThen(_ -> listings.release())
                .onSuccess(page -> exchange.reply().send(200, page));
    }
}

package io.ridgeline.http.read;

import io.ridgeline.admin.json.ClientJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.StreamPager;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.client.StreamPage;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.Parameters;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.Route;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.store.Store;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;

/// Lists streams.
public final class ListRoute {
    private static final int LIMIT_MAX = 1_000;

    /// Each listing may hold a worker thread, and a page of every partition.
    private static final int LISTINGS_MAX = 8;

    private final Semaphore listings = new Semaphore(LISTINGS_MAX);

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
        Store store = exchange.store();
        StreamPager pager = new StreamPager(part -> ask(store, part), request);
        if (!listings.tryAcquire()) {
            throw new Problem(Refusal.overloaded(LISTINGS_MAX + " listings at a time", 1_000));
        }
        return exchange.context()
                .executeBlocking(() -> json(pager.page(token)), false)
                .andThen(_ -> listings.release())
                .onSuccess(page -> exchange.reply().send(200, page));
    }

    private static ListStreamsResponse ask(Store store, ListStreamsRequest request) {
        try {
            return store.command(AdminGrpc.getListStreamsMethod(), request).join();
        } catch (CompletionException e) {
            throw new RefusedException(UnaryResponses.refusal(e));
        }
    }

    private static JsonFields json(ListStreamsResponse page) {
        return new JsonFields()
                .put(
                        "streams",
                        page.getStreamsList(),
                        each -> ClientJson.of(StreamPage.Summary.of(each)))
                .putOrNull("nextPageToken", page.getNextPageToken());
    }
}

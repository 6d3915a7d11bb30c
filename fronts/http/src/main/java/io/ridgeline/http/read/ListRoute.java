package io.ridgeline.http.read;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.ridgeline.admin.json.ClientJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.StreamPage;
import io.ridgeline.client.internal.StreamLister;
import io.ridgeline.console.ClientPool;
import io.ridgeline.console.ConsoleError;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.Parameters;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.Route;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.concurrent.Semaphore;

/// Lists streams. Unlike a read, a listing fetches no partitions from other nodes, so a node that
/// lacks some asks them as a client.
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
        if (!listings.tryAcquire()) {
            throw new Problem(Refusal.overloaded(LISTINGS_MAX + " listings at a time", 1_000));
        }
        return exchange.context()
                .executeBlocking(() -> page(exchange.login(), request, token), false)
                .andThen(_ -> listings.release())
                .onSuccess(page -> exchange.reply().send(200, page));
    }

    private JsonFields page(Exchange.Login login, ListStreamsRequest request, String token) {
        try {
            return json(
                    new StreamLister(AdminGrpc.newBlockingStub(login.api())::listStreams, request)
                            .page(token));
        } catch (StatusRuntimeException e) {
            if (Refusal.from(e).code() != ErrorCode.NOT_REPLICA) {
                throw e;
            }
        }
        // Quarkus has kept the cancelled context of the local call, which the client's calls would
        // inherit.
        Context previous = Context.ROOT.attach();
        try {
            return clients.use(
                    login.caller().credentials(),
                    client -> json(client.streams(request.getPrefix(), token, request.getLimit())));
        } catch (RidgelineException | ConsoleError e) {
            throw new Problem(
                    Refusal.of(
                            ErrorCode.NOT_REPLICA,
                            "this node lacks some partitions, and cannot list their streams at other nodes: "
                                    + e.getMessage()));
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    private static JsonFields json(StreamPage page) {
        return new JsonFields()
                .put("streams", page.streams(), ClientJson::of)
                .putOrNull("nextPageToken", page.nextPageToken());
    }
}

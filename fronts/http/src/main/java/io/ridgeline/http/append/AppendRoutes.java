package io.ridgeline.http.append;

import io.netty.buffer.ByteBuf;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.Trim;
import io.ridgeline.client.EventData;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.http.exchange.EntityTags;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.JsonValue;
import io.ridgeline.http.exchange.MediaTypes;
import io.ridgeline.http.exchange.Parameters;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.Reply;
import io.ridgeline.http.exchange.RequestBody;
import io.ridgeline.http.exchange.Route;
import io.ridgeline.http.selection.Places;
import io.ridgeline.http.selection.StreamAddress;
import io.ridgeline.runtime.append.message.AppendLimits;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.regex.Pattern;

/// The requests that write.
public final class AppendRoutes {
    /// Knative asks for a `reply`, and takes any body that is not a CloudEvent for a failure.
    private static final Pattern NO_BODY =
            Pattern.compile("(?i)(^|,)\\s*(reply|return=minimal)\\s*(;|,|$)");

    private final EventBodies bodies;
    private final Places places;

    /// @param config has the limits of the store, from which those of bodies follow
    public AppendRoutes(RidgelineConfig config, Places places) {
        bodies = new EventBodies(AppendLimits.of(config));

        this.places = places;
    }

    /// {@return the routes}
    public List<Route> routes() {
        return List.of(
                new Route(
                        HttpMethod.POST,
                        "/v1/streams/{stream}",
                        List.of("expect", "partitionKey"),
                        this::appendToStream),
                new Route(
                        HttpMethod.DELETE,
                        "/v1/streams/{stream}",
                        List.of(
                                "expect",
                                "partitionKey",
                                "upToVersion",
                                "keepLast",
                                "tombstone",
                                "force"),
                        this::delete),
                new Route(
                        HttpMethod.PUT,
                        "/v1/streams/{stream}/metadata",
                        List.of("expect", "partitionKey", "enforce"),
                        this::putMetadata),
                new Route(HttpMethod.POST, "/v1/events", List.of(), this::appendEvents),
                new Route(HttpMethod.POST, "/v1/transactions", List.of(), this::appendTransaction));
    }

    private Future<?> appendToStream(Exchange exchange) {
        StreamAddress target = StreamAddress.of(exchange);
        return commit(exchange, bodies.events(exchange, target, onStream(exchange, target)), true);
    }

    private Future<?> appendEvents(Exchange exchange) {
        return commit(exchange, bodies.events(exchange, null, withoutStream(exchange)), false);
    }

    private Future<?> appendTransaction(Exchange exchange) {
        return commit(exchange, bodies.transaction(exchange, withoutStream(exchange)), false);
    }

    /// @param isTagged whether the response has the entity tag of the only stream
    private Future<?> commit(Exchange exchange, Future<Transaction> received, boolean isTagged) {
        return received.compose(transaction -> {
            if (transaction.isEmpty()) {
                exchange.reply().send(204);
                return Future.succeededFuture();
            }
            return transaction
                    .commit()
                    .onSuccess(result -> {
                        Reply reply = isTagged ? tagged(exchange, result) : exchange.reply();
                        if (exchange.listHeader("Prefer")
                                .filter(NO_BODY.asPredicate())
                                .isPresent()) {
                            reply.send(201);
                        } else {
                            reply.send(201, result.json(places));
                        }
                    });
        });
    }

    private Future<?> putMetadata(Exchange exchange) {
        StreamAddress target = StreamAddress.of(exchange).metadata();
        Transaction transaction = onStream(exchange, target);
        MediaTypes.require(exchange.request(), List.of(MediaTypes.JSON));
        boolean enforces = exchange.parameters().isChosen("enforce", "false", "true");
        return exchange.body(bodies.dataLimit(), body -> JsonValue.parse("body", body.nioBuffer()))
                .compose(value -> {
                    if (!value.json().startsWith("{")) {
                        throw value.invalid("is not an object");
                    }
                    transaction.add(
                            target,
                            EventData.json(MetadataStreams.TYPE, value.json())
                                    .withId(transaction.nextId(target.partitionKey())));
                    return enforces ? transaction.commitEnforced() : transaction.commit();
                })
                .onSuccess(result -> tagged(exchange, result).send(204));
    }

    private Future<?> delete(Exchange exchange) {
        StreamAddress target = StreamAddress.of(exchange);
        Transaction transaction = onStream(exchange, target);
        Parameters parameters = exchange.parameters();
        parameters.requireAtMostOne("upToVersion", "keepLast", "tombstone");
        Trim.Builder trim =
                Trim.newBuilder()
                        .setId(Ids.encode(transaction.nextId(target.partitionKey())))
                        .setStream(target.stream())
                        .setForce(parameters.isChosen("force", "false", "true"))
                        .setKeepLast(parameters.number("keepLast").orElse(0L));
        parameters.number("upToVersion").ifPresent(trim::setUpToVersion);
        if (parameters.isChosen("tombstone", "false", "true")) {
            trim.setTombstone(Trim.Tombstone.getDefaultInstance());
        }
        // A wrong name or key must not pass for a deletion. A tombstone also closes an unused name.
        boolean mustExist = !trim.hasTombstone() && Conditions.areAbsent(exchange);
        if (mustExist) {
            transaction.part(target).clearConditions().addConditions(Conditions.exists(target));
        }
        transaction.part(target).setTrim(trim);
        // An option that was put into the body by mistake must not turn into the deletion of
        // everything.
        return exchange.body(RequestBody.Limit.SMALL, ByteBuf::isReadable)
                .compose(hasBody ->
                        hasBody
                                ? Future.failedFuture(
                                        Problem.invalid(
                                                "body",
                                                "this request has none; give its options in the URL"))
                                : transaction.commit())
                .recover(failure -> {
                    Problem problem = Problem.of(failure);
                    return Future.failedFuture(
                            mustExist && problem.refusal().code() == ErrorCode.VERSION_CONFLICT
                                    ? target.notFound()
                                    : problem);
                })
                .onSuccess(_ -> exchange.reply().send(204));
    }

    private Transaction onStream(Exchange exchange, StreamAddress target) {
        Transaction transaction = new Transaction(exchange);
        Conditions.addOfStream(exchange, target, transaction);
        return transaction;
    }

    private Transaction withoutStream(Exchange exchange) {
        if (Conditions.areInHeaders(exchange)) {
            throw Problem.invalid(
                    "If-Match",
                    "only a URL with a stream has a version; use the conditions of /v1/transactions");
        }
        return new Transaction(exchange);
    }

    private static Reply tagged(Exchange exchange, Transaction.Result result) {
        long version = result.parts().values().iterator().next().getStreams(0).getLastVersion();
        return exchange.reply().header(HttpHeaders.ETAG, EntityTags.of(version));
    }
}

package io.ridgeline.http.erasure;

import com.google.protobuf.ByteString;
import io.ridgeline.admin.json.ErasureJson;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.EraseResponse;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetErasureReceiptRequest;
import io.ridgeline.api.v1.NodeErasure;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.client.EraseResult;
import io.ridgeline.client.ErasureReceipt;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.IdempotencyKey;
import io.ridgeline.http.exchange.JsonValue;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.Route;
import io.ridgeline.http.selection.Filters;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// The requests for erasure. The selection is in the body, since proxies log URLs, and a tag can be
/// personal.
public final class ErasureRoutes {
    private static final List<String> SELECTIONS = List.of("stream", "key", "tag", "event");
    private static final int EXAMPLES_MAX = 10;

    /// Not an error, since the repeat of an erasure finds nothing either.
    private static final String NO_MATCH_WARNING =
            "299 ridgeline \"nothing has this tag, or it is erased already\"";

    private ErasureRoutes() {}

    /// {@return the routes}
    public static List<Route> routes() {
        return List.of(
                new Route(HttpMethod.POST, "/v1/erasures", List.of(), ErasureRoutes::erase),
                new Route(
                        HttpMethod.GET, "/v1/erasures/receipt", List.of(), ErasureRoutes::receipt));
    }

    private static Future<?> erase(Exchange exchange) {
        String id =
                IdempotencyKey.of(exchange)
                        .map(key -> key + "\n" + exchange.user())
                        .orElseGet(() -> UUID.randomUUID().toString());
        return exchange.jsonBody()
                .map(body -> request(body, id))
                .compose(request ->
                        exchange.call(ErasureGrpc.getEraseMethod(), request)
                                .compose(first -> finish(exchange, request, result(first)))
                                .onSuccess(result -> answer(exchange, request, result)));
    }

    private static void answer(Exchange exchange, EraseRequest request, EraseResult result) {
        if (request.hasTag() && result.events() == 0 && !result.isLowerBound()) {
            exchange.reply().header("Warning", NO_MATCH_WARNING);
        }
        exchange.reply().send(200, ErasureJson.result(result, request.getDryRun()));
    }

    /// Repeats a call that has run out of time.
    private static Future<EraseResult> finish(
            Exchange exchange, EraseRequest request, EraseResult soFar) {
        if (request.getDryRun() || !soFar.isLowerBound()) {
            return Future.succeededFuture(soFar);
        }
        return exchange.call(ErasureGrpc.getEraseMethod(), request)
                .compose(
                        next -> finish(exchange, request, sum(soFar, result(next))),
                        // A refusal would claim that nothing has happened.
                        failure ->
                                Future.failedFuture(
                                        new Problem(
                                                Refusal.of(
                                                        ErrorCode.INDETERMINATE,
                                                        "the erasure was interrupted after some events, so repeat it: "
                                                                + failure.getMessage()))));
    }

    private static EraseResult result(EraseResponse response) {
        return new EraseResult(
                response.getEvents(),
                response.getStreams(),
                response.getExampleStreamsList(),
                response.getHasMore(),
                response.getPartlyErasedStreamsList());
    }

    private static EraseResult sum(EraseResult first, EraseResult next) {
        return new EraseResult(
                first.events() + next.events(),
                first.streams() + next.streams(),
                Stream.concat(first.exampleStreams().stream(), next.exampleStreams().stream())
                        .distinct()
                        .limit(EXAMPLES_MAX)
                        .toList(),
                next.isLowerBound());
    }

    private static EraseRequest request(JsonValue body, String id) {
        JsonValue.Fields fields =
                body.fields(
                        "stream", "key", "tag", "event", "partitionKey", "dryRun", "keepSnapshots");
        if (SELECTIONS.stream().filter(name -> fields.get(name).isPresent()).count() != 1) {
            throw body.invalid("needs exactly one of " + String.join(", ", SELECTIONS));
        }
        EraseRequest.Builder request = EraseRequest.newBuilder();
        fields.get("stream").map(ErasureRoutes::name).ifPresent(request::setStream);
        fields.get("key").map(ErasureRoutes::name).ifPresent(request::setKey);
        fields.get("tag").map(ErasureRoutes::tag).ifPresent(request::setTag);
        fields.get("event").map(ErasureRoutes::id).ifPresent(request::setEventId);
        fields.get("partitionKey").map(ErasureRoutes::name).ifPresent(request::setPartitionKey);
        fields.get("dryRun").map(JsonValue::flag).ifPresent(request::setDryRun);
        fields.get("keepSnapshots").map(JsonValue::flag).ifPresent(request::setKeepSnapshots);
        return request.setRequestId(id).build();
    }

    /// An empty partition key would widen the selection to all keys.
    private static String name(JsonValue json) {
        if (json.text().isEmpty()) {
            throw json.invalid("is empty; give a name");
        }
        return json.text();
    }

    private static Tag tag(JsonValue json) {
        List<Tag> tags = Filters.tags(json);
        if (tags.size() != 1) {
            throw json.invalid(
                    "has %d tags; give one, as in {\"user\": \"7\"}".formatted(tags.size()));
        }
        return tags.getFirst();
    }

    private static ByteString id(JsonValue json) {
        return Ids.encode(Ids.parse(json.text()).orElseThrow(() -> json.invalid("is not a UUID")));
    }

    private static Future<?> receipt(Exchange exchange) {
        return exchange.call(
                        ErasureGrpc.getGetErasureReceiptMethod(),
                        GetErasureReceiptRequest.getDefaultInstance())
                .map(message ->
                        new ErasureReceipt(
                                Micros.toInstant(message.getTimeMicros()),
                                message.getNodesList().stream().map(ErasureRoutes::state).toList(),
                                message.getOutOfReachList()))
                .onSuccess(receipt -> exchange.reply().send(200, ErasureJson.receipt(receipt)));
    }

    /// The message comes from this node, so its states are known.
    private static ErasureReceipt.NodeState state(NodeErasure message) {
        return new ErasureReceipt.NodeState(
                message.getNode(),
                ErasureReceipt.State.valueOf(message.getState().name()),
                message.getStorage(),
                message.getPendingPartitionsList());
    }
}

package io.ridgeline.http.group;

import io.ridgeline.admin.json.EventJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GroupAffinity;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupMode;
import io.ridgeline.api.v1.GroupStart;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.RetryPolicy;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.JsonValue;
import io.ridgeline.http.exchange.MediaTypes;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.Route;
import io.ridgeline.http.exchange.StreamedResponse;
import io.ridgeline.http.selection.Filters;
import io.ridgeline.http.selection.Places;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The requests for consumer groups.
public final class GroupRoutes {
    private static final String MEMBER = "/v1/groups/{group}/members/{member}";
    private static final int TIMEOUT_SECONDS = 30;
    private static final int TIMEOUT_SECONDS_MAX = 600;
    private static final long WAIT_SECONDS = 20;
    private static final long WAIT_SECONDS_MAX = 60;

    private final Members members;

    /// @param memory counts the batches that wait to be fetched
    public GroupRoutes(NodeContext node, MemoryShare memory) {
        members = new Members(node, memory);
    }

    /// {@return the routes}
    public List<Route> routes() {
        return List.of(
                new Route(HttpMethod.PUT, "/v1/groups/{group}", List.of(), GroupRoutes::create),
                new Route(HttpMethod.POST, "/v1/groups/{group}/members", List.of(), this::join),
                new Route(HttpMethod.POST, MEMBER + "/fetch", List.of("waitSeconds"), this::fetch),
                new Route(HttpMethod.POST, MEMBER + "/ack", List.of(), this::acknowledge),
                new Route(
                        HttpMethod.DELETE,
                        MEMBER,
                        List.of(),
                        exchange ->
                                members.serve(
                                                exchange,
                                                MemberRequest.of(
                                                        MemberRequest.Kind.LEAVE, exchange, 0))
                                        .onSuccess(_ -> exchange.reply().send(204))));
    }

    private static Future<?> create(Exchange exchange) {
        String group = exchange.variable("group");
        Optional<Boolean> mustExist = mustExist(exchange);
        return exchange.jsonBody()
                .compose(body -> {
                    CreateGroupRequest.Builder request = definition(body).setGroup(group);
                    mustExist.ifPresent(request::setExpectExisting);

                    return exchange.call(
                            ConsumerGroupsGrpc.getCreateGroupMethod(), request.build());
                })
                .recover(failure -> {
                    Problem problem = Problem.of(failure);
                    Refusal refusal = problem.refusal();
                    boolean isPrecondition =
                            mustExist.isPresent()
                                    && (refusal.code() == ErrorCode.NOT_FOUND
                                            || refusal.metadata().containsKey("exists"));
                    return Future.failedFuture(
                            isPrecondition ? new Problem(412, refusal) : problem);
                })
                .onSuccess(change ->
                        exchange.reply()
                                .send(
                                        200,
                                        new JsonFields()
                                                .put("group", group)
                                                .put("changed", change.getChanged())));
    }

    /// {@return whether the group must exist, or must not} A group has no entity tag, so only `*`
    /// says anything about it.
    private static Optional<Boolean> mustExist(Exchange exchange) {
        Optional<String> any = Optional.of("*");
        if (exchange.listHeader("If-None-Match").equals(any)) {
            return Optional.of(false);
        }
        return exchange.listHeader("If-Match").equals(any) ? Optional.of(true) : Optional.empty();
    }

    private static CreateGroupRequest.Builder definition(JsonValue body) {
        JsonValue.Fields fields =
                body.fields(
                        "mode",
                        "affinity",
                        "stream",
                        "partitionKey",
                        "filter",
                        "from",
                        "after",
                        "attempts",
                        "backoffMillis",
                        "maxParked");
        GroupDefinition.Builder definition = GroupDefinition.newBuilder();
        fields.get("mode")
                .ifPresent(mode ->
                        definition.setMode(
                                switch (mode.text()) {
                                    case "exclusive" -> GroupMode.GROUP_MODE_EXCLUSIVE;
                                    case "shared" -> GroupMode.GROUP_MODE_SHARED;
                                    case "by-event" -> GroupMode.GROUP_MODE_BY_EVENT;
                                    default ->
                                            throw mode.invalid(
                                                    "is "
                                                            + mode.json()
                                                            + "; expected exclusive, shared or by-event");
                                }));
        fields.get("affinity").map(GroupRoutes::affinity).ifPresent(definition::setAffinity);
        fields.text("stream").ifPresent(definition::setStream);
        fields.text("partitionKey").ifPresent(definition::setPartitionKey);
        fields.get("filter").map(Filters::of).ifPresent(definition::setFilter);
        RetryPolicy.Builder retries = RetryPolicy.newBuilder();
        fields.number("attempts", 1, Integer.MAX_VALUE).ifPresent(retries::setAttempts);
        fields.number("backoffMillis", 1, Integer.MAX_VALUE).ifPresent(retries::setBackoffMillis);
        fields.number("maxParked", 1, Integer.MAX_VALUE).ifPresent(retries::setParkedMax);
        return CreateGroupRequest.newBuilder()
                .setDefinition(definition)
                .setRetries(retries)
                .setStart(start(fields));
    }

    private static GroupAffinity affinity(JsonValue value) {
        return switch (value.text()) {
            case "none" -> GroupAffinity.GROUP_AFFINITY_UNSPECIFIED;
            case "stream" -> GroupAffinity.GROUP_AFFINITY_STREAM;
            case "all" -> GroupAffinity.GROUP_AFFINITY_ALL;
            default -> throw value.invalid("is " + value.json() + "; expected none, stream or all");
        };
    }

    private static GroupStart.Builder start(JsonValue.Fields fields) {
        GroupStart.Builder start = GroupStart.newBuilder();
        Optional<String> after = fields.text("after");
        if (after.isPresent() && fields.get("from").isPresent()) {
            throw Problem.invalid("after", "cannot be used together with from");
        }
        String from = fields.text("from").orElse("start");
        return switch (from) {
            case "start" ->
                    after.map(text -> start.setOrder(Places.checkpoint("after", text)))
                            .orElse(start);
            case "end" -> start.setEnd(true);
            default -> start.setOrder(Places.time("from", from));
        };
    }

    private Future<?> join(Exchange exchange) {
        return exchange.jsonBody()
                .compose(body -> {
                    JsonValue.Fields fields = body.fields("name", "batchEvents", "timeoutSeconds");
                    ConsumeRequest.Join.Builder join = ConsumeRequest.Join.newBuilder();
                    fields.text("name").ifPresent(join::setMember);
                    fields.number("batchEvents", 1, Integer.MAX_VALUE)
                            .ifPresent(join::setBatchEvents);
                    int timeout =
                            fields.number("timeoutSeconds", 1, TIMEOUT_SECONDS_MAX)
                                    .orElse(TIMEOUT_SECONDS);
                    return members.join(exchange, join, Duration.ofSeconds(timeout))
                            .onSuccess(id ->
                                    exchange.reply()
                                            // Relative, so that it also works below the path of a
                                            // reverse proxy.
                                            .header(HttpHeaders.LOCATION, "members/" + id)
                                            .send(
                                                    201,
                                                    new JsonFields()
                                                            .put("member", id)
                                                            .put("timeoutSeconds", timeout)));
                });
    }

    private Future<?> fetch(Exchange exchange) {
        long waitMillis =
                TimeUnit.SECONDS.toMillis(
                        exchange.parameters()
                                .number("waitSeconds", WAIT_SECONDS_MAX)
                                .orElse(WAIT_SECONDS));
        return members.serve(
                        exchange, MemberRequest.of(MemberRequest.Kind.FETCH, exchange, waitMillis))
                .map(found -> found.map(GroupRoutes::json))
                .onSuccess(json ->
                        json.ifPresentOrElse(
                                body -> exchange.reply().type(MediaTypes.JSON).send(200, body),
                                () -> exchange.reply().send(204)));
    }

    private static byte[] json(ConsumeResponse.Batch batch) {
        return StreamedResponse.Text.bytes(json -> {
            json.writeStartObject();
            json.writeStringField("batch", Long.toString(batch.getId()));
            json.writeNumberField("generation", batch.getGeneration());
            json.writeNumberField("attempt", batch.getAttempt());
            if (batch.getReplayUntilOrdinal() >= 0) {
                json.writeStringField(
                        "replayUntilOrdinal", Long.toString(batch.getReplayUntilOrdinal()));
            }
            json.writeArrayFieldStart("events");
            for (RecordedEvent event : batch.getEventsList()) {
                EventJson.of(event).write(json);
            }
            json.writeEndArray();
            json.writeEndObject();
            json.writeRaw('\n');
        });
    }

    private Future<?> acknowledge(Exchange exchange) {
        return exchange.jsonBody()
                .compose(body -> {
                    JsonValue.Fields fields = body.fields("batch", "handled", "error");
                    long batch =
                            fields.get("batch")
                                    .orElseThrow(() ->
                                            Problem.invalid(
                                                    "batch", "is missing; give that of the fetch"))
                                    .number(0, Long.MAX_VALUE);
                    Optional<Integer> handled = fields.number("handled", 0, Integer.MAX_VALUE - 1);
                    Optional<String> error = fields.text("error");
                    return members.serve(
                            exchange,
                            MemberRequest.of(MemberRequest.Kind.ACKNOWLEDGE, exchange, batch)
                                    .withResult(handled, error));
                })
                .onSuccess(_ -> exchange.reply().send(204));
    }
}

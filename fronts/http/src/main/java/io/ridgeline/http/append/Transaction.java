package io.ridgeline.http.append;

import com.google.protobuf.UnsafeByteOperations;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.v1.AppendAcrossResponse;
import io.ridgeline.api.v1.AppendCondition;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.SetStreamMetadataRequest;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.api.v1.TimerChange;
import io.ridgeline.client.EventData;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.selection.Places;
import io.ridgeline.http.selection.StreamAddress;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The events, timers and conditions of one request, by partition key.
final class Transaction {

    private final Exchange exchange;

    private final RequestIds ids;
    private final Map<String, AppendRequest.Builder> parts = new LinkedHashMap<>();
    private final List<UUID> eventIds = new ArrayList<>();

    /// The partition keys that the parser has supplied for events without one.
    private final Set<String> defaultKeys = new HashSet<>();

    private Supplier<Future<?>> preparation = Future::succeededFuture;
    private boolean hasTimers;

    /// Null unless the events are CloudEvents.
    private @Nullable ResentCloudEvents cloudEvents;

    /// The outcome of a transaction.
    ///
    /// @param parts the results of the parts with events or timers, by partition key
    record Result(List<UUID> eventIds, Map<String, AppendResponse> parts) {
        boolean isDuplicate() {
            return parts.values().stream().allMatch(AppendResponse::getDuplicate);
        }

        /// {@return the fields, with the names that `append --json` has for them}
        JsonFields json(Places places) {
            List<JsonFields> streams = new ArrayList<>();
            Map<Integer, PartitionPosition> ends = new TreeMap<>();
            long ordinal = 0;
            for (Map.Entry<String, AppendResponse> part : parts.entrySet()) {
                AppendResponse response = part.getValue();
                response.getStreamsList()
                        .forEach(stream ->
                                streams.add(
                                        new JsonFields()
                                                .put("stream", stream.getStream())
                                                .put("partitionKey", part.getKey())
                                                .put("firstVersion", stream.getFirstVersion())
                                                .put("lastVersion", stream.getLastVersion())));
                ends.merge(
                        response.getPosition().getPartition(),
                        response.getPosition(),
                        (one, other) -> one.getSequence() > other.getSequence() ? one : other);
                ordinal = Math.max(ordinal, response.getLastOrdinal());
            }
            return new JsonFields()
                    .put("streams", streams)
                    .put("events", eventIds)
                    .put("duplicate", isDuplicate())
                    .put("ordinal", Long.toString(ordinal))
                    .put("position", places.text(List.copyOf(ends.values())));
        }
    }

    Transaction(Exchange exchange) {
        this.exchange = exchange;

        ids = new RequestIds(exchange);
    }

    UUID nextId(String partitionKey) {
        return ids.next(partitionKey);
    }

    int eventCount() {
        return eventIds.size();
    }

    boolean isEmpty() {
        return eventIds.isEmpty() && !hasTimers;
    }

    AppendRequest.Builder part(String partitionKey) {
        return parts.computeIfAbsent(
                partitionKey, key -> AppendRequest.newBuilder().setPartitionKey(key));
    }

    /// {@return the partition key for an event of the body that has none}
    String defaultKey(String stream) {
        String key = StreamAddress.defaultKey(stream);
        defaultKeys.add(key);
        return key;
    }

    /// {@return whether [#defaultKey] has returned a key}
    boolean hasDefaultKey(String key) {
        return defaultKeys.contains(key);
    }

    /// {@return the part to which something is added for a stream} Its key counts as given once
    /// anything in the request has named it.
    AppendRequest.Builder part(StreamAddress target) {
        boolean isNew = !parts.containsKey(target.partitionKey());
        AppendRequest.Builder part = part(target.partitionKey());
        return part.setIsDefaultKey(!target.isKeyGiven() && (isNew || part.getIsDefaultKey()));
    }

    void add(StreamAddress target, EventData event) {
        NewEvent.Builder message =
                NewEvent.newBuilder()
                        .setId(Ids.encode(event.id()))
                        .setStream(target.stream())
                        .setType(event.type())
                        .setContentType(event.contentType())
                        // The event returns copies.
                        .setData(UnsafeByteOperations.unsafeWrap(event.data()))
                        .setMetadata(UnsafeByteOperations.unsafeWrap(event.metadata()))
                        .setSchemaId(event.schemaId());
        event.tags()
                .forEach(tag ->
                        message.addTags(Tag.newBuilder().setKey(tag.key()).setValue(tag.value())));
        event.created().ifPresent(time -> message.setCreatedMicros(Micros.of(time)));
        part(target).addEvents(message.build());
        eventIds.add(event.id());
        if (cloudEvents != null) {
            cloudEvents.add(target.partitionKey(), message.build());
        }
    }

    /// Adds a timer, after all events. Beside events, the store derives a missing id from theirs,
    /// so a request that is safe to repeat stays so.
    void add(StreamAddress target, TimerChange.Builder timer) {
        AppendRequest.Builder part = part(target);
        if (part.getTimersCount() == 0) {
            part.addConditionsBuilder()
                    .setTimersSupported(AppendCondition.TimersSupported.getDefaultInstance());
        }
        if (timer.getId().isEmpty() && part.getEventsCount() == 0) {
            timer.setId(Ids.encode(nextId(target.partitionKey())));
        }
        part.addTimers(timer.setStream(target.stream()));
        hasTimers = true;
    }

    /// Sets a step that completes the conditions once the body has arrived.
    void beforeCommit(Supplier<Future<?>> step) {
        preparation = step;
    }

    /// Lets a repeat differ in the attributes of its CloudEvents.
    ///
    /// @param bytesMax the size of the largest transaction
    void acceptResent(long bytesMax) {
        cloudEvents = new ResentCloudEvents(exchange, bytesMax);
    }

    /// Sends the transaction to the store.
    Future<Result> commit() {
        return preparation.get().compose(_ -> send(false));
    }

    /// Sends metadata to the store, which puts its limits into force.
    Future<Result> commitEnforced() {
        return preparation.get().compose(_ -> send(true));
    }

    private Future<Result> send(boolean enforces) {
        List<AppendRequest> requests =
                parts.values().stream().map(AppendRequest.Builder::build).toList();
        // While the store works, only its own copy counts towards the memory for appends.
        parts.clear();
        List<String> keys = requests.stream().map(AppendRequest::getPartitionKey).toList();
        Future<List<AppendResponse>> responses = submit(requests, enforces);
        ResentCloudEvents resent = cloudEvents;
        if (resent != null) {
            requests.forEach(resent::addConditions);
            responses =
                    responses.recover(failure -> {
                        Problem problem = Problem.of(failure);
                        return problem.refusal().code() == ErrorCode.EVENT_ID_CONFLICT
                                ? resent.asFirstSent(problem)
                                        .compose(first -> submit(first, enforces))
                                : Future.failedFuture(problem);
                    });
        }
        return responses
                .recover(failure -> Future.failedFuture(explain(Problem.of(failure), keys)))
                .compose(list -> {
                    Map<String, AppendResponse> byKey = new LinkedHashMap<>();
                    for (int i = 0; i < list.size(); i++) {
                        if (list.get(i).hasPosition()) {
                            byKey.put(keys.get(i), list.get(i));
                        }
                    }
                    Result result = new Result(eventIds, byKey);
                    return result.isDuplicate()
                                    && keys.size() == 1
                                    && !eventIds.isEmpty()
                                    && ids.hasDerived(keys.getFirst())
                            ? requireWholeRepeat(keys.getFirst()).map(result)
                            : Future.succeededFuture(result);
                });
    }

    private Future<List<AppendResponse>> submit(List<AppendRequest> requests, boolean enforces) {
        TraceHeaders trace =
                TraceHeaders.of(
                        exchange.request().getHeader(TraceHeaders.PARENT),
                        exchange.listHeader(TraceHeaders.STATE).orElse(null));
        if (requests.size() != 1) {
            var across = AppendAcrossRequest.newBuilder().addAllParts(requests).build();
            return exchange.ask(store -> store.inTrace(trace).appendAcross(across))
                    .map(AppendAcrossResponse::getPartsList);
        }
        AppendRequest request = requests.getFirst();
        if (enforces) {
            var metadata = SetStreamMetadataRequest.newBuilder().setAppend(request).build();
            return exchange.ask(store -> store.setMetadata(metadata)).map(List::of);
        }
        return exchange.ask(store -> store.inTrace(trace).append(request)).map(List::of);
    }

    private Problem explain(Problem problem, List<String> keys) {
        ErrorCode code = problem.refusal().code();
        if (code == ErrorCode.VERSION_CONFLICT && Conditions.areInHeaders(exchange)) {
            return new Problem(412, problem.refusal());
        }
        return code == ErrorCode.EVENT_ID_CONFLICT && keys.stream().anyMatch(ids::hasDerived)
                ? RequestIds.reused()
                : problem;
    }

    /// The store also takes the first events of an earlier request for a repeat. That request was
    /// longer if the next id of the `Idempotency-Key` is taken. With several partition keys, the
    /// tag of the transaction differs instead.
    private Future<?> requireWholeRepeat(String partitionKey) {
        GetEventRequest next =
                GetEventRequest.newBuilder()
                        .setId(Ids.encode(ids.next(partitionKey)))
                        .setPartitionKey(partitionKey)
                        .setConsistency(Consistency.LINEARIZABLE)
                        .build();
        return exchange.ask(store -> store.event(next, _ -> true))
                .transform(found -> {
                    Problem problem =
                            found.succeeded() ? RequestIds.reused() : Problem.of(found.cause());
                    return switch (problem.refusal().code()) {
                        case NOT_FOUND -> Future.succeededFuture();
                        case EVENT_ID_CONFLICT -> Future.failedFuture(problem);
                        default ->
                                Future.failedFuture(
                                        new Problem(
                                                Refusal.of(
                                                        ErrorCode.INDETERMINATE,
                                                        "these events exist, but the node cannot check that they are all of this Idempotency-Key; repeat the request: "
                                                                + problem.getMessage())));
                    };
                });
    }
}

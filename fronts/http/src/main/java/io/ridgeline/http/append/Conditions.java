package io.ridgeline.http.append;

import io.ridgeline.api.v1.AppendCondition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.QueryCondition;
import io.ridgeline.api.v1.StreamCondition;
import io.ridgeline.http.exchange.EntityTags;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.JsonValue;
import io.ridgeline.http.exchange.Parameters;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.selection.Filters;
import io.ridgeline.http.selection.Places;
import io.ridgeline.http.selection.StreamAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// Parses the conditions of a write.
final class Conditions {
    private static final String IF_MATCH = "If-Match";
    private static final String IF_NONE_MATCH = "If-None-Match";

    private Conditions() {}

    /// {@return whether a request has a precondition of HTTP}
    static boolean areInHeaders(Exchange exchange) {
        return exchange.request().headers().contains(IF_MATCH)
                || exchange.request().headers().contains(IF_NONE_MATCH);
    }

    /// Adds the conditions that the URL and the headers of a request have for its stream.
    static void addOfStream(Exchange exchange, StreamAddress target, Transaction transaction) {
        Consumer<AppendCondition> add =
                condition -> transaction.part(target).addConditions(condition);
        if (areInHeaders(exchange)) {
            exchange.parameters().refuse("together with If-Match or If-None-Match", "expect");
        }
        exchange.parameters()
                .text("expect")
                .ifPresent(value -> add.accept(expect("expect", target.stream(), value)));
        exchange.listHeader(IF_MATCH)
                .ifPresent(value -> {
                    if (value.equals("*")) {
                        add.accept(exists(target));
                    } else {
                        expectOneOf(
                                EntityTags.versions(IF_MATCH, value),
                                exchange,
                                target,
                                transaction);
                    }
                });
        exchange.header(IF_NONE_MATCH)
                .ifPresent(value -> {
                    if (!value.equals("*")) {
                        throw Problem.invalid(
                                IF_NONE_MATCH,
                                "is '%s'; a write can only have *, which expects a new stream"
                                        .formatted(value));
                    }
                    add.accept(expect(IF_NONE_MATCH, target.stream(), "none"));
                });
    }

    /// The store takes one version, so a list is reduced to the one that the stream has.
    private static void expectOneOf(
            List<Long> versions, Exchange exchange, StreamAddress target, Transaction transaction) {
        LongConsumer expect =
                version ->
                        transaction
                                .part(target)
                                .addConditions(
                                        expect(IF_MATCH, target.stream(), Long.toString(version)));
        if (versions.size() == 1) {
            expect.accept(versions.getFirst());
            return;
        }
        transaction.beforeCommit(() ->
                target.bounds(exchange)
                        .onSuccess(bounds -> {
                            long last = bounds.getNextVersion() - 1;
                            expect.accept(versions.contains(last) ? last : versions.getFirst());
                        }));
    }

    /// {@return whether a request accepts its stream in any state}
    static boolean areAbsent(Exchange exchange) {
        return !areInHeaders(exchange)
                && exchange.parameters().text("expect").orElse("any").equals("any");
    }

    /// {@return the condition that a stream has ever had an event}
    static AppendCondition exists(StreamAddress target) {
        return expect("expect", target.stream(), "exists");
    }

    /// Adds a condition from the body of a transaction.
    static void add(JsonValue json, Transaction transaction) {
        if (json.entries().containsKey("query")) {
            JsonValue.Fields fields = json.fields("partitionKey", "query", "after");
            QueryCondition.Builder condition =
                    QueryCondition.newBuilder()
                            .setQuery(
                                    Filters.query(
                                            fields.get("query")
                                                    .orElseThrow(
                                                            () -> json.invalid("query is null"))));
            fields.get("after")
                    .ifPresent(after -> {
                        Position position = Places.position("after", after.text());
                        if (position.getPartitionsCount() > 1) {
                            throw after.invalid(
                                    "covers several partitions; use the position of a read of the partition key");
                        }
                        position.getPartitionsList().forEach(condition::setAfter);
                        condition.setClusterId(position.getClusterId());
                    });
            transaction
                    .part(
                            fields.text("partitionKey")
                                    .orElseThrow(
                                            () -> json.invalid("a query needs a partitionKey")))
                    .addConditions(AppendCondition.newBuilder().setNoMatch(condition));
        } else {
            JsonValue.Fields fields = json.fields("stream", "partitionKey", "expect");
            Supplier<Problem> incomplete =
                    () -> json.invalid("expected stream and expect, or partitionKey and query");
            String stream = fields.text("stream").orElseThrow(incomplete);
            transaction
                    .part(StreamAddress.of(stream, fields.text("partitionKey")))
                    .addConditions(
                            expect(
                                    "expect",
                                    stream,
                                    fields.get("expect").orElseThrow(incomplete).scalar()));
        }
    }

    private static AppendCondition expect(String field, String stream, String value) {
        StreamCondition.Builder condition = StreamCondition.newBuilder().setStream(stream);
        switch (value) {
            case "any" -> condition.setAny(StreamCondition.Any.getDefaultInstance());
            case "none" -> condition.setNoStream(StreamCondition.NoStream.getDefaultInstance());
            case "exists" ->
                    condition.setStreamExists(StreamCondition.StreamExists.getDefaultInstance());
            case "empty" -> condition.setEmpty(StreamCondition.Empty.getDefaultInstance());
            case "not-empty" ->
                    condition.setNotEmpty(StreamCondition.NotEmpty.getDefaultInstance());
            default -> {
                if (!Parameters.isDigits(value)) {
                    throw Problem.invalid(
                            field,
                            "is '%s'; expected the version of the last event, none, exists, empty, not-empty or any"
                                    .formatted(value));
                }
                condition.setExactVersion(Parameters.wholeNumber(field, value, Long.MAX_VALUE));
            }
        }
        return AppendCondition.newBuilder().setStream(condition).build();
    }
}

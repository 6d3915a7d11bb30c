package io.ridgeline.http.selection;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Optional;

/// The unique name of a stream.
///
/// @param isKeyGiven false if the request has left the partition key to its default
public record StreamAddress(String stream, String partitionKey, boolean isKeyGiven) {
    /// {@return a stream under the key of a request, or else under its default one}
    public static StreamAddress of(String stream, Optional<String> partitionKey) {
        Optional<String> given = partitionKey.filter(key -> !key.isEmpty());
        return new StreamAddress(stream, given.orElse(defaultKey(stream)), given.isPresent());
    }

    /// {@return the partition key for a request to the store; empty if none is given}
    public String givenKey() {
        return isKeyGiven ? partitionKey : "";
    }

    /// {@return the stream in the path of a request}
    public static StreamAddress of(Exchange exchange) {
        return of(exchange.variable("stream"), exchange.parameters().text("partitionKey"));
    }

    /// {@return the partition key of a stream, unless a request names one}
    public static String defaultKey(String stream) {
        return SystemNames.subjectOf(stream);
    }

    /// {@return the error for a stream that has never had an event}
    public Problem notFound() {
        return new Problem(
                Refusal.of(
                        ErrorCode.NOT_FOUND,
                        "there is no stream '%s' with the partition key '%s'"
                                .formatted(stream, partitionKey),
                        Map.of("stream", stream)));
    }

    /// {@return the stream with the metadata of this one}
    public StreamAddress metadata() {
        return new StreamAddress(MetadataStreams.of(stream), partitionKey, isKeyGiven);
    }

    /// {@return the versions of the stream, with everything that was acknowledged before} Fails if
    /// it has a tombstone.
    public Future<GetBoundsResponse> bounds(Exchange exchange) {
        return exchange.ask(store ->
                        store.bounds(
                                GetBoundsRequest.newBuilder()
                                        .setPartitionKey(partitionKey)
                                        .setIsDefaultKey(!isKeyGiven)
                                        .setStream(stream)
                                        .build()))
                .map(bounds -> {
                    if (bounds.getDeleted()) {
                        throw new Problem(
                                Refusal.of(
                                        ErrorCode.STREAM_DELETED,
                                        "the stream " + stream + " was deleted for good",
                                        Map.of("stream", stream)));
                    }
                    return bounds;
                });
    }

    /// {@return the start of a request to read the stream}
    public ReadStreamRequest.Builder read() {
        return ReadStreamRequest.newBuilder().setStream(stream).setPartitionKey(givenKey());
    }
}

package io.ridgeline.http.append;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.input.EventHasher;
import io.ridgeline.spi.event.Events;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Recognises CloudEvents that were sent before with other attributes, such as another
/// `traceparent`. As in an import, an event with the same id, stream, type and data is the same.
///
/// The store compares the metadata, too. So after a conflict of ids, the request is rebuilt from
/// the stored events, and the store then answers it like any repeat.
final class ResentCloudEvents {
    private final Exchange exchange;
    private final long bytesMax;

    private final Map<String, AppendRequest.Builder> parts = new LinkedHashMap<>();

    /// The data of each event is replaced by its digest, so that this holds little memory.
    private final List<Lookup> lookups = new ArrayList<>();

    private long foundBytes;

    private record Lookup(String partitionKey, NewEvent.Builder event) {}

    /// @param bytesMax the size of the largest transaction
    ResentCloudEvents(Exchange exchange, long bytesMax) {
        this.exchange = exchange;
        this.bytesMax = bytesMax;
    }

    /// Remembers an event. The parser calls this, so large bodies are not hashed on the event loop.
    void add(String partitionKey, NewEvent event) {
        lookups.add(
                new Lookup(
                        partitionKey,
                        event.toBuilder().clearMetadata().setData(digest(event.getData()))));
    }

    /// Remembers the conditions of a request.
    void addConditions(AppendRequest request) {
        parts.put(request.getPartitionKey(), request.toBuilder().clearEvents());
    }

    /// {@return the requests as they were first sent} Fails with the conflict if one of the events
    /// is new, or differs in more than its attributes.
    Future<List<AppendRequest>> asFirstSent(Problem conflict) {
        Promise<Void> found = Promise.promise();
        lookUpFrom(0, conflict, found);
        return found.future()
                .map(_ -> parts.values().stream().map(AppendRequest.Builder::build).toList());
    }

    private void lookUpFrom(int place, Problem conflict, Promise<Void> found) {
        if (place == lookups.size()) {
            found.complete();
            return;
        }
        Lookup lookup = lookups.get(place);
        GetEventRequest request =
                GetEventRequest.newBuilder()
                        .setId(lookup.event().getId())
                        .setPartitionKey(lookup.partitionKey())
                        .setConsistency(Consistency.LINEARIZABLE)
                        .build();
        exchange.ask(store ->
                        store.event(request, stored -> adopt(stored.content(), lookup.event())))
                .onComplete(
                        isSame -> {
                            if (isSame) {
                                Objects.requireNonNull(parts.get(lookup.partitionKey()))
                                        .addEvents(lookup.event());
                                // A lookup may complete at once, and others need the event loop,
                                // too.
                                exchange.execute(() -> lookUpFrom(place + 1, conflict, found));
                            } else {
                                found.fail(conflict);
                            }
                        },
                        failure -> {
                            Problem problem = Problem.of(failure);
                            found.fail(
                                    problem.refusal().code() == ErrorCode.NOT_FOUND
                                            ? conflict
                                            : problem);
                        });
    }

    /// {@return whether they are the same event} If so, the sent one gets the stored content.
    private boolean adopt(Events stored, NewEvent.Builder sent) {
        foundBytes += stored.dataLength() + stored.metadataLength();
        ByteString data = ByteString.copyFrom(stored.data());
        if (foundBytes > bytesMax || !digest(data).equals(sent.getData())) {
            return false;
        }
        // The store compares the stream and the type.
        sent.setData(data).setMetadata(ByteString.copyFrom(stored.metadata()));
        return true;
    }

    private static ByteString digest(ByteString data) {
        MessageDigest sha256 = EventHasher.sha256();
        sha256.update(data.asReadOnlyByteBuffer());
        return ByteString.copyFrom(sha256.digest());
    }
}

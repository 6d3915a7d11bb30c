package io.ridgeline.http.append;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.client.EventIds;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.IdempotencyKey;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.input.EventHasher;
import io.ridgeline.runtime.refusal.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Generates the missing ids of one request. With an `Idempotency-Key`, each is a hash of that key,
/// the user, the partition key and a counter, so the store recognises a repeat at any node and at
/// any time. These ids must never change.
final class RequestIds {
    private static final String HEADER = IdempotencyKey.HEADER;

    private final String user;
    private final @Nullable String key;
    private final Map<String, Integer> counts = new HashMap<>();

    RequestIds(Exchange exchange) {
        user = exchange.user();
        key = IdempotencyKey.of(exchange).orElse(null);
    }

    /// {@return whether ids under a partition key were derived from an `Idempotency-Key`}
    boolean hasDerived(String partitionKey) {
        return counts.containsKey(partitionKey);
    }

    /// {@return the next id under a partition key}
    UUID next(String partitionKey) {
        if (key == null) {
            return EventIds.next();
        }
        int index = counts.merge(partitionKey, 1, Integer::sum) - 1;
        // None of the parts before the last can contain a line break.
        String name = String.join("\n", HEADER, key, Integer.toString(index), user, partitionKey);
        return EventHasher.uuid(EventHasher.sha256().digest(name.getBytes(StandardCharsets.UTF_8)));
    }

    /// {@return the error for a key that an earlier request has used}
    static Problem reused() {
        return new Problem(
                422,
                Refusal.of(
                        ErrorCode.EVENT_ID_CONFLICT,
                        "an earlier request with other content has used this Idempotency-Key, or one of the ids; nothing was written: use a new key for a new request",
                        Map.of("field", HEADER)));
    }
}

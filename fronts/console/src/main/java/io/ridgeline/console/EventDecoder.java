package io.ridgeline.console;

import io.ridgeline.api.forms.JsonText;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.spi.schema.InvalidSchemaException;
import io.ridgeline.spi.schema.ParsedSchema;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decodes binary data by the schema of its event. Serves one request, and fetches each schema
/// once, with the rights of the user. Events in JSON never wait for the registry.
///
/// Crafted data can be slow to decode, so a request has a budget of time, after which its events
/// stay undecoded. For one thread at a time.
final class EventDecoder {
    private static final int DATA_BYTES_MAX = 1 << 20;

    private static final Duration BUDGET = Duration.ofSeconds(5);

    /// The result for one event.
    sealed interface Result {}

    /// The data needs no decoding, or its type has no schema.
    record Plain() implements Result {}

    record Decoded(String json, int schemaId, String format) implements Result {}

    record Failed(String reason) implements Result {}

    private record Key(String type, int schemaId) {}

    /// @param schema null if it could not be loaded
    private record Loaded(@Nullable ParsedSchema schema, String format, String problem) {}

    private final RidgelineClient client;
    private final SchemaPlugins plugins;
    private final Map<Key, Loaded> loaded = new HashMap<>();
    private @Nullable Set<Key> registered;

    /// Set by the first failure of the registry, so that a request waits for it only once.
    private @Nullable Failed outage;

    private long nanosLeft = BUDGET.toNanos();

    EventDecoder(RidgelineClient client, SchemaPlugins plugins) {
        this.client = client;
        this.plugins = plugins;
    }

    /// Begins a new period of a long request: forgets the list of schemas and any failure of the
    /// registry, and replaces the budget.
    void renew(Duration budget) {
        registered = null;
        outage = null;
        nanosLeft = budget.toNanos();
    }

    Result decode(RecordedEvent event) {
        return decode(event, false);
    }

    /// Like [#decode(RecordedEvent)], but checks data that cannot be decoded a second time, to name
    /// its mismatch.
    Result decodeOrExplain(RecordedEvent event) {
        return decode(event, true);
    }

    private Result decode(RecordedEvent event, boolean explains) {
        if (event.isSkipped()
                || (JsonText.isJsonType(event.contentType()) && !JsonText.isBinary(event.data()))) {
            return new Plain();
        } else if (outage != null) {
            return outage;
        }
        try {
            Key key = new Key(event.type(), Math.max(1, event.schemaId()));
            if (registered().contains(key)) {
                return nanosLeft <= 0
                        ? new Failed("the time for decoding is used up")
                        : decode(
                                event.data(),
                                key,
                                loaded.computeIfAbsent(key, this::load),
                                explains);
            }
            return event.schemaId() == 0
                    ? new Plain()
                    : new Failed(
                            "schema %d of this type is not registered".formatted(key.schemaId()));
        } catch (InvalidSchemaException e) {
            return new Failed(String.valueOf(e.getMessage()));
        } catch (RidgelineException e) {
            outage = new Failed("the schemas cannot be read: " + e.getMessage());
            return outage;
        }
    }

    private Result decode(ByteBuffer data, Key key, Loaded loaded, boolean explains) {
        ParsedSchema schema = loaded.schema();
        if (schema == null) {
            return new Failed(loaded.problem());
        } else if (data.remaining() > DATA_BYTES_MAX) {
            return new Failed("the data exceeds 1 MiB");
        }
        String json = timed(() -> SchemaPlugins.toJson(schema, data)).orElse(null);
        if (json != null) {
            return new Decoded(json, key.schemaId(), loaded.format());
        }
        String mismatch =
                explains && nanosLeft > 0
                        ? timed(() -> SchemaPlugins.findMismatch(schema, data)).orElse(null)
                        : null;
        if (mismatch != null) {
            return new Failed(
                    "the data does not match schema %d: %s".formatted(key.schemaId(), mismatch));
        }
        return JsonText.isBinary(data)
                ? new Failed("the plugin %s cannot show this data".formatted(loaded.format()))
                : new Plain();
    }

    private <T> T timed(Supplier<T> work) {
        long startNanos = System.nanoTime();
        try {
            return work.get();
        } finally {
            nanosLeft -= System.nanoTime() - startNanos;
        }
    }

    private Set<Key> registered() {
        if (registered == null) {
            registered =
                    client.schemas().list("").stream()
                            .map(each -> new Key(each.type(), each.schemaId()))
                            .collect(Collectors.toSet());
        }
        return registered;
    }

    private Loaded load(Key key) {
        SchemaDefinition source = client.schemas().get(key.type(), key.schemaId());
        try {
            return new Loaded(timed(() -> plugins.parse(source)), source.format(), "");
        } catch (InvalidSchemaException e) {
            return new Loaded(
                    null,
                    source.format(),
                    "this node cannot parse schema %d: %s"
                            .formatted(key.schemaId(), e.getMessage()));
        }
    }
}

package io.ridgeline.console;

import io.ridgeline.admin.json.JsonText;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.spi.schema.InvalidSchemaException;
import io.ridgeline.spi.schema.ParsedSchema;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decodes binary data by the schema of its event. Serves one request, and fetches each schema
/// once, with the rights of the user. Events in JSON never wait for the registry.
final class EventDecoder {
    private static final int DATA_BYTES_MAX = 1 << 20;
    private static final int SNIFFED_BYTES = 256;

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

    EventDecoder(RidgelineClient client, SchemaPlugins plugins) {
        this.client = client;
        this.plugins = plugins;
    }

    Result decode(RecordedEvent event) {
        if (event.isSkipped() || (isJson(event) && !isBinary(event.data()))) {
            return new Plain();
        } else if (outage != null) {
            return outage;
        }
        try {
            Key key = new Key(event.type(), Math.max(1, event.schemaId()));
            if (registered().contains(key)) {
                return decode(event.data(), key, loaded.computeIfAbsent(key, this::load));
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

    private static Result decode(ByteBuffer data, Key key, Loaded loaded) {
        ParsedSchema schema = loaded.schema();
        if (schema == null) {
            return new Failed(loaded.problem());
        } else if (data.remaining() > DATA_BYTES_MAX) {
            return new Failed("the data exceeds 1 MiB");
        }
        String json = SchemaPlugins.call(() -> schema.toJson(data.duplicate())).orElse(null);
        if (json != null) {
            return new Decoded(json, key.schemaId(), loaded.format());
        }
        String mismatch =
                SchemaPlugins.call(() -> schema.findMismatch(data.duplicate())).orElse(null);
        if (mismatch != null) {
            return new Failed(
                    "the data does not match schema %d: %s".formatted(key.schemaId(), mismatch));
        }
        return isBinary(data)
                ? new Failed("the plugin %s cannot show this data".formatted(loaded.format()))
                : new Plain();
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
            return new Loaded(plugins.parse(source), source.format(), "");
        } catch (InvalidSchemaException e) {
            return new Loaded(
                    null,
                    source.format(),
                    "this node cannot parse schema %d: %s"
                            .formatted(key.schemaId(), e.getMessage()));
        }
    }

    private static boolean isJson(RecordedEvent event) {
        return event.contentType().isEmpty() || JsonText.isJsonType(event.contentType());
    }

    /// {@return whether data begins with a control character that texts do not have} Nodes do not
    /// check content types, so binary data can claim to be JSON.
    static boolean isBinary(ByteBuffer data) {
        for (int i = 0; i < Math.min(data.remaining(), SNIFFED_BYTES); i++) {
            byte b = data.get(data.position() + i);
            if (b >= 0 && b < ' ' && b != '\t' && b != '\n' && b != '\r') {
                return true;
            }
        }
        return false;
    }
}

package io.ridgeline.runtime.schema;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.Schema;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.schema.InvalidSchemaException;
import io.ridgeline.spi.schema.ParsedSchema;
import java.lang.ref.SoftReference;
import org.jspecify.annotations.Nullable;

/// A schema in the registry, which is parsed when it is first needed. Thread-safe.
final class RegisteredSchema {
    /// The heap for each byte of a definition, at least, and for formats that give no estimate.
    private static final int HEAP_PER_BYTE = 10;

    private final Schema stored;

    /// A parsed schema is many times larger than its definition, and old ones are rarely needed.
    private volatile SoftReference<@Nullable ParsedSchema> parsed = new SoftReference<>(null);

    RegisteredSchema(Schema stored) {
        this.stored = stored;
    }

    Schema stored() {
        return stored;
    }

    /// @throws RefusedException if this node lacks a plugin that can parse it
    ParsedSchema parsed(SchemaFormats formats) {
        ParsedSchema schema = parsed.get();
        if (schema == null) {
            try {
                schema = formats.parse(stored);
            } catch (InvalidSchemaException e) {
                throw RefusedException.of(
                        ErrorCode.NOT_READY,
                        "this node cannot use schema %d of type %s (%s); install the same plugin %s on all nodes"
                                .formatted(
                                        stored.getSchemaId(),
                                        stored.getType(),
                                        e.getMessage(),
                                        stored.getFormat()));
            }
            parsed = new SoftReference<>(schema);
            formats.parsed()
                    .add(
                            this,
                            Math.max(
                                    schema.heapBytes(),
                                    (long) HEAP_PER_BYTE * stored.getDefinition().size()));
        }
        return schema;
    }

    void dropParsed() {
        parsed.clear();
    }
}

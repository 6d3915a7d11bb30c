package io.ridgeline.schema.json;

import io.ridgeline.spi.schema.ParsedSchema;
import io.ridgeline.spi.schema.SchemaFormat;
import java.nio.ByteBuffer;

/// Parses JSON Schemas.
final class JsonSchemaFormat implements SchemaFormat {
    @Override
    public ParsedSchema parse(ByteBuffer definition, String messageName) {
        return JsonSchema.parse(definition, messageName);
    }

    @Override
    public ParsedSchema parseNew(ByteBuffer definition, String messageName, long heapBytesMax) {
        return JsonSchema.parse(definition, messageName, new HeapEstimate(heapBytesMax));
    }
}

package io.ridgeline.schema.json;

import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.schema.SchemaFormat;
import io.ridgeline.spi.schema.SchemaFormatProvider;
import java.util.List;

/// The format `json-schema`: JSON Schema. `docs/reference/schemas.md` has its limits and its rules
/// for compatibility.
public final class JsonSchemaProvider implements SchemaFormatProvider {
    /// For the service loader.
    public JsonSchemaProvider() {}

    @Override
    public String id() {
        return "json-schema";
    }

    @Override
    public int spiMajor() {
        return 2;
    }

    @Override
    public List<ConfigKey> keys() {
        return List.of();
    }

    @Override
    public SchemaFormat create(ProviderContext context) {
        return new JsonSchemaFormat();
    }
}

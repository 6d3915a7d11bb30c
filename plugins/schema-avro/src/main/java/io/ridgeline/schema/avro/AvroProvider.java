package io.ridgeline.schema.avro;

import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.schema.SchemaFormat;
import io.ridgeline.spi.schema.SchemaFormatProvider;
import java.util.List;

/// The format `avro`: Apache Avro. `docs/reference/schemas.md` has its limits and its rules for
/// compatibility.
public final class AvroProvider implements SchemaFormatProvider {
    /// For the service loader.
    public AvroProvider() {}

    @Override
    public String id() {
        return "avro";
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
        return new AvroFormat();
    }
}

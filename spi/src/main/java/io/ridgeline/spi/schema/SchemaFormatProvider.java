package io.ridgeline.spi.schema;

import io.ridgeline.spi.Provider;
import io.ridgeline.spi.ProviderContext;

/// Creates a [SchemaFormat]. Unlike other providers, all installed ones are active: each schema
/// names its format by the [id][Provider#id] of the provider.
public interface SchemaFormatProvider extends Provider {
    /// {@return a new format} Called once, when the node starts.
    SchemaFormat create(ProviderContext context);
}

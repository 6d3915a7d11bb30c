package io.ridgeline.spi.config;

/// A configuration key of a provider.
///
/// @param name the name after the prefix of the provider, such as `segment-size`
/// @param defaultValue the value if the key is not configured; empty if there is no default
/// @param description a sentence for the configuration reference, with the meaning, unit and range
/// @param isExpert whether the key is for tuning, so that any release may change or remove it
public record ConfigKey(String name, String defaultValue, String description, boolean isExpert) {
    /// Creates a key on which users can rely.
    public ConfigKey(String name, String defaultValue, String description) {
        this(name, defaultValue, description, false);
    }

    /// {@return a key for tuning, which any release may change or remove} Since SPI 2.4.
    public static ConfigKey expert(String name, String defaultValue, String description) {
        return new ConfigKey(name, defaultValue, description, true);
    }
}

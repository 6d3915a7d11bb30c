package io.ridgeline.client.typed;

/// Converts records and states to JSON, and back. [Jackson2Mapping] and [Jackson3Mapping] implement
/// it; so can another library. Must be thread-safe.
public interface JsonMapping {
    /// {@return a value as JSON in UTF-8}
    ///
    /// @throws RuntimeException if it cannot be written
    byte[] write(Object value);

    /// {@return the value decoded from JSON in UTF-8}
    ///
    /// @param <T> the class of the value
    /// @throws RuntimeException if the JSON does not fit the class
    <T> T read(byte[] json, Class<T> type);
}

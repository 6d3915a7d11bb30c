package io.ridgeline.spi.schema;

import java.nio.ByteBuffer;

/// A schema language, such as JSON Schema. Thread-safe.
///
/// Every node parses a registered schema again, perhaps years later. So the result must depend on
/// the arguments alone: a format reads no files and opens no connections, and its later releases
/// accept all schemas that earlier ones accepted.
public interface SchemaFormat {
    /// The maximum size of a definition in bytes. The server refuses larger ones.
    int DEFINITION_BYTES_MAX = 256 << 10;

    /// Parses a schema. Time and memory must be limited for any definition.
    ///
    /// @param definition the bytes from position to limit, which may be read-only; the format may
    ///   move the position
    /// @param messageName the message that describes an event, in a language whose definitions
    ///   contain several; empty if the user has named none
    /// @throws InvalidSchemaException if the definition is not a complete and valid schema, or has
    ///   no such message
    ParsedSchema parse(ByteBuffer definition, String messageName);
}

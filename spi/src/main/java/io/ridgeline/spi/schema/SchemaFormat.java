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

    /// Parses a schema that is not registered yet. A format whose schemas can take far more memory
    /// than their definitions overrides this, and refuses before it allocates that memory. By
    /// default, it calls [#parse].
    ///
    /// @param definition as for [#parse]
    /// @param messageName as for [#parse]
    /// @param heapBytesMax the heap that the parsed schema may take, which depends on the node
    /// @throws InvalidSchemaException as for [#parse], and if the schema needs more heap
    default ParsedSchema parseNew(ByteBuffer definition, String messageName, long heapBytesMax) {
        return parse(definition, messageName);
    }
}

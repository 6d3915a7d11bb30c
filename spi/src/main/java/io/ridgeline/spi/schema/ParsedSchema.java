package io.ridgeline.spi.schema;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// A schema that a [SchemaFormat] has parsed. Thread-safe.
///
/// Its methods run on worker threads that all clients share. They must not block, and must limit
/// their time, memory and depth of recursion for any input.
public interface ParsedSchema {
    /// The maximum number of characters that [#toJson] and [#toText] return.
    int TEXT_LENGTH_MAX = 1 << 20;

    /// Checks the data of an event. Data that is malformed, or exceeds a limit of the format, does
    /// not match.
    ///
    /// @param data the bytes from position to limit, which may be read-only; the schema may move
    ///   the position
    /// @return the first mismatch, in one line that names its place; empty if the data matches
    Optional<String> findMismatch(ByteBuffer data);

    /// Checks that a consumer with this schema can read all data that was written with another one.
    /// A difference that the format cannot judge is an incompatibility.
    ///
    /// @param writer a schema of the same [SchemaFormat]
    /// @return one line for each incompatibility, which calls the two schemas "reader" and
    ///   "writer"; empty if there is none
    List<String> findIncompatibilities(ParsedSchema writer);

    /// Tells whether another definition differs from this one only in its layout, such as its line
    /// ends. Registering it then yields the id of this one. Identical bytes always count as the
    /// same.
    ///
    /// @param other a schema of the same [SchemaFormat] and message name
    /// @return false by default
    default boolean isSameAs(ParsedSchema other) {
        return false;
    }

    /// Estimates the heap that this schema holds. The server keeps only a limited sum of schemas
    /// parsed, and counts at least ten times the size of each definition.
    ///
    /// @return bytes; 0 by default
    default long heapBytes() {
        return 0;
    }

    /// Decodes the data of an event for people, such as the users of the console. The form of the
    /// JSON is up to the format, and may change between releases.
    ///
    /// @param data as for [#findMismatch]
    /// @return one JSON value; empty by default, if the data does not match, or if the text would
    ///   exceed [#TEXT_LENGTH_MAX]
    default Optional<String> toJson(ByteBuffer data) {
        return Optional.empty();
    }

    /// Describes this schema for people, in a format whose definitions are binary.
    ///
    /// @return empty by default, which shows the definition as it was registered; also if the text
    ///   would exceed [#TEXT_LENGTH_MAX]
    default Optional<String> toText() {
        return Optional.empty();
    }
}

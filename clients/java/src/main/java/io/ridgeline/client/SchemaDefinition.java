package io.ridgeline.client;

import io.ridgeline.client.internal.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The definition of an event type's schema: its format, and a source of at most 256 KiB.
/// Immutable.
public final class SchemaDefinition {
    private final String format;
    private final byte[] bytes;
    private final String messageName;

    private SchemaDefinition(String format, byte[] bytes, String messageName) {
        this.format = Utf8.checked(format);
        this.bytes = bytes.clone();
        this.messageName = Utf8.checked(messageName);
    }

    /// {@return a definition in JSON Schema} It must use draft 7, 2019-09 or 2020-12, and refer to
    /// no other document.
    public static SchemaDefinition jsonSchema(String text) {
        return of("json-schema", Utf8.encode(text), "");
    }

    /// {@return an Avro schema in JSON, for data in the binary encoding without a header}
    public static SchemaDefinition avro(String text) {
        return of("avro", Utf8.encode(text), "");
    }

    /// {@return a schema that is a Protobuf message type, for data in the binary encoding}
    ///
    /// @param descriptorSet the output of `protoc --include_imports --descriptor_set_out=FILE`
    /// @param messageName the full name of the message; may be empty if the last file has only one
    public static SchemaDefinition protobuf(byte[] descriptorSet, String messageName) {
        return of("protobuf", descriptorSet, messageName);
    }

    /// {@return a schema in any format that the nodes have a plugin for}
    ///
    /// @param messageName empty unless the format needs one
    public static SchemaDefinition of(String format, byte[] bytes, String messageName) {
        return new SchemaDefinition(format, bytes, messageName);
    }

    /// {@return the id of the format's plugin, such as `avro`}
    public String format() {
        return format;
    }

    /// {@return a copy of the schema's source}
    public byte[] bytes() {
        return bytes.clone();
    }

    /// {@return the schema's source as UTF-8 text}
    public String text() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /// {@return the name of the message type that events have, such as a Protobuf message; empty if
    /// none was given}
    public String messageName() {
        return messageName;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SchemaDefinition that
                && format.equals(that.format)
                && messageName.equals(that.messageName)
                && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Objects.hash(format, messageName, Arrays.hashCode(bytes));
    }

    @Override
    public String toString() {
        return format + " of " + bytes.length + " bytes";
    }
}

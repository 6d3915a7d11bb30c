package io.ridgeline.runtime.schema;

import io.ridgeline.api.v1.Schema;
import io.ridgeline.spi.schema.InvalidSchemaException;
import io.ridgeline.spi.schema.ParsedSchema;
import io.ridgeline.spi.schema.SchemaFormat;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/// The plugins for schema languages. Thread-safe.
final class SchemaFormats {
    private static final Logger LOG = Logger.getLogger(SchemaFormats.class);
    private static final int MESSAGE_LENGTH_MAX = 300;

    private final SortedMap<String, SchemaFormat> byId;
    private final ParsedSchemas parsed;

    /// @param parsedBytesMax the heap for the registered schemas that stay parsed
    SchemaFormats(Map<String, SchemaFormat> byId, long parsedBytesMax) {
        this.byId = new TreeMap<>(byId);
        parsed = new ParsedSchemas(parsedBytesMax);
    }

    ParsedSchemas parsed() {
        return parsed;
    }

    Set<String> ids() {
        return Collections.unmodifiableSet(byId.keySet());
    }

    Optional<SchemaFormat> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /// @throws InvalidSchemaException also if the plugin is missing or fails
    ParsedSchema parse(Schema schema) {
        return parse(
                schema, (format, definition) -> format.parse(definition, schema.getMessageName()));
    }

    /// Does the same for a schema that is not registered yet, within a limit of memory.
    ParsedSchema parseNew(Schema schema, long heapBytesMax) {
        return parse(
                schema,
                (format, definition) ->
                        format.parseNew(definition, schema.getMessageName(), heapBytesMax));
    }

    private ParsedSchema parse(
            Schema schema, BiFunction<SchemaFormat, ByteBuffer, ParsedSchema> parser) {
        SchemaFormat format = byId.get(schema.getFormat());
        if (format == null) {
            throw new InvalidSchemaException("the plugin is missing");
        }
        try {
            return parser.apply(format, schema.getDefinition().asReadOnlyByteBuffer());
        } catch (InvalidSchemaException e) {
            throw new InvalidSchemaException(shortened(String.valueOf(e.getMessage())), e);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            throw new InvalidSchemaException(describe(e), e);
        }
    }

    /// {@return the first mismatch} Data that a plugin fails to check does not match.
    static Optional<String> findMismatch(ParsedSchema schema, ByteBuffer data) {
        try {
            return schema.findMismatch(data).map(SchemaFormats::shortened);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            return Optional.of(describe(e));
        }
    }

    /// {@return the incompatibilities} Schemas that a plugin fails to compare are incompatible.
    static List<String> findIncompatibilities(ParsedSchema reader, ParsedSchema writer) {
        try {
            return reader.findIncompatibilities(writer).stream()
                    .map(SchemaFormats::shortened)
                    .toList();
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            return List.of(describe(e));
        }
    }

    /// {@return whether only the layout differs} Schemas that a plugin fails to parse or compare
    /// differ.
    static boolean isSame(Supplier<ParsedSchema> registered, ParsedSchema other) {
        try {
            return registered.get().isSameAs(other);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            LOG.debug("a schema plugin has failed", e);
            return false;
        }
    }

    /// Clients can repeat a failure at will, so its stack trace is logged only for debugging.
    private static String describe(Throwable failure) {
        LOG.debug("a schema plugin has failed", failure);
        return shortened("the plugin has failed with " + failure);
    }

    /// Messages can quote their input, and must fit in the trailers of a call and in a log line.
    private static String shortened(String message) {
        StringBuilder line = new StringBuilder();
        message.codePoints()
                .limit(MESSAGE_LENGTH_MAX)
                .map(c ->
                        Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE
                                ? ' '
                                : c)
                .forEach(line::appendCodePoint);
        return line.length() < message.length() ? line + "..." : line.toString();
    }
}

package io.ridgeline.console;

import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.spi.schema.InvalidSchemaException;
import io.ridgeline.spi.schema.ParsedSchema;
import io.ridgeline.spi.schema.SchemaFormat;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/// The schema formats that are installed on this node. Thread-safe.
final class SchemaPlugins {
    private static final Logger LOG = Logger.getLogger(SchemaPlugins.class);
    private static final int MESSAGE_LENGTH_MAX = 300;

    private final Function<String, Optional<SchemaFormat>> formats;

    /// @param formats finds a format by its id
    SchemaPlugins(Function<String, Optional<SchemaFormat>> formats) {
        this.formats = formats;
    }

    /// @throws InvalidSchemaException also if the plugin is missing or fails
    ParsedSchema parse(SchemaDefinition source) {
        SchemaFormat format =
                formats.apply(source.format())
                        .orElseThrow(() ->
                                new InvalidSchemaException(
                                        "the plugin %s is missing".formatted(source.format())));
        return call(() ->
                format.parse(
                        ByteBuffer.wrap(source.bytes()).asReadOnlyBuffer(), source.messageName()));
    }

    /// @throws InvalidSchemaException if the plugin fails
    static Optional<String> toJson(ParsedSchema schema, ByteBuffer data) {
        return call(() -> schema.toJson(data.asReadOnlyBuffer()));
    }

    /// @throws InvalidSchemaException if the plugin fails
    static Optional<String> findMismatch(ParsedSchema schema, ByteBuffer data) {
        return call(
                () -> schema.findMismatch(data.asReadOnlyBuffer()).map(SchemaPlugins::shortened));
    }

    /// Runs code of a plugin. Users can repeat a failure at will, so it is logged only for
    /// debugging.
    ///
    /// @throws InvalidSchemaException if it fails
    static <T> T call(Supplier<T> plugin) {
        try {
            return plugin.get();
        } catch (InvalidSchemaException e) {
            throw new InvalidSchemaException(shortened(String.valueOf(e.getMessage())), e);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            LOG.debug("a schema plugin has failed", e);
            throw new InvalidSchemaException(shortened("the plugin has failed with " + e), e);
        }
    }

    /// {@return the beginning of a message, as one line} Messages can quote their input.
    private static String shortened(String message) {
        String line =
                EventQueries.beginning(message, MESSAGE_LENGTH_MAX)
                        .replaceAll("[\\p{Cc}\\p{Cs}]", " ");
        return message.length() > MESSAGE_LENGTH_MAX ? line + "…" : line;
    }
}

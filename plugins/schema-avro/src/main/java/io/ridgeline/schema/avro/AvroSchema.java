package io.ridgeline.schema.avro;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.ridgeline.spi.schema.InvalidSchemaException;
import io.ridgeline.spi.schema.ParsedSchema;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

/// An Avro schema in its JSON form. Compatibility is that of Avro's schema resolution, and of the
/// [LogicalTypeCheck].
final class AvroSchema implements ParsedSchema {
    private final Schema schema;

    private AvroSchema(Schema schema) {
        this.schema = schema;
    }

    static AvroSchema parse(ByteBuffer definition, String messageName) {
        if (!messageName.isEmpty()) {
            throw new InvalidSchemaException(
                    "an Avro schema has no messages; omit the message name");
        }
        try {
            String text = StandardCharsets.UTF_8.newDecoder().decode(definition).toString();
            return new AvroSchema(new Schema.Parser().parse(text));
        } catch (CharacterCodingException e) {
            throw new InvalidSchemaException("not UTF-8", e);
        } catch (RuntimeException e) {
            // The parser also reports mistakes with NullPointerException and others.
            throw new InvalidSchemaException(
                    e.getCause() instanceof JsonProcessingException json
                                    && json.getLocation() != null
                            ? "malformed JSON at line %d, column %d"
                                    .formatted(
                                            json.getLocation().getLineNr(),
                                            json.getLocation().getColumnNr())
                            : String.valueOf(e.getMessage()),
                    e);
        } catch (StackOverflowError e) {
            throw new InvalidSchemaException("the types are nested too deeply", e);
        }
    }

    @Override
    public Optional<String> findMismatch(ByteBuffer data) {
        return AvroDataCheck.run(schema, data);
    }

    @Override
    public Optional<String> toJson(ByteBuffer data) {
        return AvroJson.of(schema, data);
    }

    @Override
    public List<String> findIncompatibilities(ParsedSchema writer) {
        Schema written = ((AvroSchema) writer).schema;
        List<String> unresolved = resolve(written);
        return unresolved.isEmpty() ? LogicalTypeCheck.run(schema, written) : unresolved;
    }

    /// Unlike `equals`, the text includes documentation and aliases.
    @Override
    public boolean isSameAs(ParsedSchema other) {
        return schema.toString().equals(((AvroSchema) other).schema.toString());
    }

    private List<String> resolve(Schema writer) {
        return SchemaCompatibility.checkReaderWriterCompatibility(schema, writer)
                .getResult()
                .getIncompatibilities()
                .stream()
                .map(each ->
                        "%s: %s (%s)"
                                .formatted(
                                        each.getLocation(),
                                        each.getType()
                                                .name()
                                                .toLowerCase(Locale.ROOT)
                                                .replace('_', ' '),
                                        each.getMessage()))
                .toList();
    }
}

package io.ridgeline.schema.avro;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.ridgeline.spi.schema.ParsedSchema;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/// Turns Avro's binary encoding into JSON for people. Unlike in Avro's own JSON encoding, unions
/// have no wrapper, bytes are in Base64, and dates, times and decimals are written as such.
final class AvroJson {
    private static final JsonFactory JSON = new JsonFactory();

    /// The time to print a number grows faster than its length.
    private static final int DECIMAL_BYTES_MAX = 64;

    private final BinaryDecoder in;
    private final JsonGenerator out;
    private final StringWriter text;

    private AvroJson(BinaryDecoder in, JsonGenerator out, StringWriter text) {
        this.in = in;
        this.out = out;
        this.text = text;
    }

    /// {@return the JSON; empty if the data does not match, or the text would be too long}
    static Optional<String> of(Schema schema, ByteBuffer data) {
        // After this check, the lengths, indexes and the depth in the data can be trusted.
        if (AvroDataCheck.run(schema, data.duplicate()).isPresent()) {
            return Optional.empty();
        }
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            new AvroJson(DecoderFactory.get().binaryDecoder(bytes, null), out, text).value(schema);
        } catch (IOException _) {
            return Optional.empty();
        }
        return Optional.of(text.toString())
                .filter(json -> json.length() <= ParsedSchema.TEXT_LENGTH_MAX);
    }

    private void value(Schema schema) throws IOException {
        if (text.getBuffer().length() > ParsedSchema.TEXT_LENGTH_MAX) {
            throw new IOException("the text is too long");
        }
        switch (schema.getType()) {
            case NULL -> out.writeNull();
            case BOOLEAN -> out.writeBoolean(in.readBoolean());
            case INT, LONG -> integer(schema, in.readLong());
            case FLOAT -> out.writeNumber(in.readFloat());
            case DOUBLE -> out.writeNumber(in.readDouble());
            case FIXED -> bytes(schema, schema.getFixedSize());
            case BYTES -> bytes(schema, (int) in.readLong());
            case STRING -> out.writeString(in.readString());
            case ENUM -> out.writeString(schema.getEnumSymbols().get((int) in.readLong()));
            case UNION -> value(schema.getTypes().get((int) in.readLong()));
            case ARRAY -> {
                out.writeStartArray();
                blocks(schema.getElementType(), false);
                out.writeEndArray();
            }
            case MAP -> {
                out.writeStartObject();
                blocks(schema.getValueType(), true);
                out.writeEndObject();
            }
            case RECORD -> {
                out.writeStartObject();
                for (Schema.Field field : schema.getFields()) {
                    out.writeFieldName(field.name());
                    value(field.schema());
                }
                out.writeEndObject();
            }
        }
    }

    private void blocks(Schema element, boolean hasKeys) throws IOException {
        for (long count = in.readLong(); count != 0; count = in.readLong()) {
            if (count < 0) {
                // The size of the block.
                in.readLong();
            }
            for (long left = count; left != 0; left -= Long.signum(count)) {
                if (hasKeys) {
                    out.writeFieldName(in.readString());
                }
                value(element);
            }
        }
    }

    private void integer(Schema schema, long number) throws IOException {
        Optional<String> time =
                Optional.ofNullable(schema.getLogicalType())
                        .flatMap(type -> time(type.getName(), number));
        if (time.isPresent()) {
            out.writeString(time.get());
        } else {
            out.writeNumber(number);
        }
    }

    /// {@return a date or time in ISO 8601; empty for another type, or a number out of its range}
    private static Optional<String> time(String logicalType, long number) {
        int separator = logicalType.lastIndexOf('-');
        ChronoUnit unit =
                switch (logicalType.substring(separator + 1)) {
                    case "millis" -> ChronoUnit.MILLIS;
                    case "micros" -> ChronoUnit.MICROS;
                    default -> ChronoUnit.NANOS;
                };
        try {
            Instant instant = Instant.EPOCH.plus(number, unit);
            Object time =
                    switch (separator < 0 ? logicalType : logicalType.substring(0, separator)) {
                        case "date" -> LocalDate.ofEpochDay(number);
                        case "time" ->
                                LocalTime.ofNanoOfDay(
                                        unit.getDuration().multipliedBy(number).toNanos());
                        case "timestamp" -> instant;
                        case "local-timestamp" -> LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
                        default -> null;
                    };
            return Optional.ofNullable(time).map(Object::toString);
        } catch (DateTimeException | ArithmeticException _) {
            return Optional.empty();
        }
    }

    private void bytes(Schema schema, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFixed(bytes);
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                && length > 0
                && length <= DECIMAL_BYTES_MAX) {
            out.writeNumber(new BigDecimal(new BigInteger(bytes), decimal.getScale()));
        } else {
            out.writeBinary(bytes);
        }
    }
}

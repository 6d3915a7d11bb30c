package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.schema.InvalidSchemaException;
import io.ridgeline.spi.schema.ParsedSchema;
import io.ridgeline.spi.schema.SchemaFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests the contract of [SchemaFormat]. To test a plugin, extend this class, and describe an order
/// in its language.
public abstract class SchemaFormatContract {
    /// For subclasses.
    protected SchemaFormatContract() {}

    /// {@return a new instance of the format to test}
    protected abstract SchemaFormat format();

    /// {@return a schema that needs no message name}
    protected abstract byte[] schema();

    /// {@return another schema that can read all data of [#schema]}
    protected abstract byte[] compatibleSchema();

    /// {@return a schema that cannot read all data of [#schema]}
    protected abstract byte[] incompatibleSchema();

    /// {@return data that matches [#schema]}
    protected abstract byte[] matchingData();

    /// {@return data that does not match [#schema]}
    protected abstract byte[] mismatchingData();

    @Test
    void acceptsMatchingData() {
        assertThat(parse(format(), schema()).findMismatch(view(matchingData()))).isEmpty();
    }

    @Test
    void describesAMismatchInOneLine() {
        assertThat(parse(format(), schema()).findMismatch(view(mismatchingData())))
                .hasValueSatisfying(line -> assertThat(line).isNotBlank().hasLineCount(1));
    }

    @Test
    void aSchemaCanReadItsOwnData() {
        assertThat(incompatibilities(schema())).isEmpty();
    }

    @Test
    void acceptsACompatibleReader() {
        assertThat(incompatibilities(compatibleSchema())).isEmpty();
    }

    @Test
    void describesEachIncompatibilityInOneLine() {
        assertThat(incompatibilities(incompatibleSchema()))
                .isNotEmpty()
                .allSatisfy(line -> assertThat(line).isNotBlank().hasLineCount(1));
    }

    @Test
    void refusesDefinitionsThatAreNoSchemas() {
        for (String text : List.of("", "\0\1\2", "[".repeat(100_000))) {
            assertThatThrownBy(() -> parse(format(), text.getBytes(StandardCharsets.UTF_8)))
                    .isInstanceOf(InvalidSchemaException.class);
        }
    }

    @Test
    void refusesAnUnknownMessageName() {
        assertThatThrownBy(() -> format().parse(view(schema()), "no.such.Message"))
                .isInstanceOf(InvalidSchemaException.class);
    }

    @Test
    void damagedDefinitionsCauseNoOtherException() {
        SchemaFormat format = format();
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 300; i++) {
            try {
                ParsedSchema _ = parse(format, damaged(schema(), random));
            } catch (InvalidSchemaException _) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void damagedDataCausesNoException() {
        ParsedSchema schema = parse(format(), schema());
        Random random = new Random(1);
        assertThat(
                        Stream.generate(() -> damaged(matchingData(), random))
                                .limit(2_000)
                                .filter(data -> schema.findMismatch(view(data)).isPresent())
                                .count())
                .isPositive();
    }

    @Test
    void onlyMatchingDataIsDecoded() {
        ParsedSchema schema = parse(format(), schema());
        Random random = new Random(1);
        assertThat(schema.toJson(view(mismatchingData()))).isEmpty();
        assertThat(
                        Stream.generate(() -> damaged(matchingData(), random))
                                .limit(2_000)
                                .filter(data -> schema.toJson(view(data)).isPresent()))
                .allSatisfy(data -> assertThat(schema.findMismatch(view(data))).isEmpty());
    }

    @Test
    void threadsCanShareASchema() {
        ParsedSchema schema = parse(format(), schema());
        List<byte[]> data = List.of(matchingData(), mismatchingData());
        assertThat(
                        IntStream.range(0, 2_000)
                                .parallel()
                                .filter(i ->
                                        schema.findMismatch(view(data.get(i % 2))).isEmpty()
                                                != (i % 2 == 0)))
                .isEmpty();
    }

    private List<String> incompatibilities(byte[] reader) {
        SchemaFormat format = format();
        return parse(format, reader).findIncompatibilities(parse(format, schema()));
    }

    private static ParsedSchema parse(SchemaFormat format, byte[] definition) {
        return format.parse(view(definition), "");
    }

    /// {@return the bytes as the server passes them: a read-only part of a larger buffer}
    private static ByteBuffer view(byte[] bytes) {
        byte[] padded = new byte[bytes.length + 6];
        Arrays.fill(padded, (byte) 0xFF);
        System.arraycopy(bytes, 0, padded, 3, bytes.length);
        return ByteBuffer.wrap(padded, 3, bytes.length).asReadOnlyBuffer();
    }

    private static byte[] damaged(byte[] bytes, Random random) {
        int length = random.nextBoolean() ? bytes.length : 1 + random.nextInt(bytes.length);
        byte[] copy = Arrays.copyOf(bytes, length);
        copy[random.nextInt(length)] = (byte) random.nextInt(256);
        return copy;
    }
}

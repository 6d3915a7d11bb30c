package io.ridgeline.schema.avro;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/// Checks that data is exactly one value of a schema, in Avro's binary encoding.
///
/// Avro's own readers allocate as much as the lengths in the data demand, so this class walks over
/// the values with its decoder instead.
final class AvroDataCheck {
    private static final int DEPTH_MAX = 200;

    /// Values such as `null` take no bytes, so the size of the data does not limit their number.
    private static final int VALUES_MIN = 100_000;

    private static final int VALUES_PER_BYTE = 10;

    private final byte[] bytes;
    private final BinaryDecoder in;
    private final Deque<String> path = new ArrayDeque<>();
    private long valuesLeft;

    private AvroDataCheck(byte[] bytes) {
        this.bytes = bytes;
        in = DecoderFactory.get().binaryDecoder(bytes, null);
        valuesLeft = VALUES_MIN + (long) VALUES_PER_BYTE * bytes.length;
    }

    /// {@return the first mismatch; empty if there is none}
    static Optional<String> run(Schema schema, ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        AvroDataCheck check = new AvroDataCheck(bytes);
        try {
            check.value(schema, 0);
            require(check.in.isEnd(), "there are bytes after the value");
            return Optional.empty();
        } catch (EOFException _) {
            return check.mismatch("the data ends too early");
        } catch (CharacterCodingException _) {
            return check.mismatch("a string is not UTF-8");
        } catch (IOException e) {
            return check.mismatch(String.valueOf(e.getMessage()));
        }
    }

    private Optional<String> mismatch(String problem) {
        path.addFirst("$");
        return Optional.of(String.join(".", path) + ": " + problem);
    }

    private void value(Schema schema, int depth) throws IOException {
        require(depth <= DEPTH_MAX, "the values are nested too deeply");
        require(--valuesLeft >= 0, "there are too many values");
        switch (schema.getType()) {
            case NULL -> in.readNull();
            case BOOLEAN -> require((take(1).get() & ~1) == 0, "a boolean is neither 0 nor 1");
            case INT -> {
                long number = in.readLong();
                require(number == (int) number, "an int is out of range");
            }
            case LONG -> in.readLong();
            case FLOAT -> take(Float.BYTES);
            case DOUBLE -> take(Double.BYTES);
            case FIXED -> take(schema.getFixedSize());
            case BYTES -> take(in.readLong());
            case STRING -> string();
            case ENUM -> choice(schema.getEnumSymbols(), "the enum has no such symbol");
            case UNION ->
                    value(choice(schema.getTypes(), "the union has no such branch"), depth + 1);
            case ARRAY -> blocks(schema.getElementType(), false, depth + 1);
            case MAP -> blocks(schema.getValueType(), true, depth + 1);
            case RECORD -> {
                for (Schema.Field field : schema.getFields()) {
                    path.addLast(field.name());
                    value(field.schema(), depth + 1);
                    path.removeLast();
                }
            }
        }
    }

    private void blocks(Schema element, boolean hasKeys, int depth) throws IOException {
        for (long count = in.readLong(); count != 0; count = in.readLong()) {
            // After a negative count follows the size, by which readers skip the block.
            long size = count < 0 ? in.readLong() : 0;
            int start = position();
            for (long left = count; left != 0; left -= Long.signum(count)) {
                if (hasKeys) {
                    string();
                }
                value(element, depth);
            }
            require(count > 0 || size == position() - start, "a block has the wrong size");
        }
    }

    private <T> T choice(List<T> choices, String problem) throws IOException {
        long index = in.readLong();
        require(index >= 0 && index < choices.size(), problem);
        return choices.get((int) index);
    }

    private void string() throws IOException {
        StandardCharsets.UTF_8.newDecoder().decode(take(in.readLong()));
    }

    private ByteBuffer take(long length) throws IOException {
        int start = position();
        require(length >= 0, "a length is negative");
        if (length > bytes.length - start) {
            throw new EOFException();
        }
        in.skipFixed((int) length);
        return ByteBuffer.wrap(bytes, start, (int) length);
    }

    private int position() throws IOException {
        return bytes.length - in.inputStream().available();
    }

    private static void require(boolean holds, String problem) throws IOException {
        if (!holds) {
            throw new IOException(problem);
        }
    }
}

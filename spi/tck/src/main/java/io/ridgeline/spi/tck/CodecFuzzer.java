package io.ridgeline.spi.tck;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Fuzzes a codec that reads with a [ByteReader], such as that of a message between nodes. Its only
/// refusal is a [MalformedDataException].
public final class CodecFuzzer {
    private CodecFuzzer() {}

    /// Decodes mutations of the encoded samples.
    public static <T> void run(
            List<T> samples, BiConsumer<T, ByteWriter> encode, Consumer<ByteReader> decode) {
        List<ByteBuffer> encoded = new ArrayList<>();
        for (T sample : samples) {
            ByteWriter out = new ByteWriter(64);
            encode.accept(sample, out);
            encoded.add(out.finish());
        }
        of(encoded).run(input -> decode.accept(new ByteReader(ByteBuffer.wrap(input))));
    }

    /// {@return a fuzzer for samples that are encoded already}
    public static Fuzzer of(List<ByteBuffer> samples) {
        return Fuzzer.of(samples.stream().map(CodecFuzzer::bytes).toList())
                .refusing(MalformedDataException.class);
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] copy = new byte[buffer.remaining()];
        buffer.get(buffer.position(), copy);
        return copy;
    }
}

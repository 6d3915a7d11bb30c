package io.ridgeline.runtime.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ProtoOutputTest {
    @Test
    void numbersOfEveryLengthAreEncodedAsByProtobuf() throws IOException {
        ProtoOutput out = new ProtoOutput(0);
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        CodedOutputStream model = CodedOutputStream.newInstance(expected);
        for (int shift = 0; shift < Long.SIZE; shift++) {
            for (long value :
                    new long[] {1L << shift, -1L >>> shift, 0x9E37_79B9_7F4A_7C15L >>> shift}) {
                out.number(15, value);
                model.writeUInt64(15, value);
                out.highNumber(16, value);
                model.writeUInt64(16, value);
            }
        }
        model.flush();

        assertThat(out.toByteArray()).isEqualTo(expected.toByteArray());
    }
}

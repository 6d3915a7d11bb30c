package io.ridgeline.storage.file.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZerosTest {
    private static final int BYTES = 40_000;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 7, 8, 16_383, 16_384, 16_385, 32_768, BYTES - 1})
    void oneByteCountsOnlyInsideTheRange(int at) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).put(at, (byte) 0x80);

        assertThat(Zeros.isZero(bytes, 0, BYTES)).isFalse();
        assertThat(Zeros.isZero(bytes, 0, at + 1)).isFalse();
        assertThat(Zeros.isZero(bytes, at, BYTES)).isFalse();
        assertThat(Zeros.isZero(bytes, 0, at)).isTrue();
        assertThat(Zeros.isZero(bytes, at + 1, BYTES)).isTrue();
    }
}

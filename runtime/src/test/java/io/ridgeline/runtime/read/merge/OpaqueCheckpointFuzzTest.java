package io.ridgeline.runtime.read.merge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.tck.Fuzzer;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class OpaqueCheckpointFuzzTest {
    private static final String TEXT =
            new OpaqueCheckpoint(
                            new UUID(1, 2),
                            1L << 60,
                            new TreeMap<>(Map.of(new PartitionId(3), 1)),
                            new TreeMap<>(
                                    Map.of(new PartitionId(0), 41L, new PartitionId(300), 70_000L)))
                    .encode();

    private static byte[] seal(byte[] input) {
        int end = input.length - Integer.BYTES;
        if (end < 0) {
            return input;
        }
        CRC32C crc = new CRC32C();
        crc.update(input, 0, end);
        return ByteBuffer.wrap(input).putInt(end, (int) crc.getValue()).array();
    }

    private static void check(String text) {
        OpaqueCheckpoint checkpoint = OpaqueCheckpoint.decode("start", text);
        assertThat(OpaqueCheckpoint.decode("start", checkpoint.encode())).isEqualTo(checkpoint);
    }

    @Test
    void aChangedTextIsReadOrRefused() {
        Fuzzer.ofText(TEXT)
                .refusing(RefusedException.class)
                .run(input -> check(new String(input, UTF_8)));
    }

    @Test
    void changedContentWithTheRightChecksumIsReadOrRefused() {
        Fuzzer.of(Base64.getUrlDecoder().decode(TEXT))
                .sealing(OpaqueCheckpointFuzzTest::seal)
                .refusing(RefusedException.class)
                .run(input -> check(Base64.getUrlEncoder().encodeToString(input)));
    }
}

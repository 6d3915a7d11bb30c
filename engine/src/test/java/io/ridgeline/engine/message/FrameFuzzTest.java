package io.ridgeline.engine.message;

import io.ridgeline.spi.tck.CodecFuzzer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FrameFuzzTest {
    /// One sample at a time, so that rare messages get their share of the rounds.
    @Test
    void aFrameIsDecodedOrRefused() {
        for (Message message : CodecTest.samples().values()) {
            FrameWriter out = new FrameWriter(new UUID(11, 12), 3, 1_700_000_000_001L, 16);
            out.add(message);
            CodecFuzzer.of(List.of(out.finish())).dividingRoundsBy(5).run(FrameFuzzTest::readAll);
        }
    }

    private static void readAll(byte[] frame) {
        FrameReader in = new FrameReader(ByteBuffer.wrap(frame));
        Message next = in.next();
        while (next != null) {
            next = in.next();
        }
    }
}

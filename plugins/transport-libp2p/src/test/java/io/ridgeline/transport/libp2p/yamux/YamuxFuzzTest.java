package io.ridgeline.transport.libp2p.yamux;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.tck.Fuzzer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class YamuxFuzzTest {
    @Test
    void framesAreProcessedOrEndTheSessionAndNoStreamLeaks() {
        ByteBuffer sample = ByteBuffer.allocate(256);
        new YamuxHeader(YamuxHeader.WINDOW_UPDATE, YamuxHeader.SYN, 1, 1_000).write(sample);
        new YamuxHeader(YamuxHeader.DATA, YamuxHeader.SYN, 3, 2).write(sample);
        sample.putShort((short) 7);
        new YamuxHeader(YamuxHeader.WINDOW_UPDATE, YamuxHeader.ACK, 2, 5).write(sample);
        new YamuxHeader(YamuxHeader.PING, YamuxHeader.SYN, 0, 9).write(sample);
        new YamuxHeader(YamuxHeader.DATA, YamuxHeader.FIN, 1, 1).write(sample);
        sample.put((byte) 7);
        new YamuxHeader(YamuxHeader.WINDOW_UPDATE, YamuxHeader.RST, 3, 0).write(sample);
        new YamuxHeader(YamuxHeader.PING, YamuxHeader.ACK, 0, 9).write(sample);
        new YamuxHeader(YamuxHeader.GO_AWAY, 0, 0, YamuxHeader.NORMAL).write(sample);
        Fuzzer.of(Arrays.copyOf(sample.array(), sample.position()))
                .refusing(YamuxProtocolException.class)
                .run(YamuxFuzzTest::receive);
    }

    private static void receive(byte[] input) {
        YamuxPair.Side side = new YamuxPair.Side(false, YamuxLimits.DEFAULT);
        YamuxStream own = side.session.open();
        own.setReader(new YamuxPair.RecordingReader(own));
        var _ = own.write(ByteBuffer.allocate(100));
        try {
            for (int at = 0; at < input.length; at += 17) {
                side.session.receive(ByteBuffer.wrap(input, at, Math.min(17, input.length - at)));
                side.output(512);
            }
        } finally {
            side.session.abort("closed");
            assertThat(side.failures).isEmpty();
            assertThat(side.budget.availablePermits()).isEqualTo(YamuxPair.BUDGET);
        }
    }
}

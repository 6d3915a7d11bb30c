package io.ridgeline.runtime.trace;

import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.tck.CodecFuzzer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TracedWriteFuzzTest {
    @Test
    void aTraceContextIsDecodedOrRefused() {
        ByteWriter out = PeerMessageType.TRACE.begin(128);
        out.u32(1);
        out.string("key");
        out.uuid(new UUID(1, 2));
        out.string("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
        out.string("a=1");
        CodecFuzzer.of(List.of(out.finish()))
                .run(input -> TracedWrite.decode(ByteBuffer.wrap(input)));
    }
}

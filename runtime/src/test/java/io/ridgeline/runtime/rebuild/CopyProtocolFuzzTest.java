package io.ridgeline.runtime.rebuild;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.tck.CodecFuzzer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CopyProtocolFuzzTest {
    @Test
    void aRequestIsDecodedOrRefused() {
        List<CopyProtocol.Request> requests =
                List.of(
                        new CopyProtocol.ImageRequest(1, "file", Set.of(new PartitionId(2))),
                        new CopyProtocol.PartRequest(1, ByteBuffer.allocate(4)));
        CodecFuzzer.run(requests, CopyProtocol::write, CopyProtocol::readRequest);
    }

    @Test
    void anAnswerIsDecodedOrRefused() {
        List<CopyProtocol.Answer> answers =
                List.of(
                        new CopyProtocol.Data(ByteBuffer.allocate(4), true),
                        new CopyProtocol.Refused("busy"),
                        new CopyProtocol.Starting());
        CodecFuzzer.run(answers, CopyProtocol::write, CopyProtocol::readAnswer);
    }
}

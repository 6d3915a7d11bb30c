package io.ridgeline.transport.libp2p.multistream;

import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MultistreamFuzzTest {
    @Test
    void theResponderSelectsOrRefuses() {
        fuzzer("/other", "ls", "/noise")
                .run(input -> receive(new MultistreamResponder("/noise"::equals, _ -> {}), input));
    }

    @Test
    void theInitiatorSelectsOrRefuses() {
        fuzzer("na", "/noise")
                .run(input ->
                        receive(
                                new MultistreamInitiator(List.of("/other", "/noise"), _ -> {}),
                                input));
    }

    private static Fuzzer fuzzer(String... messages) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(MultistreamCodec.encode(MultistreamNegotiator.HEADER));
        Stream.of(messages).map(MultistreamCodec::encode).forEach(out::writeBytes);
        return Fuzzer.of(out.toByteArray())
                .refusing(NegotiationException.class)
                .refusing(MalformedException.class);
    }

    private static void receive(MultistreamNegotiator side, byte[] input) {
        side.start();
        ByteBuffer in = ByteBuffer.wrap(input);
        if (side.receive(in.limit(input.length / 2)) == null) {
            side.receive(in.limit(input.length));
        }
    }
}

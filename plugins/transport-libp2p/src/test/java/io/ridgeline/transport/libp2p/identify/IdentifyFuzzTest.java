package io.ridgeline.transport.libp2p.identify;

import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.transport.libp2p.host.IdleStream;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import io.ridgeline.transport.libp2p.multiformats.Multiaddr;
import io.ridgeline.transport.libp2p.multiformats.Uvarint;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdentifyFuzzTest {
    @Test
    void messagesAreMergedOrRefused() {
        Multiaddr here = Multiaddr.parse("/ip4/10.0.0.1/tcp/4001");
        Multiaddr seen = Multiaddr.parse("/dns/node.example/tcp/1");
        byte[] message =
                IdentifyMessage.encode(
                        new byte[36],
                        "p/1",
                        "agent",
                        List.of(here, seen),
                        List.of("/a", "/b"),
                        seen);
        ByteArrayOutputStream sample = new ByteArrayOutputStream();
        for (int i = 0; i < 2; i++) {
            sample.writeBytes(Uvarint.encode(message.length));
            sample.writeBytes(message);
        }
        Fuzzer.of(sample.toByteArray())
                .refusing(MalformedException.class)
                .run(input -> {
                    IdentifyMessageReader reader = new IdentifyMessageReader(new IdleStream());
                    reader.onData(ByteBuffer.wrap(input));
                    reader.onRemoteClosed();
                    PeerInfo _ = PeerInfo.UNKNOWN.updated(reader.result().join());
                });
    }
}

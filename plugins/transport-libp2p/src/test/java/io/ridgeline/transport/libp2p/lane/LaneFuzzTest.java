package io.ridgeline.transport.libp2p.lane;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.transport.libp2p.host.IdleStream;
import io.ridgeline.transport.libp2p.host.P2pConnection;
import io.ridgeline.transport.libp2p.host.P2pHost;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import io.ridgeline.transport.libp2p.multiformats.Uvarint;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class LaneFuzzTest {
    @Test
    void messagesAreAssembledOrCloseTheConnection() {
        ByteArrayOutputStream sample = new ByteArrayOutputStream();
        sample.write(LaneProtocol.code(Lane.CONTROL));
        for (int length : new int[] {3, 0, 130, 1}) {
            sample.writeBytes(Uvarint.encode(length));
            sample.writeBytes(new byte[length]);
        }
        Fuzzer.of(sample.toByteArray())
                .refusing(MalformedException.class)
                .run(input -> {
                    MessageDispatcher dispatcher =
                            new MessageDispatcher(
                                    new PeerNotifier(new NodeId("p"), new RecordingHandler()),
                                    _ -> {});
                    PeerLink link =
                            new PeerLink(
                                    unused(P2pHost.class),
                                    unused(P2pConnection.class),
                                    dispatcher,
                                    1_024);
                    LaneReceiver receiver = link.receiver(new IdleStream());
                    for (int at = 0; at < input.length; at += 7) {
                        receiver.onData(ByteBuffer.wrap(input, at, Math.min(7, input.length - at)));
                    }
                });
    }

    /// Only the sending half of a link needs these.
    private static <T> T unused(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, _) -> {
                            throw new AssertionError("unexpected call of " + method);
                        }));
    }
}

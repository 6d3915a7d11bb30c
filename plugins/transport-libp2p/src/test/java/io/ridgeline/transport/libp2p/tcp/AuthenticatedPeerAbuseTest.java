package io.ridgeline.transport.libp2p.tcp;

import static io.ridgeline.transport.libp2p.tcp.RawPeer.DATA;
import static io.ridgeline.transport.libp2p.tcp.RawPeer.EMPTY;
import static io.ridgeline.transport.libp2p.tcp.RawPeer.PING;
import static io.ridgeline.transport.libp2p.tcp.RawPeer.RST;
import static io.ridgeline.transport.libp2p.tcp.RawPeer.SYN;
import static io.ridgeline.transport.libp2p.tcp.RawPeer.WINDOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.transport.libp2p.host.P2pConnection;
import io.ridgeline.transport.libp2p.identity.IdentityKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An authenticated peer that violates protocols or limits is disconnected or slowed down, while
/// other peers are still served.
class AuthenticatedPeerAbuseTest {
    private static TestHost victim;
    private static TestHost otherPeer;
    private static int budget;

    private RawPeer peer;

    @BeforeAll
    static void start() {
        victim = new TestHost();
        otherPeer = new TestHost();
        budget = victim.host.inboundStreamPermits();
    }

    @AfterAll
    static void stop() {
        victim.close();
        otherPeer.close();
    }

    @BeforeEach
    void connect() throws IOException {
        victim.closed.clear();
        peer = new RawPeer(victim.socket()).secure(IdentityKey.generate());
        // The identify request of the victim shows that the connection is ready there.
        peer.receiveEncrypted();
    }

    @AfterEach
    void otherPeersAreServedAndNothingLeaks() throws IOException {
        exchangeWithOtherPeer();
        peer.close();
        otherPeer.host.disconnect(victim.peerId(), "done");
        await().until(() ->
                victim.host.connections().isEmpty()
                        && victim.host.openChannels() == 1
                        && victim.host.inboundStreamPermits() == budget);
    }

    private static void exchangeWithOtherPeer() {
        P2pConnection connection = otherPeer.connect(victim);
        byte[] back =
                otherPeer
                        .host
                        .newStream(connection, TestProtocols.ECHO)
                        .controller()
                        .thenCompose(echo -> echo.send(ByteBuffer.allocate(100_000)))
                        .orTimeout(20, TimeUnit.SECONDS)
                        .join();
        assertThat(back).hasSize(100_000);
    }

    private void assertClosedWith(String reason) {
        await().untilAsserted(() ->
                assertThat(victim.closed).singleElement().asString().contains(reason));
        assertThat(peer.isDisconnected()).isTrue();
    }

    private static byte[] proposal(String protocol) {
        return (RawPeer.MULTISTREAM + (char) (protocol.length() + 1) + protocol + "\n")
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    @Test
    void exceedingTheWindowClosesTheConnection() throws Exception {
        peer.sendYamux(WINDOW, SYN, 1, 0, EMPTY).sendYamux(DATA, 0, 1, 1024 * 1024 + 1, EMPTY);

        assertClosedWith("window");
    }

    @Test
    void aFrameOfFourGibibytesClosesTheConnection() throws Exception {
        peer.sendYamux(DATA, SYN, 1, -1, EMPTY);

        assertClosedWith("4294967295 bytes");
    }

    @Test
    void invalidYamuxFramesCloseTheConnection() throws Exception {
        peer.sendEncrypted("this is not yamux, it is text".getBytes(StandardCharsets.US_ASCII));

        assertClosedWith("frame of version");
    }

    @Test
    void aForgedMessageClosesTheConnection() throws Exception {
        peer.sendFrame(new byte[64]);

        assertClosedWith("not authentic");
    }

    @Test
    void aFrameShorterThanItsTagClosesTheConnection() throws Exception {
        peer.sendFrame(new byte[3]);

        assertClosedWith("frame of 3 bytes");
    }

    @Test
    void anEmptyMessageIsAccepted() throws Exception {
        peer.sendEncrypted(EMPTY).sendYamux(PING, SYN, 0, 5, EMPTY);

        byte[] answer = peer.receiveEncrypted();
        assertThat(answer).endsWith(0, 2, 0, 2, 0, 0, 0, 0, 0, 0, 0, 5);
    }

    @Test
    void excessStreamsAreReset() throws Exception {
        for (int i = 0; i < 1_100; i++) {
            peer.sendYamux(WINDOW, SYN, 2 * i + 1, 0, EMPTY);
        }
        ByteBuffer frames = ByteBuffer.allocate(64);
        boolean reset = false;
        while (!reset) {
            ByteBuffer received = ByteBuffer.wrap(peer.receiveEncrypted());
            while (received.remaining() >= 12) {
                received.get(frames.array(), 0, 12);
                reset |= frames.get(1) == WINDOW && frames.getShort(2) == RST;
                if (frames.get(1) == DATA) {
                    received.position(received.position() + frames.getInt(8));
                }
            }
        }
        assertThat(victim.host.inboundStreamPermits()).isEqualTo(budget - 1_000);
    }

    @Test
    void aFloodOfStreamResetsClosesTheConnection() throws Exception {
        ByteBuffer both = ByteBuffer.allocate(24);
        try {
            for (int i = 0; i < 100_000 && victim.closed.isEmpty(); i++) {
                both.clear();
                both.put((byte) 0).put((byte) WINDOW).putShort((short) SYN).putInt(2 * i + 1);
                both.putInt(0);
                both.put((byte) 0).put((byte) WINDOW).putShort((short) RST).putInt(2 * i + 1);
                both.putInt(0);
                peer.sendEncrypted(both.array());
            }
        } catch (IOException e) {
            assertThat(victim.closed).isNotNull();
        }
        assertClosedWith("stream flood");
    }

    @Test
    void aFloodOfPingsClosesTheConnection() throws Exception {
        try {
            for (int i = 0; i < 1_000; i++) {
                peer.sendYamux(PING, SYN, 0, i, EMPTY);
            }
        } catch (IOException e) {
            assertThat(e).isNotNull();
        }
        assertClosedWith("ping flood");
    }

    @Test
    void aPeerThatNeverReadsCannotExhaustMemory() throws Exception {
        byte[] block = new byte[60_000];
        for (int stream = 0; stream < 40; stream++) {
            int id = 2 * stream + 1;
            byte[] hello = proposal("/test/echo/1");
            peer.sendYamux(DATA, SYN, id, hello.length, hello);
            for (int i = 0; i < 4; i++) {
                peer.sendYamux(DATA, 0, id, block.length, block);
            }
        }
        exchangeWithOtherPeer();

        // The echoes wait for the window of the peer, and its writes for the window of the victim.
        peer.sendYamux(DATA, 0, 1, 1024 * 1024, EMPTY);
        assertClosedWith("window");
    }

    @Test
    void anUnansweredPingClosesTheConnection() throws Exception {
        try (TestHost impatient =
                        new TestHost(
                                IdentityKey.generate(),
                                _ -> true,
                                Duration.ofSeconds(10),
                                Duration.ofMillis(500));
                RawPeer dead = new RawPeer(impatient.socket()).secure(IdentityKey.generate())) {
            assertThat(dead.isDisconnected()).isTrue();
            assertThat(impatient.closed).containsExactly("no answer to a ping in time");
        }
    }
}

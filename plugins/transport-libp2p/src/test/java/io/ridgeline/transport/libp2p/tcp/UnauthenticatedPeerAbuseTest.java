package io.ridgeline.transport.libp2p.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.transport.libp2p.identity.IdentityKey;
import io.ridgeline.transport.libp2p.noise.HandshakeFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Peers that do not complete the handshake are disconnected before its deadline and leave nothing
/// behind, while other peers are still served.
class UnauthenticatedPeerAbuseTest {
    private static TestHost patient;
    private static TestHost impatient;
    private static TestHost otherPeer;

    @BeforeAll
    static void start() {
        patient = new TestHost();
        impatient = new TestHost(_ -> true, Duration.ofSeconds(4));
        otherPeer = new TestHost();
    }

    @AfterAll
    static void stop() {
        patient.close();
        impatient.close();
        otherPeer.close();
    }

    @BeforeEach
    void forget() {
        patient.failures.clear();
        impatient.failures.clear();
    }

    @AfterEach
    void otherPeersAreServedAndNothingLeaks() {
        // A closed connection counts towards the limits until the host has noticed that.
        await().until(() -> patient.host.inboundConnections() == 0);
        otherPeer.connect(patient).close("done");
        await().until(() ->
                patient.host.inboundConnections() == 0
                        && patient.host.openChannels() == 1
                        && impatient.host.openChannels() == 1);
    }

    private static void awaitFailure(TestHost host, HandshakeFailure failure) {
        await().untilAsserted(() -> assertThat(host.failures).containsExactly(failure));
    }

    private static void refused(HandshakeFailure failure, String... sent) throws IOException {
        try (RawPeer peer = new RawPeer(patient.socket())) {
            for (String each : sent) {
                peer.send(each);
            }
            assertThat(peer.isDisconnected()).isTrue();
        }
        awaitFailure(patient, failure);
    }

    @Test
    void garbageInsteadOfANegotiationIsRefused() throws Exception {
        refused(
                HandshakeFailure.NEGOTIATION,
                "GET / HTTP/1.1\r\nHost: here\r\n\r\n" + "x".repeat(80));
    }

    @Test
    void tlsInsteadOfANegotiationIsRefused() throws Exception {
        refused(
                HandshakeFailure.NEGOTIATION,
                "\u0016\u0003\u0001\u0002\u0000\u0001\u0000\u0001\u00fc\u0003\u0003"
                        + "\u0000".repeat(64));
    }

    @Test
    void aTooLongNegotiationMessageIsRefused() throws Exception {
        refused(HandshakeFailure.NEGOTIATION, "\u00ff\u00ff\u007f");
    }

    @Test
    void aConnectionWithoutEncryptionIsRefused() throws Exception {
        StringBuilder proposals = new StringBuilder(RawPeer.MULTISTREAM);
        for (int i = 0; i < 33; i++) {
            proposals.append("\r/yamux/1.0.0\n");
        }
        refused(HandshakeFailure.NEGOTIATION, proposals.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u0000\u0000", "\uffff\uffff"})
    void handshakeFramesOfInvalidLengthAreRefused(String length) throws Exception {
        refused(
                HandshakeFailure.MALFORMED,
                RawPeer.MULTISTREAM + RawPeer.NOISE + length.replace('\uffff', '\u00ff'));
    }

    @Test
    void aTruncatedFirstMessageIsRefused() throws Exception {
        refused(
                HandshakeFailure.MALFORMED,
                RawPeer.MULTISTREAM + RawPeer.NOISE + "\u0000\u0010" + "k".repeat(16));
    }

    @Test
    void anInvalidThirdMessageIsRefused() throws Exception {
        for (int length : new int[] {1, 47, 48, 64, 200, 4_000}) {
            patient.failures.clear();
            try (RawPeer peer = new RawPeer(patient.socket())) {
                peer.negotiate().sendFrame(key());
                peer.receiveFrame();
                byte[] garbage = new byte[length];
                Arrays.fill(garbage, (byte) 7);
                peer.sendFrame(garbage);
                assertThat(peer.isDisconnected()).isTrue();
            }
            await().untilAsserted(() -> assertThat(patient.failures).hasSize(1));
            assertThat(patient.failures)
                    .isSubsetOf(HandshakeFailure.MALFORMED, HandshakeFailure.CRYPTO);
        }
    }

    private static byte[] key() {
        byte[] key = new byte[32];
        key[0] = 9;
        return key;
    }

    @Test
    void aKeyOfSmallOrderIsRefused() throws Exception {
        try (RawPeer peer = new RawPeer(patient.socket())) {
            peer.negotiate().sendFrame(new byte[32]);
            assertThat(peer.isDisconnected()).isTrue();
        }
        awaitFailure(patient, HandshakeFailure.CRYPTO);
    }

    @Test
    void peersThatDisconnectDuringTheHandshakeLeaveNothingBehind() throws Exception {
        new RawPeer(patient.socket()).close();
        new RawPeer(patient.socket()).send(RawPeer.MULTISTREAM).close();
        RawPeer late = new RawPeer(patient.socket()).negotiate().sendFrame(key());
        late.receiveFrame();
        late.close();

        await().untilAsserted(() ->
                assertThat(patient.failures).hasSize(3).containsOnly(HandshakeFailure.CLOSED));
    }

    @Test
    void aSilentPeerIsDisconnectedAtTheDeadline() throws Exception {
        try (RawPeer peer = new RawPeer(impatient.socket())) {
            assertThat(peer.isDisconnected()).isTrue();
        }
        awaitFailure(impatient, HandshakeFailure.TIMEOUT);
    }

    @Test
    void aPeerThatSendsSingleBytesIsDisconnectedAtTheDeadline() throws Exception {
        try (RawPeer peer = new RawPeer(impatient.socket())) {
            // Announces 127 bytes, which take longer than the test waits.
            peer.send("\u007f");
            await().pollInterval(Duration.ofMillis(100))
                    .until(() -> isRejected(peer, "x") || !impatient.failures.isEmpty());
            assertThat(peer.isDisconnected()).isTrue();
        }
        awaitFailure(impatient, HandshakeFailure.TIMEOUT);
    }

    /// {@return whether the other side has closed the connection}
    private static boolean isRejected(RawPeer peer, String text) {
        try {
            peer.send(text);
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    @Test
    void aPeerThatStopsDuringTheHandshakeIsDisconnectedAtTheDeadline() throws Exception {
        try (RawPeer peer = new RawPeer(impatient.socket())) {
            peer.negotiate().sendFrame(key());
            peer.receiveFrame();
            assertThat(peer.isDisconnected()).isTrue();
        }
        awaitFailure(impatient, HandshakeFailure.TIMEOUT);
    }

    @Test
    void halfOpenConnectionsAreLimitedPerAddress() throws Exception {
        List<RawPeer> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 12; i++) {
                silent.add(new RawPeer(patient.socket()));
            }
            await().until(() -> patient.host.inboundConnections() == 12);
            try (RawPeer oneMore = new RawPeer(patient.socket())) {
                assertThat(oneMore.isDisconnected()).isTrue();
            }
            awaitFailure(patient, HandshakeFailure.OVERLOADED);
        } finally {
            for (RawPeer each : silent) {
                each.close();
            }
        }
    }

    @Test
    void theTotalNumberOfConnectionsIsLimited() throws Exception {
        List<RawPeer> peers = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                peers.add(new RawPeer(patient.socket()).secure(IdentityKey.generate()));
                peers.getLast().receiveEncrypted();
            }
            try (RawPeer oneMore = new RawPeer(patient.socket())) {
                assertThat(oneMore.isDisconnected()).isTrue();
            }
            awaitFailure(patient, HandshakeFailure.OVERLOADED);
        } finally {
            for (RawPeer each : peers) {
                each.close();
            }
        }
    }
}

package io.ridgeline.transport.libp2p.noise;

import static com.google.protobuf.ByteString.copyFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import io.ridgeline.transport.libp2p.identity.IdentityKey;
import io.ridgeline.transport.libp2p.multiformats.PeerId;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class NoiseHandshakeTest {
    private static final List<String> YAMUX = List.of("/yamux/1.0.0");

    private static final IdentityKey A = IdentityKey.generate();
    private static final IdentityKey B = IdentityKey.generate();
    private static final NoiseIdentity NOISE_A = new NoiseIdentity(A);
    private static final NoiseIdentity NOISE_B = new NoiseIdentity(B);

    private static NoiseHandshake initiator(@Nullable PeerId expected) {
        return new NoiseHandshake(NoiseCipher.AES_GCM, true, NOISE_A, YAMUX, expected, _ -> true);
    }

    private static NoiseHandshake responder() {
        return new NoiseHandshake(NoiseCipher.AES_GCM, false, NOISE_B, YAMUX, null, _ -> true);
    }

    private static byte[] sent(byte @Nullable [] message) {
        return Objects.requireNonNull(message);
    }

    private static void failsWith(HandshakeFailure failure, ThrowingCallable action) {
        assertThatThrownBy(action)
                .isInstanceOfSatisfying(
                        HandshakeException.class, e -> assertThat(e.reason()).isEqualTo(failure));
    }

    @Test
    void bothPeersAreAuthenticatedAndAgreeOnAMuxer() {
        NoiseHandshake initiator = initiator(B.peerId());
        NoiseHandshake responder = responder();

        byte[] m3 = sent(initiator.onMessage(sent(responder.onMessage(sent(initiator.start())))));
        assertThat(responder.onMessage(m3)).isNull();

        SecureSession ours = initiator.session();
        SecureSession theirs = responder.session();
        assertThat(ours.remotePeerId()).isEqualTo(B.peerId());
        assertThat(theirs.remotePeerId()).isEqualTo(A.peerId());
        assertThat(ours.muxer()).contains("/yamux/1.0.0").isEqualTo(theirs.muxer());
        byte[] sealed = ours.sending().encryptWithAd(new byte[0], new byte[] {7});
        assertThat(theirs.receiving().decryptWithAd(new byte[0], sealed)).containsExactly(7);
    }

    @Nested
    class Muxers {
        private SecureSession completeHandshake(List<String> initiators, List<String> responders) {
            NoiseHandshake initiator =
                    new NoiseHandshake(
                            NoiseCipher.AES_GCM, true, NOISE_A, initiators, null, _ -> true);
            NoiseHandshake responder =
                    new NoiseHandshake(
                            NoiseCipher.AES_GCM, false, NOISE_B, responders, null, _ -> true);
            byte[] m2 = sent(responder.onMessage(sent(initiator.start())));
            responder.onMessage(sent(initiator.onMessage(m2)));
            assertThat(initiator.session().muxer()).isEqualTo(responder.session().muxer());
            return initiator.session();
        }

        @Test
        void theFirstCommonMuxerOfTheInitiatorIsSelected() {
            assertThat(completeHandshake(List.of("/a", "/b", "/c"), List.of("/c", "/b")).muxer())
                    .contains("/b");
        }

        @Test
        void noMuxerIsSelectedIfOneSideAnnouncesNone() {
            assertThat(completeHandshake(List.of("/a"), List.of()).muxer()).isEmpty();
            assertThat(completeHandshake(List.of(), List.of("/a")).muxer()).isEmpty();
        }

        @Test
        void theHandshakeFailsWithoutACommonMuxer() {
            failsWith(
                    HandshakeFailure.NEGOTIATION,
                    () -> completeHandshake(List.of("/a"), List.of("/b")));
        }
    }

    @Nested
    class AccessControl {
        @Test
        void theInitiatorRefusesAnotherPeerBeforeItRevealsItsIdentity() {
            NoiseHandshake initiator = initiator(A.peerId());
            byte[] m2 = sent(responder().onMessage(sent(initiator.start())));

            failsWith(HandshakeFailure.WRONG_PEER, () -> initiator.onMessage(m2));
        }

        @Test
        void theInitiatorAppliesItsAllowList() {
            NoiseHandshake initiator =
                    new NoiseHandshake(
                            NoiseCipher.AES_GCM,
                            true,
                            NOISE_A,
                            YAMUX,
                            B.peerId(),
                            peer -> !peer.equals(B.peerId()));
            byte[] m2 = sent(responder().onMessage(sent(initiator.start())));

            failsWith(HandshakeFailure.NOT_ALLOWED, () -> initiator.onMessage(m2));
        }

        @Test
        void theResponderAppliesItsAllowList() {
            NoiseHandshake initiator = initiator(null);
            NoiseHandshake responder =
                    new NoiseHandshake(
                            NoiseCipher.AES_GCM,
                            false,
                            NOISE_B,
                            YAMUX,
                            null,
                            peer -> !peer.equals(A.peerId()));
            byte[] m2 = sent(responder.onMessage(sent(initiator.start())));
            byte[] m3 = sent(initiator.onMessage(m2));

            failsWith(HandshakeFailure.NOT_ALLOWED, () -> responder.onMessage(m3));
        }
    }

    /// A peer that completes the Noise handshake, but sends an invalid identity.
    @Nested
    class Impostors {
        private final X25519KeyPair noiseKey = X25519KeyPair.generate();

        private void assertRefused(byte[] payload, HandshakeFailure failure) {
            HandshakeState asResponder =
                    new HandshakeState(
                            NoiseCipher.AES_GCM, false, noiseKey, X25519KeyPair.generate());
            NoiseHandshake initiator = initiator(null);
            asResponder.readMessage(sent(initiator.start()));
            byte[] m2 = asResponder.writeMessage(payload);
            failsWith(failure, () -> initiator.onMessage(m2));

            HandshakeState asInitiator =
                    new HandshakeState(
                            NoiseCipher.AES_GCM, true, noiseKey, X25519KeyPair.generate());
            NoiseHandshake responder = responder();
            asInitiator.readMessage(
                    sent(responder.onMessage(asInitiator.writeMessage(new byte[0]))));
            byte[] m3 = asInitiator.writeMessage(payload);
            failsWith(failure, () -> responder.onMessage(m3));
            assertThatThrownBy(responder::session).isInstanceOf(IllegalStateException.class);
        }

        @Test
        void anEmptyPayloadIsRefused() {
            assertRefused(new byte[0], HandshakeFailure.IDENTITY);
        }

        @Test
        void aMissingSignatureIsRefused() {
            assertRefused(
                    UnknownFieldSet.newBuilder()
                            .mergeLengthDelimitedField(1, copyFrom(A.publicKey().encode()))
                            .build()
                            .toByteArray(),
                    HandshakeFailure.IDENTITY);
        }

        @Test
        void aSignatureForAnotherNoiseKeyIsRefused() {
            byte[] signature =
                    A.sign(NoiseIdentity.bytesToSign(X25519KeyPair.generate().publicKey()));
            assertRefused(
                    new NoiseHandshakePayload(A.publicKey().encode(), signature, YAMUX).encode(),
                    HandshakeFailure.IDENTITY);
        }

        @Test
        void aSignatureWithoutThePrefixIsRefused() {
            byte[] signature = A.sign(noiseKey.publicKey());
            assertRefused(
                    new NoiseHandshakePayload(A.publicKey().encode(), signature, YAMUX).encode(),
                    HandshakeFailure.IDENTITY);
        }

        @Test
        void aSignatureByAnotherIdentityIsRefused() {
            byte[] signature = B.sign(NoiseIdentity.bytesToSign(noiseKey.publicKey()));
            assertRefused(
                    new NoiseHandshakePayload(A.publicKey().encode(), signature, YAMUX).encode(),
                    HandshakeFailure.IDENTITY);
        }

        @Test
        void anIdentityKeyOfAnotherTypeIsRefused() {
            byte[] rsa =
                    UnknownFieldSet.newBuilder()
                            .mergeVarintField(1, 0)
                            .mergeLengthDelimitedField(2, copyFrom(new byte[294]))
                            .build()
                            .toByteArray();
            assertRefused(
                    new NoiseHandshakePayload(rsa, new byte[256], YAMUX).encode(),
                    HandshakeFailure.IDENTITY);
        }

        @Test
        void aMalformedOrOversizedPayloadIsRefused() {
            assertRefused(new byte[] {0x0a, 0x7f}, HandshakeFailure.MALFORMED);
            assertRefused(
                    new byte[NoiseHandshakePayload.BYTES_MAX + 1], HandshakeFailure.MALFORMED);
            assertRefused(
                    new NoiseHandshakePayload(
                                    A.publicKey().encode(),
                                    new byte[64],
                                    java.util.Collections.nCopies(33, "/a"))
                            .encode(),
                    HandshakeFailure.MALFORMED);
        }
    }

    @Nested
    class Messages {
        @Test
        void truncatedMessagesAreRefused() {
            for (int length = 0; length < 32; length++) {
                byte[] m1 = new byte[length];
                failsWith(HandshakeFailure.MALFORMED, () -> responder().onMessage(m1));
            }
            NoiseHandshake first = initiator(null);
            byte[] m2 = sent(responder().onMessage(sent(first.start())));
            for (int length = 0; length < m2.length; length += 7) {
                NoiseHandshake initiator = initiator(null);
                initiator.start();
                byte[] cut = Arrays.copyOf(m2, length);
                assertThatThrownBy(() -> initiator.onMessage(cut))
                        .isInstanceOf(HandshakeException.class);
            }
        }

        @Test
        void modifiedMessagesAreRefused() {
            byte[] length = sent(responder().onMessage(sent(initiator(null).start())));
            for (int at = 0; at < length.length; at += 5) {
                NoiseHandshake initiator = initiator(null);
                byte[] m2 = sent(responder().onMessage(sent(initiator.start())));
                m2[at] ^= 0x10;
                assertThatThrownBy(() -> initiator.onMessage(m2))
                        .isInstanceOf(HandshakeException.class);
            }
        }
    }
}

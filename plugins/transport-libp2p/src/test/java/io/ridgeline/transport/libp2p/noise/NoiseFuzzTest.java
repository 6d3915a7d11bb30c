package io.ridgeline.transport.libp2p.noise;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.transport.libp2p.identity.IdentityKey;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NoiseFuzzTest {
    private static final List<String> YAMUX = List.of("/yamux/1.0.0");
    private static final NoiseIdentity OWN = new NoiseIdentity(IdentityKey.generate());
    private static final NoiseIdentity PEER = new NoiseIdentity(IdentityKey.generate());

    @Test
    void aPayloadIsDecodedOrRefused() {
        Fuzzer.of(PEER.payload(YAMUX), PEER.payload(List.of()))
                .refusing(MalformedException.class)
                .refusing(HandshakeException.class)
                .run(NoiseHandshakePayload::decode);
    }

    @Test
    void aPayloadInAValidMessageIsAcceptedOrRefused() {
        handshakes(PEER.payload(YAMUX))
                .run(payload -> {
                    NoiseHandshake own = handshake(true);
                    HandshakeState peer = peer(false);
                    peer.readMessage(requireNonNull(own.start()));
                    own.onMessage(peer.writeMessage(payload));
                });
    }

    /// Each handshake has new keys, so the input is a mask for the message, and sets its length.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aDamagedMessageIsAcceptedOrRefused(int number) {
        byte[] valid = message(number, handshake(number == 2));
        handshakes(new byte[valid.length])
                .run(mask -> {
                    NoiseHandshake own = handshake(number == 2);
                    byte[] message = Arrays.copyOf(message(number, own), mask.length);
                    for (int i = 0; i < mask.length; i++) {
                        message[i] ^= mask[i];
                    }
                    own.onMessage(message);
                });
    }

    @Test
    void aKeyOfLowOrderIsRefused() {
        assertThatThrownBy(() -> handshake(false).onMessage(new byte[X25519KeyPair.KEY_BYTES]))
                .isInstanceOf(HandshakeException.class);
    }

    /// {@return a message of the peer, after exchanging the earlier ones}
    private static byte[] message(int number, NoiseHandshake own) {
        HandshakeState peer = peer(number != 2);
        if (number == 1) {
            return peer.writeMessage(new byte[0]);
        }
        peer.readMessage(
                requireNonNull(
                        number == 2 ? own.start() : own.onMessage(peer.writeMessage(new byte[0]))));
        return peer.writeMessage(PEER.payload(YAMUX));
    }

    private static Fuzzer handshakes(byte[] sample) {
        return Fuzzer.of(sample).refusing(HandshakeException.class).dividingRoundsBy(50);
    }

    private static NoiseHandshake handshake(boolean isInitiator) {
        return new NoiseHandshake(NoiseCipher.AES_GCM, isInitiator, OWN, YAMUX, null, _ -> true);
    }

    private static HandshakeState peer(boolean isInitiator) {
        return new HandshakeState(
                NoiseCipher.AES_GCM, isInitiator, PEER.staticKey(), X25519KeyPair.generate());
    }
}

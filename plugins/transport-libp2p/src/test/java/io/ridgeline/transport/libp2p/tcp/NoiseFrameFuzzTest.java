package io.ridgeline.transport.libp2p.tcp;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.transport.libp2p.identity.IdentityKey;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import io.ridgeline.transport.libp2p.noise.CipherState;
import io.ridgeline.transport.libp2p.noise.HandshakeException;
import io.ridgeline.transport.libp2p.noise.NoiseCipher;
import io.ridgeline.transport.libp2p.noise.NoiseHandshake;
import io.ridgeline.transport.libp2p.noise.NoiseIdentity;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class NoiseFrameFuzzTest {
    private static final NoiseIdentity IDENTITY = new NoiseIdentity(IdentityKey.generate());
    private static final byte[] PLAIN = {1, 2, 3};
    private static final int FRAME_BYTES =
            NoiseFrameCodec.LENGTH_BYTES + PLAIN.length + CipherState.TAG_BYTES;

    /// Each session has new keys, so the input is a mask for two frames, and sets their length.
    @Test
    void damagedFramesAreNeverDelivered() {
        Fuzzer.of(new byte[2 * FRAME_BYTES])
                .refusing(MalformedException.class)
                .refusing(HandshakeException.class)
                .dividingRoundsBy(50)
                .run(mask -> {
                    NoiseHandshake initiator = handshake(true);
                    NoiseHandshake responder = handshake(false);
                    byte[] second =
                            requireNonNull(responder.onMessage(requireNonNull(initiator.start())));
                    responder.onMessage(requireNonNull(initiator.onMessage(second)));
                    byte[] frames =
                            Arrays.copyOf(
                                    twoFrames(new NoiseFrameCodec(initiator.session())),
                                    mask.length);
                    NoiseFrameCodec receiver = new NoiseFrameCodec(responder.session());
                    for (int i = 0; i < mask.length; i++) {
                        frames[i] ^= mask[i];
                    }
                    for (int at = 0; at < frames.length; at += 30) {
                        receiver.receive(
                                Unpooled.wrappedBuffer(
                                        frames, at, Math.min(30, frames.length - at)),
                                plain -> assertThat(plain).isEqualTo(ByteBuffer.wrap(PLAIN)));
                    }
                });
    }

    private static byte[] twoFrames(NoiseFrameCodec sender) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < 2; i++) {
            ByteBuf frame = sender.encode(ByteBuffer.wrap(PLAIN), UnpooledByteBufAllocator.DEFAULT);
            out.writeBytes(ByteBufUtil.getBytes(frame));
            frame.release();
        }
        return out.toByteArray();
    }

    private static NoiseHandshake handshake(boolean isInitiator) {
        return new NoiseHandshake(
                NoiseCipher.AES_GCM, isInitiator, IDENTITY, List.of(), null, _ -> true);
    }
}

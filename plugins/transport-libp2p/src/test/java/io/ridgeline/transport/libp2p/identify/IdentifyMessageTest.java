package io.ridgeline.transport.libp2p.identify;

import static com.google.protobuf.ByteString.copyFrom;
import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import io.ridgeline.transport.libp2p.multiformats.Multiaddr;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdentifyMessageTest {
    private static final Multiaddr HERE = Multiaddr.parse("/ip4/10.0.0.1/tcp/4001");
    private static final Multiaddr SEEN = Multiaddr.parse("/ip4/10.0.0.9/tcp/50000");

    private final IdentifyMessage message = new IdentifyMessage();

    @Test
    void anEncodedMessageCanBeDecoded() {
        message.merge(
                IdentifyMessage.encode(
                        new byte[] {1, 2}, "p/1", "agent", List.of(HERE), List.of("/a"), SEEN));

        assertThat(message.publicKey()).hasValueSatisfying(k -> assertThat(k).contains(1, 2));
        assertThat(PeerInfo.UNKNOWN.updated(message))
                .isEqualTo(
                        new PeerInfo("agent", "p/1", List.of(HERE), List.of("/a"), List.of(SEEN)));
    }

    @Test
    void missingFieldsLeaveThePeerInfoUnchanged() {
        PeerInfo before = new PeerInfo("agent", "p/1", List.of(HERE), List.of("/a"), List.of(SEEN));
        message.merge(
                UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(3, copyFromUtf8("/b"))
                        .build()
                        .toByteArray());

        assertThat(before.updated(message))
                .isEqualTo(
                        new PeerInfo("agent", "p/1", List.of(HERE), List.of("/b"), List.of(SEEN)));
    }

    @Test
    void unsupportedAddressesAreSkippedAndTheNumberOfOthersIsLimited() {
        UnknownFieldSet.Builder writer =
                UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(2, copyFrom(new byte[] {(byte) 0xff, 0x7f}));
        for (int i = 0; i < 50; i++) {
            writer.mergeLengthDelimitedField(2, copyFrom(HERE.toBytes()));
        }
        message.merge(writer.build().toByteArray());

        assertThat(message.addresses()).hasSize(32).containsOnly(HERE);
    }

    @Test
    void tooManyOrTooLongProtocolIdsAreRefused() {
        UnknownFieldSet.Builder many = UnknownFieldSet.newBuilder();
        for (int i = 0; i < 257; i++) {
            many.mergeLengthDelimitedField(3, copyFromUtf8("/p" + i));
        }
        byte[] tooLong =
                UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(3, copyFromUtf8("x".repeat(257)))
                        .build()
                        .toByteArray();

        assertThatThrownBy(() -> message.merge(many.build().toByteArray()))
                .isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> new IdentifyMessage().merge(tooLong))
                .isInstanceOf(MalformedException.class);
    }
}

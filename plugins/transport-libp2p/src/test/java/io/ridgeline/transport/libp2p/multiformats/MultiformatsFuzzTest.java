package io.ridgeline.transport.libp2p.multiformats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.tck.Fuzzer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class MultiformatsFuzzTest {
    private static final PeerId PEER = PeerId.ofPublicKey(new byte[36]);
    private static final List<String> ADDRESSES =
            List.of(
                    "/ip4/10.0.0.1/tcp/4001/p2p/" + PEER,
                    "/ip6/::1/udp/1/quic-v1",
                    "/ip6/::fffe:a00:1/tcp/65535",
                    "/ip6zone/eth0/ip6/fe80::1/tcp/1",
                    "/dns4/node.example/tcp/443/tls/ws");

    @Test
    void aBinaryAddressIsRefusedOrKeepsItsBytes() {
        Fuzzer.of(ADDRESSES.stream().map(text -> Multiaddr.parse(text).toBytes()).toList())
                .refusing(MalformedException.class)
                .run(input -> {
                    Multiaddr address = Multiaddr.fromBytes(input);
                    assertThatCode(() -> assertThat(address.toBytes()).isEqualTo(input))
                            .doesNotThrowAnyException();
                });
    }

    @Test
    void anAddressInTextIsRefusedOrUsable() {
        Fuzzer.ofText(ADDRESSES.toArray(String[]::new))
                .refusing(MalformedException.class)
                .run(input -> {
                    Multiaddr address = Multiaddr.parse(new String(input, UTF_8));
                    assertThatCode(() ->
                                    List.of(
                                            address.toBytes(),
                                            address.peerId(),
                                            address.tcpSocket()))
                            .doesNotThrowAnyException();
                });
    }

    /// Such an address was accepted in binary form, and then could not be written again.
    @Test
    void anIp4AddressMappedToIp6IsRefusedInBothForms() {
        byte[] mapped = HexFormat.of().parseHex("29" + "00000000000000000000ffff0a000001");
        assertThatThrownBy(() -> Multiaddr.fromBytes(mapped))
                .isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> Multiaddr.parse("/ip6/::ffff:a00:1"))
                .isInstanceOf(MalformedException.class);
    }

    @Test
    void aPeerIdIsRefusedOrKeepsItsValue() {
        Fuzzer.ofText(PEER.toString(), PEER.toCid(), PeerId.ofPublicKey(new byte[99]).toString())
                .refusing(MalformedException.class)
                .run(input -> {
                    PeerId peer = PeerId.parse(new String(input, UTF_8));
                    assertThat(PeerId.fromBytes(peer.toBytes())).isEqualTo(peer);
                });
    }
}

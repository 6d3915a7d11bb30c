package io.ridgeline.topology.gossip;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.tck.Fuzzer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GossipFuzzTest {
    private static final ClusterKey KEY = new ClusterKey(new byte[32]);
    private static final MemberState STATE =
            new MemberState(
                    new NodeId("n2"),
                    "identity",
                    "somewhere:1",
                    new HostPort("10.0.0.2", 7946),
                    new TreeMap<>(Map.of("zone", "ä", "rack", "r".repeat(200))),
                    5,
                    6,
                    List.of(1L, -2L),
                    new ProtocolVersions(1, 8));
    private static final SignedMemberState SIGNED =
            new SignedMemberState(STATE.encode(), new byte[64]);

    @TempDir Path folder;

    /// A fingerprint encodes a part of the state again, so decoding must not make a string longer.
    @Test
    void aStateIsRefusedOrCanBeEncodedAgain() {
        Fuzzer.of(STATE.encode())
                .refusing(DroppedGossipException.class)
                .run(input -> {
                    MemberState state = MemberState.decode(input);
                    assertThat(MemberState.decode(state.encode())).isEqualTo(state);
                });
    }

    @Test
    void aStringThatIsNotUtf8IsRefused() {
        byte[] bytes =
                new String(STATE.encode(), ISO_8859_1).replace("rr", "ÿÿ").getBytes(ISO_8859_1);
        assertThatThrownBy(() -> MemberState.decode(bytes))
                .isInstanceOf(DroppedGossipException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDatagramIsDecodedOrDropped(boolean hasKey) {
        DatagramCodec codec = new DatagramCodec("c", hasKey ? KEY : null);
        Fuzzer.of(codec.encode(List.of(SIGNED, SIGNED), true))
                .refusing(DroppedGossipException.class)
                .sealing(input -> {
                    int content = input.length - ClusterKey.HMAC_BYTES;
                    return hasKey && content >= 0
                            ? ByteBuffer.wrap(input).put(content, KEY.hmac(input, content)).array()
                            : input;
                })
                .run(input -> codec.decode(input, input.length));
    }

    @Test
    void theFileOfMembersIsLoadedOrRefused() throws IOException {
        SavedMembershipFile file = new SavedMembershipFile(folder, "c", new NodeId("n1"));
        file.save(
                new SavedMembership(
                        17,
                        STATE.vote(),
                        new TreeMap<>(Map.of("zone", "a")),
                        new TreeMap<>(Map.of(STATE.node(), new TreeMap<>(Map.of("zone", "b")))),
                        List.of(SIGNED)));
        Path path = Path.of(file.toString());
        Fuzzer.of(Files.readAllBytes(path))
                .refusing(ConfigurationException.class)
                .sealing(GossipFuzzTest::withChecksum)
                .dividingRoundsBy(5)
                .run(input -> {
                    Files.write(path, input);
                    try {
                        assertThat(file.load()).isPresent();
                    } catch (ConfigurationException e) {
                        assertThat(e).hasMessageNotContaining(": null");
                        throw e;
                    }
                });
    }

    private static byte[] withChecksum(byte[] input) {
        int content = input.length - Integer.BYTES;
        if (content >= 0) {
            CRC32C crc = new CRC32C();
            crc.update(input, 0, content);
            ByteBuffer.wrap(input).putInt(content, (int) crc.getValue());
        }
        return input;
    }
}

package io.ridgeline.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PeerMessageTypeTest {
    /// Nodes of other releases depend on these bytes.
    @Test
    void eachTypeHasItsOwnByte() {
        Map<Integer, String> types = new TreeMap<>();
        for (int first = 0; first < 256; first++) {
            PeerMessageType type = PeerMessageType.of(ByteBuffer.wrap(new byte[] {(byte) first}));
            if (type != null) {
                types.put(first, type.name());
                assertThat(type.begin(1).finish().get()).isEqualTo((byte) first);
            }
        }

        assertThat(types)
                .hasSize(PeerMessageType.values().length)
                .isEqualTo(
                        Map.of(
                                0x43, "CLOCK", 0x4C, "SURVEY", 0x52, "HELLO", 0x53, "SCHEMAS", 0x54,
                                "TRACE", 0x55, "USERS", 0x46, "FETCH", 0x56, "VIEWS"));
    }
}

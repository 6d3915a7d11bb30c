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
                        Map.ofEntries(
                                Map.entry(0x42, "BUCKET_COPY"),
                                Map.entry(0x4B, "STREAM_KEYS"),
                                Map.entry(0x57, "TIMER_CLOCK"),
                                Map.entry(0x58, "RETENTION_CLOCK"),
                                Map.entry(0x43, "CLOCK"),
                                Map.entry(0x45, "ERASURES"),
                                Map.entry(0x4D, "HTTP_MEMBER"),
                                Map.entry(0x4C, "SURVEY"),
                                Map.entry(0x50, "HEALTH"),
                                Map.entry(0x52, "HELLO"),
                                Map.entry(0x53, "SCHEMAS"),
                                Map.entry(0x54, "TRACE"),
                                Map.entry(0x55, "USERS"),
                                Map.entry(0x46, "FETCH"),
                                Map.entry(0x56, "VIEWS"),
                                Map.entry(0x47, "GROUP_REQUEST"),
                                Map.entry(0x48, "GROUP_REPORT"),
                                Map.entry(0x49, "GROUP_DIRECTIVE")));
    }
}

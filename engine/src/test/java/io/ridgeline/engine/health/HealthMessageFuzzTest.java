package io.ridgeline.engine.health;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.tck.CodecFuzzer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HealthMessageFuzzTest {
    @Test
    void aMessageIsDecodedOrRefused() {
        List<HealthMessage> messages =
                List.of(
                        new HealthMessage.Echo(1),
                        new HealthMessage.Probe(
                                1,
                                HostState.WELL,
                                2,
                                3,
                                4,
                                new TreeMap<>(Map.of(new NodeId("n2"), 5L)),
                                true));
        CodecFuzzer.run(messages, HealthMessage::encode, HealthMessage::decode);
    }
}

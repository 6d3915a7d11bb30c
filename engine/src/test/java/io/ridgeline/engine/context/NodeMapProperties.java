package io.ridgeline.engine.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NodeMapProperties {
    @Test
    void behavesLikeASortedMap() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            NodeMap<Integer> map = new NodeMap<>();
            Map<NodeId, Integer> model = new TreeMap<>();
            for (int step = 0; step < 100; step++) {
                NodeId node = new NodeId("n" + random.nextInt(12));
                assertThat(map.get(node)).isEqualTo(model.get(node));
                if (random.nextInt(5) > 0) {
                    map.put(node, step);
                    model.put(node, step);
                } else {
                    int divisor = 1 + random.nextInt(4);
                    map.removeIf(value -> value % divisor == 0);
                    model.values().removeIf(value -> value % divisor == 0);
                }
                assertThat(map.values())
                        .as("seed %d", seed)
                        .containsExactlyElementsOf(model.values());
                assertThat(map.isEmpty()).isEqualTo(model.isEmpty());
            }
        }
    }
}

package io.ridgeline.runtime.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ridgeline.api.v1.NodeDetails;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SampleMetersTest {
    @Test
    void onlyThePartitionsThatLagMostHaveSeries() {
        MeterRegistry registry = new SimpleMeterRegistry();
        SampleMeters meters = new SampleMeters(registry);
        NodeDetails.Builder sample = NodeDetails.newBuilder();
        for (int partition = 0; partition < 100; partition++) {
            sample.addPartitionsBuilder()
                    .setPartition(partition)
                    .addReplicasBuilder()
                    .setSeconds(partition);
            meters.update(sample.build(), Map.of());
        }
        assertThat(registry.get("ridgeline.replication.lag.seconds").gauges())
                .hasSize(64)
                .allMatch(gauge -> gauge.value() >= 36);
    }
}

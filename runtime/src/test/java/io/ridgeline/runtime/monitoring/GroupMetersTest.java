package io.ridgeline.runtime.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ridgeline.api.v1.GroupState;
import io.ridgeline.api.v1.GroupStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupMetersTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final GroupMeters meters =
            new GroupMeters(registry, new GroupChecks(Duration.ofMinutes(1)));

    private Map<String, Double> values() {
        return registry.getMeters().stream()
                .collect(
                        Collectors.toMap(
                                meter -> meter.getId().getName().replace("ridgeline.group.", ""),
                                meter -> meter.measure().iterator().next().getValue()));
    }

    @Test
    void theSeriesShowTheLastStatus() {
        GroupStatus.Builder group =
                GroupStatus.newBuilder()
                        .setName("g")
                        .setState(GroupState.GROUP_STATE_PAUSED)
                        .setPauseReason("a limit")
                        .setStalledMillis(61_000);
        meters.update(List.of(group.build()));
        assertThat(values())
                .containsEntry("lag.events", Double.NaN)
                .containsEntry("state", 5.0)
                .containsEntry("stalled.seconds", 0.0);

        meters.update(
                List.of(
                        group.setState(GroupState.GROUP_STATE_RUNNING)
                                .setLagKnown(true)
                                .setLagEvents(7)
                                .setLagMillis(1_500)
                                .setMemberCount(2)
                                .setParkedStreams(3)
                                .setHandledEvents(40)
                                .setFailedAttempts(24)
                                .build()));
        assertThat(values())
                .isEqualTo(
                        Map.of(
                                "lag.events",
                                7.0,
                                "lag.seconds",
                                1.5,
                                "stalled.seconds",
                                61.0,
                                "members",
                                2.0,
                                "parked.streams",
                                3.0,
                                "state",
                                1.0,
                                "handled.events",
                                40.0,
                                "failures",
                                24.0));
    }

    @Test
    void theSeriesEndWithTheirGroups() {
        List<GroupStatus> groups =
                IntStream.range(0, 2_000)
                        .mapToObj(i -> GroupStatus.newBuilder().setName("g" + i).build())
                        .toList();
        meters.update(groups);
        assertThat(registry.getMeters()).hasSize(8 * 2_000);
        meters.update(groups.subList(0, 1));
        assertThat(registry.getMeters())
                .hasSize(8)
                .allMatch(meter -> "g0".equals(meter.getId().getTag("group")));
        meters.update(List.of());
        assertThat(registry.getMeters()).isEmpty();
    }
}

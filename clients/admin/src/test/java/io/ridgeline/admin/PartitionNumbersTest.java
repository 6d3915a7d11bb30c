package io.ridgeline.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionNumbersTest {
    @Test
    void aPartitionIsAnUnsignedNumberOrTheWordSystem() {
        assertThat(PartitionNumbers.parse(" 7 ")).isEqualTo(7);
        assertThat(PartitionNumbers.parse("2147483648")).isEqualTo(Integer.MIN_VALUE);
        assertThat(PartitionNumbers.parse("system")).isEqualTo(LayoutStatus.SYSTEM_PARTITION);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "1.0", "0-3", "4294967296", "System"})
    void otherTextIsRefused(String text) {
        assertThatThrownBy(() -> PartitionNumbers.parse(text))
                .isInstanceOf(NumberFormatException.class);
    }

    @Test
    void consecutiveNumbersBecomeRanges() {
        assertThat(PartitionNumbers.format(List.of(0, 1, 2, 3, 7, 200, 201)))
                .isEqualTo("partitions 0-3, 7, 200-201");
    }

    @Test
    void theSystemPartitionHasAName() {
        assertThat(PartitionNumbers.format(List.of(Integer.MIN_VALUE)))
                .isEqualTo("the system partition");
        assertThat(PartitionNumbers.format(List.of(3, Integer.MIN_VALUE)))
                .isEqualTo("partition 3 and the system partition");
    }

    @Test
    void aPartitionWithChildrenHasEnded() {
        assertThat(PartitionNumbers.state(List.of())).isEqualTo("live");
        assertThat(PartitionNumbers.state(List.of(4, 5))).isEqualTo("ended, continues in 4 and 5");
    }
}

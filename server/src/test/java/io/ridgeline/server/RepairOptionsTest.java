package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.server.command.Arguments;
import io.ridgeline.spi.PartitionId;
import org.junit.jupiter.api.Test;

class RepairOptionsTest {
    private static NodeArguments repair(String partitions) {
        return NodeArguments.of(Arguments.parse("storage", "repair", "--partitions", partitions));
    }

    @Test
    void partitionsOfTheSystemAreTakenInEveryFormThatIsPrinted() {
        PartitionId system = new PartitionId(Integer.MIN_VALUE);
        assertThat(repair("0, " + system).partitions()).containsExactly(new PartitionId(0), system);
        assertThat(repair("0," + system.value()).partitions())
                .containsExactly(new PartitionId(0), system);
        assertThatThrownBy(() -> repair("4294967296")).hasMessageContaining("such as 7,9, or all");
    }

    @Test
    void allPartitionsCanBeNamedAtOnce() {
        assertThat(repair("all").allPartitions()).isTrue();
        assertThat(repair("7").allPartitions()).isFalse();
        assertThatThrownBy(() -> NodeArguments.of(Arguments.parse("start", "--partitions", "all")))
                .hasMessageContaining("only for `ridgeline storage repair`");
    }
}

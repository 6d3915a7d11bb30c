package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.runtime.repair.StorageRepair.Action;
import io.ridgeline.runtime.repair.StorageRepair.Finding;
import io.ridgeline.runtime.repair.StorageRepair.Report;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepairOptionsTest {
    private static RepairedPartitions repair(String partitions) {
        return RepairedPartitions.of(List.of(partitions));
    }

    @Test
    void partitionsOfTheSystemAreTakenInEveryFormThatIsPrinted() {
        PartitionId system = new PartitionId(Integer.MIN_VALUE);
        assertThat(repair("0, " + system).named()).containsExactly(new PartitionId(0), system);
        assertThat(repair("0," + system.value()).named())
                .containsExactly(new PartitionId(0), system);
        assertThatThrownBy(() -> repair("4294967296")).hasMessageContaining("such as 7,9, or all");
    }

    @Test
    void allPartitionsCanBeNamedAtOnce() {
        assertThat(repair("all").all()).isTrue();
        assertThat(repair("7").all()).isFalse();
    }

    @Test
    void aScriptNeedsConsentOnlyForARepairThatCanLoseEvents() {
        for (Action action : Action.values()) {
            Report plan =
                    new Report(1, List.of(new Finding(new PartitionId(0), action, 1, 0, "test")));
            if (action == Action.GAVE_UP || action == Action.VOTE_RESTORED) {
                assertThatThrownBy(() -> RepairCommand.isConfirmed(plan, true))
                        .hasMessageContaining("--yes");
            } else {
                assertThat(RepairCommand.isConfirmed(plan, true)).isTrue();
            }
        }
    }
}

package io.ridgeline.runtime.group.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.memory.MemoryShare;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/// The share has room for four large definitions.
@NullMarked
class DefinitionMemoryTest {
    private final GroupSelection large =
            GroupSelection.of(
                    GroupDefinition.newBuilder()
                            .setFilter(Filter.newBuilder().setStreamPattern("\\pL\\pL"))
                            .build());
    private final MemoryShare share = new MemoryShare(4 * large.heapBytes());
    private final DefinitionMemory memory = new DefinitionMemory(share);

    @Test
    void aLimitedUserGetsHalfOfWhatOthersHaveLeft() {
        memory.reserve("a1", large, List.of());
        memory.reserve("a2", large, List.of("a1"));
        assertThatThrownBy(() -> memory.reserve("a3", large, List.of("a1", "a2")))
                .hasMessageContaining("limited to streams");

        memory.reserve("b1", large, List.of());
        assertThatThrownBy(() -> memory.reserve("b2", large, List.of("b1")))
                .hasMessageContaining("limited to streams");

        memory.reserve("admin", large, null);
        assertThat(share.usedBytes()).isEqualTo(share.limitBytes());
    }

    @Test
    void aSmallDefinitionPassesAFullShareAndAllMemoryIsReturned() {
        List.of("1", "2", "3", "4", "5").forEach(group -> memory.addStored(group, large));

        memory.reserve("small", GroupSelection.of(GroupDefinition.getDefaultInstance()), List.of());
        memory.release("1");
        memory.close();

        assertThat(share.usedBytes()).isZero();
    }
}

package io.ridgeline.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StateDescriptionTest {
    record Link(@Nullable Object next) {}

    @Test
    void aCopyMayGainAnOrderButNotLoseOne() {
        StateDescription ordered =
                StateDescription.of(new Link(new LinkedHashSet<>(List.of(1, 2))));
        StateDescription unordered = StateDescription.of(new Link(new HashSet<>(List.of(1, 2))));

        assertThat(unordered.lossIn(ordered)).isEmpty();
        assertThat(ordered.lossIn(unordered)).contains("state.next");
        assertThat(StateDescription.of(new Link(Set.of(2, 1))).digest())
                .isEqualTo(unordered.digest());
    }

    @Test
    void aCycleEndsAndALongChainIsRefusedBeforeTheStackOverflows() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        Link chain = new Link(null);
        for (int i = 0; i < 100_000; i++) {
            chain = new Link(chain);
        }
        Link head = chain;

        assertThat(StateDescription.of(cycle).lossIn(StateDescription.of(cycle))).isEmpty();
        assertThatThrownBy(() -> StateDescription.of(head))
                .hasMessageContaining("more than 200 levels");
    }
}

package io.ridgeline.spi.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.storage.support.SearchPlan;
import io.ridgeline.spi.storage.support.Term;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class QueryTest {
    private static final Tag A = new Tag("t", "a");
    private static final Tag B = new Tag("t", "b");

    private static boolean matches(Query query, String type, Tag... tags) {
        ByteBuffer empty = ByteBuffer.allocate(0);
        Events events =
                Transaction.of(
                                "k",
                                List.of(
                                        new NewEvent(
                                                new UUID(0, 0),
                                                "s",
                                                type,
                                                "",
                                                0,
                                                0,
                                                List.of(tags),
                                                empty,
                                                empty)))
                        .events();
        return events.next() && query.matches(events);
    }

    @Test
    void anEventNeedsOneTypeAndAllTagsOfOneItem() {
        Query query =
                new Query(
                        List.of(
                                new Query.Item(List.of("X", "Y"), List.of(A, B)),
                                new Query.Item(List.of("Z"), List.of())));
        assertThat(matches(query, "Y", A, B)).isTrue();
        assertThat(matches(query, "Y", A)).isFalse();
        assertThat(matches(query, "y", A, B)).isFalse();
        assertThat(matches(query, "Z")).isTrue();
        assertThat(matches(Query.ALL, "W")).isTrue();
    }

    @Test
    void aQueryNeedsAnItem() {
        assertThatThrownBy(() -> new Query(List.of())).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aPlanSkipsOnlyPostingsThatAnotherListRulesOut() {
        Query both = new Query(List.of(new Query.Item(List.of(), List.of(A, B))));
        SearchPlan plan =
                new SearchPlan(
                        both,
                        Map.of(
                                new Term.Tagged(A),
                                new long[] {1, 2, 4, 5},
                                new Term.Tagged(B),
                                new long[] {2, 3, 9}),
                        4);
        assertThat(plan.candidates()).containsExactly(2, 9);
        assertThat(plan.isComplete()).isTrue();
    }
}

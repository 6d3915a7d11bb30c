package io.ridgeline.client.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.Query;
import io.ridgeline.client.typed.EventTag;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecisionFixtureTest {
    sealed interface Event {}

    record Joined(@EventTag("course") String course) implements Event {}

    private final DecisionFixture<Integer, Event> full =
            DecisionFixture.of(Event.class, 0, (seats, _) -> seats + 1)
                    .given(new Joined("a"))
                    .given(new Joined("b"));

    private static List<Joined> join(int seats) {
        if (seats > 1) {
            throw new IllegalStateException("full");
        }
        return List.of(new Joined("a"));
    }

    @Test
    void aDecisionSeesTheGivenEventsThatMatchItsQuery() {
        assertThat(full.when(DecisionFixtureTest::join).thenThrows(IllegalStateException.class))
                .hasMessage("full");
        full.when(Query.tags("course", "a"), DecisionFixtureTest::join)
                .then(new Joined("a"))
                .thenState(2);
    }

    @Test
    void eachCheckSaysWhatHappenedInstead() {
        var refused = full.when(DecisionFixtureTest::join);
        var accepted = full.when(Query.tags("course", "c"), DecisionFixtureTest::join);

        assertThatThrownBy(refused::then)
                .isInstanceOf(AssertionError.class)
                .hasMessage(
                        "expected the events [], but the command threw java.lang.IllegalStateException: full");
        assertThatThrownBy(() -> refused.thenState(2)).hasMessageContaining("threw");
        assertThatThrownBy(() -> refused.thenThrows(ArithmeticException.class))
                .hasMessageContainingAll("expected java.lang.ArithmeticException", "full");
        assertThatThrownBy(() -> accepted.then(new Joined("b")))
                .hasMessage(
                        "expected the events [Joined[course=b]], but the command decided on [Joined[course=a]]");
        assertThatThrownBy(() -> accepted.thenState(1))
                .hasMessage("expected the state 1, but it is 0");
        assertThatThrownBy(() -> accepted.thenThrows(IllegalStateException.class))
                .hasMessageContaining("decided on");
    }
}

package io.ridgeline.client.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.ridgeline.client.Query;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventMappingException;
import io.ridgeline.client.typed.EventTag;
import io.ridgeline.client.typed.TypedTimer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DecisionFixtureTest {
    sealed interface Event {}

    record Joined(@EventTag("course") String course) implements Event {}

    record Expired() implements Event {}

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

    record Noted(@JsonIgnore @Nullable String note) {}

    @Test
    void aStateIsBuiltFromTheJsonOfItsEvents() {
        DecisionFixture.of(Noted.class, "", (notes, event) -> notes + event.note())
                .given(new Noted("a"))
                .when(_ -> List.of(new Noted("b")))
                .thenState("nullnull");
    }

    @Test
    void aTimerWhoseEventHasDataIsRefused() {
        TypedTimer<Event> timer = TypedTimer.after("t", Duration.ofDays(1), new Joined("a"));

        assertThatThrownBy(() -> full.whenWithTimers(_ -> Changes.ofTimer(timer)))
                .isInstanceOf(EventMappingException.class);
    }

    record Anything(Object value) {}

    @Test
    void withSnapshotsAStateMustSurviveItsJson() {
        var fixture = DecisionFixture.of(Event.class, new Anything(""), (_, _) -> new Anything(1L));

        fixture.when(_ -> List.of(new Expired())).thenState(new Anything(1L));
        assertThatThrownBy(() ->
                        fixture.withSnapshots(Anything.class).when(_ -> List.of(new Expired())))
                .hasMessageContaining("state.value has another value, class or order");
    }

    @Test
    void aTimerFiresOnceWhenItIsDueUnlessItIsCancelledOrReplaced() {
        Duration month = Duration.ofDays(30);
        TypedTimer<Event> timer = TypedTimer.after("t", month, new Expired());
        var armed = full.at(Instant.EPOCH).givenCommand(_ -> Changes.ofTimer(timer));
        TypedTimer<Event> later =
                TypedTimer.at("t", Instant.EPOCH.plus(month).plusSeconds(1), new Expired());

        armed.whenTimePasses(month.minusNanos(1)).then().thenPending("t");
        armed.whenTimePasses(month).then(new Expired()).thenState(3).thenPending();
        armed.givenTimePassed(month).whenTimePasses(month).then();
        armed.givenCommand(_ -> Changes.ofTimer(TypedTimer.cancel("t")))
                .whenTimePasses(month)
                .then();
        armed.givenCommand(_ -> Changes.ofTimer(later))
                .whenTimePasses(month)
                .then()
                .thenPending("t");
        assertThatThrownBy(full.whenWithTimers(_ -> Changes.ofTimer(timer))::thenTimers)
                .hasMessage("expected the timers [], but they are [t: Expired[] after PT720H]");
    }

    @Test
    void aQuerySeesTheEventOfATimerOnlyWithItsTags() {
        TypedTimer<Event> timer = TypedTimer.after("t", Duration.ZERO, new Expired());

        full.givenCommand(_ -> Changes.ofTimer(timer))
                .givenTimePassed(Duration.ZERO)
                .givenCommand(_ -> Changes.ofTimer(timer.withTag("course", "c")))
                .givenTimePassed(Duration.ZERO)
                .when(Query.tags("course", "c"), _ -> List.of())
                .thenState(1);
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

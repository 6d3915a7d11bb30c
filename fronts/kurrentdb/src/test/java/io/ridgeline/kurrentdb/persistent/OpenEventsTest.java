package io.ridgeline.kurrentdb.persistent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.kurrentdb.persistent.Unanswered.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An event is written as its stream and its ordinal, such as `a1`. That text is also its id,
/// unless another follows, as in `a1=x`.
class OpenEventsTest {
    private static final long GRACE = 100;

    private long now;
    private final OpenEvents events =
            new OpenEvents(3, new OpenIds(GRACE, () -> now), event -> event.getOrdinal() == 0);
    private long generation = 1;

    /// {@return the events that the consumer gets}
    private List<String> open(int attempt, String... names) {
        ConsumeResponse.Batch.Builder batch =
                ConsumeResponse.Batch.newBuilder().setGeneration(generation).setAttempt(attempt);
        for (String name : names) {
            batch.addEventsBuilder()
                    .setId(ByteString.copyFromUtf8(name.replaceFirst(".*=", "")))
                    .setStream(name.substring(0, 1))
                    .setOrdinal(Long.parseLong(name.substring(1, 2)));
        }
        return events.open(batch.build(), 0).stream()
                .map(event -> event.getId().toStringUtf8())
                .toList();
    }

    private void settle(Verdict verdict, String... names) {
        for (String name : names) {
            events.settle(ByteString.copyFromUtf8(name), verdict, "why");
        }
    }

    private String answer() {
        assertThat(events.isSettled()).isTrue();
        ConsumeRequest.Ack ack = events.answer();
        return ack.getHandled()
                + (ack.hasError() ? " " + ack.getError() : "")
                + (ack.getPark() ? " park" : "");
    }

    @Test
    void aBatchWaitsForAllItsEventsInAnyOrder() {
        open(1, "a1", "a2", "b3");
        settle(Verdict.HANDLED, "b3", "a1", "a1", "z9");
        assertThat(events.isSettled()).isFalse();
        settle(Verdict.HANDLED, "a2");
        assertThat(answer()).isEqualTo("3");
    }

    @Test
    void anEventIsParkedWithoutWaitingForLaterOnes() {
        open(1, "a1", "b2", "c3");
        settle(Verdict.HANDLED, "a1");
        settle(Verdict.PARK, "b2");
        assertThat(answer()).isEqualTo("1 why park");
        assertThat(open(1, "c3")).isEmpty();
        settle(Verdict.HANDLED, "c3");
        assertThat(answer()).isEqualTo("1");
    }

    @Test
    void onlyFailedEventsAreSentAgain() {
        open(1, "a1", "a2", "a3", "a4");
        settle(Verdict.HANDLED, "a1", "a3");
        settle(Verdict.RETRY, "a2", "a4");
        assertThat(answer()).isEqualTo("1 why");
        assertThat(open(2, "a2")).containsExactly("a2");
        settle(Verdict.HANDLED, "a2");
        assertThat(answer()).isEqualTo("1");
        assertThat(open(1, "a3", "a4", "a5")).isEmpty();
        assertThat(answer()).isEqualTo("1 why");
        assertThat(open(2, "a4")).containsExactly("a4");
    }

    @Test
    void theEventsBehindAParkedOneAreSentAgainWithIt() {
        open(1, "a1", "a2", "b3");
        settle(Verdict.PARK, "a1");
        settle(Verdict.HANDLED, "a2", "b3");
        assertThat(answer()).isEqualTo("0 why park");
        assertThat(open(1, "b3", "a1", "a2")).containsExactly("a1", "a2");
    }

    @Test
    void theLastTimeoutParks() {
        open(3, "a1");
        events.failUnsettled(0, "late");
        assertThat(answer()).isEqualTo("0 late park");
    }

    @Test
    void aLateAcknowledgementSparesTheRetry() {
        open(1, "a1", "a2");
        events.failUnsettled(0, "late");
        assertThat(answer()).isEqualTo("0 late");
        settle(Verdict.HANDLED, "a2");
        assertThat(open(1, "a2")).isEmpty();
        assertThat(answer()).isEqualTo("1");
    }

    @Test
    void verdictsEndWithTheirGeneration() {
        open(1, "a1", "a2");
        settle(Verdict.RETRY, "a1");
        settle(Verdict.HANDLED, "a2");
        answer();
        generation++;
        assertThat(open(1, "a1", "a2")).containsExactly("a1", "a2");
    }

    @Test
    void aConsumerThatLeavesKeepsOnlyWhatItHasHandledInOrder() {
        open(1, "a1", "a2", "a3");
        settle(Verdict.HANDLED, "a1", "a3");
        assertThat(events.answer())
                .isEqualTo(ConsumeRequest.Ack.newBuilder().setGeneration(1).setHandled(1).build());
    }

    @Test
    void anEventBeforeTheStartIsHandledAndReservesNoId() {
        assertThat(open(1, "a0=x", "b1=x")).containsExactly("x");
        settle(Verdict.HANDLED, "x");
        assertThat(answer()).isEqualTo("2");
    }

    @Test
    void anAckReplacesTheNackOfTheSameDelivery() {
        open(1, "a1", "a2");
        settle(Verdict.RETRY, "a1");
        settle(Verdict.HANDLED, "a1", "a2");
        assertThat(answer()).isEqualTo("2");
    }

    @Test
    void butNotOnceAnotherEventWithItsIdWasSent() {
        open(1, "a1", "b2=x");
        settle(Verdict.RETRY, "x");
        settle(Verdict.PARK, "a1");
        answer();
        open(1, "c3=x");
        settle(Verdict.HANDLED, "x", "x");
        assertThat(answer()).isEqualTo("1");

        open(1, "b2=x");

        assertThat(answer()).isEqualTo("0 why");
    }

    @Test
    void aBatchEndsBeforeASecondEventWithAnOpenId() {
        assertThat(open(1, "a1=x", "b2", "c3=x", "d4")).containsExactly("x", "b2");
        settle(Verdict.HANDLED, "x", "b2");
        assertThat(answer()).isEqualTo("2");

        assertThat(open(1, "c3=x", "d4")).containsExactly("x", "d4");
    }

    @Test
    void aBatchThatBeginsWithAnOpenIdGoesBackOnceThatIsAnswered() {
        openBehindAnUnansweredEvent();

        settle(Verdict.HANDLED, "x");

        assertThat(events.takeAnswers()).map(ConsumeRequest.Ack::getHandled).containsExactly(0);
        assertThat(open(1, "c3=x", "b2=x")).containsExactly("x");
        assertThat(events.isSettled()).isFalse();
    }

    @Test
    void orOnceThatHasTimedOutAndNoLateAnswerHasCome() {
        openBehindAnUnansweredEvent();
        assertThat(events.openSinceNanos()).isPresent();
        events.failUnsettled(0, "late");
        assertThat(events.openSinceNanos()).isEmpty();
        assertThat(events.takeAnswers()).isEmpty();

        now += GRACE;

        assertThat(events.takeAnswers())
                .containsExactly(ConsumeRequest.Ack.newBuilder().setGeneration(1).build());
    }

    private void openBehindAnUnansweredEvent() {
        open(1, "a1", "b2=x");
        settle(Verdict.PARK, "a1");
        answer();
        assertThat(open(1, "c3=x")).isEmpty();
        assertThat(events.takeAnswers()).isEmpty();
    }
}

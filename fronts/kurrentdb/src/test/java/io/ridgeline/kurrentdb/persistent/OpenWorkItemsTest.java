package io.ridgeline.kurrentdb.persistent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.kurrentdb.persistent.Unanswered.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpenWorkItemsTest {
    private static final long GRACE = 100;

    private long now;
    private final OpenWorkItems items =
            new OpenWorkItems(new OpenIds(GRACE, () -> now), event -> event.getVersion() == 0);

    /// Opens an event whose batch, version and time are one number.
    private List<RecordedEvent> open(int number, String id) {
        return items.open(
                ConsumeResponse.Batch.newBuilder()
                        .setId(number)
                        .addEvents(
                                RecordedEvent.newBuilder()
                                        .setId(ByteString.copyFromUtf8(id))
                                        .setVersion(number)
                                        .setOrdinal(number))
                        .build(),
                number);
    }

    private void acknowledge(String id) {
        items.settle(ByteString.copyFromUtf8(id), Verdict.HANDLED, "");
    }

    private List<Long> answered() {
        return items.takeAnswers().stream().map(ConsumeRequest.Ack::getBatch).toList();
    }

    @Test
    void anEventBeforeTheStartIsAnsweredWithoutTheConsumer() {
        assertThat(open(0, "a")).isEmpty();
        assertThat(answered()).containsExactly(0L);
        assertThat(open(1, "a")).hasSize(1);
    }

    @Test
    void anEventWithAnOpenIdGoesBackUnhandledOnceThatIsAnswered() {
        open(1, "a");
        assertThat(open(2, "a")).isEmpty();
        acknowledge("unknown");
        assertThat(answered()).isEmpty();

        acknowledge("a");

        assertThat(items.takeAnswers())
                .containsExactly(
                        ConsumeRequest.Ack.newBuilder().setBatch(1).setHandled(1).build(),
                        ConsumeRequest.Ack.newBuilder().setBatch(2).build());
        assertThat(open(2, "a")).hasSize(1);
    }

    @Test
    void aLateAnswerSettlesNoOtherEvent() {
        open(1, "a");
        items.failUnsettled(1, "late");
        assertThat(open(2, "a")).isEmpty();
        assertThat(open(1, "a")).as("the retry").hasSize(1);

        acknowledge("a");
        assertThat(answered()).containsExactly(1L, 1L);
        acknowledge("a");

        assertThat(items.takeAnswers())
                .containsExactly(ConsumeRequest.Ack.newBuilder().setBatch(2).build());
    }

    @Test
    void anAnswerThatNeverComesBlocksItsIdOnlyForAWhile() {
        open(1, "a");
        open(2, "a");
        now += 2 * GRACE;
        assertThat(answered()).isEmpty();
        items.failUnsettled(1, "late");
        assertThat(answered()).containsExactly(1L);

        now += GRACE;

        assertThat(answered()).containsExactly(2L);
        assertThat(open(2, "a")).hasSize(1);
    }

    @Test
    void eachEventHasItsOwnTimeout() {
        open(1, "a");
        open(5, "b");
        items.failUnsettled(4, "late");
        assertThat(items.takeAnswers())
                .containsExactly(
                        ConsumeRequest.Ack.newBuilder().setBatch(1).setError("late").build());
    }

    @Test
    void onlyAConsumerThatHasNotAnsweredItsFirstEventMayHaveDiedOfIt() {
        open(1, "a");
        open(2, "b");
        open(3, "c");
        acknowledge("b");
        assertThat(items.leave().mayHaveDied()).isTrue();
        acknowledge("a");
        assertThat(items.leave().mayHaveDied()).isFalse();
    }

    @Test
    void soMayOneThatHasTakenOverAnOlderEvent() {
        open(7, "a");
        acknowledge("a");
        open(2, "b");
        open(8, "c");
        assertThat(items.leave().mayHaveDied()).isTrue();
    }
}

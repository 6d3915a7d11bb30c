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
    private final OpenWorkItems items = new OpenWorkItems(event -> event.getVersion() == 0);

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
    }

    @Test
    void eachVerdictSettlesOneEventWithItsId() {
        open(1, "a");
        open(2, "a");
        acknowledge("a");
        acknowledge("unknown");
        assertThat(answered()).containsExactly(1L);
        assertThat(items.openSinceNanos()).hasValue(2);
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

package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class WholeTransactionsTest {
    private final List<String> handled = new ArrayList<>();
    private final WholeTransactions whole =
            new WholeTransactions(
                    Position.START,
                    events ->
                            handled.add(
                                    events.stream()
                                            .map(RecordedEvent::stream)
                                            .collect(Collectors.joining())));

    /// @param transaction the value of the tag; empty for none
    private void arrive(String key, String transaction) {
        whole.onEvent(event(key, transaction, 0, 0));
    }

    private static RecordedEvent event(
            String key, String transaction, int partition, long sequence) {
        var event =
                io.ridgeline.api.v1.RecordedEvent.newBuilder()
                        .setStream(key)
                        .setPartition(partition)
                        .setSequence(sequence);
        if (!transaction.isEmpty()) {
            event.addTagsBuilder().setKey(TransactionTag.KEY).setValue(transaction);
        }
        byte[] bytes = event.build().toByteArray();
        return new RecordedEvent(bytes, 0, bytes.length);
    }

    @Test
    void onlyLaterEventsOfTheSameKeysWaitForATransaction() {
        arrive("a", "first/2/3");
        arrive("a", "second/2/2");
        arrive("c", "second/2/2");
        arrive("c", "");
        arrive("d", "");
        arrive("b", "first/2/3");
        assertThat(handled).containsExactly("d");
        arrive("b", "first/2/3");
        assertThat(handled).containsExactly("d", "abb", "ac", "c");
    }

    @Test
    void aMissingPartEndsTheSubscriptionOnceItHasCaughtUp() {
        whole.limits(1_000, Duration.ZERO);
        arrive("a", "first/2/2");
        whole.onCheckpoint(Position.START);
        assertThatThrownBy(() -> whole.onCaughtUp(Position.START))
                .hasMessageContaining("have not arrived");
    }

    @Test
    void aCheckpointListsTheHeldEventsOfAParentBeforeThoseOfItsChild() {
        List<String> checkpoints = new ArrayList<>();
        WholeTransactions held =
                new WholeTransactions(
                        Position.START,
                        new WholeTransactions.Handler() {
                            @Override
                            public void onEvents(List<RecordedEvent> events) {}

                            @Override
                            public void onCheckpoint(String checkpoint) {
                                checkpoints.add(checkpoint);
                            }
                        });
        held.onEvent(event("a", "first/2/2", 0, 9));
        held.onEvent(event("a", "", 4, 0));
        held.onCheckpoint(Position.parse("4:0:0"));
        assertThat(checkpoints).containsExactly("4:0:0;0:0:9;4:0:0");
    }

    @Test
    void theHeldEventsAreLimited() {
        whole.limits(1, Duration.ofDays(1));
        arrive("a", "first/2/2");
        assertThatThrownBy(() -> whole.onCheckpoint(Position.START))
                .hasMessageContaining("have not arrived");
    }
}

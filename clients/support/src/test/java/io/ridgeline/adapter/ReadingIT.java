package io.ridgeline.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.adapter.testing.TestCluster;
import io.ridgeline.client.Append;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.MissingEventsException;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamHistory;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ReadingIT {
    /// More than two pages or buffers.
    private static final List<Long> VERSIONS = LongStream.range(0, 3_000).boxed().toList();

    private static final String KEY = TestCluster.newContext();
    private static final RidgelineClient CLIENT = TestCluster.ofSize(1).client();
    private static final KeyOffsets OFFSETS = CLIENT.key(KEY).offsets();

    @BeforeAll
    static void write() {
        for (int written = 0; written < VERSIONS.size(); written += 100) {
            Append append = CLIENT.append(KEY);
            for (int i = 0; i < 100; i++) {
                append.event("Counted", "{}");
            }
            append.send();
        }
    }

    @Test
    void pagesHaveNoGapsAndNoDuplicates() {
        assertThat(
                        PagedRead.ofStream(CLIENT, Source.stream(KEY), 0).stream()
                                .map(RecordedEvent::version)
                                .toList())
                .isEqualTo(VERSIONS);
        PagedRead read = PagedRead.ofKey(CLIENT, KEY, OFFSETS, Query.ofTypes("Counted"), 0);
        assertThat(read.stream().map(RecordedEvent::version).toList()).isEqualTo(VERSIONS);
        assertThat(read.end()).isEqualTo(CLIENT.end(Source.key(KEY)));
    }

    @Test
    void aReadFromTheEndKnowsItsPosition() {
        Position end = CLIENT.end(Source.key(KEY));
        PagedRead read = PagedRead.ofKey(CLIENT, KEY, OFFSETS, Query.all(), OFFSETS.after(end));
        assertThat(read.hasNext()).isFalse();
        assertThat(read.end()).isEqualTo(end);
    }

    @Test
    void aBufferDeliversMoreThanItHolds() throws InterruptedException {
        try (SubscriptionBuffer buffer =
                new SubscriptionBuffer(CLIENT.subscribe(Source.key(KEY)), OFFSETS)) {
            for (long version : VERSIONS) {
                buffer.awaitReady(TestCluster.PATIENCE.toNanos());
                assertThat(buffer.poll().map(RecordedEvent::version)).contains(version);
            }
        }
    }

    @Test
    void aBufferReportsTheFailureOfItsSubscription() throws InterruptedException {
        try (SubscriptionBuffer buffer =
                new SubscriptionBuffer(
                        CLIENT.subscribe(Source.key(KEY)).from(1_000_000), OFFSETS)) {
            buffer.awaitReady(TestCluster.PATIENCE.toNanos());
            assertThatThrownBy(buffer::poll)
                    .isInstanceOfSatisfying(
                            RidgelineException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.HISTORY_MISMATCH));
        }
    }

    @Test
    void aHistoryFailsIfATrimOvertakesIt() {
        assertThat(CLIENT.history(KEY, "").stream().map(RecordedEvent::version).toList())
                .isEqualTo(VERSIONS);
        String stream = TestCluster.newContext();
        for (int i = 0; i < 2; i++) {
            Append append = CLIENT.append(stream);
            IntStream.range(0, 600).forEach(any -> append.event("Counted", "{}"));
            append.send();
        }
        StreamHistory history = CLIENT.history(stream, "");
        assertThat(history.next().version()).isZero();
        CLIENT.trim(stream).keepLast(0).send();
        assertThatThrownBy(() -> history.forEachRemaining(any -> {}))
                .isInstanceOf(MissingEventsException.class)
                .hasMessageContaining("to 1199");
        assertThat(CLIENT.history(stream, "").from(1_200).hasNext()).isFalse();
    }

    /// A page can take several calls, and a trim between them makes it look like the last one.
    @Test
    void aShortPageIsNoProofOfTheEnd() {
        String stream = TestCluster.newContext();
        CLIENT.append(stream).event("Read", "{}").send();
        StreamHistory history = CLIENT.history(stream, "");
        assertThat(history.next().version()).isZero();
        CLIENT.append(stream).event("Missed", "{}").send();
        CLIENT.trim(stream).keepLast(0).send();
        assertThatThrownBy(history::hasNext).isInstanceOf(MissingEventsException.class);
    }
}

package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Stream `s-N` has N events. The server cuts a shared read off after five.
class ShortReadsTest {
    private final FakeServer server = new FakeServer(new InMemoryEventStore(), "n1");
    private final AtomicReference<String> token = new AtomicReference<>("first");
    private final RidgelineClient client =
            RidgelineClient.builder()
                    .servers(server.address())
                    .token(() -> String.valueOf(token.get()))
                    .build();

    @BeforeEach
    void fill() {
        for (int events = 1; events <= 8; events++) {
            Append append = client.append("s-" + events);
            IntStream.range(0, events).forEach(i -> append.event("T", Integer.toString(i)));
            append.send();
        }
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private List<String> read(int events) {
        return client.read(Source.stream("s-" + events)).stream()
                .map(RecordedEvent::dataText)
                .toList();
    }

    private CompletableFuture<List<String>> readAsync(int events) {
        return CompletableFuture.supplyAsync(() -> read(events), Thread::startVirtualThread);
    }

    private int ownCalls() {
        return server.requiredPositions().size();
    }

    @Test
    void theReadsOfAllThreadsShareOneCallAndEachGetsItsOwnResult() {
        server.shareReads();

        var results = IntStream.range(0, 300).mapToObj(i -> readAsync(i % 6)).toList();

        IntStream.range(0, 300).forEach(i -> assertThat(results.get(i).join()).hasSize(i % 6));
        assertThat(server.shortReadsCalls()).isOne();
        assertThat(ownCalls()).isZero();
    }

    @Test
    void aLongReadContinuesInACallOfItsOwn() {
        server.shareReads();

        assertThat(read(8)).containsExactly("0", "1", "2", "3", "4", "5", "6", "7");
        assertThat(ownCalls()).isOne();
    }

    @Test
    void aResultOfAnUnknownKindIsLeftToACallOfItsOwn() {
        server.shareReads();

        assertThat(client.end(Source.stream("s-1")).partitions()).hasSize(1);
    }

    @Test
    void aReadIsRepeatedAfterItsCallWasLost() {
        server.shareReads();
        server.loseAnswers(1);

        assertThat(read(3)).hasSize(3);
        assertThat(server.shortReadsCalls()).isEqualTo(2);
    }

    @Test
    void anErrorConcernsOneRead() {
        server.shareReads();
        server.unreadable(
                InMemoryEventStore.partitionOf("s-1"), io.ridgeline.api.v1.ErrorCode.DAMAGED);

        assertThatThrownBy(() -> read(1))
                .isInstanceOf(ServerFaultException.class)
                .hasMessage("not yet");

        server.unreadable(-1);
        assertThat(read(1)).hasSize(1);
        assertThat(server.shortReadsCalls()).isOne();
    }

    @Test
    void anotherTokenGetsAnotherCallWhileTheOldOneStillAnswers() {
        server.shareReads();
        server.hold();
        var before = readAsync(1);
        Awaitility.await().until(() -> server.shortReadsCalls() == 1);

        token.set("second");
        var after = readAsync(2);
        Awaitility.await().until(() -> server.shortReadsCalls() == 2);
        server.release();

        assertThat(before.join()).hasSize(1);
        assertThat(after.join()).hasSize(2);
        assertThat(server.shortReadsCalls()).isEqualTo(2);
    }

    @Test
    void readsBeyondTheLimitOfTheSharedCallGetTheirOwn() {
        server.shareReads();
        server.hold();

        var results = IntStream.range(0, 1_010).mapToObj(i -> readAsync(1)).toList();

        Awaitility.await()
                .until(() -> results.stream().filter(CompletableFuture::isDone).count() == 10);
        server.release();
        assertThat(results).allSatisfy(result -> assertThat(result.join()).hasSize(1));
    }

    @Test
    void closingTheClientEndsAReadThatWaits() {
        server.shareReads();
        server.hold();
        var waiting = readAsync(1);
        Awaitility.await().until(() -> server.shortReadsCalls() == 1);

        client.close();

        assertThatThrownBy(waiting::join).hasRootCauseInstanceOf(RefusedException.class);
    }

    @Test
    void aLookupWithoutAnAnswerTimesOut() {
        server.shareReads();
        server.hold();
        try (RidgelineClient impatient =
                RidgelineClient.builder()
                        .servers(server.address())
                        .timeout(Duration.ofMillis(200))
                        .build()) {
            assertThatThrownBy(() -> impatient.range("s-1", ""))
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            it -> assertThat(it.code()).isEqualTo(ErrorCode.TIMEOUT));
        }
    }
}

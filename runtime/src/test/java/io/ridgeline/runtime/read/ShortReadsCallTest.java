package io.ridgeline.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.ShortRead;
import io.ridgeline.api.v1.ShortReadResult;
import io.ridgeline.api.v1.ShortReadsRequest;
import io.ridgeline.api.v1.ShortReadsResponse;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.Reading.Step;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.RecordingServerCall;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/// The stream of each request names what its read does.
@NullMarked
class ShortReadsCallTest {
    private final List<ShortReadsResponse> responses = new ArrayList<>();
    private final Deque<Runnable> pool = new ArrayDeque<>();
    private final Deque<Runnable> connection = new ArrayDeque<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private final MemoryShare memory = new MemoryShare(1 << 20);
    private final UnreadResponses unreadResponses = new UnreadResponses(memory);
    private final InlineReadPolicy policy = new InlineReadPolicy();
    private boolean isStorageLocal = true;
    private boolean clientReads = true;
    private boolean isReady = true;
    private int requested;
    private int lastId;

    private final RecordingServerCall<byte[]> call =
            new RecordingServerCall<>() {
                @Override
                public boolean isReady() {
                    return isReady;
                }

                @Override
                public void request(int messages) {
                    requested += messages;
                }

                @Override
                public void sendMessage(EncodedMessage message) {
                    isReady = clientReads;
                    try {
                        responses.add(
                                ShortReadsResponse.parseFrom(
                                        EncodedMessage.MARSHALLER.stream(message)));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            };

    // Time stands still, so that no read counts as slow.
    private ShortReadsCall.Mode mode =
            new ShortReadsCall.Mode(
                    new ShortReadsCall.Threads(pool::add, 2, () -> isStorageLocal, policy, () -> 0),
                    this::reading);

    private final ShortReadsCall reads =
            new ShortReadsCall(call, unreadResponses, connection::add, () -> mode).start();

    private Reading<ReadResponse> reading(ShortRead read, Runnable wake) {
        Deque<String> steps =
                new ArrayDeque<>(List.of(read.getStream().getStream().split(" ", -1)));
        return output -> {
            String step = steps.remove();
            switch (step) {
                case "wait" -> waiting.add(wake);
                case "woken" -> wake.run();
                case "fail" -> throw new RefusedException(Refusal.of(ErrorCode.DAMAGED, "broken"));
                case "overflow" -> throw new StackOverflowError();
                case "search" -> {}
                case "event" -> write(output, 1);
                default -> {
                    write(output, Integer.parseInt(step));
                    output.send(
                            ReadResponse.newBuilder()
                                    .setPosition(PartitionPosition.getDefaultInstance())
                                    .build());
                }
            }
            if (step.equals("wait") || step.equals("woken")) {
                return Step.WAIT;
            }
            return steps.isEmpty() ? Step.DONE : Step.MORE;
        };
    }

    private static void write(ReadOutput<?> output, int dataBytes) {
        Transaction transaction =
                Transaction.of(
                        "s",
                        List.of(
                                new NewEvent(
                                        new UUID(1, 2),
                                        "s",
                                        "T",
                                        "",
                                        0,
                                        0,
                                        List.of(),
                                        ByteBuffer.allocate(0),
                                        ByteBuffer.allocate(dataBytes))));
        Events event = transaction.firstEvent();
        output.accept(new StoredEvent(new PartitionId(0), 0, transaction, event, false));
    }

    private void send(String... scripts) {
        send(List.of(scripts));
    }

    private void send(List<String> scripts) {
        ShortReadsRequest.Builder request = ShortReadsRequest.newBuilder();
        scripts.forEach(script ->
                request.addReadsBuilder()
                        .setId(++lastId)
                        .setStream(ReadStreamRequest.newBuilder().setStream(script)));
        reads.onMessage(request.build().toByteArray());
    }

    private void runPool() {
        while (!connection.isEmpty()) {
            connection.remove().run();
        }
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
    }

    private List<List<Long>> answeredIds() {
        return responses.stream()
                .map(each -> each.getResultsList().stream().map(ShortReadResult::getId).toList())
                .toList();
    }

    private List<ShortReadResult> results() {
        return responses.stream().flatMap(each -> each.getResultsList().stream()).toList();
    }

    @Test
    void theReadsOfARequestAreAnsweredInOneMessageWithoutThePool() {
        send("10", "20000", "0");

        assertThat(answeredIds()).containsExactly(List.of(1L, 2L, 3L));
        assertThat(results())
                .extracting(each -> each.getEvents().getEvents(0).getData().size())
                .containsExactly(10, 20_000, 0);
        assertThat(results())
                .noneMatch(ShortReadResult::getIncomplete)
                .allMatch(each -> each.getEvents().hasPosition());
        assertThat(pool).isEmpty();
    }

    @Test
    void eachRequestIsServedInTheModeOfItsTime() {
        ShortReadsCall.Mode local = mode;
        Deque<Runnable> fetchPool = new ArrayDeque<>();
        List<Long> fetched = new ArrayList<>();
        send("1");

        mode =
                new ShortReadsCall.Mode(
                        new ShortReadsCall.Threads(fetchPool::add, 2, () -> false, policy, () -> 0),
                        (read, wake) -> {
                            fetched.add(read.getId());
                            return reading(read, wake);
                        });
        send("1");
        assertThat(answeredIds()).containsExactly(List.of(1L));
        fetchPool.remove().run();

        mode = local;
        send("1");
        assertThat(answeredIds()).containsExactly(List.of(1L), List.of(2L), List.of(3L));
        assertThat(fetched).containsExactly(2L);
        assertThat(pool).isEmpty();
    }

    @Test
    void aReadThatWaitsDoesNotDelayOthers() {
        send("wait 1", "1");
        send("1");
        assertThat(answeredIds()).containsExactly(List.of(2L), List.of(3L));

        waiting.forEach(Runnable::run);
        runPool();

        assertThat(answeredIds()).endsWith(List.of(1L));
    }

    @Test
    void readsThatHaveWaitedShareAResponseOnTheThreadOfTheConnection() {
        send("wait 1", "wait 1");

        waiting.forEach(Runnable::run);

        assertThat(pool).isEmpty();
        assertThat(connection).hasSize(1);
        connection.remove().run();
        assertThat(answeredIds()).containsExactly(List.of(1L, 2L));
    }

    @Test
    void aReadThatIsWokenWhileItStillRunsGoesOn() {
        send("woken 1");

        assertThat(answeredIds()).containsExactly(List.of(1L));
    }

    @Test
    void aLongReadIsCutOffBeforeTheEventThatDoesNotFit() {
        send("40000 40000 1", "1100000", "search ".repeat(20) + "1");

        assertThat(results())
                .allMatch(ShortReadResult::getIncomplete)
                .extracting(each -> each.getEvents().getEventsCount())
                .containsExactly(1, 0, 0);
        assertThat(results().get(1).getEvents().hasPosition())
                .as("a position beyond the event")
                .isFalse();
    }

    @Test
    void aLargeEventIsDeliveredIfItComesFirst() {
        send("500000", "500000 1");

        assertThat(results())
                .extracting(each -> each.getEvents().getEventsCount())
                .containsExactly(1, 1);
        assertThat(results())
                .extracting(ShortReadResult::getIncomplete)
                .containsExactly(false, true);
    }

    @Test
    void aFailureConcernsOneRead() {
        send("fail", "1");

        assertThat(results())
                .extracting(each -> each.getError().getCode())
                .containsExactly(ErrorCode.DAMAGED, ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(call.closed).isEmpty();
    }

    @Test
    void anErrorConcernsOneRead() {
        send("1", "overflow", "1");

        assertThat(results())
                .extracting(each -> each.getError().getCode())
                .containsExactly(
                        ErrorCode.ERROR_CODE_UNSPECIFIED,
                        ErrorCode.INTERNAL,
                        ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    @Test
    void theEventsBeforeAFailureAreDelivered() {
        send("event event fail");

        assertThat(results())
                .allMatch(ShortReadResult::getIncomplete)
                .extracting(each -> each.getEvents().getEventsCount())
                .containsExactly(2);
    }

    @Test
    void manyReadsGoToThePoolAndShareResponsesThere() {
        send(Collections.nCopies(100, "1"));
        assertThat(responses).isEmpty();

        runPool();

        assertThat(responses)
                .extracting(ShortReadsResponse::getResultsCount)
                .containsExactly(64, 36);
    }

    @Test
    void readsOfARemoteStorageRunSideBySideOnThePool() {
        isStorageLocal = false;

        send("1", "1", "1");

        assertThat(responses).isEmpty();
        assertThat(pool).hasSize(2);
        runPool();
        assertThat(results()).hasSize(3);
    }

    @Test
    void readsMoveToThePoolWhileManyAreSlow() {
        policy.onRead(50_000_000);
        send("1");
        assertThat(results()).hasSize(1);

        Collections.nCopies(10, 50_000_000L).forEach(policy::onRead);
        send("1");
        assertThat(results()).hasSize(1);

        send(Collections.nCopies(100, "1"));
        runPool();
        send("1");
        assertThat(results()).hasSize(103);
    }

    @Test
    void aClientThatDoesNotReadStopsItsCallAndIsChargedForIt() {
        clientReads = false;

        send(Collections.nCopies(50, "60000"));
        runPool();

        assertThat(results()).hasSize(5);
        assertThat(memory.usedBytes()).isGreaterThan(300_000);

        clientReads = true;
        isReady = true;
        reads.onReady();
        runPool();
        assertThat(results()).hasSize(50);
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void readsWaitWhileOthersHaveTheMemory() {
        var other = unreadResponses.forCurrentCall(() -> {});
        other.onUnread(memory.limitBytes());

        send("1");
        runPool();
        assertThat(responses).isEmpty();

        other.onEnd();
        runPool();
        assertThat(results()).hasSize(1);
    }

    @Test
    void aCancelledCallFreesItsMemoryAndDropsItsReads() {
        clientReads = false;
        send("wait 1", "60000", "60000", "60000", "60000", "60000", "1");

        reads.onCancel();
        waiting.forEach(Runnable::run);
        runPool();
        assertThat(results()).hasSize(5);
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void tooManyUnansweredReadsPauseTheRequests() {
        send(Collections.nCopies(1_000, "wait 1"));
        runPool();
        assertThat(requested).isEqualTo(2);
        send("wait 1");
        assertThat(requested).isEqualTo(2);

        waiting.forEach(Runnable::run);
        runPool();

        assertThat(requested).isEqualTo(3);
    }

    @Test
    void theCallEndsOnceTheLastRequestIsAnswered() {
        send("wait 1");
        reads.onHalfClose();
        assertThat(call.closed).isEmpty();

        waiting.forEach(Runnable::run);
        runPool();

        assertThat(call.closed).containsExactly(Status.OK);
    }

    @Test
    void aRequestBeyondTheLimitEndsTheCall() {
        send(Collections.nCopies(1_001, "1"));

        assertThat(call.closed)
                .extracting(Status::getDescription)
                .containsExactly("reads: 1001 count, the limit is 1000");
        assertThat(responses).isEmpty();
    }

    @Test
    void aMalformedRequestEndsTheCall() {
        reads.onMessage(new byte[] {10, 99});

        assertThat(call.closed)
                .extracting(Status::getCode)
                .containsExactly(Status.Code.INVALID_ARGUMENT);
    }
}

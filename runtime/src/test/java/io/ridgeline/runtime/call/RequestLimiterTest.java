package io.ridgeline.runtime.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/// The limiter has 1,000 kB of memory and allows requests of up to 500 kB.
@NullMarked
class RequestLimiterTest {
    private static final int KB = 1_000;
    private static final Duration LONG = Duration.ofHours(1);

    private final MemoryShare memory = new MemoryShare(1_000 * KB);
    private RequestLimiter limiter =
            new RequestLimiter(memory, new ClientBudget(new MemoryShare(1 << 20)), 500 * KB, LONG);

    private final class Request {
        final TrackedCall call = (TrackedCall) limiter.newServerStreamTracer("m", new Metadata());
        final List<ErrorCode> refusals = new ArrayList<>();

        Request() {
            call.onMethodKnown(true, refusal -> refusals.add(refusal.code()));
        }

        Request with(int bytes) {
            call.inboundMessage(0);
            return more(bytes);
        }

        Request more(int bytes) {
            // The transport reports the bytes of each frame.
            for (int left = bytes; left > 0 && refusals.isEmpty(); left -= 16 * KB) {
                call.inboundWireSize(Math.min(left, 16 * KB));
            }
            if (!refusals.isEmpty()) {
                call.streamClosed(Status.CANCELLED);
            }
            return this;
        }

        void complete() {
            call.inboundMessageRead(0, 0, 0);
        }
    }

    @Test
    void aRequestUsesMemoryUntilItsCallHasHandledIt() {
        Request request = new Request().with(100 * KB);
        assertThat(memory.usedBytes()).isEqualTo(100 * KB);

        request.complete();
        assertThat(memory.usedBytes()).isEqualTo(100 * KB);

        request.call.onRequestHandled();
        assertThat(memory.usedBytes()).isZero();
        assertThat(request.call.onRequestsComplete()).isTrue();
        request.call.streamClosed(Status.OK);
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void aRequestThatIsTooLargeIsRefusedBeforeItIsComplete() {
        Request request = new Request().with(490 * KB);
        assertThat(request.refusals).isEmpty();

        request.more(32 * KB);

        assertThat(request.refusals).containsExactly(ErrorCode.TOO_LARGE);
        request.call.streamClosed(Status.CANCELLED);
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void theRefusalOfALargeMessageSaysHowItsLimitFollowsFromTheKey() {
        long limit = 65_536 + RequestLimiter.MESSAGE_OVERHEAD_BYTES;
        limiter =
                new RequestLimiter(
                        new MemoryShare(4 * limit),
                        new ClientBudget(new MemoryShare(1 << 20)),
                        limit,
                        LONG);
        TrackedCall call = (TrackedCall) limiter.newServerStreamTracer("m", new Metadata());
        List<Refusal> refusals = new ArrayList<>();
        call.onMethodKnown(true, refusals::add);

        call.inboundMessage(0);
        call.inboundWireSize(1_200_000);

        assertThat(refusals)
                .containsExactly(
                        Refusal.of(
                                ErrorCode.TOO_LARGE,
                                "message: 1200000 bytes, the limit is 1114112"
                                        + " (ridgeline.limits.transaction-bytes plus 1 MiB)",
                                Map.of(
                                        "field", "message",
                                        "limit", "ridgeline.limits.transaction-bytes",
                                        "bytes", "1200000",
                                        "max", "1114112")));
    }

    @Test
    void largeRequestsLeaveMemoryForSmallOnes() {
        List<Request> large = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            large.add(new Request().with(400 * KB));
        }

        Request small = new Request().with(20 * KB);

        assertThat(small.refusals).isEmpty();
        assertThat(large.getFirst().refusals).as("was there first").isEmpty();
        assertThat(large.getLast().refusals).containsExactly(ErrorCode.OVERLOADED);
    }

    @Test
    void aStalledRequestIsRefusedOnceMemoryIsShort() {
        Request stalled = new Request().with(450 * KB);
        limiter.enforceLimits();
        assertThat(stalled.refusals).as("nobody needs its memory").isEmpty();

        Request other = new Request().with(100 * KB);
        Awaitility.await()
                .untilAsserted(() -> {
                    other.more(1);
                    limiter.enforceLimits();
                    assertThat(stalled.refusals).containsExactly(ErrorCode.OVERLOADED);
                });
        assertThat(other.refusals).isEmpty();
    }

    @Test
    void aRequestThatTakesTooLongIsRefusedWhateverItsSize() {
        limiter =
                new RequestLimiter(
                        memory,
                        new ClientBudget(new MemoryShare(1 << 20)),
                        500 * KB,
                        Duration.ofNanos(1));
        Request silent = new Request();
        Request complete = new Request().with(1);
        complete.complete();
        assertThat(complete.call.onRequestsComplete()).isTrue();

        limiter.enforceLimits();

        assertThat(silent.refusals).containsExactly(ErrorCode.TIMEOUT);
        assertThat(complete.refusals).isEmpty();
        assertThat(silent.call.onRequestsComplete()).isFalse();
    }

    @Test
    void aStreamMayPauseBetweenRequests() {
        limiter =
                new RequestLimiter(
                        memory,
                        new ClientBudget(new MemoryShare(1 << 20)),
                        500 * KB,
                        Duration.ofNanos(1));
        TrackedCall stream = (TrackedCall) limiter.newServerStreamTracer("m", new Metadata());
        List<Refusal> refusals = new ArrayList<>();
        stream.onMethodKnown(false, refusals::add);
        stream.inboundMessage(0);
        stream.inboundWireSize(10);
        stream.inboundMessageRead(0, 10, 10);

        limiter.enforceLimits();
        assertThat(refusals).isEmpty();

        stream.inboundMessage(1);
        stream.inboundWireSize(10);
        limiter.enforceLimits();
        assertThat(refusals).extracting(Refusal::code).containsExactly(ErrorCode.TIMEOUT);
    }

    @Test
    void aPausedCallReservesMemoryForItsFlowControlWindow() {
        TrackedCall one = new Request().call;
        TrackedCall other = new Request().call;

        assertThat(one.pause()).isTrue();
        assertThat(memory.usedBytes()).isEqualTo(RequestLimiter.WINDOW_BYTES);
        assertThat(other.pause()).as("no room for a second one").isFalse();

        one.resume();
        assertThat(other.pause()).isTrue();
        other.streamClosed(Status.OK);
        assertThat(other.pause()).as("nothing more comes").isTrue();
        assertThat(memory.usedBytes()).isZero();
    }
}

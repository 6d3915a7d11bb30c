package io.ridgeline.client.internal;

import io.ridgeline.api.v1.AwaitGroupRequest;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Waits for a group in short calls, so that a node that fails meanwhile is noticed.
public final class GroupAwait {
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private GroupAwait() {}

    /// Returns once the group has handled the write.
    ///
    /// @throws FailureException if it will not, or has not in time
    public static void await(FeedFactory feeds, AwaitGroupRequest.Builder request, Duration timeout)
            throws InterruptedException {
        long began = System.nanoTime();
        long nanos = TimeUnit.NANOSECONDS.convert(timeout);
        NodeSelector selector = NodeSelector.any(feeds.nodes());
        Failure last = null;
        for (int failures = 0; ; ) {
            long left = nanos - (System.nanoTime() - began);
            Node node = selector.next(System.nanoTime());
            if (feeds.nodes().isClosed()) {
                throw Feed.cancelled("the client was closed");
            }
            Failure hopeless =
                    node == null ? feeds.nodes().hopeless(feeds.options().failFast()) : null;
            if (hopeless != null) {
                throw new FailureException(hopeless);
            }
            if (left <= 0) {
                throw new FailureException(late(request.getGroup(), timeout, last));
            }
            Failure failure =
                    node == null
                            ? feeds.nodes().unreachable()
                            : ask(feeds, request, node, Math.min(left, CALL_NANOS));
            if (failure == null) {
                return;
            }
            boolean isWaiting =
                    failure.code() == ErrorCode.TIMEOUT && failure.details().containsKey("group");
            last = isWaiting ? null : failure;
            if (!failure.isTransient()) {
                throw new FailureException(failure);
            }
            if (!isWaiting) {
                if (node != null) {
                    UnaryCalls.note(node, failure);
                    selector.failed(node, failure);
                }
                Thread.sleep(Backoff.millis(++failures));
            }
        }
    }

    private static @Nullable Failure ask(
            FeedFactory feeds, AwaitGroupRequest.Builder request, Node node, long nanos)
            throws InterruptedException {
        BlockingQueue<Optional<Failure>> answer = new ArrayBlockingQueue<>(1);
        request.setTimeoutMillis((int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos)));
        feeds.unaryCalls()
                .ask(
                        ConsumerGroupsGrpc.getAwaitGroupMethod(),
                        request.build(),
                        node,
                        nanos + CALL_NANOS,
                        response -> answer.add(Optional.empty()),
                        failure -> answer.add(Optional.of(UnaryCalls.notHappened(failure, node))));
        return answer.take().orElse(null);
    }

    private static Failure late(String group, Duration timeout, @Nullable Failure last) {
        String next = last == null ? "see 'ridgeline group show " + group + "'" : last.message();
        return new Failure(
                ErrorCode.TIMEOUT,
                Outcome.NOTHING_HAPPENED,
                "group %s has not handled the write within %d ms; the write is stored, so do not repeat it; %s"
                        .formatted(group, timeout.toMillis(), next),
                Map.of("group", group));
    }
}

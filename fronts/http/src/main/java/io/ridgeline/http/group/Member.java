package io.ridgeline.http.group;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.runtime.group.member.MemberCall;
import io.ridgeline.runtime.group.member.MemberClient;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A member of a group, on behalf of an HTTP client: it keeps a call of the store alive between
/// requests. Confined to the event loop on which it has joined.
final class Member implements MemberClient {
    private static final long HEARTBEAT_MILLIS = 1_000;
    private static final int DEFAULT_BATCH_EVENTS = 100;

    /// An older batch is asked for again, since a removal may have been counted just before the
    /// batch arrived.
    private static final long READY_NANOS_MAX = 100_000_000;

    private final String group;
    private final String user;
    private final Context context;
    private final MemberCall call;
    private final MemoryShare memory;
    private final long timeoutNanos;
    private final Promise<Void> joined = Promise.promise();
    private final Promise<Void> ended = Promise.promise();
    private long heardAtNanos = System.nanoTime();
    private long heartbeatTimer;
    private boolean isLeaving;
    private int batchEventsMax;
    private long readyAtNanos;
    private long removalsAtReady;

    /// A batch that the client has not fetched yet.
    private ConsumeResponse.@Nullable Batch ready;

    /// The batch that the client has fetched, and not acknowledged.
    private @Nullable Fetched fetched;

    private long lastAcknowledged = -1;
    private @Nullable Promise<Optional<ConsumeResponse.Batch>> waiting;

    private record Fetched(long id, long generation, int events, long atNanos) {
        static Fetched of(ConsumeResponse.Batch batch) {
            return new Fetched(
                    batch.getId(),
                    batch.getGeneration(),
                    batch.getEventsCount(),
                    System.nanoTime());
        }
    }

    /// @param memory counts a batch until it is fetched
    /// @param timeout the time without a request after which the member leaves
    Member(Exchange exchange, String group, MemoryShare memory, Duration timeout) {
        this.group = group;
        this.memory = memory;
        user = exchange.user();
        context = exchange.context();
        timeoutNanos = timeout.toNanos();
        call = exchange.store().consume(this);
    }

    /// Any thread may ask.
    boolean belongsTo(String otherGroup, String otherUser) {
        return group.equals(otherGroup) && user.equals(otherUser);
    }

    Context context() {
        return context;
    }

    Future<Void> ended() {
        return ended.future();
    }

    Future<Void> join(ConsumeRequest.Join.Builder join) {
        batchEventsMax = join.getBatchEvents() == 0 ? DEFAULT_BATCH_EVENTS : join.getBatchEvents();

        call.onMessage(ConsumeRequest.newBuilder().setJoin(join.setGroup(group)).build());
        heartbeatTimer = context.owner().setPeriodic(HEARTBEAT_MILLIS, _ -> beat());
        return joined.future();
    }

    private void beat() {
        if (waiting == null
                && joined.future().isComplete()
                && System.nanoTime() - heardAtNanos > timeoutNanos) {
            timeOut();
        } else if (!isLeaving) {
            call.onMessage(ConsumeRequest.getDefaultInstance());
        }
    }

    /// A client that is silent with a batch may have died of it, or need a smaller one. The group
    /// learns that from the cancellation.
    private void timeOut() {
        if (fetched == null) {
            var _ = leave();
        } else if (!isLeaving) {
            isLeaving = true;
            call.cancel();
            close(Members.lost(group));
        }
    }

    /// Completes a promise with the batch of a fetch, or with none. The caller may complete it
    /// earlier, to stop waiting.
    void serve(MemberRequest request, Promise<Optional<ConsumeResponse.Batch>> result) {
        switch (request.kind()) {
            case FETCH -> fetch(result, request.number());
            case ACKNOWLEDGE -> {
                acknowledge(request.number(), request.handled(), request.error());
                result.tryComplete(Optional.empty());
            }
            case LEAVE -> leave().onComplete(_ -> result.tryComplete(Optional.empty()));
        }
    }

    private void fetch(Promise<Optional<ConsumeResponse.Batch>> result, long waitMillis) {
        onRequest();
        long millis = Math.max(1, waitMillis);
        if (ready != null
                && (call.removals() != removalsAtReady
                        || System.nanoTime() - readyAtNanos > READY_NANOS_MAX)) {
            fetched = Fetched.of(ready);
            dropReady();
            // Even a client that does not want to wait must get these events.
            millis = Math.max(millis, HEARTBEAT_MILLIS);
        }
        long timer = context.owner().setTimer(millis, _ -> result.tryComplete(Optional.empty()));
        if (fetched != null) {
            // The response with that batch may have been lost, so the group must send it again.
            answer(fetched, ConsumeRequest.Ack.newBuilder());
        }
        if (waiting != null) {
            waiting.tryComplete(Optional.empty());
        }
        waiting = result;
        result.future()
                .onComplete(_ -> {
                    context.owner().cancelTimer(timer);
                    waiting = null;
                    heardAtNanos = System.nanoTime();
                });
        deliver();
    }

    private void deliver() {
        ConsumeResponse.Batch batch = ready;
        if (batch != null && waiting != null) {
            dropReady();
            fetched = Fetched.of(batch);
            waiting.complete(Optional.of(batch));
        }
    }

    private void dropReady() {
        if (ready != null) {
            memory.release(ready.getSerializedSize());
            ready = null;
        }
    }

    /// Ends a batch. A repeat has no effect.
    ///
    /// @param handled the number of events that were handled; empty for all
    /// @param error the reason why the next event has failed
    private void acknowledge(long id, Optional<Integer> handled, Optional<String> error) {
        onRequest();
        Fetched batch = fetched;
        if (batch == null || batch.id() != id) {
            if (id == lastAcknowledged) {
                return;
            }
            throw new Problem(
                    Refusal.of(
                            ErrorCode.COMMAND_REFUSED,
                            "batch "
                                    + id
                                    + " is not the one that was fetched last; fetch again, and handle the events of that batch",
                            Map.of("group", group)));
        }
        int count = handled.orElse(batch.events());
        if (count + (error.isPresent() ? 1 : 0) > batch.events()) {
            throw Problem.invalid(
                    "handled",
                    "the batch has %d events; give the number of those that were handled%s"
                            .formatted(
                                    batch.events(),
                                    error.isPresent() ? " before the one that has failed" : ""));
        }
        ConsumeRequest.Ack.Builder ack = ConsumeRequest.Ack.newBuilder().setHandled(count);
        error.ifPresent(ack::setError);
        if (count > 0) {
            // The next batch should take half of the timeout at most.
            ack.setBatchEvents(
                    Math.clamp(
                            count
                                    * (timeoutNanos / 2)
                                    / Math.max(1, System.nanoTime() - batch.atNanos()),
                            1,
                            batchEventsMax));
        }
        lastAcknowledged = id;
        answer(batch, ack);
    }

    private void answer(Fetched batch, ConsumeRequest.Ack.Builder ack) {
        fetched = null;
        call.onMessage(
                ConsumeRequest.newBuilder()
                        .setAck(ack.setBatch(batch.id()).setGeneration(batch.generation()))
                        .build());
    }

    private void onRequest() {
        if (isLeaving) {
            throw Members.lost(group);
        }
        heardAtNanos = System.nanoTime();
    }

    /// Gives the member's streams and unacknowledged events to the others.
    private Future<Void> leave() {
        if (!isLeaving) {
            isLeaving = true;
            call.leave();
        }
        return ended();
    }

    @Override
    public void onResponse(EncodedMessage response) {
        ConsumeResponse message = response.as(ConsumeResponse.parser());
        long removals = call.removals();
        context.runOnContext(_ -> take(message, removals));
    }

    @Override
    public void onEnd(@Nullable Refusal failure, boolean hasUnread) {
        context.runOnContext(
                _ -> close(failure == null ? Members.lost(group) : new Problem(failure)));
    }

    private void take(ConsumeResponse message, long removals) {
        if (ended.future().isComplete()) {
            return;
        } else if (message.hasJoined()) {
            heardAtNanos = System.nanoTime();
            joined.tryComplete();
        } else if (message.hasBatch()) {
            // The group sends one batch at a time.
            ready = message.getBatch();
            readyAtNanos = System.nanoTime();
            removalsAtReady = removals;
            memory.take(ready.getSerializedSize());
            deliver();
        }
    }

    private void close(Problem reason) {
        isLeaving = true;
        context.owner().cancelTimer(heartbeatTimer);
        dropReady();
        ended.tryComplete();
        // A failed join says why. Later, the cure is always to join again, which then says why if
        // it fails.
        joined.tryFail(reason);
        if (waiting != null) {
            waiting.tryFail(Members.lost(group));
        }
    }
}

package io.ridgeline.kurrentdb.call;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.read.EventReceiver;
import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.store.Store;
import io.ridgeline.runtime.wire.StoredEvent;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The node's store for one call of a client. Its methods block and throw [RefusedException],
/// unless they take a continuation.
///
/// @param call the call on whose behalf the node is asked
/// @param store has the rights of that call
public record LocalStore(FrontCall call, Store store) {
    /// {@return the result of an attempt that has begun}
    public static <R> R await(CompletableFuture<R> attempt, Deadline deadline) {
        try {
            return attempt.get(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new RefusedException(
                    UnaryResponses.refusal(Objects.requireNonNull(e.getCause())));
        } catch (TimeoutException _) {
            throw RefusedException.of(
                    ErrorCode.TIMEOUT,
                    "the node has not answered in time; if this was a write, it may have happened: repeat it with the same event ids");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withCause(e).asRuntimeException();
        }
    }

    /// Begins an attempt, which the store gives up at the deadline. Does not block.
    public <R> CompletableFuture<R> begin(
            Function<Store, CompletableFuture<R>> request, Deadline deadline) {
        return request.apply(store.within(deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }

    /// {@return the result of one such attempt}
    public <R> R attempt(Function<Store, CompletableFuture<R>> request, Deadline deadline) {
        return await(begin(request, deadline), deadline);
    }

    /// {@return the result of a request that is safe to repeat} Rides out a takeover.
    ///
    /// @param clientDeadline null for none
    public <R> R retried(
            Function<Store, CompletableFuture<R>> request, @Nullable Deadline clientDeadline) {
        Retries retries = new Retries(call, clientDeadline);
        return retries.run(() -> attempt(request, retries.deadline()));
    }

    /// {@return the same within the deadline of the call}
    public <R> R retried(Function<Store, CompletableFuture<R>> request) {
        return retried(request, call.deadline());
    }

    /// {@return the response to such a command for groups}
    public <Q, R> R command(MethodDescriptor<Q, R> method, Q request) {
        return retried(each -> each.command(method, request));
    }

    /// {@return the versions of a stream, with every write that was acknowledged before}
    ///
    /// @param clientDeadline null for none
    /// @throws RefusedException also if the stream has a tombstone
    public GetBoundsResponse bounds(StreamName stream, @Nullable Deadline clientDeadline) {
        GetBoundsResponse bounds =
                retried(each -> each.bounds(boundsRequest(stream)), clientDeadline);
        if (bounds.getDeleted()) {
            throw ClientErrors.deleted(stream);
        }
        return bounds;
    }

    /// Does the same without blocking, and then continues on any thread.
    public void withBounds(StreamName stream, Consumer<GetBoundsResponse> next) {
        call.after(
                store.bounds(boundsRequest(stream)),
                bounds -> !bounds.getDeleted(),
                next,
                () -> next.accept(bounds(stream, call.deadline())));
    }

    private static GetBoundsRequest boundsRequest(StreamName stream) {
        return GetBoundsRequest.newBuilder()
                .setPartitionKey(stream.partitionKey())
                .setIsDefaultKey(true)
                .setStream(stream.name())
                .build();
    }

    /// Passes the events of a read on, as fast as the client takes them. Rides out a takeover.
    ///
    /// @param rest asks for the events after those that were passed on; null if there are none
    /// @param events must not block
    public void read(Supplier<@Nullable ScanRequest> rest, Consumer<StoredEvent> events) {
        this.<ScanRequest, ReadResponse>relay(null, rest, store::read, events, _ -> {});
    }

    /// Does the same for a stream without blocking, and then continues on any thread.
    ///
    /// @param onMetadata runs before that if the read has ended early, since the stream has
    ///   metadata
    public void readUnlessMetadata(
            Supplier<@Nullable ScanRequest> rest,
            Consumer<StoredEvent> events,
            Runnable onMetadata,
            Runnable next) {
        ScanRequest request = rest.get();
        if (request == null) {
            next.run();
            return;
        }
        BiFunction<ScanRequest, EventReceiver<ReadResponse>, ReadTask<?>> read =
                (each, receiver) -> store.readUnlessMetadata(each, receiver, onMetadata);
        ReadRelay<ReadResponse> first = new ReadRelay<>(call, events, _ -> {});
        call.after(
                first.begin(receiver -> read.apply(request, receiver)),
                failure -> failure.isEmpty() && call.isReady(),
                _ -> next.run(),
                () -> {
                    relay(first, rest, read, events, _ -> {});
                    next.run();
                });
    }

    /// Passes the events and notices of a subscription on, like [#read(Supplier, Consumer)].
    public void subscribe(
            Supplier<@Nullable SubscribeRequest> rest,
            Consumer<StoredEvent> events,
            Consumer<SubscribeFrame> notices) {
        relay(null, rest, store::subscribe, events, notices);
    }

    /// Does the same with a placeholder for each deleted event.
    public void subscribeWithDeleted(
            Supplier<@Nullable SubscribeRequest> rest,
            Consumer<StoredEvent> events,
            Consumer<SubscribeFrame> notices) {
        relay(null, rest, store::subscribeWithDeleted, events, notices);
    }

    /// @param begun the first attempt, if it has begun
    private <Q, N> void relay(
            @Nullable ReadRelay<N> begun,
            Supplier<@Nullable Q> rest,
            BiFunction<Q, EventReceiver<N>, ReadTask<?>> read,
            Consumer<StoredEvent> events,
            Consumer<N> notices) {
        Retries retries = new Retries(call, call.deadline());
        for (ReadRelay<N> relay = begun; ; relay = null) {
            if (relay == null) {
                Q request = rest.get();
                if (request == null) {
                    return;
                }
                relay = new ReadRelay<>(call, events, notices);
                var _ = relay.begin(receiver -> read.apply(request, receiver));
            }
            Optional<Refusal> failure = relay.await();
            if (failure.isEmpty()) {
                return;
            } else if (relay.hasProgressed()) {
                retries = new Retries(call, call.deadline());
            }
            retries.pauseOrThrow(new RefusedException(failure.get()));
        }
    }
}

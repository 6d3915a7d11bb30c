package io.ridgeline.runtime.store;

import com.google.protobuf.MessageLite;
import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.v1.AppendAcrossResponse;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.GetEventResponse;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.SetStreamMetadataRequest;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.Credentials;
import io.ridgeline.runtime.access.Permission;
import io.ridgeline.runtime.call.CallMemory;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.read.BoundsReading;
import io.ridgeline.runtime.read.EventLookupReading;
import io.ridgeline.runtime.read.EventReceiver;
import io.ridgeline.runtime.read.EventsReading;
import io.ridgeline.runtime.read.ReadScope;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.read.Reading;
import io.ridgeline.runtime.read.scan.ScanContext;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.StoredEvent;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The appends and reads of one caller, with its rights and the limits of the node (decision 63).
/// Thread-safe; no method blocks.
///
/// Futures complete on the threads of the node, so the code that continues them must not block.
/// [UnaryResponses#refusal] tells the error for one that has failed.
public final class Store {
    private final Stores node;
    private final CallAccess access;
    private final @Nullable Credentials watched;
    private final boolean isTranslated;
    private final boolean isLocalOnly;
    private final long deadlineNanos;

    /// Completes once the latest append has reached its shard, or was refused.
    private CompletableFuture<?> submitted = CompletableFuture.completedFuture(true);

    /// @param watched the login that must stay valid during reads; null if the front watches it
    Store(
            Stores node,
            CallAccess access,
            @Nullable Credentials watched,
            boolean isTranslated,
            boolean isLocalOnly,
            long deadlineNanos) {
        this.node = node;
        this.access = access;
        this.watched = watched;
        this.isTranslated = isTranslated;
        this.isLocalOnly = isLocalOnly;
        this.deadlineNanos = deadlineNanos;
    }

    /// {@return the name of the user}
    public String user() {
        return access.user().name();
    }

    /// Appends a transaction. Appends to one partition keep the order of these calls, although none
    /// waits for the result of another.
    public CompletableFuture<AppendResponse> append(AppendRequest request) {
        return append(request.toByteArray())
                .thenApply(response -> response.as(AppendResponse.parser()));
    }

    /// Does the same with the encoded request and response.
    public synchronized CompletableFuture<EncodedMessage> append(byte[] request) {
        CompletableFuture<EncodedMessage> result = new CompletableFuture<>();
        submitted =
                submitted
                        .thenCompose(_ -> {
                            access.require(Permission.WRITE, "Append");
                            return node.appends().submit(request, access, deadlineNanos, result);
                        })
                        .handle((_, failure) ->
                                failure != null && result.completeExceptionally(failure));
        return result;
    }

    /// Appends a transaction with several partition keys.
    public CompletableFuture<AppendAcrossResponse> appendAcross(AppendAcrossRequest request) {
        return appendAcross(request.toByteArray())
                .thenApply(response -> response.as(AppendAcrossResponse.parser()));
    }

    /// Does the same with the encoded request and response.
    public CompletableFuture<EncodedMessage> appendAcross(byte[] request) {
        return write(
                "AppendAcross", () -> node.appends().appendAcross(request, access, deadlineNanos));
    }

    /// Appends the metadata of a stream, and puts its limits into force.
    public CompletableFuture<AppendResponse> setMetadata(SetStreamMetadataRequest request) {
        return write("SetStreamMetadata", () -> node.retention().setMetadata(request, access));
    }

    private <R> CompletableFuture<R> write(String method, Supplier<CompletableFuture<R>> write) {
        return CompletableFuture.completedFuture(true)
                .thenCompose(_ -> {
                    access.require(Permission.WRITE, method);
                    return write.get();
                });
    }

    /// Begins a read of existing events.
    public ReadTask<?> read(ScanRequest request, EventReceiver<ReadResponse> receiver) {
        return start("Read", receiver, (_, context) -> new EventsReading(request, context));
    }

    /// Begins a subscription.
    public ReadTask<?> subscribe(SubscribeRequest request, EventReceiver<SubscribeFrame> receiver) {
        return start(
                "Subscribe",
                receiver,
                (task, context) ->
                        node.subscriptions()
                                .subscribe(request, context, task, () -> !receiver.isReady()));
    }

    /// Begins a lookup of the ends of a stream, key or partition, which has one notice.
    public ReadTask<?> bounds(GetBoundsRequest request, EventReceiver<GetBoundsResponse> receiver) {
        return start("GetBounds", receiver, (_, context) -> new BoundsReading(request, context));
    }

    /// Begins a lookup of one event.
    public ReadTask<?> event(GetEventRequest request, EventReceiver<GetEventResponse> receiver) {
        return start(
                "GetEvent", receiver, (_, context) -> new EventLookupReading(request, context));
    }

    /// {@return the ends of a stream, key or partition, with every write that was acknowledged
    /// before}
    public CompletableFuture<GetBoundsResponse> bounds(GetBoundsRequest request) {
        return SingleResult.<GetBoundsResponse, GetBoundsResponse>of(
                        null, notice -> notice, receiver -> bounds(request, receiver))
                .thenApply(Optional::orElseThrow);
    }

    /// {@return the event with an id, as a function has copied it}
    public <T> CompletableFuture<T> event(GetEventRequest request, Function<StoredEvent, T> copy) {
        return SingleResult.<GetEventResponse, T>of(
                        copy, null, receiver -> event(request, receiver))
                .thenApply(Optional::orElseThrow);
    }

    /// {@return the event of a read with a limit of one, as a function has copied it}
    public <T> CompletableFuture<Optional<T>> first(
            ScanRequest request, Function<StoredEvent, T> copy) {
        return SingleResult.<ReadResponse, T>of(copy, null, receiver -> read(request, receiver));
    }

    private <N extends MessageLite> ReadTask<N> start(
            String method,
            EventReceiver<N> receiver,
            BiFunction<ReadTask<N>, ScanContext, Reading<N>> reading) {
        ReadService reads = node.reads();
        ReadScope scope = reads.scope(isLocalOnly);
        CallMemory memory = new CallMemory(node.callMemory(), isTranslated);

        ReadTask<N> task =
                new ReadTask<>(
                        receiver,
                        scope.executor(),
                        reads.settings().pageBytes(),
                        wake -> node.unreadResponses().open(wake, receiver::reset, isTranslated),
                        started -> {
                            access.require(Permission.READ, method);
                            return reading.apply(
                                    started,
                                    reads.context(
                                            scope,
                                            access,
                                            deadlineNanos - System.nanoTime(),
                                            started::wake,
                                            memory));
                        });
        task.whenEnded(memory::release);
        if (watched != null && node.access().isEnabled()) {
            task.whenEnded(
                    node.logins().add(watched, access.user(), task::end, receiver::reset)::close);
        }
        task.wake();
        return task;
    }
}

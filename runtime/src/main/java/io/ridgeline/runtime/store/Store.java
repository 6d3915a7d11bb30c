package io.ridgeline.runtime.store;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.v1.AppendAcrossResponse;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.GetEventResponse;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.RetentionGrpc;
import io.ridgeline.api.v1.SetStreamMetadataRequest;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.Caller;
import io.ridgeline.runtime.access.OpenCalls;
import io.ridgeline.runtime.access.Permission;
import io.ridgeline.runtime.call.CallMemory;
import io.ridgeline.runtime.group.member.MemberCall;
import io.ridgeline.runtime.group.member.MemberClient;
import io.ridgeline.runtime.rank.RankService;
import io.ridgeline.runtime.rank.RankedEvents;
import io.ridgeline.runtime.read.EventLookupReading;
import io.ridgeline.runtime.read.EventReceiver;
import io.ridgeline.runtime.read.EventsReading;
import io.ridgeline.runtime.read.ReadScope;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.read.Reading;
import io.ridgeline.runtime.read.scan.ScanContext;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.retention.ShownVersions;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.event.StreamKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The appends, reads and commands of one caller, with its rights and the limits of the node
/// (decision 63). Thread-safe. No method waits, but an event loop may do a small read or write
/// itself while the disk is fast.
///
/// Futures complete on the threads of the node, so the code that continues them must not block.
/// [UnaryResponses#refusal] tells the error for one that has failed.
public final class Store {
    private static final String SUBSCRIBE = "Subscribe";

    private final Stores node;
    private final CallAccess access;
    private final @Nullable Caller translated;
    private final boolean isLocalOnly;
    private final long deadlineNanos;
    private final TraceHeaders trace;

    /// Completes once the latest append has reached its shard, or was refused. Guarded by itself,
    /// and shared with the results of [#within].
    private final AtomicReference<CompletableFuture<?>> submitted;

    /// @param translated the caller of another protocol, whose login the store keeps checking; null
    ///   for a call of our gRPC API
    Store(
            Stores node,
            CallAccess access,
            @Nullable Caller translated,
            boolean isLocalOnly,
            long deadlineNanos) {
        this(
                node,
                access,
                translated,
                isLocalOnly,
                deadlineNanos,
                TraceHeaders.NONE,
                new AtomicReference<>(CompletableFuture.completedFuture(true)));
    }

    private Store(
            Stores node,
            CallAccess access,
            @Nullable Caller translated,
            boolean isLocalOnly,
            long deadlineNanos,
            TraceHeaders trace,
            AtomicReference<CompletableFuture<?>> submitted) {
        this.trace = trace;
        this.submitted = submitted;
        this.node = node;
        this.access = access;
        this.translated = translated;
        this.isLocalOnly = isLocalOnly;
        this.deadlineNanos = deadlineNanos;
    }

    /// {@return the name of the user}
    public String user() {
        return access.user().name();
    }

    /// {@return a store of the same caller that gives up sooner} The appends of both keep their
    /// order.
    public Store within(long timeoutNanos) {
        long now = System.nanoTime();
        return new Store(
                node,
                access,
                translated,
                isLocalOnly,
                now + Math.min(timeoutNanos, deadlineNanos - now),
                trace,
                submitted);
    }

    /// {@return a store of the same caller whose appends with one partition key belong to a trace,
    /// unless they name another}
    public Store inTrace(TraceHeaders headers) {
        return headers.isEmpty()
                ? this
                : new Store(
                        node, access, translated, isLocalOnly, deadlineNanos, headers, submitted);
    }

    /// Appends a transaction. Appends with one partition key keep the order of these calls,
    /// although none waits for the result of another.
    public CompletableFuture<AppendResponse> append(AppendRequest request) {
        return append(request.toByteArray())
                .thenApply(response -> response.as(AppendResponse.parser()));
    }

    /// Does the same with the encoded request and response.
    public CompletableFuture<EncodedMessage> append(byte[] request) {
        CompletableFuture<EncodedMessage> result = new CompletableFuture<>();
        synchronized (submitted) {
            submitted.set(
                    submitted
                            .get()
                            .thenCompose(_ -> submit(request, result))
                            .handle((_, failure) ->
                                    failure != null && result.completeExceptionally(failure)));
        }
        return result;
    }

    private CompletableFuture<?> submit(byte[] request, CompletableFuture<EncodedMessage> result) {
        CallAccess caller = permitted(EventStoreGrpc.getAppendMethod());
        return node.appends().submit(request, caller, deadlineNanos, trace, result);
    }

    /// Appends a transaction with several partition keys.
    public CompletableFuture<AppendAcrossResponse> appendAcross(AppendAcrossRequest request) {
        return appendAcross(request.toByteArray())
                .thenApply(response -> response.as(AppendAcrossResponse.parser()));
    }

    /// Does the same with the encoded request and response.
    public CompletableFuture<EncodedMessage> appendAcross(byte[] request) {
        return run(
                EventStoreGrpc.getAppendAcrossMethod(),
                caller -> node.appends().appendAcross(request, caller, deadlineNanos, trace));
    }

    /// Appends the first transactions of an encoded `AppendInOrderRequest`.
    public CompletableFuture<EncodedMessage> appendInOrder(byte[] request) {
        return run(
                EventStoreGrpc.getAppendInOrderMethod(),
                caller -> node.appends().appendInOrder(request, caller, deadlineNanos, trace));
    }

    /// Appends the metadata of a stream, and puts its limits into force.
    public CompletableFuture<AppendResponse> setMetadata(SetStreamMetadataRequest request) {
        return run(
                RetentionGrpc.getSetStreamMetadataMethod(),
                caller -> node.retention().setMetadata(request, caller));
    }

    /// Runs one of the [StoreCommands].
    public <Q, R> CompletableFuture<R> command(MethodDescriptor<Q, R> method, Q request) {
        return run(method, caller -> node.commands().run(method, request, caller));
    }

    private <R> CompletableFuture<R> run(
            MethodDescriptor<?, ?> method, Function<CallAccess, CompletableFuture<R>> work) {
        return CompletableFuture.completedFuture(method)
                .thenApply(this::permitted)
                .thenCompose(work);
    }

    /// A translated request may have taken long to arrive, so its login is checked again.
    private CallAccess permitted(MethodDescriptor<?, ?> method) {
        CallAccess present = translated == null ? access : node.access().logIn(translated);
        present.require(method);
        return present;
    }

    /// Makes the caller a member of the group that its first message names.
    ///
    /// @throws RefusedException if it may not read
    public MemberCall consume(MemberClient client) {
        CallAccess caller = permitted(ConsumerGroupsGrpc.getConsumeMethod());
        CallMemory memory = new CallMemory(node.clients(), translated != null, true);
        MemberCall member =
                node.groups()
                        .consume(
                                client,
                                caller,
                                memory,
                                (request, change) ->
                                        node.commands().onJoined(request, change, caller));
        watchLogin(member::end, member::cancel, member.done());
        return member;
    }

    private void watchLogin(Consumer<Refusal> end, Runnable reset, CompletableFuture<?> ended) {
        if (translated != null && node.access().isEnabled()) {
            OpenCalls.OpenCall call =
                    node.logins().add(translated.credentials(), access.user(), end, reset);
            CompletableFuture<?> _ = ended.thenRun(call::close);
        }
    }

    /// Begins a read of existing events.
    public ReadTask<?> read(ScanRequest request, EventReceiver<ReadResponse> receiver) {
        return start(
                "Read",
                request.isOfOneKey(),
                receiver,
                (_, context) ->
                        node.reads()
                                .checked(request, context, new EventsReading(request, context)));
    }

    /// Begins a read of a stream that has no metadata.
    ///
    /// @param onMetadata runs if it has some; the read then ends without events
    public ReadTask<?> readUnlessMetadata(
            ScanRequest request, EventReceiver<ReadResponse> receiver, Runnable onMetadata) {
        return start(
                "Read",
                true,
                receiver,
                (_, context) ->
                        node.reads()
                                .checked(
                                        request,
                                        context,
                                        new EventsReading(request, context, onMetadata)));
    }

    /// {@return the versions of a stream that are within the limits of its metadata}
    public CompletableFuture<ShownVersions> shownVersions(StreamKey stream) {
        return run(
                EventStoreGrpc.getReadStreamMethod(),
                caller -> node.retention().shownVersions(stream, caller));
    }

    /// {@return the ordinal after which a subscriber misses nothing, even if it has rounded its
    /// own}
    public CompletableFuture<Long> safeStart(long after) {
        return run(
                EventStoreGrpc.getSubscribeMethod(),
                caller -> node.subscriptions().roundedPositions().safeStart(after, caller));
    }

    /// Begins a subscription.
    public ReadTask<?> subscribe(SubscribeRequest request, EventReceiver<SubscribeFrame> receiver) {
        return subscribe(request, ScanRequest::of, receiver);
    }

    /// Begins a subscription to several partitions, [with deleted events][ScanRequest#withDeleted].
    public ReadTask<?> subscribeWithDeleted(
            SubscribeRequest request, EventReceiver<SubscribeFrame> receiver) {
        return subscribe(request, each -> ScanRequest.of(each).withDeleted(), receiver);
    }

    /// {@return the last stored mark before the event with a rank}
    public CompletableFuture<RankService.Found> markBefore(RankedEvents events, long rank) {
        return readable(events).thenCompose(_ -> node.ranks().before(events, rank));
    }

    /// {@return the last stored mark up to an ordinal}
    public CompletableFuture<RankService.Found> markUpTo(RankedEvents events, long ordinal) {
        return readable(events).thenCompose(_ -> node.ranks().upTo(events, ordinal));
    }

    private CompletableFuture<?> readable(RankedEvents events) {
        return CompletableFuture.completedFuture(access).thenAccept(events::requireReadable);
    }

    private ReadTask<?> subscribe(
            SubscribeRequest request,
            Function<SubscribeRequest, ScanRequest> events,
            EventReceiver<SubscribeFrame> receiver) {
        return start(
                SUBSCRIBE,
                false,
                receiver,
                (task, context) -> {
                    ScanRequest scan = events.apply(request);
                    return node.reads()
                            .checked(
                                    scan,
                                    context,
                                    node.subscriptions()
                                            .subscribe(
                                                    request,
                                                    scan,
                                                    context,
                                                    task,
                                                    () -> !receiver.isReady()));
                });
    }

    /// Begins a lookup of the ends of a stream, key or partition, which has one notice.
    public ReadTask<?> bounds(GetBoundsRequest request, EventReceiver<GetBoundsResponse> receiver) {
        return start(
                "GetBounds", true, receiver, (_, context) -> node.reads().bounds(request, context));
    }

    /// Begins a lookup of one event.
    public ReadTask<?> event(GetEventRequest request, EventReceiver<GetEventResponse> receiver) {
        return start(
                "GetEvent",
                true,
                receiver,
                (_, context) -> new EventLookupReading(request, context));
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

    /// @param isLikelyShort whether the read may begin on the calling thread
    private <N extends MessageLite> ReadTask<N> start(
            String method,
            boolean isLikelyShort,
            EventReceiver<N> receiver,
            BiFunction<ReadTask<N>, ScanContext, Reading<N>> reading) {
        ReadService reads = node.reads();
        ReadScope scope = reads.scope(isLocalOnly);
        CallMemory memory =
                new CallMemory(node.clients(), translated != null, method.equals(SUBSCRIBE));

        ReadTask<N> task =
                new ReadTask<>(
                        receiver,
                        scope.executor(),
                        reads.settings().pageBytes(),
                        wake ->
                                node.unreadResponses()
                                        .open(wake, receiver::reset, translated != null),
                        started -> {
                            access.require(Permission.READ, method);
                            memory.take(0, 0);
                            return reading.apply(
                                    started,
                                    reads.context(
                                            scope,
                                            access,
                                            deadlineNanos - System.nanoTime(),
                                            started::wake,
                                            memory));
                        });
        CompletableFuture<?> _ = task.ended().thenRun(memory::release);
        watchLogin(task::end, receiver::reset, task.ended());
        if (isLikelyShort) {
            reads.beginShort(task, scope);
        } else {
            task.wake();
        }
        return task;
    }
}

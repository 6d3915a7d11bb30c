package io.ridgeline.runtime.read;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.ShortRead;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.fetch.Fetcher;
import io.ridgeline.runtime.read.listing.StreamListing;
import io.ridgeline.runtime.read.merge.MergeBuffers;
import io.ridgeline.runtime.read.merge.MergeContext;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.remote.RemoteNodes;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.spi.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The entry point for reads. A small thread pool serves any number of calls, because a call that
/// waits for its client or for another node does not hold a thread. Thread-safe.
public final class ReadService {
    private static final Metadata.Key<String> LOCAL_ONLY =
            Metadata.Key.of("ridgeline-local-only", Metadata.ASCII_STRING_MARSHALLER);

    private final NodeContext node;
    private final ReadSettings settings;
    private final ReadScope here;
    private final ReadScope anywhere;
    private final Fetcher fetcher;
    private final ReadIndexes readIndexes;
    private final UnreadResponses unreadResponses;

    private final ShortReadsCall.Threads shortReadThreads;
    private final ShortReadsCall.Threads fetchingThreads;
    private final BlockingCalls listings = new BlockingCalls("searches for streams", 2);

    /// @param remoteNodes the coordinators that are asked for read indexes
    /// @param unreadResponses shared by all calls of the node
    /// @param readAhead the memory for the pages that all merges keep
    /// @param answersFetches tells whether a node runs a release that serves other nodes' reads
    public ReadService(
            NodeContext node,
            ReadSettings settings,
            RemoteNodes remoteNodes,
            UnreadResponses unreadResponses,
            MemoryShare readAhead,
            Predicate<NodeId> answersFetches) {
        this.node = node;
        this.settings = settings;
        this.unreadResponses = unreadResponses;
        readIndexes =
                new ReadIndexes(
                        remoteNodes, ReadIndexes::submit, node.addresses(), settings.timeout());
        fetcher = new Fetcher(node, readIndexes, answersFetches, settings.timeout());
        MergeBuffers buffers = new MergeBuffers(readAhead);
        here =
                new ReadScope(
                        new MergeContext(
                                new LocalPartitions(node),
                                node.time(),
                                buffers,
                                settings.pageBytes()),
                        node.threads().pool("read", settings.threads()));
        // A pool of their own, so that a node that does not answer delays no local read.
        anywhere =
                new ReadScope(
                        new MergeContext(
                                new LocalPartitions(node, fetcher),
                                node.time(),
                                buffers,
                                settings.pageBytes()),
                        node.threads().pool("fetch", Fetcher.THREADS));
        fetchingThreads =
                new ShortReadsCall.Threads(
                        anywhere.executor(),
                        settings.threads(),
                        () -> false,
                        new InlineReadPolicy(),
                        System::nanoTime);
        // A pool of their own, so that long reads do not delay short ones.
        Executor shortReads = node.threads().pool("short-read", settings.threads());
        shortReadThreads =
                new ShortReadsCall.Threads(
                        shortReads,
                        settings.threads(),
                        this::isStorageLocal,
                        new InlineReadPolicy(),
                        System::nanoTime);
    }

    private boolean isStorageLocal() {
        return !node.hasPartitions() || !node.partitions().ofSlot(0).loop().isStorageRemote();
    }

    /// Adds a partition of clients, before its loop serves it.
    public void addPartition(Partition partition) {
        fetcher.addPartition(partition);
    }

    /// {@return the scope of a call with these headers}
    public ReadScope scope(Metadata headers) {
        return scope(headers.containsKey(LOCAL_ONLY));
    }

    private ReadScope scope(boolean isLocalOnly) {
        return isLocalOnly || (node.hasPartitions() && node.partitions().areAllHere())
                ? here
                : anywhere;
    }

    /// {@return a scope with all partitions, even those that only other nodes have}
    public ReadScope scope() {
        return scope(false);
    }

    /// {@return the listener for a `ReadStream` call}
    public ServerCall.Listener<ReadStreamRequest> readStream(
            ServerCall<ReadStreamRequest, EncodedMessage> call,
            ReadScope scope,
            long callDeadlineNanos) {
        return call(call, scope, this::streamReading, callDeadlineNanos);
    }

    /// {@return the listener for a `ReadPartition` call}
    public ServerCall.Listener<ReadPartitionRequest> readPartition(
            ServerCall<ReadPartitionRequest, EncodedMessage> call,
            ReadScope scope,
            long callDeadlineNanos) {
        return call(
                call,
                scope,
                (request, context) ->
                        events(() -> context.scope().planner().plan(request), context),
                callDeadlineNanos);
    }

    /// {@return the listener for a `ReadAll` call}
    public ServerCall.Listener<ReadAllRequest> readAll(
            ServerCall<ReadAllRequest, EncodedMessage> call,
            ReadScope scope,
            long callDeadlineNanos) {
        return call(
                call,
                scope,
                (request, context) ->
                        events(() -> context.scope().planner().plan(request), context),
                callDeadlineNanos);
    }

    /// {@return the listener for a `ReadQuery` call}
    public ServerCall.Listener<ReadQueryRequest> readQuery(
            ServerCall<ReadQueryRequest, EncodedMessage> call,
            ReadScope scope,
            long callDeadlineNanos) {
        return call(call, scope, this::queryReading, callDeadlineNanos);
    }

    /// {@return the listener for a `GetBounds` call}
    public ServerCall.Listener<GetBoundsRequest> getBounds(
            ServerCall<GetBoundsRequest, EncodedMessage> call,
            ReadScope scope,
            long callDeadlineNanos) {
        return call(call, scope, this::boundsReading, callDeadlineNanos);
    }

    /// {@return the listener for a `GetEvent` call}
    public ServerCall.Listener<GetEventRequest> getEvent(
            ServerCall<GetEventRequest, EncodedMessage> call,
            ReadScope scope,
            long callDeadlineNanos) {
        return call(call, scope, this::eventReading, callDeadlineNanos);
    }

    /// {@return the listener for a `ShortReads` call}
    public ServerCall.Listener<byte[]> shortReads(
            ServerCall<byte[], EncodedMessage> call, Metadata headers) {
        CallAccess access = CallAccess.current();
        boolean isLocalOnly = headers.containsKey(LOCAL_ONLY);
        return new ShortReadsCall(call, unreadResponses, () -> mode(scope(isLocalOnly), access))
                .start();
    }

    private ShortReadsCall.Mode mode(ReadScope scope, CallAccess access) {
        return new ShortReadsCall.Mode(
                scope.equals(here) ? shortReadThreads : fetchingThreads,
                (read, wake) -> reading(read, scope, access, wake));
    }

    private Reading reading(ShortRead read, ReadScope scope, CallAccess access, Runnable wake) {
        long millis = Integer.toUnsignedLong(read.getTimeoutMillis());
        long nanos = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
        ReadContext context =
                new ReadContext(
                        scope,
                        access,
                        System.nanoTime() + Math.min(nanos, settings.timeout().toNanos()),
                        wake);
        return switch (read.getRequestCase()) {
            case STREAM -> streamReading(read.getStream(), context);
            case QUERY -> queryReading(read.getQuery(), context);
            case EVENT -> eventReading(read.getEvent(), context);
            case BOUNDS -> boundsReading(read.getBounds(), context);
            case REQUEST_NOT_SET ->
                    _ -> {
                        throw RefusedException.invalid(
                                "reads.request", "set stream, query, event or bounds");
                    };
        };
    }

    private Reading streamReading(ReadStreamRequest request, ReadContext context) {
        return events(
                () -> {
                    context.access().requireStream(request.getStream());
                    return context.scope().planner().plan(request);
                },
                context);
    }

    private Reading queryReading(ReadQueryRequest request, ReadContext context) {
        return events(() -> context.scope().planner().plan(request), context);
    }

    private Reading events(Supplier<ReadPlan> plan, ReadContext context) {
        return new EventsReading(readIndexes, plan, context);
    }

    private Reading eventReading(GetEventRequest request, ReadContext context) {
        return new EventLookupReading(request, readIndexes, context.scope().partitions(), context);
    }

    private Reading boundsReading(GetBoundsRequest request, ReadContext context) {
        return new BoundsReading(request, readIndexes, context.scope().partitions(), context);
    }

    private <Q> ReadCall<Q> call(
            ServerCall<Q, EncodedMessage> call,
            ReadScope scope,
            BiFunction<Q, ReadContext, Reading> readings,
            long callDeadlineNanos) {
        long configured = System.nanoTime() + settings.timeout().toNanos();
        long deadlineNanos = configured - callDeadlineNanos < 0 ? configured : callDeadlineNanos;
        return new ReadCall<>(
                call, scope, unreadResponses, settings.pageBytes(), readings, deadlineNanos);
    }

    /// {@return a page of the list of streams}
    public CompletableFuture<ListStreamsResponse> listStreams(
            ListStreamsRequest request, CallAccess caller) {
        return listings.run(
                () -> new StreamListing(request, caller).read(node.partitions(), node.addresses()));
    }

    /// Repeats no request to a coordinator from now on.
    public void stop() {
        readIndexes.stop();
    }

    /// {@return the settings, which apply to all features that read}
    public ReadSettings settings() {
        return settings;
    }

    /// {@return the partitions that can be read on this node}
    public LocalPartitions partitions() {
        return here.partitions();
    }

    /// {@return the source of the positions up to which reads see partitions}
    public ReadIndexes readIndexes() {
        return readIndexes;
    }

    /// {@return the threads that may read from the disk}
    public Executor executor() {
        return here.executor();
    }
}

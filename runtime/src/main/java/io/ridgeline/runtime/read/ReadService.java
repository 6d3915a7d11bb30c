package io.ridgeline.runtime.read;

import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.api.v1.ShortRead;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.call.CallMemory;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.fetch.Fetcher;
import io.ridgeline.runtime.read.keys.KeylessNames;
import io.ridgeline.runtime.read.listing.ListingFreshness;
import io.ridgeline.runtime.read.listing.StreamListing;
import io.ridgeline.runtime.read.log.RemovalCounter;
import io.ridgeline.runtime.read.merge.MergeBuffers;
import io.ridgeline.runtime.read.merge.MergeContext;
import io.ridgeline.runtime.read.merge.MergeStops;
import io.ridgeline.runtime.read.merge.PageReadAhead;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.runtime.read.scan.RemovalSummaries;
import io.ridgeline.runtime.read.scan.ScanContext;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.remote.RemoteNodes;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.thread.EventLoops;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.PrefixParser;
import io.ridgeline.spi.event.StreamKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The entry point for reads. A small thread pool serves any number of calls, because a call that
/// waits for its client or for another node does not hold a thread. Thread-safe.
public final class ReadService {
    private static final int LISTINGS_MAX = 2;
    private static final int LISTING_FETCHES_MAX = 16;

    private final NodeContext node;
    private final ReadSettings settings;
    private final ReadScope here;
    private final ReadScope anywhere;
    private final Fetcher fetcher;
    private final KeylessNames names;
    private final ReadIndexes readIndexes;
    private final RemovalCounter removals = new RemovalCounter();
    private final RemovalSummaries removalSummaries = new RemovalSummaries();
    private final UnreadResponses unreadResponses;

    private final ShortReadsCall.Threads shortReadThreads;
    private final ShortReadsCall.Threads fetchingThreads;
    private final BlockingCalls listings;

    /// Apart from the threads of reads, which a listing could otherwise occupy all at once.
    private final Executor listingFetches;

    /// Counted apart, so that a node that does not answer delays no local listing.
    private final BlockingCalls fetchingListings =
            new BlockingCalls("searches for the streams of other nodes", 8);

    /// @param remoteNodes the coordinators that are asked for read indexes
    /// @param unreadResponses shared by all calls of the node
    /// @param readAhead the memory for the pages that all merges keep
    public ReadService(
            NodeContext node,
            ReadSettings settings,
            RemoteNodes remoteNodes,
            UnreadResponses unreadResponses,
            MemoryShare readAhead) {
        this.node = node;
        this.settings = settings;
        this.unreadResponses = unreadResponses;
        readIndexes =
                new ReadIndexes(
                        remoteNodes, ReadIndexes::submit, node.addresses(), settings.timeout());
        fetcher = new Fetcher(node, readIndexes, settings.timeout());
        names = new KeylessNames(node, this::hasEvents);
        listings =
                new BlockingCalls(
                        "searches for streams",
                        LISTINGS_MAX,
                        node.threads().pool("listing", LISTINGS_MAX));
        listingFetches = node.threads().pool("listing-fetch", LISTING_FETCHES_MAX);
        MergeBuffers buffers = new MergeBuffers(readAhead);
        PageReadAhead nextPages =
                new PageReadAhead(
                        node.threads()
                                .pool(
                                        "read-ahead",
                                        PageReadAhead.threadsFor(
                                                Runtime.getRuntime().availableProcessors())));
        MergeStops stops = new MergeStops();
        here =
                new ReadScope(
                        new MergeContext(
                                new LocalPartitions(node),
                                node.time(),
                                buffers,
                                nextPages,
                                stops,
                                removals,
                                settings.pageBytes()),
                        node.threads().pool("read", settings.threads()));
        // A pool of their own, so that a node that does not answer delays no local read.
        anywhere =
                new ReadScope(
                        new MergeContext(
                                new LocalPartitions(node, fetcher),
                                node.time(),
                                buffers,
                                nextPages,
                                stops,
                                removals,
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
        names.addPartition(partition);
    }

    /// {@return the check for calls that give no partition key}
    public KeylessNames names() {
        return names;
    }

    /// A tombstone counts, since its error is the better one.
    private boolean hasEvents(StreamKey stream, boolean isLinearizable) {
        InternalStreamReader reader =
                isLinearizable
                        ? new ReadSnapshot(this).of(stream)
                        : InternalStreamReader.published(scope().partitions(), stream);
        return reader.nextVersion() > 0 || reader.firstVersion() > 0;
    }

    /// {@return a reading of a scan that fails if the scan lacks the partition key of its stream}
    public <N extends MessageLite> Reading<N> checked(
            ScanRequest request, ScanContext context, Reading<N> reading) {
        return request.source() instanceof ScanRequest.Source.OfStream source
                        && !source.isKeyGiven()
                ? checked(source.stream().stream(), context, reading)
                : reading;
    }

    /// {@return the reading for `GetBounds`, with the same check}
    public Reading<GetBoundsResponse> bounds(GetBoundsRequest request, ScanContext context) {
        BoundsReading reading = new BoundsReading(request, context);
        return request.getIsDefaultKey() && !request.getStream().isEmpty()
                ? checked(request.getStream(), context, reading)
                : reading;
    }

    private <N extends MessageLite> Reading<N> checked(
            String stream, ScanContext context, Reading<N> reading) {
        if (!names.needsCheck(stream)) {
            return reading;
        }
        CompletableFuture<Optional<Refusal>> verdict =
                CompletableFuture.supplyAsync(
                        () -> Optional.ofNullable(names.check(stream, context.access())),
                        names.executor());
        CompletableFuture<?> _ = verdict.whenComplete((_, _) -> context.wake().run());
        return new KeylessReading<>(verdict, reading);
    }

    /// {@return the scope of a call}
    ///
    /// @param isLocalOnly whether it reads only the replicas of this node
    public ReadScope scope(boolean isLocalOnly) {
        return isLocalOnly || (node.hasPartitions() && node.partitions().areAllHere())
                ? here
                : anywhere;
    }

    /// {@return a scope with all partitions, even those that only other nodes have}
    public ReadScope scope() {
        return scope(false);
    }

    /// Starts a read that probably needs only a few events. An event loop begins it itself while
    /// such reads are fast.
    public void beginShort(ReadTask<?> task, ReadScope scope) {
        if (scope.equals(here) && isStorageLocal()) {
            InlineReadPolicy policy = shortReadThreads.policy();
            task.beginShort(
                    EventLoops.isCurrent() && policy.admits()
                            ? Runnable::run
                            : shortReadThreads.pool(),
                    policy::onRead);
        } else {
            task.wake();
        }
    }

    /// {@return the context for a read of a caller}
    ///
    /// @param timeoutNanos the time that the caller waits; it may be longer than the node's limit
    /// @param memory null if the read is not counted
    public ScanContext context(
            ReadScope scope,
            CallAccess access,
            long timeoutNanos,
            Runnable wake,
            @Nullable CallMemory memory) {
        long deadlineNanos =
                System.nanoTime() + Math.min(timeoutNanos, settings.timeout().toNanos());
        return new ScanContext(
                scope.merges(), readIndexes, removalSummaries, access, deadlineNanos, wake, memory);
    }

    /// {@return the context for a scan of the node itself, which sees all events}
    public ScanContext contextOfNode(Runnable wake) {
        return context(scope(), CallAccess.NODE, Long.MAX_VALUE, wake, null);
    }

    /// {@return the listener for a `ShortReads` call}
    public ServerCall.Listener<byte[]> shortReads(
            ServerCall<byte[], EncodedMessage> call, boolean isLocalOnly) {
        CallAccess access = CallAccess.current();
        return new ShortReadsCall(
                        call,
                        unreadResponses,
                        EventLoops.current(),
                        () -> mode(scope(isLocalOnly), access))
                .start();
    }

    private ShortReadsCall.Mode mode(ReadScope scope, CallAccess access) {
        return new ShortReadsCall.Mode(
                scope.equals(here) ? shortReadThreads : fetchingThreads,
                (read, wake) -> reading(read, scope, access, wake));
    }

    private Reading<?> reading(ShortRead read, ReadScope scope, CallAccess access, Runnable wake) {
        long millis = Integer.toUnsignedLong(read.getTimeoutMillis());
        long nanos = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
        ScanContext context = context(scope, access, nanos, wake, null);
        return switch (read.getRequestCase()) {
            case STREAM -> {
                ScanRequest request = ScanRequest.of(read.getStream());
                yield checked(request, context, new EventsReading(request, context));
            }
            case QUERY -> new EventsReading(ScanRequest.of(read.getQuery()), context);
            case EVENT -> new EventLookupReading(read.getEvent(), context);
            case BOUNDS -> bounds(read.getBounds(), context);
            case REQUEST_NOT_SET ->
                    throw RefusedException.invalid(
                            "reads.request", "set stream, query, event or bounds");
        };
    }

    /// {@return a page of the list of streams} It names the partitions that the scope cannot read.
    public CompletableFuture<ListStreamsResponse> listStreams(
            ListStreamsRequest request, CallAccess caller, ReadScope scope) {
        ListStreamsRequest parsed =
                request.getWholeName()
                        ? request
                        : request.toBuilder()
                                .setPrefix(PrefixParser.parse("prefix", request.getPrefix()))
                                .build();
        BlockingCalls calls = scope.equals(here) ? listings : fetchingListings;
        return calls.run(() -> {
            StreamListing listing = new StreamListing(parsed, caller);
            new ListingFreshness(readIndexes, listingFetches, settings.timeout())
                    .await(parsed, scope.partitions());
            return listing.read(scope.partitions(), node.addresses());
        });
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

    /// {@return the counter of removals, which tells readers that their buffered events may be
    /// gone}
    public RemovalCounter removals() {
        return removals;
    }

    /// {@return the threads that may read from the disk}
    public Executor executor() {
        return here.executor();
    }
}

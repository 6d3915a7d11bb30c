package io.ridgeline.runtime.read;

import io.grpc.ServerCall;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.ReportProgressRequest;
import io.ridgeline.api.v1.ShortRead;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.remote.RemoteNodes;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves reads and subscriptions. A small thread pool serves any number of calls, because a call
/// that waits for its client or for new events does not hold a thread.
public final class ReadService implements AutoCloseable {
    private final Supplier<@Nullable PartitionTable> partitions;
    private final ReadSettings settings;
    private final ReadPlanner planner;
    private final ReadIndexes readIndexes;
    private final UnreadResponses unreadResponses;
    private final ExecutorService executor;

    /// A pool of their own, so that long reads do not delay short ones.
    private final ExecutorService shortReadExecutor;

    private final ShortReadsCall.Threads shortReadThreads;
    private final ScheduledExecutorService timer;
    private final Map<SubscribeCall, SubscriberProgress> subscriptions = new ConcurrentHashMap<>();
    private final Map<Long, SubscriberProgress> byProgressId = new ConcurrentHashMap<>();
    private final Map<PartitionId, SubscriptionNotifier> notifiers = new ConcurrentHashMap<>();
    private volatile boolean stopping;

    /// @param partitions returns null until the node has opened its partitions
    /// @param addresses the address at which clients reach a node, as host:port; empty if unknown
    /// @param remoteNodes the coordinators that are asked for read indexes
    /// @param unreadResponses shared by all calls of the node
    public ReadService(
            Supplier<@Nullable PartitionTable> partitions,
            ReadSettings settings,
            Function<NodeId, String> addresses,
            RemoteNodes remoteNodes,
            UnreadResponses unreadResponses) {
        this.partitions = partitions;
        this.settings = settings;
        this.unreadResponses = unreadResponses;
        planner = new ReadPlanner(this::requirePartitions, addresses);
        executor =
                Executors.newFixedThreadPool(
                        settings.threads(),
                        Thread.ofPlatform().daemon().name("ridgeline-read-", 0).factory());
        shortReadExecutor =
                Executors.newFixedThreadPool(
                        settings.threads(),
                        Thread.ofPlatform().daemon().name("ridgeline-short-read-", 0).factory());
        shortReadThreads =
                new ShortReadsCall.Threads(
                        shortReadExecutor,
                        settings.threads(),
                        this::isStorageLocal,
                        new InlineReadPolicy(),
                        System::nanoTime);
        timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("ridgeline-checkpoints").factory());
        readIndexes =
                new ReadIndexes(remoteNodes, ReadIndexes::submit, addresses, settings.timeout());
        long millis = settings.checkpointInterval().toMillis();
        ScheduledFuture<?> _ =
                timer.scheduleWithFixedDelay(
                        () -> subscriptions.keySet().forEach(SubscribeCall::onCheckpointTimer),
                        millis,
                        millis,
                        TimeUnit.MILLISECONDS);
    }

    private PartitionTable requirePartitions() {
        PartitionTable table = partitions.get();
        if (stopping) {
            throw new RefusedException(Refusal.stopping());
        }
        if (table == null) {
            throw new RefusedException(Refusal.starting());
        }
        return table;
    }

    /// Adds a partition, so that subscriptions are notified of its new events. Called before its
    /// shard serves it.
    public void addPartition(Partition partition) {
        SubscriptionNotifier notifier = new SubscriptionNotifier(partition, executor);
        notifiers.put(partition.id(), notifier);
        partition.setListener(notifier);
    }

    /// {@return the listener for a `ReadStream` call}
    public ServerCall.Listener<ReadStreamRequest> readStream(
            ServerCall<ReadStreamRequest, EncodedMessage> call, long callDeadlineNanos) {
        return new ReadCall<>(call, this, this::streamReading, deadlineNanos(callDeadlineNanos));
    }

    /// {@return the listener for a `ReadPartition` call}
    public ServerCall.Listener<ReadPartitionRequest> readPartition(
            ServerCall<ReadPartitionRequest, EncodedMessage> call, long callDeadlineNanos) {
        return new ReadCall<>(
                call,
                this,
                (request, context) -> new EventsReading(this, () -> planner.plan(request), context),
                deadlineNanos(callDeadlineNanos));
    }

    /// {@return the listener for a `ReadAll` call}
    public ServerCall.Listener<ReadAllRequest> readAll(
            ServerCall<ReadAllRequest, EncodedMessage> call, long callDeadlineNanos) {
        return new ReadCall<>(
                call,
                this,
                (request, context) -> new EventsReading(this, () -> planner.plan(request), context),
                deadlineNanos(callDeadlineNanos));
    }

    /// {@return the listener for a `ReadQuery` call}
    public ServerCall.Listener<ReadQueryRequest> readQuery(
            ServerCall<ReadQueryRequest, EncodedMessage> call, long callDeadlineNanos) {
        return new ReadCall<>(call, this, this::queryReading, deadlineNanos(callDeadlineNanos));
    }

    /// {@return the listener for a `GetBounds` call}
    public ServerCall.Listener<GetBoundsRequest> getBounds(
            ServerCall<GetBoundsRequest, EncodedMessage> call, long callDeadlineNanos) {
        return new ReadCall<>(call, this, this::boundsReading, deadlineNanos(callDeadlineNanos));
    }

    /// {@return the listener for a `GetEvent` call}
    public ServerCall.Listener<GetEventRequest> getEvent(
            ServerCall<GetEventRequest, EncodedMessage> call, long callDeadlineNanos) {
        return new ReadCall<>(call, this, this::eventReading, deadlineNanos(callDeadlineNanos));
    }

    /// {@return the listener for a `ShortReads` call}
    public ServerCall.Listener<byte[]> shortReads(ServerCall<byte[], EncodedMessage> call) {
        CallAccess access = CallAccess.current();
        return new ShortReadsCall(
                        call,
                        shortReadThreads,
                        unreadResponses,
                        (read, wake) -> reading(read, access, wake))
                .start();
    }

    private Reading reading(ShortRead read, CallAccess access, Runnable wake) {
        long millis = Integer.toUnsignedLong(read.getTimeoutMillis());
        long nanos = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
        ReadContext context =
                new ReadContext(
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
                        throw new RefusedException(
                                Refusal.invalid(
                                        "reads.request", "set stream, query, event or bounds"));
                    };
        };
    }

    private Reading streamReading(ReadStreamRequest request, ReadContext context) {
        return new EventsReading(
                this,
                () -> {
                    context.access().requireStream(request.getStream());
                    return planner.plan(request);
                },
                context);
    }

    private Reading queryReading(ReadQueryRequest request, ReadContext context) {
        return new EventsReading(this, () -> planner.plan(request), context);
    }

    private Reading eventReading(GetEventRequest request, ReadContext context) {
        return new EventLookupReading(request, readIndexes, planner, context);
    }

    private Reading boundsReading(GetBoundsRequest request, ReadContext context) {
        return new BoundsReading(request, readIndexes, planner, context);
    }

    private boolean isStorageLocal() {
        PartitionTable table = partitions.get();
        return table == null || !table.ofSlot(0).loop().isStorageRemote();
    }

    /// {@return the listener for a `Subscribe` call}
    public ServerCall.Listener<SubscribeRequest> subscribe(
            ServerCall<SubscribeRequest, EncodedMessage> call) {
        return new SubscribeCall(call, this, planner);
    }

    /// {@return the reads for backups}
    public BackupReads backups() {
        return new BackupReads(
                planner,
                readIndexes,
                executor,
                settings.timeout(),
                requirePartitions().clusterId());
    }

    /// {@return the number of open subscriptions}
    public int subscriptions() {
        return subscriptions.size();
    }

    /// {@return the open subscriptions, in any order}
    public List<SubscriberProgress> subscribers() {
        return List.copyOf(subscriptions.values());
    }

    /// Notes how far a subscriber has handled its events.
    public void onProgress(ReportProgressRequest report) {
        SubscriberProgress progress = byProgressId.get(report.getProgressId());
        if (progress != null) {
            progress.onReport(report.getPosition());
        }
    }

    /// Ends all subscriptions and refuses new reads.
    public void stop() {
        stopping = true;
        readIndexes.stop();
        subscriptions.keySet().forEach(each -> each.end(Refusal.stopping()));
    }

    @Override
    public void close() {
        stop();
        timer.shutdownNow();
        executor.shutdown();
        shortReadExecutor.shutdown();
        awaitEnd(executor);
        awaitEnd(shortReadExecutor);
    }

    private static void awaitEnd(ExecutorService pool) {
        try {
            if (!pool.awaitTermination(1, TimeUnit.SECONDS)) {
                pool.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            pool.shutdownNow();
        }
    }

    ExecutorService executor() {
        return executor;
    }

    ReadIndexes readIndexes() {
        return readIndexes;
    }

    UnreadResponses unreadResponses() {
        return unreadResponses;
    }

    KeyPartitions localPartitionsOfKey(String key) {
        return planner.localPartitionsOfKey(key);
    }

    Lineage lineage() {
        return requirePartitions().lineage();
    }

    int pageBytes() {
        return settings.pageBytes();
    }

    /// Opens a subscription: it is notified of new events from now on.
    ///
    /// @throws RefusedException if too many are open
    void register(SubscribeCall call, SubscriptionPlan plan, SubscriberProgress progress) {
        if (subscriptions.size() >= settings.subscriptionsMax()) {
            throw new RefusedException(SubscribeCall.tooMany(settings.subscriptionsMax()));
        }
        subscriptions.put(call, progress);
        if (progress.progressId() != 0) {
            byProgressId.putIfAbsent(progress.progressId(), progress);
        }
        if (stopping) {
            call.end(Refusal.stopping());
        }
        plan.partitions().forEach(each -> watch(call, each));
    }

    /// Notifies a subscription of the new events of a further partition, until it is closed.
    void watch(SubscribeCall call, SubscribedPartition partition) {
        notifier(partition).add(partition.stream(), call);
    }

    /// Closes a subscription, if it was opened.
    void unregister(SubscribeCall call, SubscriptionPlan plan) {
        for (SubscribedPartition each : plan.partitions()) {
            notifier(each).remove(each.stream(), call);
        }
        SubscriberProgress progress = subscriptions.remove(call);
        if (progress != null) {
            byProgressId.remove(progress.progressId(), progress);
        }
    }

    private SubscriptionNotifier notifier(SubscribedPartition subscribed) {
        PartitionId partition = subscribed.partition().id();
        SubscriptionNotifier notifier = notifiers.get(partition);
        if (notifier == null) {
            throw new IllegalStateException("partition " + partition + " is not on this node");
        }
        return notifier;
    }

    /// {@return the time at which a subscription stops waiting for the coordinator to confirm that
    /// its start exists}
    long subscribeDeadlineNanos() {
        return System.nanoTime() + settings.timeout().toNanos();
    }

    private long deadlineNanos(long callDeadlineNanos) {
        long configured = System.nanoTime() + settings.timeout().toNanos();
        return configured - callDeadlineNanos < 0 ? configured : callDeadlineNanos;
    }
}

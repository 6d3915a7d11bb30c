package io.ridgeline.runtime.subscribe;

import com.google.protobuf.ByteString;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ReportProgressRequest;
import io.ridgeline.api.v1.ReportProgressResponse;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.InternalScans;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSettings;
import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.read.Reading;
import io.ridgeline.runtime.read.scan.ScanContext;
import io.ridgeline.runtime.read.scan.ScanLane;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/// The open subscriptions of a node, which it wakes for new events. Thread-safe.
public final class Subscriptions {
    /// Coordinators remember a subscriber for five seconds.
    private static final Duration ANNOUNCE_EVERY = Duration.ofSeconds(2);

    private final NodeContext context;
    private final Executor executor;
    private final int subscriptionsMax;
    private final RoundedPositions roundedPositions;
    private final Map<Subscription, SubscriberProgress> subscriptions = new ConcurrentHashMap<>();
    private final Map<Long, SubscriberProgress> byProgressId = new ConcurrentHashMap<>();
    private final Map<PartitionId, SubscriptionNotifier> notifiers = new ConcurrentHashMap<>();

    public Subscriptions(NodeContext context, ReadService reads) {
        ReadSettings settings = reads.settings();
        this.context = context;
        executor = reads.executor();
        roundedPositions = new RoundedPositions(new InternalScans(reads));
        this.subscriptionsMax = settings.subscriptionsMax();
        Duration interval = settings.checkpointInterval();
        TimerThread timer = context.threads().timer("checkpoints");
        timer.repeat(
                interval,
                interval,
                () -> subscriptions.keySet().forEach(Subscription::onCheckpointTimer));
        timer.repeat(ANNOUNCE_EVERY, ANNOUNCE_EVERY, this::announce);
    }

    /// Adds a partition, so that subscriptions are notified of its new events. Called before its
    /// shard serves it.
    public void addPartition(Partition partition) {
        SubscriptionNotifier notifier = new SubscriptionNotifier(partition, executor);
        notifiers.put(partition.id(), notifier);
        partition.addListener(notifier);
    }

    /// {@return the work of a task that serves a subscription}
    ///
    /// @param isBlocked tells whether the connection accepts no more events
    /// @throws RefusedException if the request is invalid
    public Reading<SubscribeFrame> subscribe(
            SubscribeRequest request,
            ScanRequest events,
            ScanContext scan,
            ReadTask<?> task,
            BooleanSupplier isBlocked) {
        return new Subscription(request, events, scan, this, task, isBlocked);
    }

    ByteString clusterId() {
        return Ids.encode(context.partitions().clusterId());
    }

    /// {@return the guard against positions that subscribers have rounded}
    public RoundedPositions roundedPositions() {
        return roundedPositions;
    }

    /// {@return the number of open subscriptions}
    public int count() {
        return subscriptions.size();
    }

    /// {@return the open subscriptions, in any order}
    public List<SubscriberProgress> subscribers() {
        return List.copyOf(subscriptions.values());
    }

    /// Notes how far a subscriber has handled its events.
    public ReportProgressResponse onProgress(ReportProgressRequest report) {
        SubscriberProgress progress = byProgressId.get(report.getProgressId());
        if (progress != null) {
            progress.onReport(report.getPosition());
        }
        return ReportProgressResponse.getDefaultInstance();
    }

    /// Opens a subscription: it is notified of new events from now on.
    ///
    /// @throws RefusedException if too many are open
    void register(Subscription call, List<ScanLane> lanes, SubscriberProgress progress) {
        if (subscriptions.size() >= subscriptionsMax) {
            throw RefusedException.of(
                    ErrorCode.OVERLOADED,
                    "there are "
                            + subscriptionsMax
                            + " subscriptions already (ridgeline.limits.subscriptions)");
        }
        subscriptions.put(call, progress);
        if (progress.progressId() != 0) {
            byProgressId.putIfAbsent(progress.progressId(), progress);
        }
        if (context.isStopping()) {
            call.task().end(Refusal.stopping());
        }
        lanes.forEach(each -> watch(call.task(), each));
    }

    /// Notifies a subscription of the new events of a further partition, until it is closed.
    void watch(ReadTask<?> call, ScanLane partition) {
        notifier(partition).add(partition.stream(), call);
    }

    /// Tells the coordinators if subscribers wait here, so that this node hears of commits at once.
    void announce() {
        if (!subscriptions.isEmpty()) {
            context.time().waiters().announceSubscriber();
        }
    }

    /// Closes a subscription, if it was opened.
    void unregister(Subscription call, List<ScanLane> lanes) {
        for (ScanLane each : lanes) {
            notifier(each).remove(each.stream(), call.task());
        }
        SubscriberProgress progress = subscriptions.remove(call);
        if (progress != null) {
            byProgressId.remove(progress.progressId(), progress);
        }
    }

    private SubscriptionNotifier notifier(ScanLane subscribed) {
        PartitionId partition = subscribed.partition().id();
        SubscriptionNotifier notifier = notifiers.get(partition);
        if (notifier == null) {
            throw new IllegalStateException("partition " + partition + " is not on this node");
        }
        return notifier;
    }

    /// Ends the subscriptions that are open.
    public void endAll(Refusal reason) {
        subscriptions.keySet().forEach(each -> each.task().end(reason));
    }
}

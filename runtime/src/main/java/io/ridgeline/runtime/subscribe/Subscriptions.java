package io.ridgeline.runtime.subscribe;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ReportProgressRequest;
import io.ridgeline.api.v1.ReportProgressResponse;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.ReadSettings;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// The open subscriptions of a node, which it wakes for new events. Thread-safe.
public final class Subscriptions {
    private final NodeContext context;
    private final Executor executor;
    private final int subscriptionsMax;
    private final Map<SubscribeCall, SubscriberProgress> subscriptions = new ConcurrentHashMap<>();
    private final Map<Long, SubscriberProgress> byProgressId = new ConcurrentHashMap<>();
    private final Map<PartitionId, SubscriptionNotifier> notifiers = new ConcurrentHashMap<>();

    Subscriptions(NodeContext context, Executor executor, ReadSettings settings) {
        this.context = context;
        this.executor = executor;
        this.subscriptionsMax = settings.subscriptionsMax();
        Duration interval = settings.checkpointInterval();
        context.threads()
                .timer("checkpoints")
                .repeat(
                        interval,
                        interval,
                        () -> subscriptions.keySet().forEach(SubscribeCall::onCheckpointTimer));
    }

    /// Adds a partition, so that subscriptions are notified of its new events. Called before its
    /// shard serves it.
    public void addPartition(Partition partition) {
        SubscriptionNotifier notifier = new SubscriptionNotifier(partition, executor);
        notifiers.put(partition.id(), notifier);
        partition.addListener(notifier);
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
    void register(SubscribeCall call, SubscriptionPlan plan, SubscriberProgress progress) {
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

    /// Ends all subscriptions, once the node has begun to stop.
    public void stop() {
        subscriptions.keySet().forEach(each -> each.end(Refusal.stopping()));
    }
}

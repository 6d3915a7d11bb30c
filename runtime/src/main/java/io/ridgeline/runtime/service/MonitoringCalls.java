package io.ridgeline.runtime.service;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetDiagnosticsResponse;
import io.ridgeline.api.v1.ListLocksResponse;
import io.ridgeline.api.v1.ListSubscribersRequest;
import io.ridgeline.api.v1.ListSubscribersResponse;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.Subscriber;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.node.RunningNode;
import io.ridgeline.runtime.observe.Diagnostics;
import io.ridgeline.runtime.observe.NodeMonitor;
import io.ridgeline.runtime.read.SubscriberProgress;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.ShardLoop;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/// The methods of the admin API that show the state of the node.
@Singleton
final class MonitoringCalls {
    private static final int PAGE_BYTES_MAX = 512 << 10;
    private static final int LOCKS_MAX = 1_000;
    private static final long SHARD_SECONDS = 3;

    private final Node node;
    private final NodeMonitor monitor;
    private final Diagnostics diagnostics;

    MonitoringCalls(Node node, NodeMonitor monitor, Diagnostics diagnostics) {
        this.node = node;
        this.monitor = monitor;
        this.diagnostics = diagnostics;
    }

    NodeDetails details() {
        return monitor.details().orElseThrow(() -> new RefusedException(Refusal.starting()));
    }

    ListSubscribersResponse subscribers(ListSubscribersRequest request, CallAccess viewer) {
        List<SubscriberProgress> remaining =
                node.reads().subscribers().stream()
                        .filter(each -> each.number() >= request.getPageToken())
                        .sorted(Comparator.comparingLong(SubscriberProgress::number))
                        .toList();
        ListSubscribersResponse.Builder page = ListSubscribersResponse.newBuilder();
        int bytes = 0;
        for (SubscriberProgress each : remaining) {
            if (bytes >= PAGE_BYTES_MAX) {
                return page.setNextPageToken(each.number()).build();
            }
            Subscriber subscriber = each.describe(node.configuration().node(), viewer);
            bytes += subscriber.getSerializedSize();
            page.addSubscribers(subscriber);
        }
        return page.build();
    }

    static ListLocksResponse locks(RunningNode running, CallAccess viewer) {
        List<KeyLock> locks = new ArrayList<>();
        for (ShardLoop loop : running.loops()) {
            try {
                locks.addAll(loop.locks().orTimeout(SHARD_SECONDS, TimeUnit.SECONDS).join());
            } catch (CompletionException _) {
                throw new RefusedException(
                        Refusal.of(
                                ErrorCode.NOT_READY,
                                "bucket "
                                        + loop.bucketNumber()
                                        + " does not answer; see 'ridgeline health'"));
            }
        }
        long now = System.nanoTime();
        ListLocksResponse.Builder response = ListLocksResponse.newBuilder();
        locks.sort(Comparator.comparingLong(lock -> lock.sinceNanos() - now));
        for (KeyLock lock : locks.subList(0, Math.min(LOCKS_MAX, locks.size()))) {
            response.addLocksBuilder()
                    .setTransaction(lock.attempt().transaction())
                    .setPartitionKey(viewer.canSee(lock.key()) ? lock.key() : "")
                    .setPartition(lock.partition().value())
                    .setDecidingPartition(
                            running.partitions().ofKey(lock.attempt().decidingKey()).id().value())
                    .setAgeSeconds((now - lock.sinceNanos()) / 1e9);
        }
        return response.build();
    }

    GetDiagnosticsResponse diagnostics() {
        return GetDiagnosticsResponse.newBuilder().putAllFiles(diagnostics.collect()).build();
    }
}

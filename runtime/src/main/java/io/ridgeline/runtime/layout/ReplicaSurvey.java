package io.ridgeline.runtime.layout;

import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionStatus.ReplicaStatus;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.PeerRequests;
import io.ridgeline.runtime.shard.EntrySizes;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.transport.Lane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/// Asks nodes for the state of their replicas, and answers their requests. Thread-safe.
public final class ReplicaSurvey {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeId self;
    private final List<ShardLoop> loops;
    private final EntrySizes sizes;
    private final PeerRequests<Answer> requests;

    /// @param hasRemains whether the node has no replicas, but is still destroying its removed logs
    private record Answer(List<ReplicaReport> reports, boolean hasRemains) {}

    /// Begins to answer other nodes.
    public ReplicaSurvey(NodeContext context, List<ShardLoop> loops, PartitionTable partitions) {
        this.self = context.self();
        this.loops = List.copyOf(loops);
        this.sizes = new EntrySizes(partitions);
        requests =
                new PeerRequests<>(
                        context,
                        PeerMessageType.SURVEY,
                        Lane.CONTROL,
                        _ -> this::answer,
                        ReplicaSurvey::decode);
    }

    /// A request is empty, and an answer is a varint number of reports, the reports, and a flag.
    /// Older releases know neither the flag nor refusals of this type.
    private boolean answer(ByteWriter out) {
        Optional<List<PartitionStatus>> local = localStatus();
        local.ifPresent(replicas -> {
            out.varint(replicas.size());
            replicas.forEach(replica -> report(replica).encode(out));
            out.u8(replicas.isEmpty() && hasRemains() ? 1 : 0);
        });
        return local.isPresent();
    }

    /// Later erasures cannot reach a node that has left, so it must keep nothing.
    private boolean hasRemains() {
        List<CompletableFuture<Boolean>> done =
                loops.stream()
                        .filter(ShardLoop::canErase)
                        .map(loop ->
                                loop.eraseRemoved()
                                        .completeOnTimeout(
                                                false,
                                                TIMEOUT.toMillis() / 2,
                                                TimeUnit.MILLISECONDS))
                        .toList();
        return !done.stream().allMatch(CompletableFuture::join);
    }

    private static Answer decode(NodeId from, ByteReader in) {
        List<ReplicaReport> reports = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            reports.add(ReplicaReport.decode(from, in));
        }
        return new Answer(reports, in.remaining() > 0 && in.flag());
    }

    /// Asks some nodes, and blocks until all have answered, at most for two seconds.
    SurveyResult ask(Set<NodeId> nodes) {
        SortedMap<NodeId, CompletableFuture<Answer>> answers = new TreeMap<>();
        nodes.forEach(node -> answers.put(node, requests.ask(node, TIMEOUT, _ -> {})));
        List<ReplicaReport> reports = new ArrayList<>();
        Set<NodeId> late = new TreeSet<>();
        Set<NodeId> cleaning = new TreeSet<>();
        answers.forEach((node, answer) -> {
            try {
                reports.addAll(answer.join().reports());
                if (answer.join().hasRemains()) {
                    cleaning.add(node);
                }
            } catch (CompletionException _) {
                late.add(node);
            }
        });
        return new SurveyResult(nodes, late, cleaning, reports);
    }

    /// {@return the replicas on this node that are not stopped; empty if a bucket does not respond}
    Optional<List<PartitionStatus>> localStatus() {
        List<PartitionStatus> all = new ArrayList<>();
        try {
            for (ShardLoop loop : loops) {
                all.addAll(
                        loop.status()
                                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                                .join()
                                .values());
            }
        } catch (CompletionException _) {
            return Optional.empty();
        }
        all.removeIf(status -> status.role() == Role.STOPPED);
        return Optional.of(all);
    }

    private ReplicaReport report(PartitionStatus status) {
        boolean coordinates = status.role() == Role.COORDINATING;
        return new ReplicaReport(
                self,
                status.partition(),
                status.logVersion(),
                status.voter(),
                coordinates ? status.epoch() : 0,
                status.last().index(),
                coordinates
                        ? sizes.averageBytes(status.partition(), status.watermark().index())
                        : 0,
                status.replicas().stream()
                        .filter(ReplicaStatus::member)
                        .map(ReplicaStatus::node)
                        .toList(),
                status.replicas().stream()
                        .filter(each -> each.degraded() == PartitionStatus.Degradation.DRAINED)
                        .map(ReplicaStatus::node)
                        .toList());
    }
}

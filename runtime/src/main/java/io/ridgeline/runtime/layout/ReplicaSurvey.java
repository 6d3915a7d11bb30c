package io.ridgeline.runtime.layout;

import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionStatus.ReplicaStatus;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.shard.EntrySizes;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// Asks nodes for the state of their replicas, and answers their requests. Thread-safe.
///
/// A message is: u8 `0x4C`, which neither a hello nor a frame of the engine begins with; u8 0 for a
/// request or 1 for an answer; u64 id of the request; in an answer, varint number of reports and
/// the reports.
public final class ReplicaSurvey {
    /// The first byte of the messages.
    public static final int KIND = 0x4C;

    private static final long TIMEOUT_MILLIS = 2_000;
    private static final int ANSWERS_MAX = 16;

    private final NodeId self;
    private final List<ShardLoop> loops;
    private final EntrySizes sizes;
    private final BiConsumer<NodeId, ByteBuffer> sender;
    private final Map<Long, CompletableFuture<List<ReplicaReport>>> awaited =
            new ConcurrentHashMap<>();

    private final Semaphore answering = new Semaphore(ANSWERS_MAX);

    /// @param sender sends to a peer if it is connected
    public ReplicaSurvey(
            NodeId self,
            List<ShardLoop> loops,
            PartitionTable partitions,
            BiConsumer<NodeId, ByteBuffer> sender) {
        this.self = self;
        this.loops = List.copyOf(loops);
        this.sizes = new EntrySizes(partitions);
        this.sender = sender;
    }

    /// Handles a request or an answer, without blocking.
    public void onMessage(NodeId from, ByteBuffer message) {
        ByteReader in = new ByteReader(message);
        in.skip(1);
        boolean isAnswer = in.flag();
        long id = in.u64();
        CompletableFuture<List<ReplicaReport>> answer = awaited.get(id);
        if (isAnswer && answer != null) {
            List<ReplicaReport> reports = new ArrayList<>();
            for (int left = in.count(1); left > 0; left--) {
                reports.add(ReplicaReport.decode(from, in));
            }
            answer.complete(reports);
        } else if (!isAnswer && answering.tryAcquire()) {
            Thread.ofPlatform().daemon().name("ridgeline-survey").start(() -> answer(from, id));
        }
    }

    private void answer(NodeId to, long id) {
        try {
            localStatus()
                    .ifPresent(replicas -> {
                        ByteWriter out = header(true, id);
                        out.varint(replicas.size());
                        replicas.forEach(replica -> report(replica).encode(out));
                        send(to, out);
                    });
        } finally {
            answering.release();
        }
    }

    private static ByteWriter header(boolean isAnswer, long id) {
        ByteWriter out = new ByteWriter(64);
        out.u8(KIND);
        out.u8(isAnswer ? 1 : 0);
        out.u64(id);
        return out;
    }

    private void send(NodeId to, ByteWriter message) {
        if (to.equals(self)) {
            onMessage(self, message.finish());
        } else {
            sender.accept(to, message.finish());
        }
    }

    /// Asks some nodes, and blocks until all have answered, at most for two seconds.
    SurveyResult ask(Set<NodeId> nodes) {
        SortedMap<NodeId, CompletableFuture<List<ReplicaReport>>> answers = new TreeMap<>();
        for (NodeId node : nodes) {
            long id = ThreadLocalRandom.current().nextLong();
            CompletableFuture<List<ReplicaReport>> answer = new CompletableFuture<>();
            awaited.put(id, answer);
            answers.put(
                    node,
                    answer.orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                            .whenComplete((_, _) -> awaited.remove(id, answer)));
            send(node, header(false, id));
        }
        List<ReplicaReport> reports = new ArrayList<>();
        Set<NodeId> late = new TreeSet<>();
        answers.forEach((node, answer) -> {
            try {
                reports.addAll(answer.join());
            } catch (CompletionException _) {
                late.add(node);
            }
        });
        return new SurveyResult(nodes, late, reports);
    }

    /// {@return the replicas on this node that are not stopped; empty if a bucket does not respond}
    Optional<List<PartitionStatus>> localStatus() {
        List<PartitionStatus> all = new ArrayList<>();
        try {
            for (ShardLoop loop : loops) {
                all.addAll(
                        loop.status()
                                .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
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

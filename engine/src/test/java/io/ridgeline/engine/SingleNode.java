package io.ridgeline.engine;

import io.ridgeline.engine.context.HybridClock;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;

/// A cluster with a single node and an in-memory log, which tests drive step by step.
final class SingleNode {
    static final PartitionId P = new PartitionId(7);
    static final NodeId A = new NodeId("a");
    static final long SECOND = 1_000_000_000L;

    final MemoryBucket bucket;
    final RecordingPorts ports = new RecordingPorts();
    final List<AppendResult> answers = new ArrayList<>();
    final Shard shard;
    long now = SECOND;

    SingleNode(MemoryBucket bucket, long startedAt, Limits limits) {
        this.bucket = bucket;
        TreeMap<PartitionId, List<NodeId>> replicas = new TreeMap<>();
        replicas.put(P, List.of(A));
        ShardSettings settings =
                new ShardSettings(
                        new Incarnation(A, startedAt),
                        0,
                        new UUID(1, 1),
                        replicas,
                        n -> new Quorum(n, n / 2 + 1, n / 2 + 1),
                        AdaptationPolicy.OFF,
                        limits,
                        Timings.DEFAULT,
                        Protocol.VERSIONS,
                        false);
        shard =
                new Shard(
                        settings,
                        bucket,
                        ports,
                        new Random(1),
                        new HybridClock(0, () -> 0, () -> 0),
                        0);
        shard.start(now);
    }

    static SingleNode started() {
        SingleNode node = new SingleNode(new MemoryBucket(1), 1_000, Limits.DEFAULT);
        node.settle();
        return node;
    }

    static SingleNode started(Limits limits) {
        SingleNode node = new SingleNode(new MemoryBucket(1), 1_000, limits);
        node.settle();
        return node;
    }

    SingleNode restarted() {
        bucket.powerCut();
        SingleNode node = new SingleNode(bucket, 2_000, Limits.DEFAULT);
        node.settle();
        return node;
    }

    void turn() {
        shard.endTurn(now);
        if (bucket.isDirty()) {
            try {
                bucket.sync();
            } catch (StorageException e) {
                shard.onStorageFailed(e, now);
                return;
            }
            shard.onSynced(now);
            shard.endTurn(now);
        }
    }

    void settle() {
        do {
            turn();
            if (shard.nextTimerNanos() <= now) {
                shard.onTimer(now);
            }
        } while (bucket.isDirty());
    }

    void advance(long nanos) {
        now += nanos;
        shard.onTimer(now);
        turn();
    }

    void append(Transaction transaction, AppendCondition... conditions) {
        shard.onExecute(
                new ExecuteTransaction(
                        P,
                        transaction,
                        List.of(conditions),
                        now + 5 * SECOND,
                        0,
                        List.of(),
                        answers::add),
                now);
    }

    AppendResult appended(Transaction transaction, AppendCondition... conditions) {
        append(transaction, conditions);
        turn();
        return answers.removeLast();
    }

    static NewEvent event(long id, String stream, String data) {
        return new NewEvent(
                new UUID(0, id),
                stream,
                "happened",
                "",
                1_000,
                0,
                List.of(),
                ByteBuffer.allocate(0),
                ByteBuffer.wrap(data.getBytes(StandardCharsets.UTF_8)));
    }

    static Transaction transaction(NewEvent... events) {
        return Transaction.of("key", List.of(events));
    }

    static Transaction one(long id, String stream) {
        return transaction(event(id, stream, "x" + id));
    }
}

package io.ridgeline.engine.reshard;

import io.ridgeline.engine.lineage.AncestorTrim;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.support.TrimHistory;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Repeats trims in the ancestors, which then hide the events and free their space (E12). These are
/// the only writes that a partition accepts after its end.
final class AncestorTrims {
    private final Resharding resharding;
    private final Consumer<ExecuteTransaction> executor;

    /// The next steps of trims. A reply must not call the shard, so they wait for the end of the
    /// turn.
    private final Queue<Runnable> steps = new ArrayDeque<>();

    AncestorTrims(Resharding resharding, Consumer<ExecuteTransaction> executor) {
        this.resharding = resharding;
        this.executor = executor;
    }

    /// {@return whether a write trims a stream} A snapshot trims the one before it, which may be in
    /// an ancestor.
    static boolean trims(Transaction transaction, ReplicaLog log) {
        return (transaction.isTrim() && !isReturned(transaction, log))
                || (SnapshotStreams.isIn(transaction)
                        && log.ancestry().logsOf(transaction.partitionKey()).size() > 1);
    }

    /// A coordinator of release 0.5 does not know the id of a release, and passes it on to its
    /// child. The child must not send it back.
    private static boolean isReturned(Transaction trim, ReplicaLog log) {
        return Trim.kindOf(trim) != Trim.Kind.PLAIN
                && log.ancestry().logsOf(trim.partitionKey()).stream()
                        .skip(1)
                        .anyMatch(ancestor -> AncestorTrim.isFor(ancestor.partition(), trim));
    }

    /// {@return a write that is acknowledged only once the ancestors have its trim, too}
    ExecuteTransaction withAncestors(ExecuteTransaction trim) {
        Transaction transaction = trim.transaction();
        StreamKey stream =
                transaction.isTrim()
                        ? Trim.of(transaction).stream()
                        : transaction.streams().getFirst();
        Trim.Kind kind = transaction.isTrim() ? Trim.kindOf(transaction) : Trim.Kind.PLAIN;
        return trim.withReply(result -> {
            if (result instanceof AppendResult.Appended) {
                steps.add(() ->
                        resharding
                                .lookUp(trim.partition(), log -> missingTrims(log, kind, stream))
                                .ifPresentOrElse(
                                        missing -> trimAncestors(trim, result, missing),
                                        () -> trim.answer(unknown(trim))));
            } else {
                trim.answer(result);
            }
        });
    }

    /// A release is missing where less is freed, and any other trim where less is hidden.
    private static SortedMap<PartitionId, Transaction> missingTrims(
            ReplicaLog log, Trim.Kind kind, StreamKey stream) {
        SortedMap<PartitionId, Transaction> missing = new TreeMap<>();
        long firstVersion = 0;
        for (ReplicaLog each : log.ancestry().logsOf(stream.partitionKey())) {
            long index = each.watermark().index();
            long confirmed =
                    kind == Trim.Kind.RELEASE
                            ? new TrimHistory(each.reader(), stream, index).freedEnd()
                            : each.firstVersion(stream, index);
            long wanted = Math.min(firstVersion, each.storage().lastVersion(stream) + 1);
            if (wanted > confirmed || (wanted > 0 && kind == Trim.Kind.FORCED)) {
                missing.put(
                        each.partition(), AncestorTrim.of(each.partition(), kind, stream, wanted));
            }
            firstVersion = Math.max(firstVersion, confirmed);
        }
        return missing;
    }

    private void trimAncestors(
            ExecuteTransaction trim,
            AppendResult acknowledgement,
            SortedMap<PartitionId, Transaction> missing) {
        Map.Entry<PartitionId, Transaction> oldest = missing.pollFirstEntry();
        if (oldest == null) {
            trim.answer(acknowledgement);
            return;
        }
        executor.accept(
                new ExecuteTransaction(
                        oldest.getKey(),
                        oldest.getValue(),
                        List.of(),
                        trim.deadlineNanos(),
                        0,
                        List.of(),
                        result -> {
                            if (result instanceof AppendResult.Appended) {
                                steps.add(() -> trimAncestors(trim, acknowledgement, missing));
                            } else {
                                trim.answer(unknown(trim));
                            }
                        }));
    }

    private static AppendResult unknown(ExecuteTransaction trim) {
        return new AppendResult.Indeterminate(trim.partition(), Cause.TIMEOUT);
    }

    void endTurn() {
        while (!steps.isEmpty()) {
            steps.remove().run();
        }
    }

    boolean isIdle() {
        return steps.isEmpty();
    }
}

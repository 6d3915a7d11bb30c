package io.ridgeline.simulation.checker;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Certainty;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.transaction.MultiKeyTransaction;
import io.ridgeline.engine.transaction.MultiKeyTransaction.Part;
import io.ridgeline.engine.transaction.TransactionResult;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A transaction over several keys as the client intends it, and the checks that it is atomic and
/// serializable.
///
/// Each key has one stream of the same name, and begins with the number of its partition.
public final class CheckedTransaction {
    private final Checker checker;
    private final MultiKeyTransaction transaction;
    private final Map<String, Operation> operations = new TreeMap<>();

    /// The version of each key when the commit record was chosen.
    private final Map<String, Long> versionsAtCommit = new TreeMap<>();

    /// The number of requests that were not refused.
    private int mayHaveEffect;

    /// Announces the parts to the checker.
    public CheckedTransaction(Checker checker, List<Part> parts) {
        this.checker = checker;
        this.transaction = new MultiKeyTransaction(parts);
        for (Part part : transaction.parts()) {
            if (part.hasEvents()) {
                Operation operation =
                        checker.history()
                                .add(partitionOf(part.key()), part.events(), part.conditions());
                operation.markAsPart(() -> onChosen(part));
                operations.put(part.key(), operation);
            }
        }
    }

    /// {@return the partition of a key, such as 2 for `2-a`}
    public static PartitionId partitionOf(String key) {
        return new PartitionId(Integer.parseInt(key.substring(0, key.indexOf('-'))));
    }

    /// {@return the transaction}
    public MultiKeyTransaction transaction() {
        return transaction;
    }

    /// {@return whether the commit record is chosen}
    public boolean isCommitted() {
        return !versionsAtCommit.isEmpty();
    }

    private long version(String key) {
        return checker.events(partitionOf(key))
                .lastVersion(new StreamKey(key, key), Long.MAX_VALUE);
    }

    /// All conditions hold when the commit record is chosen, and nothing comes between that and the
    /// other parts. So the commit records give all transactions one order.
    private void onChosen(Part chosen) {
        if (!chosen.equals(transaction.deciding())) {
            require(
                    isCommitted(),
                    "transactions are atomic",
                    chosen.key() + " is written before the commit record");
            require(
                    Objects.equals(versionsAtCommit.get(chosen.key()), version(chosen.key())),
                    "transactions are serializable",
                    chosen.key() + " was written after the commit");
            return;
        }
        for (Part part : transaction.parts()) {
            long version = version(part.key());
            versionsAtCommit.put(part.key(), version);
            for (AppendCondition condition : part.conditions()) {
                boolean holds =
                        switch (condition) {
                            case StreamCondition stream -> stream.expect().holdsFor(version);
                            case QueryCondition query ->
                                    new QueryModel(checker.events(partitionOf(part.key())))
                                            .matches(query.search(part.key()), Long.MAX_VALUE)
                                            .isEmpty();
                        };
                require(
                        holds,
                        "transactions are serializable",
                        condition + " does not hold at the commit");
            }
        }
    }

    /// {@return whether readers could see any part}
    public boolean isVisible() {
        return operations.values().stream()
                .anyMatch(part -> isChosenUpTo(part, checker.publishedIndex(part.partition())));
    }

    private static boolean isChosenUpTo(Operation part, long index) {
        Entry entry = part.chosen();
        return entry != null && entry.index() <= index;
    }

    private static boolean isChosenAs(Operation part, AppendResult.@Nullable Appended result) {
        Entry entry = part.chosen();
        return entry != null
                && result != null
                && result.firstSequence() == entry.transaction().firstSequence();
    }

    /// Notes a request.
    ///
    /// @return checks its answer
    public Consumer<TransactionResult> onRequest() {
        boolean wasVisible = isVisible();
        mayHaveEffect++;
        return result -> {
            switch (result) {
                case TransactionResult.Committed(Map<String, AppendResult.Appended> byKey) ->
                        operations.forEach((key, part) ->
                                require(
                                        isChosenAs(part, byKey.get(key)),
                                        "acknowledged means durable",
                                        part + " is not where " + byKey + " says"));
                case TransactionResult.Failed(AppendResult reason) -> {
                    require(
                            !wasVisible || reason.certainty() != Certainty.DECIDED,
                            "a repeat gets the first result",
                            "got " + reason);
                    mayHaveEffect -= reason.certainty() == Certainty.UNKNOWN ? 0 : 1;
                }
            }
        };
    }

    /// Checks a linearizable read that began when this transaction was visible.
    ///
    /// @param key empty for all keys of the partition
    public void requireIncluded(String key, ReadIndexResult.Ready read) {
        operations.forEach((written, part) ->
                require(
                        !part.partition().equals(read.partition())
                                || !(key.isEmpty() || key.equals(written))
                                || isChosenUpTo(part, read.watermark().index()),
                        "linearizable reads see whole transactions",
                        part + " is missing from " + read));
    }

    /// {@return whether all parts are chosen, or none}
    public boolean isSettled() {
        return !isCommitted()
                || operations.values().stream().allMatch(part -> part.chosen() != null);
    }

    /// Checks the state at the end of a run.
    public void checkOutcome() {
        require(isSettled(), "transactions are atomic", "a part is missing");
        require(
                !isCommitted() || mayHaveEffect > 0,
                "refused means nothing happened",
                "it is committed");
    }

    private void require(boolean holds, String promise, String problem) {
        if (!holds) {
            throw new Violation(promise, "transaction of " + operations.values() + ": " + problem);
        }
    }
}

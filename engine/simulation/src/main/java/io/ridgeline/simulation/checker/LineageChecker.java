package io.ridgeline.simulation.checker;

import static io.ridgeline.simulation.checker.KeyHistory.require;

import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Certainty;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.transaction.MultiKeyTransaction;
import io.ridgeline.engine.transaction.MultiKeyTransaction.Part;
import io.ridgeline.engine.transaction.TransactionResult;
import io.ridgeline.simulation.checker.KeyHistory.Write;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Checks splits and merges against the chosen logs: one partition owns a slot at any moment, and
/// the [KeyHistory] of each key continues from parents to children.
public final class LineageChecker {
    /// A transaction over several keys, and the checks that it is atomic and serializable.
    public static final class Transfer {
        private final MultiKeyTransaction transaction;
        private final Map<String, Write> parts = new TreeMap<>();

        /// The version of each key when the commit record was chosen.
        private final Map<String, Long> versionsAtCommit = new TreeMap<>();

        private Transfer(List<Write> writes) {
            transaction =
                    new MultiKeyTransaction(
                            writes.stream()
                                    .map(write -> new Part(write.transaction(), write.conditions()))
                                    .toList());
            for (Write write : writes) {
                parts.put(write.key().name(), write);
                write.whenChosen(() -> onChosen(write.key()));
            }
        }

        /// {@return the transaction}
        public MultiKeyTransaction transaction() {
            return transaction;
        }

        /// {@return whether the commit record is chosen}
        public boolean isCommitted() {
            return !versionsAtCommit.isEmpty();
        }

        private void onChosen(KeyHistory key) {
            if (key.name().equals(transaction.deciding().key())) {
                parts.forEach((name, part) -> {
                    part.requireConditions();
                    versionsAtCommit.put(name, part.key().lastVersion());
                });
            } else {
                require(
                        isCommitted(),
                        "transactions are atomic",
                        key.name() + " is written before the commit record of " + parts.values());
                require(
                        Objects.equals(versionsAtCommit.get(key.name()), key.lastVersion()),
                        "transactions are serializable",
                        key.name() + " was written after the commit of " + parts.values());
            }
        }

        private boolean isVisible() {
            return parts.values().stream().anyMatch(Write::isVisible);
        }

        /// Notes a request.
        ///
        /// @return checks its answer
        public Consumer<TransactionResult> onRequest() {
            boolean wasVisible = isVisible();
            parts.values().forEach(part -> KeyHistory.countAttempt(part, 1));
            return result -> {
                switch (result) {
                    case TransactionResult.Committed(Map<String, AppendResult.Appended> byKey) ->
                            byKey.forEach((key, appended) ->
                                    Objects.requireNonNull(parts.get(key)).onAppended(appended));
                    case TransactionResult.Failed(AppendResult reason) -> {
                        require(
                                !wasVisible || reason.certainty() != Certainty.DECIDED,
                                "a repeat gets the first result",
                                parts.values() + " got " + reason);
                        if (reason.certainty() != Certainty.UNKNOWN) {
                            parts.values().forEach(part -> KeyHistory.countAttempt(part, -1));
                        }
                    }
                }
            };
        }

        /// {@return the parts that are committed, but not chosen}
        private List<Write> missingParts() {
            return parts.values().stream()
                    .filter(part ->
                            isCommitted()
                                    && part.chosen() == null
                                    && TransactionStep.hasEvents(part.transaction()))
                    .toList();
        }
    }

    private final Map<String, KeyHistory> keys = new TreeMap<>();
    private final List<Transfer> transfers = new ArrayList<>();

    /// The partitions whose end entry is chosen.
    private final Set<PartitionId> ended = new HashSet<>();

    private Lineage lineage = Lineage.NONE;
    private Predicate<String> isDelegated = _ -> false;
    private Consumer<Entry> delegate = _ -> {};

    /// A layout plans further children.
    void onPlanned(Lineage longer) {
        lineage = longer;
    }

    /// {@return the history of a key, which is checked here from now on}
    ///
    /// @param name begins with the number of the key's first partition, as in `2-a`
    public KeyHistory key(String name) {
        return keys.computeIfAbsent(name, KeyHistory::new);
    }

    /// {@return the keys that are checked here}
    public Collection<KeyHistory> keys() {
        return keys.values();
    }

    /// {@return whether a key is checked here}
    public boolean covers(String key) {
        return keys.containsKey(key) || isDelegated.test(key);
    }

    /// Leaves the chosen entries of some keys to another checker.
    public void delegate(Predicate<String> toKeys, Consumer<Entry> checker) {
        isDelegated = toKeys;
        delegate = checker;
    }

    /// {@return a new transaction over several keys}
    public Transfer transfer(List<Write> parts) {
        transfers.add(new Transfer(parts));
        return transfers.getLast();
    }

    /// {@return whether all parents of a partition have ended}
    public boolean hasBegun(PartitionId partition) {
        return ended.containsAll(lineage.parentsOf(partition));
    }

    /// {@return whether the end entry of a partition is chosen}
    public boolean hasEnded(PartitionId partition) {
        return ended.contains(partition);
    }

    /// {@return the partitions that have had a key, oldest first}
    ///
    /// @param hasBegun the children that count
    public List<PartitionId> partitionsOf(String key, Predicate<PartitionId> hasBegun) {
        List<PartitionId> all = new ArrayList<>(List.of(CheckedTransaction.partitionOf(key)));
        for (PartitionId child = lineage.childOf(all.getLast(), Slots.slotOf(key));
                child != null && hasBegun.test(child);
                child = lineage.childOf(child, Slots.slotOf(key))) {
            all.add(child);
        }
        return all;
    }

    boolean isChild(PartitionId partition) {
        return !lineage.parentsOf(partition).isEmpty();
    }

    /// A replica writes the first entry of a child.
    void onBootstrap(int node, PartitionId child) {
        require(
                hasBegun(child),
                "a child begins after its parents",
                "node %d begins partition %s, but only %s have ended"
                        .formatted(node, child, ended));
    }

    void onChosen(Entry entry) {
        PartitionId partition = entry.partition();
        if (entry.kind() == EntryKind.CONFIGURATION
                && Configuration.decode(entry.payload()).endEntry() != null) {
            ended.add(partition);
        } else if (entry.hasEvents() && isDelegated.test(entry.transaction().partitionKey())) {
            delegate.accept(entry);
        } else if (entry.hasEvents() && covers(entry.transaction().partitionKey())) {
            String key = entry.transaction().partitionKey();
            key(key).onChosen(
                            entry,
                            !hasEnded(partition)
                                    && partitionsOf(key, this::hasBegun)
                                            .getLast()
                                            .equals(partition));
        }
    }

    /// Begins a linearizable read of a key.
    ///
    /// @return checks the last version that the read has found
    public Consumer<Long> onLinearizableRead(KeyHistory key) {
        long expected = key.visibleVersion();
        for (Transfer transfer : transfers) {
            Write part = transfer.parts.get(key.name());
            if (part != null
                    && transfer.isVisible()
                    && TransactionStep.hasEvents(part.transaction())) {
                expected =
                        Math.max(
                                expected,
                                transfer.versionsAtCommit.getOrDefault(key.name(), -1L) + 1);
            }
        }
        long least = expected;
        return found ->
                require(
                        found >= least,
                        "linearizable reads are fresh",
                        "found version %d of %s, expected at least %d"
                                .formatted(found, key.name(), least));
    }

    /// {@return the parts of committed transactions that are not chosen}
    public List<Write> missingParts() {
        return transfers.stream().flatMap(transfer -> transfer.missingParts().stream()).toList();
    }
}

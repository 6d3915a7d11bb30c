package io.ridgeline.simulation.checker;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Certainty;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.PartitionPosition;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The chosen events of one partition key in all partitions that have had it, and the checks that
/// clients see them as one linearizable stream. The stream has the name of the key, and each write
/// has one event.
public final class KeyHistory {
    /// A write as the client intends it, however often it is sent.
    public final class Write {
        private final Transaction content;
        private final List<AppendCondition> conditions;

        /// The last version that the client had read when it chose the conditions.
        private final long seenVersion;

        private @Nullable Entry chosen;
        private Runnable onChosen = () -> {};
        private int mayHaveEffect;
        private boolean isAcknowledged;

        private Write(Transaction content, List<AppendCondition> conditions, long seenVersion) {
            this.content = content;
            this.conditions = conditions;
            this.seenVersion = seenVersion;
        }

        /// {@return the key}
        public KeyHistory key() {
            return KeyHistory.this;
        }

        /// {@return a copy of the events, for one attempt}
        public Transaction transaction() {
            return content.copy();
        }

        /// {@return the conditions}
        public List<AppendCondition> conditions() {
            return conditions;
        }

        /// {@return the entry, once it is chosen}
        public @Nullable Entry chosen() {
            return chosen;
        }

        /// {@return whether a node has acknowledged it, or a reader has seen it}
        public boolean isVisible() {
            return isAcknowledged
                    || (chosen != null
                            && !content.isTrim()
                            && chosen.transaction().firstVersion(0) <= visibleVersion);
        }

        void whenChosen(Runnable check) {
            onChosen = check;
        }

        void requireConditions() {
            for (AppendCondition condition : conditions) {
                boolean holds =
                        lastVersion() == seenVersion
                                || (condition instanceof QueryCondition
                                        && firstVersion > lastVersion());
                require(
                        holds,
                        "conditions hold",
                        this + " takes effect after version " + lastVersion());
            }
        }

        /// Notes an attempt.
        ///
        /// @return checks its answer
        public Consumer<AppendResult> onAttempt() {
            mayHaveEffect++;
            boolean wasVisible = isVisible();
            long visibleBefore = visibleVersion;
            return result -> {
                if (result instanceof AppendResult.Appended appended) {
                    onAppended(appended);
                    require(
                            appended.duplicate() || !wasVisible,
                            "one effect per id",
                            this + " was visible, and is acknowledged as new");
                    return;
                }
                mayHaveEffect -= result.certainty() == Certainty.UNKNOWN ? 0 : 1;
                require(
                        chosen == null || mayHaveEffect > 0,
                        "refused means nothing happened",
                        this + " got " + result);
                require(
                        !wasVisible || result.certainty() != Certainty.DECIDED,
                        "a repeat gets the first result",
                        this + " got " + result);
                require(
                        isTrue(result, visibleBefore),
                        "conflicts are true",
                        this + " got " + result);
            };
        }

        /// @param visibleBefore the last version that was visible when the attempt began
        private boolean isTrue(AppendResult refusal, long visibleBefore) {
            return switch (refusal) {
                case AppendResult.VersionConflict conflict ->
                        conflict.currentVersion() != seenVersion
                                && conflict.currentVersion() >= visibleBefore
                                && conflict.currentVersion() <= lastVersion();
                case AppendResult.QueryConflict conflict ->
                        conflict.version() > seenVersion
                                && conflict.version() <= lastVersion()
                                && isAt(
                                        events.get((int) conflict.version()),
                                        conflict.partition(),
                                        conflict.sequence());
                case AppendResult.StreamDeleted _ -> firstVersion == Trim.DELETED;
                case AppendResult.PositionInvalid _, AppendResult.EventIdConflict _ -> false;
                default -> true;
            };
        }

        void onAppended(AppendResult.Appended appended) {
            Entry entry = chosen;
            if (entry == null || !isAt(entry, appended.partition(), appended.firstSequence())) {
                throw new Violation(
                        "acknowledged means durable",
                        "%s is chosen as %s, but got %s".formatted(this, entry, appended));
            }
            isAcknowledged = true;
            if (content.isTrim()) {
                requireTrimmedEverywhere(Trim.firstVersion(entry.transaction()));
            } else {
                visibleVersion = Math.max(visibleVersion, entry.transaction().firstVersion(0));
            }
        }

        @Override
        public String toString() {
            return "write %s to %s with %s".formatted(content.firstEvent().id(), name, conditions);
        }
    }

    private final String name;
    private final Map<UUID, Write> writes = new HashMap<>();

    /// By version.
    private final List<Entry> events = new ArrayList<>();

    /// The first version that the trims in each partition have kept.
    private final Map<PartitionId, Long> firstVersions = new HashMap<>();

    private long firstVersion;

    /// The last version that was acknowledged or read.
    private long visibleVersion = -1;

    KeyHistory(String name) {
        this.name = name;
    }

    /// {@return the partition key}
    public String name() {
        return name;
    }

    /// {@return the only stream of the key}
    public StreamKey stream() {
        return new StreamKey(name, name);
    }

    /// {@return the chosen entry with a version}
    public Entry event(int version) {
        return events.get(version);
    }

    /// {@return the last chosen version; −1 if there is none}
    public long lastVersion() {
        return events.size() - 1L;
    }

    /// {@return the last version that was acknowledged or read; −1 if there is none}
    public long visibleVersion() {
        return visibleVersion;
    }

    /// {@return a new append or trim without conditions}
    public Write write(Transaction content) {
        return add(new Write(content, List.of(), -1));
    }

    /// {@return a new append that expects a version}
    public Write writeAfter(Transaction content, long version) {
        Expectation expected =
                version < 0 ? new Expectation.NoStream() : new Expectation.ExactVersion(version);
        return add(new Write(content, List.of(new StreamCondition(stream(), expected)), version));
    }

    /// {@return a new append that expects no event after the position of a read}
    ///
    /// @param version the last version up to that position
    public Write writeAfter(Transaction content, long version, PartitionPosition position) {
        return add(new Write(content, List.of(new QueryCondition(Query.ALL, position)), version));
    }

    private Write add(Write write) {
        writes.put(write.content.firstEvent().id(), write);
        return write;
    }

    /// An entry of this key is chosen.
    ///
    /// @param isInOwner whether its partition has the key at this moment
    void onChosen(Entry entry, boolean isInOwner) {
        Transaction transaction = entry.transaction();
        Write write = writes.get(transaction.firstEvent().id());
        if (transaction.isTrim()) {
            long kept = Trim.firstVersion(transaction);
            firstVersions.merge(entry.partition(), kept, Math::max);
            if (write == null) {
                require(
                        kept <= firstVersion,
                        "only clients trim",
                        entry + " keeps version " + kept + " of " + name);
                return;
            }
            Trim trim = Trim.of(write.content);
            // A release only frees the events that the tombstone has hidden (X9).
            require(
                    firstVersion != Trim.DELETED || Trim.kindOf(transaction) == Trim.Kind.RELEASE,
                    "tombstones are final",
                    entry + " trims " + name);
            firstVersion =
                    trim.isTombstone()
                            ? Trim.DELETED
                            : Math.max(
                                    firstVersion,
                                    Math.min(trim.lastVersion(), lastVersion() - trim.keepLast())
                                            + 1);
            require(
                    kept == firstVersion,
                    "trims delete what they name",
                    entry + " keeps version " + kept + ", expected " + firstVersion);
        }
        if (write == null) {
            throw new Violation("events are never changed", "no client wrote " + entry);
        }
        require(
                isInOwner,
                "one partition owns a key",
                write + " is chosen as " + entry + " of partition " + entry.partition());
        require(
                write.chosen == null,
                "one effect per id",
                write + " is chosen again in partition " + entry.partition());
        require(write.mayHaveEffect > 0, "refused means nothing happened", write + " is chosen");
        write.requireConditions();
        write.onChosen.run();
        write.chosen = entry;
        if (!transaction.isTrim()) {
            require(firstVersion != Trim.DELETED, "tombstones are final", write + " is chosen");
            require(
                    transaction.firstVersion(0) == events.size(),
                    "gapless versions",
                    write
                            + " has version "
                            + transaction.firstVersion(0)
                            + " after "
                            + lastVersion());
            events.add(entry);
        }
    }

    /// Readers of an ancestor must not see the events of an acknowledged trim (E12).
    private void requireTrimmedEverywhere(long kept) {
        for (int version = 0; version < Math.min(kept, events.size()); version++) {
            PartitionId partition = events.get(version).partition();
            require(
                    firstVersions.getOrDefault(partition, 0L) > version,
                    "trims cover ancestors",
                    "partition %s still has version %d of %s".formatted(partition, version, name));
        }
    }

    /// A reader has got an event after another one.
    ///
    /// @param previous the version of the last event of this key that it got; −1 for none
    /// @return the version of the event
    public long onRead(Entry entry, long previous) {
        long version = entry.transaction().firstVersion(0);
        require(
                version == previous + 1,
                "each key is read in order",
                "got version %d of %s after %d".formatted(version, name, previous));
        require(
                version <= lastVersion()
                        && isAt(
                                events.get((int) version),
                                entry.partition(),
                                entry.transaction().firstSequence()),
                "readers see only confirmed events",
                "got " + entry);
        visibleVersion = Math.max(visibleVersion, version);
        return version;
    }

    private static boolean isAt(Entry entry, PartitionId partition, long sequence) {
        return entry.partition().equals(partition)
                && entry.transaction().firstSequence() == sequence;
    }

    static void require(boolean holds, String promise, String problem) {
        if (!holds) {
            throw new Violation(promise, problem);
        }
    }

    /// Notes that a transaction over several keys may write a part, or no longer may.
    static void countAttempt(Write part, int change) {
        part.mayHaveEffect += change;
    }
}

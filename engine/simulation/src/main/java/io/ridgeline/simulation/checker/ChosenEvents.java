package io.ridgeline.simulation.checker;

import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The events of the chosen log. Their sequences and versions have no gaps, and each event id
/// occurs once.
public final class ChosenEvents {
    private record IdKey(String partitionKey, UUID id) {}

    /// The last version of a stream after the entry at an index.
    private record VersionAtIndex(long index, long version) {}

    private final PartitionId partition;
    private final OperationHistory history;
    private final LineageChecker lineage;
    private final OrderChecker order;
    private final Map<IdKey, Entry> byId = new HashMap<>();
    private final Map<StreamKey, List<VersionAtIndex>> lastVersions = new HashMap<>();
    private final List<Long> sequenceEnds = new ArrayList<>();
    private final List<Entry> transactions = new ArrayList<>();
    private final NavigableMap<Long, SkippedEvents> skippedByIndex = new TreeMap<>();
    private final ErasureChecker erasures;
    private long nextSequence;

    ChosenEvents(
            PartitionId partition,
            OperationHistory history,
            LineageChecker lineage,
            OrderChecker order) {
        this.lineage = lineage;
        this.order = order;
        this.partition = partition;
        this.erasures = new ErasureChecker(partition);
        this.history = history;
    }

    void onChosen(Entry entry) {
        lineage.onChosen(entry);
        if (entry.hasEvents()) {
            onTransaction(entry, entry.transaction());
        } else if (entry.kind() == EntryKind.CONFIGURATION) {
            skippedByIndex.put(entry.index(), Configuration.decode(entry.payload()).skipped());
        }
        order.onChosen(entry);
        sequenceEnds.add(nextSequence);
    }

    /// Removes the events after an index, which a last-resort recovery has given up.
    void giveUpAfter(long index) {
        order.giveUpAfter(partition, index);
        erasures.giveUpAfter(index);
        nextSequence = sequenceEnd(index);
        sequenceEnds.subList((int) index, sequenceEnds.size()).clear();
        skippedByIndex.tailMap(index, false).clear();
        transactions.removeIf(entry -> entry.index() > index);
        byId.values().removeIf(entry -> entry.index() > index);
        lastVersions.values().forEach(versions -> versions.removeIf(at -> at.index() > index));
    }

    private void onTransaction(Entry entry, Transaction transaction) {
        if (transaction.firstSequence() != nextSequence) {
            throw new Violation(
                    "gapless sequences",
                    "partition %s: %s has sequence %d, expected %d"
                            .formatted(
                                    partition,
                                    entry.position(),
                                    transaction.firstSequence(),
                                    nextSequence));
        }
        nextSequence += transaction.eventCount();
        if (Erasure.isIn(transaction)) {
            erasures.onChosen(entry, this);
        }
        if (lineage.covers(transaction.partitionKey())) {
            transactions.add(entry);
            return;
        }
        history.onChosen(this, entry, transaction);
        for (int i = 0; i < transaction.streams().size(); i++) {
            StreamKey stream = transaction.streams().get(i);
            long last = lastVersion(stream, Long.MAX_VALUE);
            if (transaction.firstVersion(i) != last + 1) {
                throw new Violation(
                        "gapless versions",
                        "partition %s: %s gives stream %s version %d after version %d"
                                .formatted(
                                        partition,
                                        entry.position(),
                                        stream.stream(),
                                        transaction.firstVersion(i),
                                        last));
            }
            lastVersions
                    .computeIfAbsent(stream, _ -> new ArrayList<>())
                    .add(new VersionAtIndex(entry.index(), last + transaction.eventCount(i)));
        }
        Events events = transaction.events();
        while (events.next()) {
            @Nullable Entry first =
                    byId.putIfAbsent(new IdKey(transaction.partitionKey(), events.id()), entry);
            if (first != null) {
                throw new Violation(
                        "one effect per id",
                        "partition %s: event %s is at %s and at %s"
                                .formatted(
                                        partition,
                                        events.id(),
                                        first.position(),
                                        entry.position()));
            }
        }
        transactions.add(entry);
    }

    /// {@return the last version of a stream in the log up to an index; −1 if it has no events}
    public long lastVersion(StreamKey stream, long index) {
        @Nullable List<VersionAtIndex> all = lastVersions.get(stream);
        if (all == null) {
            return -1;
        }
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).index() <= index) {
                return all.get(i).version();
            }
        }
        return -1;
    }

    /// {@return whether the stream had this last version at any index from `fromIndex` to
    /// `toIndex`}
    boolean hadVersion(StreamKey stream, long version, long fromIndex, long toIndex) {
        if (lastVersion(stream, fromIndex) == version) {
            return true;
        }
        for (VersionAtIndex head : lastVersions.getOrDefault(stream, List.of())) {
            if (head.version() == version && head.index() > fromIndex && head.index() <= toIndex) {
                return true;
            }
        }
        return false;
    }

    /// {@return the chosen entry with this event}
    @Nullable Entry find(String partitionKey, UUID id) {
        return byId.get(new IdKey(partitionKey, id));
    }

    /// {@return the sequence that follows the last event up to an index}
    public long sequenceEnd(long index) {
        return index == 0 ? 0 : sequenceEnds.get((int) index - 1);
    }

    /// {@return the skipped events in the log up to an index}
    SkippedEvents skipped(long index) {
        Map.Entry<Long, SkippedEvents> last = skippedByIndex.floorEntry(index);
        return last == null ? SkippedEvents.NONE : last.getValue();
    }

    /// {@return the chosen erasures}
    public ErasureChecker erasures() {
        return erasures;
    }

    /// {@return the chosen transactions in log order}
    public List<Entry> transactions() {
        return transactions;
    }

    /// {@return the index in [#transactions] of the transaction that contains a sequence, or the
    /// size of that list if there is none yet}
    public int transactionIndex(long sequence) {
        int low = 0;
        int high = transactions.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (transactions.get(middle).transaction().lastSequence() < sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}

package io.ridgeline.simulation.checker;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The chosen erasures of a partition. Nothing else is ever erased, and no reader who is past one
/// gets its content.
public final class ErasureChecker {
    private final PartitionId partition;
    private final List<Entry> erasures = new ArrayList<>();

    /// The index of the first erasure of each event, by its sequence.
    private final Map<Long, Long> erasedAt = new HashMap<>();

    ErasureChecker(PartitionId partition) {
        this.partition = partition;
    }

    void onChosen(Entry entry, ChosenEvents before) {
        Erasure erasure = Erasure.of(entry.transaction());
        require(
                erasure.number() == erasures.size(),
                "erasures follow each other",
                entry + " has number " + erasure.number());
        erasure.events()
                .forEach((sequence, id) -> {
                    int place = before.transactionIndex(sequence);
                    require(
                            place < before.transactions().size()
                                    && eventAt(before.transactions().get(place), sequence)
                                            .id()
                                            .equals(id),
                            "only selected events are erased",
                            entry + " names another event at sequence " + sequence);
                    erasedAt.putIfAbsent(sequence, entry.index());
                });
        erasures.add(entry);
    }

    private static Events eventAt(Entry entry, long sequence) {
        Events event = entry.transaction().firstEvent();
        while (event.sequence() < sequence) {
            event.next();
        }
        return event;
    }

    void giveUpAfter(long index) {
        erasures.removeIf(entry -> entry.index() > index);
        erasedAt.values().removeIf(at -> at > index);
    }

    /// {@return the number of erasures up to an index}
    public long count(long lastIndex) {
        return erasures.stream().filter(entry -> entry.index() <= lastIndex).count();
    }

    /// {@return the index of the last erasure; 0 if there is none}
    public long lastIndex() {
        return erasures.isEmpty() ? 0 : erasures.getLast().index();
    }

    /// {@return whether an erasure up to an index has erased an event}
    boolean isErased(long sequence, long lastIndex) {
        Long index = erasedAt.get(sequence);
        return index != null && index <= lastIndex;
    }

    private boolean isLocksErased(long index, long lastIndex) {
        return erasures.stream()
                .anyMatch(entry ->
                        entry.index() <= lastIndex
                                && Erasure.of(entry.transaction()).lastIndex() >= index);
    }

    /// Requires that an erased entry differs from its original only where chosen erasures say so.
    void requireJustified(Entry erased, Entry original) {
        if (original.kind() == EntryKind.LOCKS) {
            require(
                    isLocksErased(original.index(), Long.MAX_VALUE),
                    "only selected events are erased",
                    erased.toString());
            return;
        }
        Events meant = original.transaction().events();
        for (Events event = erased.transaction().events(); event.next() && meant.next(); ) {
            require(
                    event.sameContent(meant)
                            && event.version() == meant.version()
                            && (!event.isErased() || isErased(event.sequence(), Long.MAX_VALUE)),
                    "only selected events are erased",
                    erased + " has changed event " + event.sequence());
        }
    }

    /// Requires that an entry has no content that the erasures up to an index have erased.
    ///
    /// @param promise for the error
    public void requireErased(Entry entry, long lastIndex, String promise) {
        if (entry.kind() == EntryKind.LOCKS) {
            require(
                    !isLocksErased(entry.index(), lastIndex) || !entry.payload().hasRemaining(),
                    promise,
                    entry + " has a prepared copy");
        } else if (entry.hasEvents()) {
            for (Events event = entry.transaction().events(); event.next(); ) {
                require(
                        !isErased(event.sequence(), lastIndex)
                                || (!event.hasContent() && (entry.isErased() || !event.isErased())),
                        promise,
                        entry + " has event " + event.sequence());
            }
        }
    }

    private void require(boolean holds, String promise, String problem) {
        if (!holds) {
            throw new Violation(promise, "partition " + partition + ": " + problem);
        }
    }
}

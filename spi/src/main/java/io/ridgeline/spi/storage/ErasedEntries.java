package io.ridgeline.spi.storage;

import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The content that the confirmed [Erasure]s of a log have erased: some events, and all entries of
/// kind [EntryKind#LOCKS] up to an index. Immutable; it takes 16 bytes for each event.
public final class ErasedEntries {
    /// That of a log without erasures.
    public static final ErasedEntries NONE = new ErasedEntries(new long[0], new long[0], 0, 0);

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /// In ascending order.
    private final long[] sequences;

    /// For each sequence, the index of the first erasure that names it.
    private final long[] erasedAt;

    private final long lastLocksIndex;
    private final long lastIndex;

    private ErasedEntries(long[] sequences, long[] erasedAt, long lastLocksIndex, long lastIndex) {
        this.sequences = sequences;
        this.erasedAt = erasedAt;
        this.lastLocksIndex = lastLocksIndex;
        this.lastIndex = lastIndex;
    }

    /// {@return this, and the content that further erasures of the same log erase}
    ///
    /// @param erasures entries with an [Erasure], in log order
    public ErasedEntries plus(List<Entry> erasures) {
        SortedMap<Long, Long> added = new TreeMap<>();
        long locks = lastLocksIndex;
        long last = lastIndex;
        for (Entry entry : erasures) {
            Erasure erasure = Erasure.of(entry.transaction());
            for (long sequence : erasure.events().keySet()) {
                if (sequence < entry.transaction().firstSequence() && !contains(sequence)) {
                    added.putIfAbsent(sequence, entry.index());
                }
            }
            // A restore changes the indexes, and leaves no locks before the erasure.
            locks = Math.max(locks, Math.min(erasure.lastIndex(), entry.index()));
            last = Math.max(last, entry.index());
        }
        long[] all = new long[sequences.length + added.size()];
        long[] allAt = new long[all.length];
        int from = 0;
        int to = 0;
        for (Map.Entry<Long, Long> each : added.entrySet()) {
            for (; from < sequences.length && sequences[from] < each.getKey(); from++, to++) {
                all[to] = sequences[from];
                allAt[to] = erasedAt[from];
            }
            all[to] = each.getKey();
            allAt[to++] = each.getValue();
        }
        System.arraycopy(sequences, from, all, to, sequences.length - from);
        System.arraycopy(erasedAt, from, allAt, to, sequences.length - from);
        return new ErasedEntries(all, allAt, locks, last);
    }

    /// {@return the index of the last erasure; 0 if there is none}
    public long lastIndex() {
        return lastIndex;
    }

    /// {@return the index up to which all entries of kind [EntryKind#LOCKS] are erased}
    public long lastLocksIndex() {
        return lastLocksIndex;
    }

    /// {@return whether the event with a sequence is erased}
    public boolean contains(long sequence) {
        return Arrays.binarySearch(sequences, sequence) >= 0;
    }

    /// {@return the sequences of the events that the erasures after an index name, in ascending
    /// order}
    public long[] sequencesAfter(long index) {
        return IntStream.range(0, sequences.length)
                .filter(i -> erasedAt[i] > index)
                .mapToLong(i -> sequences[i])
                .toArray();
    }

    /// {@return an entry of the log as everybody sees it: without erased content and without
    /// padding} It is the same object if nothing changes.
    public Entry apply(Entry entry) {
        Entry erased = erase(entry, _ -> true);
        return erased.isErased()
                        && erased.lengthBytes() > Entry.HEADER_BYTES + erased.payload().remaining()
                ? erased.erased(erased.payload(), 0)
                : erased;
    }

    /// {@return the replacement for a stored entry of the log; empty if it has nothing left to
    /// destroy}
    ///
    /// The replacement is never longer: unlike [#apply], this does not mark events that have no
    /// content.
    public Optional<Entry> replacement(Entry entry) {
        return Optional.of(erase(entry, Events::hasContent))
                .filter(erased -> !erased.equals(entry));
    }

    /// {@return an entry without any content of clients; empty if it has none} For stored entries
    /// that can never be part of the log again, such as truncated ones. It is never longer.
    public static Optional<Entry> emptied(Entry entry) {
        if (entry.kind() == EntryKind.LOCKS && entry.payload().hasRemaining()) {
            return Optional.of(entry.erased(NOTHING, 0));
        } else if (entry.kind() != EntryKind.TRANSACTION) {
            return Optional.empty();
        }
        return Optional.of(eraseEvents(entry, Events::hasContent))
                .filter(erased -> !erased.equals(entry));
    }

    private Entry erase(Entry entry, Predicate<Events> isWanted) {
        if (entry.kind() == EntryKind.LOCKS) {
            return entry.index() > lastLocksIndex || entry.isErased()
                    ? entry
                    : entry.erased(NOTHING, 0);
        } else if (entry.kind() != EntryKind.TRANSACTION || !containsAny(entry.transaction())) {
            return entry;
        }
        return eraseEvents(
                entry,
                event -> contains(event.sequence()) && !event.isErased() && isWanted.test(event));
    }

    private static Entry eraseEvents(Entry entry, Predicate<Events> isDue) {
        for (Events event = entry.transaction().events(); event.next(); ) {
            if (isDue.test(event)) {
                return entry.erased(entry.transaction().erasedPayload(isDue), 0);
            }
        }
        return entry;
    }

    private boolean containsAny(Transaction transaction) {
        int found = Arrays.binarySearch(sequences, transaction.firstSequence());
        int next = found >= 0 ? found : -found - 1;
        return next < sequences.length && sequences[next] <= transaction.lastSequence();
    }
}

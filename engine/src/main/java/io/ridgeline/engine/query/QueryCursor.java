package io.ridgeline.engine.query;

import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;

/// Finds the events of a partition key that match a query, page by page. Reads and conditions both
/// use it, so they agree on what matches. Not thread-safe.
public final class QueryCursor {
    /// Reading this many bytes counts as much as examining an event.
    private static final int BYTES_PER_EVENT = 1_024;

    private final Search search;
    private long position;
    private long examined;

    /// Starts after the sequence of the search.
    public QueryCursor(Search search) {
        this.search = search;
        this.position = search.afterSequence();
    }

    /// {@return the end of the range that was searched} Every match up to it has been passed on
    /// (D1).
    public long position() {
        return position;
    }

    /// {@return the same search from the beginning of a child}
    public QueryCursor fromStart() {
        return new QueryCursor(search.after(-1));
    }

    /// {@return the key that is searched}
    public String partitionKey() {
        return search.partitionKey();
    }

    /// {@return the work so far, as a number of events}
    public long examined() {
        return examined;
    }

    /// Searches the next page. May block on the storage.
    ///
    /// @param lastIndex the last entry to search
    /// @param lastSequence the last sequence up to that entry
    /// @param onMatch gets each match, and returns false to stop after it
    public void read(
            LogReader reader,
            long lastIndex,
            long lastSequence,
            int bytesMax,
            BiPredicate<Transaction, Events> onMatch) {
        read(
                reader,
                lastIndex,
                lastSequence,
                bytesMax,
                entries -> HiddenEvents.among(entries, reader, lastIndex),
                onMatch);
    }

    /// Searches the next page of a partition to which the trims of other logs apply too.
    ///
    /// @param hiding finds the hidden events among the entries of a page
    public void read(
            LogReader reader,
            long lastIndex,
            long lastSequence,
            int bytesMax,
            Function<List<Entry>, HiddenEvents> hiding,
            BiPredicate<Transaction, Events> onMatch) {
        if (position >= lastSequence) {
            return;
        }
        Search.Page page = reader.search(search.after(position), lastIndex, bytesMax);
        HiddenEvents hidden = hiding.apply(page.candidates());
        long bytes = 0;
        for (Entry entry : page.candidates()) {
            bytes += entry.lengthBytes();
            Transaction transaction = entry.transaction();
            Events event = transaction.events();
            while (event.next()) {
                if (event.sequence() > position && matches(transaction, event)) {
                    position = event.sequence();
                    if (!hidden.show(transaction, event, onMatch, () -> true)) {
                        return;
                    }
                }
            }
        }
        examined += Math.max(page.examined(), bytes / BYTES_PER_EVENT);
        position = page.isLast() ? lastSequence : page.lastSequence();
    }

    /// The index of the storage is only a hint; the entry decides (D4). The record of a timer has
    /// the tags of an event that does not exist yet (J8).
    private boolean matches(Transaction transaction, Events event) {
        return transaction.partitionKey().equals(search.partitionKey())
                && search.query().matches(event)
                && !TimerStreams.contains(event.stream());
    }
}

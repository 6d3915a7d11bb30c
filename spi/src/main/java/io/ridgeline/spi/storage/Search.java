package io.ridgeline.spi.storage;

import io.ridgeline.spi.event.Query;
import java.util.List;

/// A search for the events of a partition key that match a query.
///
/// @param partitionKey the key of the events
/// @param query their types and tags
/// @param afterSequence the sequence after which to search; −1 for the whole log
public record Search(String partitionKey, Query query, long afterSequence) {
    /// {@return the same search after another sequence}
    public Search after(long sequence) {
        return new Search(partitionKey, query, sequence);
    }

    /// A part of the result.
    ///
    /// @param candidates in log order, every transaction with a match in the range that was
    ///   searched. There may be others, even of other keys, since an index is only a hint: the
    ///   caller checks each event. Purged events need not be found
    /// @param lastSequence the end of the range that was searched, after which the caller
    ///   continues. It is the end of a transaction, and not before the end of a candidate.
    ///   Meaningless in the last page
    /// @param examined the number of events that the storage looked at, in an index or in the log;
    ///   at least 1 unless this is the last page
    /// @param isLast whether the search has reached its last index
    public record Page(List<Entry> candidates, long lastSequence, int examined, boolean isLast) {
        /// The page after the last candidate.
        public static final Page END = new Page(List.of(), -1, 0, true);
    }
}

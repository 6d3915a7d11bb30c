package io.ridgeline.engine.request;

import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.storage.Search;
import org.jspecify.annotations.Nullable;

/// Holds if the partition key of the transaction has no matching event after a position.
///
/// @param after null for the beginning
public record QueryCondition(Query query, @Nullable PartitionPosition after)
        implements AppendCondition {
    /// {@return the search for the events that violate the condition}
    public Search search(String partitionKey) {
        return new Search(partitionKey, query, after == null ? -1 : after.sequence());
    }
}

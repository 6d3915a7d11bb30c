package io.ridgeline.engine.transaction;

import io.ridgeline.engine.request.AppendResult;
import java.util.Map;

/// The result of a [MultiKeyTransaction].
public sealed interface TransactionResult {
    /// All events are confirmed.
    ///
    /// @param byKey the result of each part with events
    record Committed(Map<String, AppendResult.Appended> byKey) implements TransactionResult {}

    /// The transaction was refused, or its outcome is unknown.
    ///
    /// @param reason its certainty holds for the whole transaction
    record Failed(AppendResult reason) implements TransactionResult {}
}

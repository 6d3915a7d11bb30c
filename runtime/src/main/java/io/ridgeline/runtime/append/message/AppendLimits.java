package io.ridgeline.runtime.append.message;

import io.ridgeline.runtime.config.RidgelineConfig;

/// The limits for an append.
///
/// @param eventBytesMax the size of an event: data and metadata together
/// @param transactionBytesMax the size of the encoded transaction
/// @param transactionEventsMax the number of events
/// @param nameBytesMax the length of a stream id, event type or partition key
/// @param eventTagsMax the number of tags of an event
/// @param timeoutMillis the timeout if the client sets none
/// @param timeoutMillisMax longer timeouts are shortened to this
public record AppendLimits(
        long eventBytesMax,
        long transactionBytesMax,
        int transactionEventsMax,
        int nameBytesMax,
        int eventTagsMax,
        long timeoutMillis,
        long timeoutMillisMax) {

    /// The number of conditions. A transaction that depends on more streams indicates a misuse of
    /// conditions.
    public static final int CONDITIONS_MAX = 1_000;

    /// {@return the configured limits}
    public static AppendLimits of(RidgelineConfig config) {
        RidgelineConfig.Limits limits = config.limits();
        return new AppendLimits(
                limits.eventBytes().asLongValue(),
                limits.transactionBytes().asLongValue(),
                limits.transactionEvents(),
                limits.nameBytes(),
                limits.eventTags(),
                config.timings().writeTimeout().toMillis(),
                config.timings().writeTimeoutMax().toMillis());
    }
}

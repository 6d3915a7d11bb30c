package io.ridgeline.client;

import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The missing events that an application accepts in one kind of state.
///
/// @param onErased returns the state after the placeholder of an erased or skipped event; null if
///   such a placeholder is an error
/// @param refusesPlaceholders whether even a wholly erased stream is an error
record MissingEvents<S>(
        boolean allowsTrimmed,
        @Nullable BiFunction<S, RecordedEvent, S> onErased,
        boolean refusesPlaceholders) {
    static <S> MissingEvents<S> none() {
        return new MissingEvents<>(false, null, false);
    }

    MissingEvents<S> allowingTrimmed() {
        return new MissingEvents<>(true, onErased, refusesPlaceholders);
    }

    MissingEvents<S> handlingErased(BiFunction<S, RecordedEvent, S> handler) {
        return new MissingEvents<>(allowsTrimmed, handler, false);
    }

    MissingEvents<S> refusingPlaceholders() {
        return new MissingEvents<>(allowsTrimmed, null, true);
    }

    /// These options decide which streams have a state, so each has its own snapshots.
    String snapshotSuffix() {
        return (allowsTrimmed ? ";trimmed" : "")
                + (onErased == null ? "" : ";erased")
                + (refusesPlaceholders ? ";complete" : "");
    }

    void applyTo(StreamHistory history) {
        if (allowsTrimmed) {
            history.allowTrimmed();
        }
        if (refusesPlaceholders) {
            history.refusePlaceholders();
        }
    }
}

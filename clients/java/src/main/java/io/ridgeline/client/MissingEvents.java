package io.ridgeline.client;

import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The missing events that an application accepts in one kind of state.
///
/// @param onErased returns the state after the placeholder of an erased or skipped event; null if
///   such a placeholder is an error, unless its stream was wholly erased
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

    /// {@return the state after an event or a placeholder of a restricted history}
    S apply(BiFunction<S, RecordedEvent, S> evolve, S state, RecordedEvent event) {
        return (onErased != null && event.isSkipped() ? onErased : evolve).apply(state, event);
    }

    /// {@return the read of a query, which fails for the removed matches that are not accepted}
    Read restrict(Read read) {
        if (!allowsTrimmed) {
            read.refuseTrimmed();
        }
        return onErased == null ? read.refuseErased() : read;
    }

    /// {@return the history, which fails for the missing events that are not accepted}
    StreamHistory restrict(StreamHistory history) {
        if (allowsTrimmed) {
            history.allowTrimmed();
        }
        if (onErased != null) {
            history.includePlaceholders();
        }
        return refusesPlaceholders ? history.refusePlaceholders() : history;
    }
}

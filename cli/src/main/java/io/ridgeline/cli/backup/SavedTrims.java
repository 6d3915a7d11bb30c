package io.ridgeline.cli.backup;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The trims among some saved transactions. A purged event has no content, so a restore is whole
/// only if it also has the trim that deletes the event. Thread-safe.
final class SavedTrims {
    private final Map<StreamKey, Long> firstVersions = new ConcurrentHashMap<>();

    /// Notes a transaction, if it is a trim.
    void note(Transaction transaction) {
        if (transaction.isTrim()) {
            firstVersions.merge(
                    Trim.of(transaction).stream(), Trim.firstVersion(transaction), Math::max);
        }
    }

    /// {@return whether an event is purged, and readers would miss it despite these trims}
    boolean isLacking(Transaction transaction, Events event) {
        return event.isPurged()
                && isNeeded(transaction.streams().get(event.streamPlace()), event.version());
    }

    /// {@return whether readers need an event despite these trims} Snapshots are only a cache, and
    /// the errors of parked events only explain them.
    boolean isNeeded(StreamKey stream, long version) {
        return version >= firstVersions.getOrDefault(stream, 0L)
                && !stream.stream().startsWith(ReservedNames.SNAPSHOT_PREFIX)
                && !stream.stream().equals(ReservedNames.PARKED_ERRORS);
    }
}

package io.ridgeline.runtime.append.message;

import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Tag;
import java.util.List;

/// Checks the appends of snapshots.
final class SnapshotCheck {
    private SnapshotCheck() {}

    /// @throws RefusedException unless the event has both the stream and the type of a snapshot,
    ///   and no tags, by which the conditions of others would find it
    static void requireEvent(String stream, String type, List<Tag> tags) {
        if (!SnapshotStreams.contains(stream)) {
            throw RefusedException.invalid(
                    "events.type",
                    "\"%s\" begins with $, and is reserved for the streams $snapshot/NAME; choose another name"
                            .formatted(type));
        } else if (!type.equals(SnapshotStreams.TYPE)) {
            throw RefusedException.invalid(
                    "events.stream",
                    "\"%s\" begins with $, and is reserved for snapshots; use the type %s, or choose another name"
                            .formatted(stream, SnapshotStreams.TYPE));
        } else if (!tags.isEmpty()) {
            throw RefusedException.invalid("events.tags", "a snapshot cannot have tags");
        }
    }

    /// The conditions keep a snapshot of deleted events from following their erasure or trim.
    ///
    /// @throws RefusedException if there is a snapshot that is not alone, or lacks them
    static void requireAppend(List<NewEvent> events, boolean isPart, boolean hasConditions) {
        for (NewEvent event : events) {
            boolean isSnapshot = event.type().equals(SnapshotStreams.TYPE);
            if (isSnapshot && (events.size() > 1 || isPart)) {
                throw RefusedException.invalid(
                        "events", "a snapshot must be the only event of its transaction");
            } else if (isSnapshot && !hasConditions) {
                throw RefusedException.invalid(
                        "erasure_notices",
                        "and first_version are needed for a snapshot, which could otherwise store deleted content again");
            }
        }
    }
}

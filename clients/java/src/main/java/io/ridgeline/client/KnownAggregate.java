package io.ridgeline.client;

import io.ridgeline.api.v1.GetBoundsResponse;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// An aggregate, with the changes of past events that its state reflects at least.
///
/// @param last the event of its version; null if there is none, or if that was trimmed
/// @param types the types of the events that a typed state includes
/// @param hasNewerSchema whether one of these events is newer than its record
/// @param interruptions the client's count of them at a time when the stream had the last event;
///   [#UNCONFIRMED] if that is not known
record KnownAggregate<S>(
        Aggregate<S> aggregate,
        Revision revision,
        @Nullable LastEvent last,
        Set<String> types,
        boolean hasNewerSchema,
        int interruptions) {
    static final int UNCONFIRMED = -1;

    /// Identifies an event. A version does not: after a restore or a repair, it is used again.
    record LastEvent(UUID id, long ordinal) {
        static LastEvent of(RecordedEvent event) {
            return new LastEvent(event.id(), event.ordinal());
        }
    }

    /// Counts the changes of a stream that leave its last version as it is.
    record Revision(long firstVersion, long erasureNotices, long skippedEvents) {
        static final Revision NONE = new Revision(0, 0, 0);

        Revision withFirstVersion(long version) {
            return new Revision(version, erasureNotices, skippedEvents);
        }

        static Revision of(GetBoundsResponse bounds) {
            return new Revision(
                    bounds.getFirstVersion(),
                    bounds.getErasureNotices(),
                    bounds.getSkippedEvents());
        }
    }

    /// {@return whether two states were built from the same events}
    boolean hasSameEvents(KnownAggregate<S> other) {
        return version() == other.version()
                && revision.equals(other.revision)
                && Objects.equals(last, other.last);
    }

    S state() {
        return aggregate.state();
    }

    long version() {
        return aggregate.version();
    }
}

package io.ridgeline.client;

import io.ridgeline.api.v1.GetBoundsResponse;

/// An aggregate, with the changes of past events that its state reflects at least.
record KnownAggregate<S>(Aggregate<S> aggregate, Revision revision) {
    /// Counts the changes of a stream that leave its last version as it is.
    record Revision(long firstVersion, long erasureNotices, long skippedEvents) {
        static final Revision NONE = new Revision(0, 0, 0);

        Revision withFirstVersion(long version) {
            return new Revision(version, erasureNotices, skippedEvents);
        }

        /// {@return the revision in some bounds} Older nodes tell only the first version.
        Revision updated(GetBoundsResponse bounds) {
            return bounds.hasErasureNotices()
                    ? new Revision(
                            bounds.getFirstVersion(),
                            bounds.getErasureNotices(),
                            bounds.getSkippedEvents())
                    : withFirstVersion(bounds.getFirstVersion());
        }
    }

    S state() {
        return aggregate.state();
    }

    long version() {
        return aggregate.version();
    }
}

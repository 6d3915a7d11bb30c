package io.ridgeline.client;

import io.ridgeline.api.v1.GetBoundsResponse;

/// An aggregate, with the changes of past events that its state reflects at least.
record KnownAggregate<S>(Aggregate<S> aggregate, Revision revision) {
    /// Counts the changes of a stream that leave its last version as it is.
    record Revision(long firstVersion, long erasureNotices, long skippedEvents) {
        static final Revision NONE = new Revision(0, 0, 0);

        /// {@return the revision in some bounds} Older nodes tell only the first version.
        Revision updated(GetBoundsResponse bounds) {
            return bounds.hasErasureNotices()
                    ? new Revision(
                            bounds.getFirstVersion(),
                            bounds.getErasureNotices(),
                            bounds.getSkippedEvents())
                    : new Revision(bounds.getFirstVersion(), erasureNotices, skippedEvents);
        }
    }

    S state() {
        return aggregate.state();
    }

    long version() {
        return aggregate.version();
    }
}

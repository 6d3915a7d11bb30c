package io.ridgeline.engine.retention;

import io.ridgeline.spi.event.StreamKey;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/// The cluster as retention sees it. The runtime and the simulator implement it. Any method may
/// throw, which ends the round without losing work.
public interface RetentionStore {
    /// An event that is not trimmed.
    ///
    /// @param commitMicros the time from which its age counts, since 1970
    /// @param bytes the size of its data and metadata
    record Event(StreamKey stream, long version, long ordinal, long commitMicros, int bytes) {}

    /// One stream at one moment.
    interface StreamView {
        /// {@return the lowest version that is not trimmed; `Long.MAX_VALUE` after a tombstone}
        long firstVersion();

        long nextVersion();

        /// {@return the next version of its metadata}
        long nextMetadataVersion();

        /// {@return the versions of its metadata from the newest on, down to the first missing one}
        Iterator<MetadataLimits> metadata();

        /// Passes on its events, oldest first, until the reader returns false.
        ///
        /// @param reader also gets a test for the groups that select the event, valid during the
        ///   call
        void read(BiPredicate<Event, Predicate<GroupHold>> reader);
    }

    /// The inputs of a decision, with everything that was acknowledged before they were loaded.
    ///
    /// @param isPaused whether the cluster may have lost some of them, and no operator has accepted
    ///   that
    /// @param holds by the names of the groups
    record Inputs(
            Rules rules,
            boolean isPaused,
            SortedMap<String, GroupHold> holds,
            Function<StreamKey, StreamView> streams) {}

    /// A trim that takes effect only if the stream's metadata is unchanged.
    ///
    /// @param ordinal that of the event with the last version
    /// @param ignoresGroups whether groups may still need the events
    record PlannedTrim(
            StreamKey stream,
            long lastVersion,
            long ordinal,
            long nextMetadataVersion,
            boolean ignoresGroups) {}

    Inputs load();

    /// Passes on the events of the streams with a prefix, in the cluster order, until the reader
    /// returns false.
    ///
    /// @param after an ordinal; −1 for the beginning
    /// @return an ordinal up to which the reader has taken all of them; at least `after`
    long scan(String prefix, long after, Predicate<Event> reader);

    /// Scans the metadata with enforced limits in the same way. Each event names the stream that it
    /// describes.
    long scanEnforcedMetadata(long after, Predicate<Event> reader);

    /// Carries out trims.
    ///
    /// @return the streams that were not trimmed, because their metadata has changed
    List<StreamKey> trim(List<PlannedTrim> trims);
}

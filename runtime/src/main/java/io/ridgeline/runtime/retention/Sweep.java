package io.ridgeline.runtime.retention;

import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.spi.event.StreamKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the next trims for one limit of one rule: it walks the rule's events in the cluster order,
/// from where the last sweep has ended. Used once.
final class Sweep {
    /// The most streams in one sweep. The more events a sweep covers, the fewer trims each stream
    /// needs.
    private static final int STREAMS_MAX = 10_000;

    private final Predicate<String> follows;
    private final GroupHolds holds;
    private final Map<StreamKey, Long> lastVersions = new LinkedHashMap<>();
    private long passed;
    private boolean isFull;
    private @Nullable String holder;

    /// @param follows tests the streams that follow the rule
    /// @param passed the ordinal up to which the limit was applied
    Sweep(Predicate<String> follows, GroupHolds holds, long passed) {
        this.follows = follows;
        this.holds = holds;
        this.passed = passed;
    }

    /// Takes the next event for a limit on the age.
    ///
    /// @return false to end before it
    boolean addByAge(RecordedEvent event, boolean isExpired) {
        passed = event.getOrdinal() - 1;
        return isExpired && add(event, event.getVersion());
    }

    /// Takes the next event for a limit on the count.
    ///
    /// @return false to end before it
    boolean addByCount(RecordedEvent event, long maxCount) {
        passed = event.getOrdinal() - 1;
        return add(event, event.getVersion() - maxCount);
    }

    /// @param lastVersion the last version of its stream that the event makes dispensable; negative
    ///   for none
    private boolean add(RecordedEvent event, long lastVersion) {
        if (lastVersion >= 0 && follows.test(event.getStream())) {
            StreamKey stream = LocalEvents.streamOf(event);
            holder = holds.holderOf(stream, event.getOrdinal());
            isFull = lastVersions.size() == STREAMS_MAX;
            if (holder != null || isFull) {
                return false;
            }
            lastVersions.put(stream, lastVersion);
        }
        passed = event.getOrdinal();
        return true;
    }

    /// Notes that the rule has no further events up to an ordinal.
    void reach(long ordinal) {
        passed = Math.max(passed, ordinal);
    }

    /// {@return the last version to delete in each stream}
    Map<StreamKey, Long> lastVersions() {
        return lastVersions;
    }

    /// {@return the ordinal up to which the limit is applied once the trims are done}
    long passed() {
        return passed;
    }

    /// {@return whether another sweep would find more at once}
    boolean isFull() {
        return isFull && holder == null;
    }

    /// {@return the group at whose event the sweep has ended; null for none}
    @Nullable String holder() {
        return holder;
    }
}

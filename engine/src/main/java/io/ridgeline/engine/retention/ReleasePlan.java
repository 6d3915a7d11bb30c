package io.ridgeline.engine.retention;

import io.ridgeline.spi.event.StreamKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Decides which of the trimmed events of a stream no consumer group needs any more (X9). It gets
/// these events, oldest first.
public final class ReleasePlan {
    private final Collection<GroupHold> holds;
    private final ToLongFunction<GroupHold> firstVersionOf;
    private final long forcedEnd;
    private final Map<String, Long> firstVersions = new HashMap<>();
    private final SortedMap<String, Long> gaps = new TreeMap<>();
    private long freedEnd;
    private @Nullable String holder;

    /// @param firstVersion the first version that the trims have left
    /// @param forcedEnd the version below which events do not wait for groups
    /// @param firstVersionOf gives the first version of the stream when a group was created
    public ReleasePlan(
            long firstVersion,
            long forcedEnd,
            Collection<GroupHold> holds,
            ToLongFunction<GroupHold> firstVersionOf) {
        this.freedEnd = firstVersion;
        this.forcedEnd = forcedEnd;
        this.holds = holds;
        this.firstVersionOf = firstVersionOf;
    }

    /// Takes the next event.
    ///
    /// @param selects tells whether a group selects the event
    /// @return whether further events are needed
    public boolean add(StreamKey stream, long version, long ordinal, Predicate<GroupHold> selects) {
        if (version >= freedEnd) {
            return false;
        }
        for (GroupHold hold : holds) {
            if (hold.isBefore(stream, ordinal)
                    && selects.test(hold)
                    && isOlderThanTrim(hold, version)) {
                // A leader that does not tell the time of creation cannot store a gap either.
                if (version >= forcedEnd || hold.createdOrdinal() < 0) {
                    freedEnd = version;
                    holder = hold.group();
                    gaps.values().removeIf(lost -> lost == version);
                    return false;
                }
                gaps.putIfAbsent(hold.group(), version);
            }
        }
        return true;
    }

    private boolean isOlderThanTrim(GroupHold hold, long version) {
        return version
                >= firstVersions.computeIfAbsent(
                        hold.group(), _ -> firstVersionOf.applyAsLong(hold));
    }

    /// {@return the version below which the events can be freed, once the [#gaps] are stored}
    public long freedEnd() {
        return freedEnd;
    }

    /// {@return the first version that each group loses, by the names of the groups}
    public SortedMap<String, Long> gaps() {
        return gaps;
    }

    /// {@return a group that needs the event at [#freedEnd]; null if all events can be freed}
    public @Nullable String holder() {
        return holder;
    }
}

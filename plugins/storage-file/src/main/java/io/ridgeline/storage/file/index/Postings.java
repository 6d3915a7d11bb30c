package io.ridgeline.storage.file.index;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The entries that may match a query, with the version at which each one continues a stream. Not
/// thread-safe.
public final class Postings {
    private static final int CAPACITY_MIN = 16;

    /// Each append looks up all its event ids, and usually finds none. So nothing is allocated
    /// before the first posting.
    private static final long[] EMPTY = new long[0];

    private static final @Nullable PostedLocation[] NO_LOCATIONS = {};

    private long[] versions = EMPTY;
    private long[] indexes = EMPTY;
    private @Nullable PostedLocation[] locations = NO_LOCATIONS;
    private int count;

    void add(long version, long index) {
        add(version, index, null);
    }

    void add(long version, long index, @Nullable PostedLocation location) {
        if (count == versions.length) {
            int capacity = Math.max(CAPACITY_MIN, count * 2);
            versions = Arrays.copyOf(versions, capacity);
            indexes = Arrays.copyOf(indexes, capacity);
            locations = Arrays.copyOf(locations, capacity);
        }
        versions[count] = version;
        indexes[count] = index;
        locations[count] = location;
        count++;
    }

    /// {@return the number of postings}
    public int count() {
        return count;
    }

    /// {@return the version of the stream's first event in the i-th entry; 0 if the query was for
    /// an event id}
    public long version(int i) {
        return versions[i];
    }

    /// {@return the log index of the i-th entry}
    public long index(int i) {
        return indexes[i];
    }

    /// {@return the location of the i-th entry, which may be of any log; null if it is unknown}
    @Nullable PostedLocation location(int i) {
        return locations[i];
    }

    /// {@return the first posting from a position on that has a location in a log; [#count] if
    /// there is none}
    int nextLocated(int from, int logId) {
        for (int i = from; i < count; i++) {
            PostedLocation location = locations[i];
            if (location != null && location.logId() == logId) {
                return i;
            }
        }
        return count;
    }

    /// {@return only the posting with the highest log index}
    Postings newest() {
        int best = 0;
        for (int i = 1; i < count; i++) {
            best = indexes[i] > indexes[best] ? i : best;
        }
        Postings newest = new Postings();
        if (count > 0) {
            newest.add(versions[best], indexes[best], locations[best]);
        }
        return newest;
    }

    /// {@return the log indexes within a range, in ascending order}
    long[] indexesBetween(long firstIndex, long lastIndex) {
        long[] found = new long[count];
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (indexes[i] >= firstIndex && indexes[i] <= lastIndex) {
                found[kept++] = indexes[i];
            }
        }
        Arrays.sort(found, 0, kept);
        return Arrays.copyOf(found, kept);
    }

    void addIndexes(long[] more) {
        for (long index : more) {
            add(index, index);
        }
    }

    /// Removes postings from a position on, until `max` are left there. The last ones stay, and
    /// postings of equal versions stay together.
    void keepLast(int from, int max) {
        int start = count - max;
        while (start > from && versions[start] == versions[start - 1]) {
            start--;
        }
        if (start > from) {
            System.arraycopy(versions, start, versions, from, count - start);
            System.arraycopy(indexes, start, indexes, from, count - start);
            System.arraycopy(locations, start, locations, from, count - start);
            count -= start - from;
        }
    }

    /// Sorts the postings by version and removes those after the first `max`, but keeps postings of
    /// equal versions together.
    void sort(boolean ascending, int max) {
        // An insertion sort: each source has added its postings in order.
        for (int i = 1; i < count; i++) {
            long version = versions[i];
            long index = indexes[i];
            PostedLocation location = locations[i];
            int at = i;
            while (at > 0
                    && (ascending ? versions[at - 1] > version : versions[at - 1] < version)) {
                versions[at] = versions[at - 1];
                indexes[at] = indexes[at - 1];
                locations[at] = locations[at - 1];
                at--;
            }
            versions[at] = version;
            indexes[at] = index;
            locations[at] = location;
        }
        int kept = Math.min(count, max);
        while (kept > 0 && kept < count && versions[kept] == versions[kept - 1]) {
            kept++;
        }
        count = kept;
    }
}

package io.ridgeline.storage.file.copy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts how often each file of a bucket was rewritten or changed in place, since the bucket was
/// opened. Appending to the open segment does not count. Thread-safe.
public final class FileVersions {
    /// The version of a file while it is being changed.
    static final long UNSTABLE = -1;

    private final Map<String, Long> changes = new HashMap<>();

    /// Has a name twice while one change is part of another.
    private final List<String> changing = new ArrayList<>();

    /// Must precede any change to the bytes that a file has.
    public synchronized void beginChange(String name) {
        changing.add(name);
        changes.merge(name, 1L, Long::sum);
    }

    /// Must follow each change, also one that has failed.
    public synchronized void endChange(String name) {
        changing.remove(name);
    }

    synchronized long of(String name) {
        return changing.contains(name) ? UNSTABLE : changes.getOrDefault(name, 0L);
    }
}

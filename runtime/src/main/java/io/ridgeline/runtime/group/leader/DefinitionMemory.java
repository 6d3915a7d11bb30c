package io.ridgeline.runtime.group.leader;

import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counts the definitions of all groups in the memory budget, for one term. The leader keeps each
/// filter compiled, which can take a thousand times its size. For the leader's thread.
final class DefinitionMemory {
    /// A definition up to this size is never refused, so that a few large ones cannot keep ordinary
    /// groups out. The number of groups limits their sum.
    private static final long SMALL_BYTES_MAX = 2 << 10;

    private final MemoryShare share;
    private final Map<String, Long> bytesByGroup = new HashMap<>();

    DefinitionMemory(MemoryShare share) {
        this.share = share;
    }

    /// Counts a stored group, even beyond the share.
    void addStored(String group, GroupSelection selection) {
        long bytes = selection.heapBytes();
        share.take(bytes);
        bytesByGroup.put(group, bytes);
    }

    /// Counts a new or changed definition. A smaller one frees nothing, since the leader keeps the
    /// first one of its term.
    ///
    /// @param ownGroups those of a user who is limited to streams, and so gets at most half of the
    ///   memory that others have not taken; null for other users
    /// @throws RefusedException if it does not fit
    void reserve(String group, GroupSelection selection, @Nullable List<String> ownGroups) {
        long bytes = selection.heapBytes();
        long more = bytes - bytesByGroup.getOrDefault(group, 0L);
        if (more <= 0) {
            return;
        }
        if (bytes <= SMALL_BYTES_MAX) {
            share.take(more);
        } else if ((ownGroups != null && exceedsHalf(ownGroups, more)) || !share.tryTake(more)) {
            throw GroupRefusals.definitionsTooLarge(group, bytes, share);
        }
        bytesByGroup.put(group, bytes);
    }

    private boolean exceedsHalf(List<String> ownGroups, long more) {
        long own = ownGroups.stream().mapToLong(name -> bytesByGroup.getOrDefault(name, 0L)).sum();
        return own + more > share.limitBytes() - share.usedBytes() - more;
    }

    void release(String group) {
        share.release(bytesByGroup.getOrDefault(group, 0L));
        bytesByGroup.remove(group);
    }

    void close() {
        bytesByGroup.values().forEach(share::release);
        bytesByGroup.clear();
    }
}

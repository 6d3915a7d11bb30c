package io.ridgeline.engine.log;

import io.ridgeline.engine.context.ByteBudget;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.settings.Limits;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Writes that arrived before the entries that they follow, ordered by index (R-SQ-1).
///
/// Buffered writes are not acknowledged, and are checked like new ones when they are taken out. The
/// buffer is emptied when the epoch rises. It is bounded in entries, in age, and in bytes together
/// with the buffers of the shard's other partitions. Catch-up brings what does not fit.
public final class PartitionWriteBuffer {
    private final Limits limits;
    private final ByteBudget shared;
    private final TreeMap<Long, Held> byPrevious = new TreeMap<>();
    private int entries;

    private record Held(ReplicateWrite write, int bytes, long sinceNanos) {}

    /// @param shared the budget of all partitions of the shard
    public PartitionWriteBuffer(Limits limits, ByteBudget shared) {
        this.limits = limits;
        this.shared = shared;
    }

    /// {@return whether no write is buffered}
    public boolean isEmpty() {
        return byPrevious.isEmpty();
    }

    /// {@return the number of buffered writes}
    int writes() {
        return byPrevious.size();
    }

    /// {@return whether the write, or one that includes it, is buffered}
    public boolean add(ReplicateWrite write, long nowNanos) {
        long key = write.previous().index();
        Held known = byPrevious.get(key);
        if (known != null && known.write().entries().size() >= write.entries().size()) {
            return true;
        }
        int size = 0;
        for (int i = 0; i < write.entries().size(); i++) {
            size += write.entries().get(i).lengthBytes();
        }
        if (known != null) {
            remove(key);
        }
        // Drop the most distant writes: the nearest are needed first.
        while (!byPrevious.isEmpty()
                && byPrevious.lastKey() > key
                && isFull(write.entries().size(), size)) {
            remove(byPrevious.lastKey());
        }
        if (isFull(write.entries().size(), size)) {
            return false;
        }
        byPrevious.put(key, new Held(write, size, nowNanos));
        entries += write.entries().size();
        shared.take(size);
        return true;
    }

    private boolean isFull(int moreEntries, int moreBytes) {
        return entries + moreEntries > limits.bufferEntriesMax() || !shared.fits(moreBytes);
    }

    /// Removes the first write, if the log has reached the entry that it follows.
    ///
    /// @return null if there is none
    public @Nullable ReplicateWrite takeUpTo(long lastIndex) {
        Map.Entry<Long, Held> first = byPrevious.firstEntry();
        if (first == null || first.getKey() > lastIndex) {
            return null;
        }
        remove(first.getKey());
        return first.getValue().write();
    }

    /// Drops writes that have waited for too long.
    ///
    /// @return the number of dropped writes
    public int expire(long nowNanos, long ageNanos) {
        int before = byPrevious.size();
        while (!byPrevious.isEmpty()) {
            Map.Entry<Long, Held> first = byPrevious.firstEntry();
            if (nowNanos - first.getValue().sinceNanos() < ageNanos) {
                break;
            }
            remove(first.getKey());
        }
        return before - byPrevious.size();
    }

    /// Drops all writes.
    ///
    /// @return their number
    public int clear() {
        int count = byPrevious.size();
        while (!byPrevious.isEmpty()) {
            remove(byPrevious.firstKey());
        }
        return count;
    }

    private void remove(long key) {
        Held held = byPrevious.remove(key);
        if (held != null) {
            entries -= held.write().entries().size();
            shared.release(held.bytes());
        }
    }
}

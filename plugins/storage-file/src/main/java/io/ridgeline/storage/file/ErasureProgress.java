package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.DroppedLogs;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The finished erasure work of a bucket. Its file exists from the first erasure on; if the file is
/// lost, the work is repeated. Any thread may call it.
///
/// ```
/// u64 first unchecked segment
/// u32 number of unsettled segments; for each: u64 number
/// u32 length of the bit set of destroyed logs, and its bytes
/// for each log: u32 id, u64 last index, u64 last index of locks
/// ```
final class ErasureProgress {
    static final String NAME = "erased";

    /// The erasures of a log whose content is destroyed, see [ErasedEntries].
    record Erased(long lastIndex, long lastLocksIndex) {
        static final Erased NONE = new Erased(0, 0);
    }

    /// A segment is *settled* if the index refers to all of its entries with content, and these are
    /// confirmed. Further erasures then read it only if it has one of their entries.
    ///
    /// @param firstUnchecked no segment from this one on is settled
    /// @param unsettled the earlier segments that are not settled either
    /// @param destroyedLogs the ids of the dropped logs of which nothing is left
    /// @param logs by log id
    record State(
            long firstUnchecked,
            Set<Long> unsettled,
            BitSet destroyedLogs,
            Map<Integer, Erased> logs) {
        static final State NONE = new State(1, Set.of(), new BitSet(), Map.of());

        boolean isSettled(long segment) {
            return segment < firstUnchecked && !unsettled.contains(segment);
        }

        Erased erased(int logId) {
            return logs.getOrDefault(logId, Erased.NONE);
        }

        /// {@return whether nothing is left of some dropped logs}
        boolean hasDestroyed(BitSet logIds) {
            return logIds.stream().allMatch(destroyedLogs::get);
        }

        /// {@return a copy with the result for a segment} Unchecked ones must be added in order.
        State withChecked(long segment, boolean isSettled) {
            Set<Long> rest = new TreeSet<>(unsettled);
            if (isSettled) {
                rest.remove(segment);
            } else {
                rest.add(segment);
            }
            return new State(Math.max(firstUnchecked, segment + 1), rest, destroyedLogs, logs);
        }

        State withDone(BitSet droppedLogs, Map<Integer, Erased> erased) {
            Map<Integer, Erased> all = new TreeMap<>(logs);
            all.putAll(erased);
            all.keySet().removeIf(droppedLogs::get);
            return new State(firstUnchecked, unsettled, droppedLogs, all);
        }
    }

    private final BucketFolder folder;
    private final Disk disk;
    private volatile State state = State.NONE;

    /// Whether the file may claim more than the state, because reading or saving it has failed.
    private boolean mayBeAhead;

    /// The number of repairs so far.
    private volatile int generation;

    ErasureProgress(BucketFolder folder) {
        this.folder = folder;
        this.disk = folder.disk();
        try {
            @Nullable ByteBuffer content = ChecksummedFile.read(disk, folder.path(NAME));
            state = content == null ? State.NONE : decode(content);
        } catch (IOException | BufferUnderflowException e) {
            // All erasures are checked again.
            mayBeAhead = true;
        }
    }

    State state() {
        return state;
    }

    /// {@return a number that changes whenever running work becomes invalid}
    int generation() {
        return generation;
    }

    /// Saves a change, unless the work has become invalid.
    synchronized void update(int expectedGeneration, UnaryOperator<State> change)
            throws IOException {
        State next = change.apply(state);
        if (generation == expectedGeneration && !next.equals(state)) {
            save(next);
        }
    }

    /// Makes sure that the work after a crash checks all of a segment.
    synchronized void unsettle(long segment) throws IOException {
        if (state.isSettled(segment)) {
            save(state.withChecked(segment, false));
        } else if (mayBeAhead) {
            save(state);
        }
    }

    /// Prepares for a repair, which leaves a damaged original in an unknown segment.
    ///
    /// @param knownIndex the last erasure of the log that was applied to the new copy
    synchronized void beforeRepair(int logId, long knownIndex) throws IOException {
        generation++;
        Map<Integer, Erased> logs = new TreeMap<>(state.logs);
        if (state.erased(logId).lastIndex > knownIndex) {
            logs.remove(logId);
        }
        State next = new State(1, Set.of(), state.destroyedLogs, logs);
        if (!next.equals(state) || mayBeAhead) {
            try {
                save(next);
            } catch (Disk.FullException e) {
                clear();
                state = next;
            }
        }
    }

    /// Forgets all work, since a recovery drops or copies entries.
    synchronized void clear() throws IOException {
        state = State.NONE;
        if (disk.exists(folder.path(NAME))) {
            disk.delete(folder.path(NAME));
            disk.syncFolder(folder.path());
        }
        mayBeAhead = false;
    }

    private void save(State next) throws IOException {
        mayBeAhead = true;
        ChecksummedFile.replace(disk, folder.path(), NAME, encode(next));
        mayBeAhead = false;
        state = next;
    }

    private static ByteBuffer encode(State state) {
        byte[] bits = state.destroyedLogs.toByteArray();
        ByteBuffer out =
                ByteBuffer.allocate(
                        (2 + state.unsettled.size() + 3 * state.logs.size()) * Long.BYTES
                                + bits.length);
        out.putLong(state.firstUnchecked).putInt(state.unsettled.size());
        state.unsettled.forEach(out::putLong);
        out.putInt(bits.length).put(bits);
        state.logs.forEach((logId, erased) ->
                out.putInt(logId).putLong(erased.lastIndex).putLong(erased.lastLocksIndex));
        return out.flip();
    }

    private static State decode(ByteBuffer in) {
        long firstUnchecked = in.getLong();
        Set<Long> unsettled = new TreeSet<>();
        for (int left = in.getInt(); left > 0; left--) {
            unsettled.add(in.getLong());
        }
        BitSet destroyedLogs = DroppedLogs.readIds(in);
        Map<Integer, Erased> logs = new TreeMap<>();
        while (in.hasRemaining()) {
            logs.put(in.getInt(), new Erased(in.getLong(), in.getLong()));
        }
        return new State(firstUnchecked, unsettled, destroyedLogs, logs);
    }
}

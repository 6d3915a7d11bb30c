package io.ridgeline.simulation.disk;

import io.ridgeline.simulation.checker.DiskObserver;
import io.ridgeline.simulation.checker.DurableState;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The disk of a node: durable contents, and a page cache with the writes since the last sync, in
/// order. Both survive a process crash. A power failure keeps the durable contents and a random
/// prefix of the cached writes.
public final class SimDisk implements DurableState {
    /// Configurations are few, but much depends on them.
    private static final double CONFIGURATION_DAMAGE_SHARE = 0.2;

    private final int node;
    private final NodeId name;
    private final SeededRandom random;
    private final DiskObserver observer;
    private final Set<DiskRule> broken;
    private final SortedMap<PartitionId, LogImage> images = new TreeMap<>();
    private final Deque<DiskWrite> cache = new ArrayDeque<>();
    private SortedMap<PartitionId, LogImage> oldImages = new TreeMap<>();
    private long startedAt;
    private long oldStartedAt;
    private boolean failsNextSync;
    private boolean full;
    private boolean reportsSyncedPosition;
    private int tornWrites;

    /// Tells which streams are not cached; null while everything is.
    private @Nullable Predicate<StreamKey> coldStreams;

    /// @param broken the rules that this disk breaks
    public SimDisk(
            int node,
            NodeId name,
            SeededRandom random,
            DiskObserver observer,
            Set<DiskRule> broken) {
        this.node = node;
        this.name = name;
        this.random = random;
        this.observer = observer;
        this.broken = broken.isEmpty() ? EnumSet.noneOf(DiskRule.class) : EnumSet.copyOf(broken);
    }

    /// Reports the last synced entry as durable even if it has been truncated since. The engine has
    /// to compare epochs (C7).
    public void reportSyncedPosition() {
        reportsSyncedPosition = true;
    }

    /// Makes the lookups of some streams count as reads from the disk.
    public void setColdStreams(Predicate<StreamKey> streams) {
        coldStreams = streams;
    }

    boolean isCold() {
        return coldStreams != null;
    }

    boolean isCold(StreamKey stream) {
        return coldStreams != null && coldStreams.test(stream);
    }

    boolean reportsSyncedPosition() {
        return reportsSyncedPosition;
    }

    boolean isKept(DiskRule rule) {
        return !broken.contains(rule);
    }

    int node() {
        return node;
    }

    NodeId name() {
        return name;
    }

    DiskObserver observer() {
        return observer;
    }

    SortedMap<PartitionId, LogImage> images() {
        return images;
    }

    Deque<DiskWrite> cache() {
        return cache;
    }

    UUID newStorageId(PartitionId partition) {
        if (!isKept(DiskRule.NEW_ID_WHEN_EMPTY)) {
            return new UUID(node + 1L, partition.value());
        }
        return random.uuid();
    }

    /// {@return the saved start time of the latest process; 0 if there is none}
    public long startedAt() {
        return startedAt;
    }

    /// Saves the start time of a process, durably.
    public void saveStartedAt(long value) {
        startedAt = value;
    }

    /// Simulates a power failure: a random prefix of the unsynced writes survives.
    public void loseUnsynced() {
        int survivors = random.between(0, cache.size());
        if (survivors < cache.size() && survivors > 0) {
            tornWrites++;
        }
        for (int i = 0; i < survivors; i++) {
            apply(cache.remove());
        }
        cache.clear();
    }

    /// {@return the number of power failures that kept only a part of the unsynced writes}
    public int tornWrites() {
        return tornWrites;
    }

    /// Deletes everything, including the start time of the latest process.
    public void wipe() {
        images.clear();
        cache.clear();
        startedAt = 0;
        failsNextSync = false;
    }

    /// Saves an image of the durable contents for [#restoreImage].
    public void takeImage() {
        oldImages = new TreeMap<>();
        images.forEach((partition, image) -> oldImages.put(partition, image.copy()));
        oldStartedAt = startedAt;
    }

    /// Restores the saved image, like an operator who restores a backup of a single disk (H17).
    public void restoreImage() {
        images.clear();
        cache.clear();
        for (Map.Entry<PartitionId, LogImage> old : oldImages.entrySet()) {
            images.put(old.getKey(), old.getValue().copy());
        }
        startedAt = oldStartedAt;
    }

    /// Makes the next sync fail, or cancels that.
    public void failNextSync(boolean fail) {
        failsNextSync = fail;
    }

    /// {@return whether the next sync will fail}
    public boolean isSyncFailurePending() {
        return failsNextSync;
    }

    boolean takeSyncFailure() {
        boolean fails = failsNextSync;
        failsNextSync = false;
        return fails;
    }

    /// Sets whether the disk has no space left for client writes.
    public void setFull(boolean full) {
        this.full = full;
    }

    boolean isFull() {
        return full;
    }

    /// Flips bits in a durable entry.
    ///
    /// @param place the position in the log, from 0 to 1. The lowest values choose among the
    ///   configurations
    /// @param atMost the last index that may be damaged
    /// @return the damaged index; 0 if there is none
    public long damage(PartitionId partition, double place, long atMost) {
        LogImage image = images.get(partition);
        long end = image == null ? 0 : Math.min(atMost, image.entries.size());
        if (image == null || end == 0) {
            return 0;
        }
        long index = Math.min(1 + (long) (place * end), end);
        if (place < CONFIGURATION_DAMAGE_SHARE) {
            List<Entry> configurations =
                    image.entries.stream()
                            .limit(end)
                            .filter(entry -> entry.kind() == EntryKind.CONFIGURATION)
                            .toList();
            index =
                    configurations
                            .get((int) (place / CONFIGURATION_DAMAGE_SHARE * configurations.size()))
                            .index();
        }
        image.damaged.add(index);
        return index;
    }

    /// {@return the index of the saved watermark; 0 if there is none}
    public long savedWatermark(PartitionId partition) {
        LogImage image = images.get(partition);
        return image == null ? 0 : image.watermark.index();
    }

    /// Flips bits in one of the two copies of a hard state. If both are damaged, the replica is
    /// blank.
    ///
    /// @return whether both copies are damaged now
    public boolean damageHardState(PartitionId partition, boolean first) {
        LogImage image = images.get(partition);
        if (image == null) {
            return false;
        }
        if (first) {
            image.firstHardCopyBad = true;
        } else {
            image.secondHardCopyBad = true;
        }
        return image.firstHardCopyBad && image.secondHardCopyBad;
    }

    /// Loses the saved watermark, which must always be safe.
    public void damageWatermark(PartitionId partition) {
        LogImage image = images.get(partition);
        if (image != null) {
            image.watermark = LogPosition.NONE;
        }
    }

    /// {@return whether any part of a replica is damaged}
    public boolean isDamaged(PartitionId partition) {
        LogImage image = images.get(partition);
        return image != null
                && (!image.damaged.isEmpty() || image.firstHardCopyBad || image.secondHardCopyBad);
    }

    /// {@return whether an entry of a replica is damaged}
    public boolean isDamaged(PartitionId partition, long index) {
        LogImage image = images.get(partition);
        return image != null && image.damaged.contains(index);
    }

    @Override
    public @Nullable HardState durableHardState(PartitionId partition) {
        LogImage image = images.get(partition);
        return image == null ? null : image.hardState;
    }

    @Override
    public @Nullable UUID durableStorageId(PartitionId partition) {
        LogImage image = images.get(partition);
        return image == null ? null : image.storageId;
    }

    @Override
    public long durablePrefixHashAt(PartitionId partition, long index) {
        LogImage image = images.get(partition);
        if (image == null || index > image.entries.size()) {
            return index == 0 ? 0 : -1;
        }
        return image.prefixHashAt(index);
    }

    @Override
    public long durableLastIndex(PartitionId partition) {
        LogImage image = images.get(partition);
        return image == null ? 0 : image.entries.size();
    }

    /// Moves the oldest writes from the cache to the disk.
    void flush(int writes) {
        for (int i = 0; i < writes; i++) {
            apply(cache.remove());
        }
    }

    void drop(int writes) {
        for (int i = 0; i < writes; i++) {
            cache.remove();
        }
    }

    private void apply(DiskWrite write) {
        LogImage image = images.get(write.partition());
        if (write instanceof DiskWrite.Create(PartitionId partition, UUID storageId)) {
            images.put(partition, new LogImage(storageId, HardState.initial(name)));
            return;
        }
        if (image == null) {
            return;
        }
        switch (write) {
            case DiskWrite.Create _ -> throw new IllegalStateException("created above");
            case DiskWrite.Remove(PartitionId partition) -> images.remove(partition);
            case DiskWrite.Append(PartitionId partition, var entry, long prefixHash) -> {
                if (entry.index() != image.entries.size() + 1L) {
                    // Follows a write that a broken sync has dropped. Recovery from a real disk
                    // would not reach it either.
                    return;
                }
                image.append(entry, prefixHash);
                observer.onDurable(
                        node,
                        partition,
                        image.storageId,
                        entry,
                        prefixHash,
                        image.hardState.promisedEpoch());
            }
            case DiskWrite.Repair(_, long index) -> image.damaged.remove(index);
            case DiskWrite.Truncate(_, long lastIndex) -> {
                if (isKept(DiskRule.TRUNCATION_IS_DURABLE)) {
                    image.truncateAfter(lastIndex);
                }
            }
            case DiskWrite.Save(PartitionId partition, HardState hardState) -> {
                image.previousHardState = image.hardState;
                image.hardState = hardState;
                image.firstHardCopyBad = false;
                image.secondHardCopyBad = false;
                observer.onHardState(node, partition, image.storageId, hardState);
            }
            case DiskWrite.Restore(PartitionId partition, UUID storageId, HardState hardState) -> {
                image.storageId = storageId;
                apply(new DiskWrite.Save(partition, hardState));
            }
            case DiskWrite.Format(PartitionId partition, UUID storageId) ->
                    images.put(partition, new LogImage(storageId, HardState.initial(name)));
        }
    }
}

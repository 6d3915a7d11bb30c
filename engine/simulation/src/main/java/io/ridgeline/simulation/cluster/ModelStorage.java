package io.ridgeline.simulation.cluster;

import io.ridgeline.simulation.checker.DurableState;
import io.ridgeline.simulation.disk.SimBucket;
import io.ridgeline.simulation.disk.SimDisk;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogReader;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The model of a storage plugin, which keeps entries instead of bytes.
final class ModelStorage implements NodeStorage {
    private final SimDisk disk;
    private @Nullable SimBucket bucket;

    /// The logs of an unfinished copy.
    private SimBucket.@Nullable Copy copy;

    ModelStorage(SimDisk disk) {
        this.disk = disk;
    }

    private SimBucket bucket() {
        SimBucket open = bucket;
        if (open == null) {
            throw new IllegalStateException("no process has opened the bucket");
        }
        return open;
    }

    @Override
    public LogBucket open() {
        SimBucket opened = new SimBucket(disk);
        bucket = opened;
        return opened;
    }

    @Override
    public @Nullable LogReader reader(PartitionId partition) {
        SimBucket open = bucket;
        return open == null || !open.partitions().contains(partition)
                ? null
                : open.open(partition).reader();
    }

    @Override
    public void onProcessEnd() {
        bucket = null;
        copy = null;
    }

    @Override
    public int startSync() {
        return bucket().startSync();
    }

    @Override
    public void completeSync(int mark) {
        bucket().completeSync(mark);
    }

    @Override
    public void sync() {
        bucket().sync();
    }

    @Override
    public boolean isDirty() {
        return bucket().isDirty();
    }

    @Override
    public boolean maintain() {
        return bucket().maintain();
    }

    @Override
    public void close() {
        bucket().close();
    }

    @Override
    public void losePower() {
        disk.loseUnsynced();
    }

    @Override
    public void wipe() {
        disk.wipe();
    }

    @Override
    public void failNextSync(boolean fail) {
        disk.failNextSync(fail);
    }

    @Override
    public boolean isSyncFailurePending() {
        return disk.isSyncFailurePending();
    }

    @Override
    public void setColdStreams(Predicate<StreamKey> streams) {
        disk.setColdStreams(streams);
    }

    @Override
    public void setFull(boolean full) {
        disk.setFull(full);
    }

    @Override
    public long damage(PartitionId partition, double place, boolean confirmedOnly) {
        return disk.damage(
                partition, place, confirmedOnly ? disk.savedWatermark(partition) : Long.MAX_VALUE);
    }

    @Override
    public boolean damageHardState(PartitionId partition, boolean first) {
        return disk.damageHardState(partition, first);
    }

    @Override
    public void damageWatermark(PartitionId partition) {
        disk.damageWatermark(partition);
    }

    @Override
    public boolean isDamaged(PartitionId partition) {
        return disk.isDamaged(partition);
    }

    @Override
    public boolean isDamaged(PartitionId partition, long index) {
        return disk.isDamaged(partition, index);
    }

    @Override
    public long savedWatermark(PartitionId partition) {
        return disk.savedWatermark(partition);
    }

    @Override
    public long startedAt() {
        return disk.startedAt();
    }

    @Override
    public void saveStartedAt(long millis) {
        disk.saveStartedAt(millis);
    }

    /// The first call takes the image, so that it is outdated when the second one installs it.
    @Override
    public CopyState copyFrom(NodeId name, NodeStorage source) {
        SimBucket.Copy taken = copy;
        if (taken == null) {
            copy = ((ModelStorage) source).bucket().copy().orElse(null);
            return copy == null ? CopyState.REFUSED : CopyState.UNFINISHED;
        }
        copy = null;
        bucket().install(taken);
        return CopyState.INSTALLED;
    }

    @Override
    public void discardCopy() {
        copy = null;
    }

    @Override
    public void takeImage() {
        disk.takeImage();
    }

    @Override
    public void restoreImage() {
        disk.restoreImage();
    }

    @Override
    public @Nullable DurableState durableState() {
        return disk;
    }

    @Override
    public int blankReplicas() {
        SimBucket open = bucket;
        return open == null ? 0 : open.blankReplicas();
    }

    @Override
    public int tornWrites() {
        return disk.tornWrites();
    }

    @Override
    public long prefixHashAt(PartitionId partition, long index) {
        SimBucket open = bucket;
        return open == null ? -1 : open.prefixHashAt(partition, index);
    }
}

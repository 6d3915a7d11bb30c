package io.ridgeline.simulation.cluster;

import io.ridgeline.engine.Protocol;
import io.ridgeline.simulation.checker.Checker;
import io.ridgeline.simulation.checker.DurableState;
import io.ridgeline.simulation.disk.ObservedBucket;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.BucketCopier;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.IncomingCopy;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.storage.file.FileStorage;
import io.ridgeline.storage.file.StorageOptions;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The real storage plugin on a simulated disk.
final class PluginStorage implements NodeStorage {
    private static final StorageOptions OPTIONS =
            new StorageOptions(64 << 10, 32 << 10, 4, 16, Duration.ofMillis(500));

    private final int node;
    private final NodeId id;
    private final SeededRandom random;
    private final Checker checker;
    private final ObservedBucket.Synced synced = new ObservedBucket.Synced();
    private SimulatedDisk disk;
    private @Nullable FileStorage storage;
    private @Nullable ObservedBucket bucket;
    private @Nullable IncomingCopy copy;
    private long startedAt;
    private boolean flipped;
    private long failing = -1;
    private int blankReplicas;

    PluginStorage(int node, NodeId id, SeededRandom random, Checker checker) {
        this.node = node;
        this.id = id;
        this.random = random;
        this.checker = checker;
        this.disk = new SimulatedDisk(random);
    }

    private ObservedBucket bucket() {
        ObservedBucket open = bucket;
        if (open == null) {
            throw new IllegalStateException("no process has opened the bucket");
        }
        return open;
    }

    @Override
    public LogBucket open() {
        disk.restart();
        failing = -1;
        FileStorage opened = FileStorage.open(disk, OPTIONS, id, random::uuid);
        storage = opened;
        ObservedBucket observed = new ObservedBucket(node, opened.bucket(0), checker, synced);
        observed.allowFormatsOf(Protocol.VERSIONS.min());
        bucket = observed;
        blankReplicas = 0;
        for (PartitionId partition : observed.partitions()) {
            if (observed.open(partition).state().condition() instanceof Condition.Blank) {
                blankReplicas++;
            }
        }
        return observed;
    }

    @Override
    public @Nullable LogReader reader(PartitionId partition) {
        ObservedBucket open = bucket;
        return open == null || !open.partitions().contains(partition)
                ? null
                : open.open(partition).reader();
    }

    @Override
    public void onProcessEnd() {
        disk.kill();
        storage = null;
        copy = null;
        bucket = null;
    }

    @Override
    public int startSync() {
        throw new UnsupportedOperationException("the plugin syncs at once");
    }

    @Override
    public void completeSync(int mark) {
        throw new UnsupportedOperationException("the plugin syncs at once");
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
        disk.advance(50_000_000);
        return bucket().maintain();
    }

    @Override
    public void close() {
        FileStorage open = storage;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void losePower() {
        disk.cutPower();
    }

    @Override
    public void wipe() {
        disk = new SimulatedDisk(random);
        failing = -1;
        synced.forget();
        startedAt = 0;
        flipped = false;
    }

    @Override
    public void failNextSync(boolean fail) {
        failing = fail ? disk.operations() + random.between(0, 4) : -1;
        disk.failAt(failing, SimulatedDisk.Fault.ERROR);
    }

    @Override
    public boolean isSyncFailurePending() {
        return failing >= disk.operations();
    }

    @Override
    public void setFull(boolean full) {
        disk.capacity(full ? disk.usedBytes() + random.between(0, 100_000) : Long.MAX_VALUE);
    }

    @Override
    public long damage(PartitionId partition, double place, boolean confirmedOnly) {
        if (confirmedOnly) {
            // The position in a file does not show whether an entry is confirmed. The model covers
            // this fault.
            return 0;
        }
        List<String> segments =
                disk.paths().stream().filter(path -> path.contains("/segment-")).toList();
        if (segments.isEmpty()) {
            return 0;
        }
        String path = segments.get(random.between(0, segments.size() - 1));
        synced.forget();
        flipped = true;
        return disk.flip(path, (long) (place * disk.length(path)), 1 << random.between(0, 7))
                ? 1
                : 0;
    }

    @Override
    public boolean damageHardState(PartitionId partition, boolean first) {
        return false;
    }

    @Override
    public void damageWatermark(PartitionId partition) {
        // Covered by the tests of the plugin.
    }

    @Override
    public boolean isDamaged(PartitionId partition) {
        return flipped;
    }

    @Override
    public boolean isDamaged(PartitionId partition, long index) {
        return flipped;
    }

    @Override
    public long savedWatermark(PartitionId partition) {
        return Long.MAX_VALUE;
    }

    @Override
    public long startedAt() {
        return startedAt;
    }

    @Override
    public void saveStartedAt(long millis) {
        startedAt = millis;
    }

    /// Each call begins with a new image, and fetches a random part of what is missing.
    @Override
    public CopyState copyFrom(NodeId name, NodeStorage source) {
        BucketCopier from = ((PluginStorage) source).copier();
        Supplier<ByteBuffer> image = from.image().orElse(null);
        if (image == null) {
            return CopyState.REFUSED;
        }
        IncomingCopy incoming = copy == null ? copier().receive() : copy;
        copy = incoming;
        incoming.begin(name, image.get());
        for (Optional<ByteBuffer> request = incoming.nextRequest();
                request.isPresent() && !random.chance(0.03);
                request = incoming.nextRequest()) {
            incoming.accept(from.serve(request.get()));
        }
        if (!incoming.isComplete()) {
            return CopyState.UNFINISHED;
        }
        while (incoming.verifyNext()) {
            // The call itself does the work.
        }
        incoming.install();
        copy = null;
        bucket().partitions().forEach(bucket()::open);
        return CopyState.INSTALLED;
    }

    private BucketCopier copier() {
        return bucket().copier().orElseThrow();
    }

    @Override
    public void discardCopy() {
        IncomingCopy incoming = copy;
        copy = null;
        if (incoming != null) {
            incoming.discard();
        }
    }

    @Override
    public void takeImage() {
        throw new UnsupportedOperationException("only the model keeps images");
    }

    @Override
    public void restoreImage() {
        throw new UnsupportedOperationException("only the model keeps images");
    }

    @Override
    public @Nullable DurableState durableState() {
        return null;
    }

    @Override
    public int blankReplicas() {
        return blankReplicas;
    }

    @Override
    public int tornWrites() {
        return 0;
    }

    @Override
    public long prefixHashAt(PartitionId partition, long index) {
        ObservedBucket open = bucket;
        return open == null ? -1 : open.prefixHashAt(partition, index);
    }
}

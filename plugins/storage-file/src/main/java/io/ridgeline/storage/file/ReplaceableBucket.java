package io.ridgeline.storage.file;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.BucketCopier;
import io.ridgeline.spi.storage.IncomingCopy;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.storage.file.copy.ImageSource;
import io.ridgeline.storage.file.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The folder of a bucket as its owner sees it. Usually it passes all calls to a [Bucket]. While a
/// [ReceivedCopy] has the folder, it is a bucket without logs.
final class ReplaceableBucket implements LogBucket, BucketCopier {
    @FunctionalInterface
    interface Opener {
        /// Recovers the files in the folder.
        ///
        /// @param isCopy whether they are those of another node
        Bucket open(boolean isCopy) throws IOException;
    }

    private final Disk disk;
    private final ReceivedCopy copy;

    /// Null while the copy has the folder.
    private volatile @Nullable Bucket current;

    /// Guarded by this.
    private int logVersion;

    ReplaceableBucket(Disk disk, String folder, int segmentBytes, Opener opener)
            throws IOException {
        this.disk = disk;
        copy = new ReceivedCopy(disk, folder, segmentBytes, opener, this::use);
        if (!copy.isUnfinished()) {
            current = opener.open(false);
        } else if (copy.source().isEmpty()) {
            copy.discard();
        }
    }

    private synchronized void use(Bucket opened) {
        opened.allowFormatsOf(logVersion);
        current = opened;
    }

    /// {@return the open bucket, after discarding an unfinished copy}
    Bucket opened() {
        Bucket bucket = current;
        while (bucket == null) {
            copy.discard();
            bucket = current;
        }
        return bucket;
    }

    @Override
    public SortedSet<PartitionId> partitions() {
        Bucket bucket = current;
        return bucket == null ? Collections.emptySortedSet() : bucket.partitions();
    }

    @Override
    public PartitionLog open(PartitionId partition) {
        return opened().open(partition);
    }

    @Override
    public void remove(PartitionId partition) {
        Bucket bucket = current;
        if (bucket != null) {
            bucket.remove(partition);
        }
    }

    @Override
    public boolean canErase() {
        return true;
    }

    @Override
    public boolean eraseRemoved() {
        Bucket bucket = current;
        return bucket != null && bucket.eraseRemoved();
    }

    @Override
    public synchronized void allowFormatsOf(int version) {
        logVersion = Math.max(logVersion, version);
        Bucket bucket = current;
        if (bucket != null) {
            bucket.allowFormatsOf(version);
        }
    }

    @Override
    public Optional<BucketCopier> copier() {
        return Optional.of(this);
    }

    @Override
    public boolean isPackingBehind() {
        Bucket bucket = current;
        return bucket != null && bucket.isPackingBehind();
    }

    @Override
    public boolean isCold() {
        Bucket bucket = current;
        return bucket != null && bucket.isCold();
    }

    @Override
    public boolean isDirty() {
        Bucket bucket = current;
        return bucket != null && bucket.isDirty();
    }

    @Override
    public Optional<Runnable> beginSync() {
        Bucket bucket = current;
        return bucket == null ? Optional.empty() : bucket.beginSync();
    }

    @Override
    public void sync() {
        Bucket bucket = current;
        if (bucket != null) {
            bucket.sync();
        }
    }

    @Override
    public boolean maintain() {
        Bucket bucket = current;
        return bucket != null && bucket.maintain();
    }

    @Override
    public long clientBytesFree() {
        Bucket bucket = current;
        return bucket == null ? Long.MAX_VALUE : bucket.clientBytesFree();
    }

    @Override
    public long appendBytesFree() {
        Bucket bucket = current;
        return bucket == null ? Long.MAX_VALUE : bucket.appendBytesFree();
    }

    @Override
    public long replicatedBytesFree() {
        Bucket bucket = current;
        return bucket == null ? Long.MAX_VALUE : bucket.replicatedBytesFree();
    }

    @Override
    public List<String> workWithoutSpace() {
        Bucket bucket = current;
        return bucket == null ? List.of() : bucket.workWithoutSpace();
    }

    @Override
    public void close() {
        // First, so that the copy changes no file once another process can have the storage.
        copy.close();
        Bucket bucket = current;
        if (bucket != null) {
            bucket.close();
        }
    }

    @Override
    public Optional<Supplier<ByteBuffer>> image() {
        Bucket bucket = current;
        if (bucket == null) {
            return Optional.empty();
        }
        return bucket.moment().map(moment -> () -> describe(bucket.imageSource(), moment));
    }

    private ByteBuffer describe(ImageSource source, ImageSource.Moment moment) {
        try {
            int format = FileStorage.formatVersion(disk);
            return source.describe(moment, format == 0 ? FileStorage.FORMAT_VERSION : format);
        } catch (IOException e) {
            throw FileStorage.failed("cannot list the files", e);
        }
    }

    @Override
    public ByteBuffer serve(ByteBuffer request) {
        Bucket bucket = current;
        try {
            return bucket == null ? ImageSource.outdated() : bucket.imageSource().serve(request);
        } catch (IOException e) {
            throw FileStorage.failed("cannot read a file", e);
        }
    }

    @Override
    public Optional<NodeId> unfinishedSource() {
        return copy.source();
    }

    @Override
    public IncomingCopy receive() {
        Bucket bucket = current;
        if (bucket != null) {
            bucket.checkWritable();
            if (!bucket.partitions().isEmpty()) {
                throw new IllegalStateException("the bucket has the logs " + bucket.partitions());
            }
            if (bucket.isDirty()) {
                bucket.sync();
            }
            current = null;
            bucket.close();
        }
        return copy;
    }
}

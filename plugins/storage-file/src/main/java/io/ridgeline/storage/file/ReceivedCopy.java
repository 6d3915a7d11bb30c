package io.ridgeline.storage.file;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.IncomingCopy;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.file.copy.BucketImage;
import io.ridgeline.storage.file.copy.ImageCheck;
import io.ridgeline.storage.file.copy.ImageDownload;
import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.MirroredFile;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.IntactSegment.IrregularException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fills the folder of a closed bucket with the files of another node (decision 79). Thread-safe.
///
/// The file [#MARKER] names that node. While it exists, no start takes the other files for a
/// bucket. It is deleted once the log has a new segment in which all replicas are blank.
final class ReceivedCopy implements IncomingCopy {
    static final String MARKER = "copying";

    /// The free space that must remain, in segments: two to write, and the reserve for deleting.
    private static final int SPARE_SEGMENTS = 5;

    private final Disk disk;
    private final String folder;
    private final int segmentBytes;
    private final ReplaceableBucket.Opener opener;
    private final Consumer<Bucket> onOpened;

    private volatile @Nullable NodeId source;
    private ImageDownload download;
    private @Nullable BucketImage image;
    private @Nullable ImageCheck check;
    private boolean closed;

    /// @param onOpened takes the bucket that has the folder after the copy
    ReceivedCopy(
            Disk disk,
            String folder,
            int segmentBytes,
            ReplaceableBucket.Opener opener,
            Consumer<Bucket> onOpened)
            throws IOException {
        this.disk = disk;
        this.folder = folder;
        this.segmentBytes = segmentBytes;
        this.opener = opener;
        this.onOpened = onOpened;
        download = new ImageDownload(disk, folder);
        ByteBuffer name = ChecksummedFile.read(disk, folder + "/" + MARKER);
        source = name == null ? null : new NodeId(StandardCharsets.UTF_8.decode(name).toString());
    }

    /// {@return whether the folder has a part of a copy}
    boolean isUnfinished() {
        return disk.exists(folder + "/" + MARKER);
    }

    /// {@return the node that the marker names; empty if it is missing or damaged}
    Optional<NodeId> source() {
        return Optional.ofNullable(source);
    }

    @Override
    public synchronized void begin(NodeId from, ByteBuffer encoded) {
        checkOpen();
        BucketImage next = BucketImage.decode(encoded, FileStorage.FORMAT_VERSION);
        image = null;
        check = null;
        try {
            if (!from.equals(source)) {
                ChecksummedFile.replace(
                        disk, folder, MARKER, StandardCharsets.UTF_8.encode(from.name()));
                source = from;
            }
            FileStorage.raiseFormat(disk);
            download.begin(next);
            UnusedFiles.deleteAllBut(disk, folder, ImageDownload.namesOf(next));
            long needed = download.spaceFor(next) + (long) SPARE_SEGMENTS * segmentBytes;
            if (disk.usableBytes() < needed) {
                throw new Disk.FullException(
                        "it needs %d further bytes, but %d are free"
                                .formatted(needed, disk.usableBytes()));
            }
        } catch (IOException e) {
            throw failed(e);
        }
        image = next;
    }

    @Override
    public synchronized long totalBytes() {
        return image == null ? 0 : ImageDownload.bytesOf(image);
    }

    @Override
    public synchronized long missingBytes() {
        return download.missingBytes();
    }

    @Override
    public synchronized Optional<ByteBuffer> nextRequest() {
        checkOpen();
        try {
            return download.nextRequest();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    @Override
    public synchronized void accept(ByteBuffer response) {
        checkOpen();
        try {
            download.accept(response);
        } catch (IOException e) {
            image = null;
            throw failed(e);
        }
    }

    @Override
    public synchronized boolean isComplete() {
        return image != null && download.isComplete();
    }

    private BucketImage completeImage() {
        checkOpen();
        if (image == null || !download.isComplete()) {
            throw new IllegalStateException("the copy is not complete");
        }
        return image;
    }

    @Override
    public synchronized boolean verifyNext() {
        BucketImage complete = completeImage();
        if (check == null) {
            check = new ImageCheck(disk, folder, complete);
        }
        try {
            check.step();
        } catch (IrregularException e) {
            throw new StorageException(
                    StorageException.Kind.DAMAGED, "it has damage: " + e.getMessage(), e);
        } catch (IOException e) {
            throw failed(e);
        }
        return !check.isDone();
    }

    @Override
    public synchronized void install() {
        BucketImage complete = completeImage();
        if (check == null || !check.isDone()) {
            throw new IllegalStateException("the copy is not verified");
        }
        forgetImage();
        Bucket bucket = null;
        try {
            Watermarks.create(disk, folder, complete.watermarks());
            MirroredFile.read(disk, folder, Manifest.NAME).write(complete.manifest().encode());
            bucket = opener.open(true);
            // No damage may make the new segment look torn, and so bring the source's ids back.
            bucket.proveEnd();
            deleteMarker();
        } catch (IOException e) {
            if (bucket != null) {
                bucket.close();
            }
            throw failed(e);
        }
        onOpened.accept(bucket);
    }

    @Override
    public synchronized void discard() {
        checkOpen();
        forgetImage();
        try {
            if (isUnfinished()) {
                UnusedFiles.deleteAllBut(disk, folder, Set.of());
            }
            deleteMarker();
            onOpened.accept(opener.open(false));
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private void forgetImage() {
        download.close();
        download = new ImageDownload(disk, folder);
        image = null;
        check = null;
    }

    private void deleteMarker() throws IOException {
        source = null;
        disk.delete(folder + "/" + MARKER);
        disk.syncFolder(folder);
    }

    private StorageException failed(IOException cause) {
        return FileStorage.failed("cannot write the copy to " + folder, cause);
    }

    private void checkOpen() {
        if (closed) {
            throw new StorageException(StorageException.Kind.CLOSED, "the storage is closed");
        }
    }

    /// Waits for the present step, and refuses further ones. The received data stays.
    synchronized void close() {
        closed = true;
        download.close();
    }
}

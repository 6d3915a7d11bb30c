package io.ridgeline.storage.file.manifest;

import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.MirroredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The folder of a bucket with its current manifest. Any thread may call it.
///
/// The manifest is stored in two copies. A file that a change adds is used only after both copies
/// are durable, so any good copy names all files with data.
public final class BucketFolder {
    private final Disk disk;
    private final String path;
    private final MirroredFile file;
    private final boolean isManifestLost;
    private volatile Manifest manifest;

    private BucketFolder(
            Disk disk, String path, MirroredFile file, boolean isManifestLost, Manifest manifest) {
        this.disk = disk;
        this.path = path;
        this.file = file;
        this.isManifestLost = isManifestLost;
        this.manifest = manifest;
    }

    /// Opens the folder, and creates it if it does not exist. If neither copy of the manifest can
    /// be read, a new one lists the segments in the folder.
    ///
    /// @param hashSeeds the source of the seed for a new manifest
    public static BucketFolder open(Disk disk, String path, LongSupplier hashSeeds)
            throws IOException {
        disk.makeFolder(path);
        disk.syncFolder("");
        MirroredFile file = MirroredFile.read(disk, path, Manifest.NAME);
        @Nullable ByteBuffer content = file.content();
        BucketFolder folder;
        if (content == null) {
            List<Manifest.Segment> segments = findSegments(disk, path);
            Manifest manifest = Manifest.ofSegments(hashSeeds.getAsLong(), segments);
            folder = new BucketFolder(disk, path, file, !segments.isEmpty(), manifest);
        } else {
            folder = new BucketFolder(disk, path, file, false, Manifest.decode(content));
        }
        if (!file.isWhole()) {
            folder.update(same -> same);
        }
        return folder;
    }

    private static List<Manifest.Segment> findSegments(Disk disk, String path) throws IOException {
        List<Manifest.Segment> segments = new ArrayList<>();
        for (String name : disk.list(path)) {
            Manifest.Segment.ofName(name).ifPresent(segments::add);
        }
        return segments;
    }

    /// {@return the disk that has the folder}
    public Disk disk() {
        return disk;
    }

    /// {@return the path of the folder}
    public String path() {
        return path;
    }

    /// {@return the path of a file in the folder}
    public String path(String name) {
        return path + "/" + name;
    }

    /// {@return whether the bucket had a manifest of which no copy can be read}
    public boolean isManifestLost() {
        return isManifestLost;
    }

    /// {@return the current manifest}
    public Manifest manifest() {
        return manifest;
    }

    /// Records that all batches before a location are durable, unless the manifest says so already.
    public void raiseProvenEnd(long location) throws IOException {
        if (manifest.provenEnd() < location) {
            update(current -> current.withProvenEnd(location));
        }
    }

    /// Changes the manifest. The change is durable when this returns. After a failure the old
    /// manifest stays current, but the next start may find the new one, so the files that only the
    /// new one names must stay.
    public synchronized void update(UnaryOperator<Manifest> change) throws IOException {
        Manifest next = change.apply(manifest);
        file.write(next.encode());
        manifest = next;
    }
}

package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import java.io.IOException;

/// The file that is to replace a segment. A bucket has one at a time.
final class SegmentCopy implements AutoCloseable {
    static final String NAME = "compacted.new";

    private final BucketFolder folder;
    private final SegmentFileCache segments;
    private final DiskFile file;

    /// Creates an empty file.
    SegmentCopy(BucketFolder folder, SegmentFileCache segments) throws IOException {
        this.folder = folder;
        this.segments = segments;
        folder.disk().delete(folder.path(NAME));
        file = folder.disk().open(folder.path(NAME), true);
    }

    DiskFile file() {
        return file;
    }

    /// Puts the file, which must be synced, in the place of a segment.
    void replace(Manifest.Segment segment) throws IOException {
        FileStorage.raiseFormat(folder.disk());
        keepAge(segment);
        segments.replace(segment, folder.path(NAME));
        folder.disk().syncFolder(folder.path());
    }

    /// The age of a segment decides when it is packed, and a rewrite must not postpone that.
    private void keepAge(Manifest.Segment segment) {
        try {
            folder.disk().copyAge(segment.path(folder.path()), folder.path(NAME));
        } catch (IOException e) {
            // Some file systems refuse to set times. The segment is only packed later then.
        }
    }

    /// Deletes the file unless it has replaced a segment.
    @Override
    public void close() {
        file.close();
        ChecksummedFile.deleteIfPossible(folder.disk(), folder.path(NAME));
    }
}

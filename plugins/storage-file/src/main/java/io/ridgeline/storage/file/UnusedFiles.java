package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.MirroredFile;
import io.ridgeline.storage.file.index.SortedRun;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The files that a crash has left in the folder of a bucket: temporary files, and segments and
/// runs that the manifest does not list. A file with any other name is never one of them.
final class UnusedFiles {
    private static final Set<String> TEMPORARY_NAMES = temporaryNames();

    private UnusedFiles() {}

    private static Set<String> temporaryNames() {
        Stream<String> replaced =
                Stream.concat(
                        Stream.of(Watermarks.NAMES),
                        Stream.of(
                                Manifest.NAME,
                                Manifest.NAME + MirroredFile.COPY,
                                DiskFailure.NAME,
                                ErasureProgress.NAME,
                                Maintenance.REBUILD_INDEX,
                                TrimmedSpace.NAME));
        return Stream.concat(
                        replaced.map(name -> name + ChecksummedFile.TEMPORARY),
                        Stream.of(SegmentCopy.NAME))
                .collect(Collectors.toUnmodifiableSet());
    }

    /// {@return whether all files of the manifest exist} If not, the manifest may be older than the
    /// folder, and a segment that it lacks may have the only copy of events.
    static boolean areListedFilesPresent(BucketFolder folder) {
        Disk disk = folder.disk();
        for (int run : folder.manifest().runs()) {
            if (!SortedRun.paths(folder.path(), run).stream().allMatch(disk::exists)
                    && !SortedRun.isOfEarlierRelease(disk, folder.path(), run)) {
                return false;
            }
        }
        return folder.manifest().segments().stream()
                .allMatch(segment -> disk.exists(segment.path(folder.path())));
    }

    /// Deletes them. The bucket must not be open yet, since it creates files before it lists them.
    static void delete(BucketFolder folder) throws IOException {
        for (String name : find(folder)) {
            folder.disk().delete(folder.path(name));
        }
    }

    /// Leaves them to a later start, or to an erasure. The bucket must not be open yet.
    static void keep(BucketFolder folder) throws IOException {
        folder.keepUnlistedSegments(
                find(folder).stream()
                        .flatMap(name -> Manifest.Segment.ofName(name).stream())
                        .toList());
    }

    private static List<String> find(BucketFolder folder) throws IOException {
        Set<String> used = new HashSet<>();
        for (Manifest.Segment segment : folder.manifest().segments()) {
            used.add(segment.path(folder.path()));
        }
        for (int number : folder.manifest().runs()) {
            used.addAll(SortedRun.paths(folder.path(), number));
        }
        return folder.disk().list(folder.path()).stream()
                .filter(name -> isKnown(name) && !used.contains(folder.path(name)))
                .toList();
    }

    private static boolean isKnown(String name) {
        return TEMPORARY_NAMES.contains(name)
                || Manifest.Segment.ofName(name).isPresent()
                || SortedRun.isFileName(name);
    }
}

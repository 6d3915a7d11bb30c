package io.ridgeline.storage.file.copy;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.file.index.SortedRun;
import io.ridgeline.storage.file.manifest.Manifest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The files that a power cut at one moment would have left of a bucket.
///
/// ```
/// u8 layout; u32 format version; u64 process; sized manifest
/// varint number of logs; for each: varint log id, varint index, varint epoch of its watermark
/// for each file of the manifest: zigzag version, varint size, varint age in milliseconds
/// ```
///
/// @param formatVersion the version that a release needs to read the files
/// @param process a random number that changes whenever the source opens the bucket
/// @param manifest its `provenEnd` is the end of the log
/// @param watermarks by log id
/// @param files in the order of [#names]
public record BucketImage(
        int formatVersion,
        long process,
        Manifest manifest,
        Map<Integer, LogPosition> watermarks,
        List<File> files) {
    private static final int LAYOUT = 1;

    /// A segment, or a file of a run.
    ///
    /// @param version changes with any of its bytes, as long as the source's process runs. It is
    ///   [FileVersions#UNSTABLE] if the file cannot be copied as of this image
    /// @param bytes for the open segment, only its synced part
    record File(String name, long version, long bytes, long ageMillis) {}

    /// {@return the names of the files that a manifest lists} The runs are last, since merges
    /// replace them.
    static List<String> names(Manifest manifest) {
        List<String> paths = new ArrayList<>();
        manifest.segments().forEach(segment -> paths.add(segment.path("")));
        manifest.runs().forEach(run -> paths.addAll(SortedRun.paths("", run)));
        return paths.stream().map(path -> path.substring(1)).toList();
    }

    ByteBuffer encode() {
        ByteWriter out = new ByteWriter(1 << 10);
        out.u8(LAYOUT);
        out.u32(formatVersion);
        out.u64(process);
        out.sized(manifest.encode());
        out.varint(watermarks.size());
        watermarks.forEach((logId, watermark) -> {
            out.varint(logId);
            out.varint(watermark.index());
            out.varint(watermark.epoch());
        });
        for (File file : files) {
            out.zigzag(file.version);
            out.varint(file.bytes);
            out.varint(file.ageMillis);
        }
        return out.finish();
    }

    /// {@return the image in a buffer}
    ///
    /// @throws StorageException of kind `UNKNOWN_VERSION` if this release cannot use it
    public static BucketImage decode(ByteBuffer encoded, int formatVersionMax) {
        ByteReader in = new ByteReader(encoded);
        int formatVersion = in.u8() == LAYOUT ? in.u32() : Integer.MAX_VALUE;
        if (formatVersion > formatVersionMax) {
            throw new StorageException(
                    StorageException.Kind.UNKNOWN_VERSION, "its files are of a later release");
        }
        long process = in.u64();
        Manifest manifest = Manifest.decode(in.raw(in.count(1)));
        Map<Integer, LogPosition> watermarks = new TreeMap<>();
        for (int left = in.count(1); left > 0; left--) {
            watermarks.put(in.small(), new LogPosition(in.size(), in.size()));
        }
        List<File> files = new ArrayList<>();
        for (String name : names(manifest)) {
            files.add(new File(name, in.zigzag(), in.size(), in.size()));
        }
        return new BucketImage(formatVersion, process, manifest, watermarks, files);
    }
}

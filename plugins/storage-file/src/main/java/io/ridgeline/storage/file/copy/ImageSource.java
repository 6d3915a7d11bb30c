package io.ridgeline.storage.file.copy;

import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.index.SortedRun;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.Location;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Describes the files of a bucket, and reads them for another node. It holds back no merge,
/// rewrite or erasure. Thread-safe.
public final class ImageSource {
    private final BucketFolder folder;
    private final Disk disk;
    private final FileVersions versions;
    private final long process;

    /// The state of a bucket at one moment, as far as it is in memory.
    ///
    /// @param versions those of the files, by name
    public record Moment(
            Manifest manifest, Map<String, Long> versions, Map<Integer, LogPosition> watermarks) {}

    /// @param process a random number, since the versions begin anew with each process
    public ImageSource(BucketFolder folder, FileVersions versions, long process) {
        this.folder = folder;
        this.disk = folder.disk();
        this.versions = versions;
        this.process = process;
    }

    /// {@return the present state} Only for the bucket's owner, so the log does not grow meanwhile.
    ///
    /// @param syncedEnd the end of the last synced batch
    /// @param openSegment the segment that is being written
    /// @param watermarks by log id; all at or before `syncedEnd`
    public Moment moment(long syncedEnd, long openSegment, Map<Integer, LogPosition> watermarks) {
        long last = Location.segment(syncedEnd);
        while (true) {
            Manifest manifest = folder.manifest();
            List<Manifest.Segment> segments =
                    manifest.segments().stream().filter(each -> each.number() <= last).toList();
            Map<String, Long> byName = new HashMap<>();
            for (Manifest.Segment segment : segments) {
                // If the log has gone on in a further segment, the manifest may refer to that.
                boolean isPassed = segment.number() == last && last != openSegment;
                byName.put(
                        segment.name(),
                        isPassed ? FileVersions.UNSTABLE : versions.of(segment.name()));
            }
            BucketImage.names(manifest).stream()
                    .filter(SortedRun::isFileName)
                    .forEach(name -> byName.put(name, versions.of(name)));
            // A rewrite relies on the dropped logs in the manifest, so both must be of one moment.
            if (manifest.equals(folder.manifest())) {
                return new Moment(
                        manifest.withSegments(segments).withProvenEnd(syncedEnd),
                        byName,
                        watermarks);
            }
        }
    }

    /// {@return the encoded [BucketImage] of a state}
    ///
    /// @param formatVersion read after the state was noted
    public ByteBuffer describe(Moment moment, int formatVersion) throws IOException {
        Manifest manifest = moment.manifest;
        String open = manifest.segments().getLast().name();
        List<BucketImage.File> files = new ArrayList<>();
        for (String name : BucketImage.names(manifest)) {
            String path = folder.path(name);
            try (DiskFile file = disk.openForReading(path)) {
                files.add(
                        new BucketImage.File(
                                name,
                                moment.versions.getOrDefault(name, 0L),
                                name.equals(open)
                                        ? Location.offset(manifest.provenEnd())
                                        : file.size(),
                                Math.max(0, disk.age(path).toMillis())));
            } catch (IOException e) {
                requireMergedAway(name, e);
                files.add(new BucketImage.File(name, FileVersions.UNSTABLE, 0, 0));
            }
        }
        return new BucketImage(formatVersion, process, manifest, moment.watermarks, files).encode();
    }

    /// Throws the failure unless the file is of a run that the bucket does not use any more.
    private void requireMergedAway(String name, IOException failure) throws IOException {
        if (!SortedRun.isFileName(name) || BucketImage.names(folder.manifest()).contains(name)) {
            throw failure;
        }
    }

    /// {@return the response to an encoded [Chunk]}
    public ByteBuffer serve(ByteBuffer request) throws IOException {
        Chunk chunk = Chunk.decode(request);
        Optional<Manifest.Segment> segment = Manifest.Segment.ofName(chunk.name());
        if ((segment.isEmpty() && !SortedRun.isFileName(chunk.name()))
                || chunk.length() > Chunk.BYTES_MAX) {
            throw new MalformedDataException("a request for no part of a bucket");
        } else if (chunk.process() != process) {
            return outdated();
        }
        ByteBuffer response = ByteBuffer.allocate(1 + chunk.length()).put(Chunk.CONTENT);
        try (DiskFile file = disk.openForReading(folder.path(chunk.name()))) {
            file.read(response, chunk.offset());
        } catch (IOException e) {
            requireMergedAway(chunk.name(), e);
            return outdated();
        }
        // After the read, so that no change during it goes unnoticed.
        if (response.hasRemaining() || versions.of(chunk.name()) != chunk.version()) {
            return outdated();
        }
        OptionalLong present = chunk.presentHash();
        return present.isPresent()
                        && present.getAsLong() == Chunk.hash(response.array(), 1, chunk.length())
                ? ByteBuffer.wrap(new byte[] {Chunk.SAME})
                : response.flip();
    }

    /// {@return the response for a file that has changed or is gone}
    public static ByteBuffer outdated() {
        return ByteBuffer.wrap(new byte[] {Chunk.OUTDATED});
    }
}

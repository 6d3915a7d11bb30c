package io.ridgeline.storage.file.copy;

import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Makes the files in a folder equal to those of a [BucketImage]. Not thread-safe.
///
/// Bytes that this download has not received, such as those of an earlier process or of an earlier
/// version of a file, are compared with the source by their hashes.
public final class ImageDownload implements AutoCloseable {
    /// The size after which a file is synced, so that no sync delays those of other buckets for
    /// long.
    private static final int SYNC_BYTES = 4 << 20;

    /// The beginning of a file that is equal to a version at the source, and durable.
    private record Received(long process, long version, long bytes) {}

    private record Requested(BucketImage.File file, Chunk chunk) {}

    private final Disk disk;
    private final String folder;
    private final Map<String, Received> received = new HashMap<>();

    /// The files of which not all was requested.
    private final Deque<BucketImage.File> unrequested = new ArrayDeque<>();

    private final Deque<Requested> requested = new ArrayDeque<>();

    private long process;

    /// The offset of the next request in the first unrequested file.
    private long nextOffset;

    private long missingBytes;
    private int missingFiles;

    /// The last file of which a chunk was outdated.
    private BucketImage.@Nullable File outdated;

    private @Nullable DiskFile written;
    private int unsyncedBytes;

    /// @param folder has no files of an open bucket
    public ImageDownload(Disk disk, String folder) {
        this.disk = disk;
        this.folder = folder;
    }

    /// {@return the names of the files that an image needs}
    public static Set<String> namesOf(BucketImage image) {
        return Set.copyOf(BucketImage.names(image.manifest()));
    }

    /// Continues with another image. The caller deletes the files that it lacks.
    public void begin(BucketImage image) {
        close();
        unrequested.clear();
        requested.clear();
        received.keySet().retainAll(namesOf(image));
        process = image.process();
        outdated = null;
        missingBytes = 0;
        missingFiles = 0;
        for (BucketImage.File file : image.files()) {
            Received known = received.get(file.name());
            if (known != null
                    && (known.process != process
                            || known.version != file.version()
                            || known.bytes > file.bytes())) {
                received.remove(file.name());
            }
            long missing = file.bytes() - receivedBytes(file);
            if (missing > 0 || file.version() == FileVersions.UNSTABLE) {
                missingBytes += missing;
                missingFiles++;
                if (file.version() != FileVersions.UNSTABLE) {
                    unrequested.add(file);
                }
            }
        }
        startFile();
    }

    private long receivedBytes(BucketImage.File file) {
        Received known = received.get(file.name());
        return known == null ? 0 : known.bytes;
    }

    private void startFile() {
        nextOffset = unrequested.isEmpty() ? 0 : receivedBytes(unrequested.getFirst());
    }

    /// {@return the size of all files of an image}
    public static long bytesOf(BucketImage image) {
        return image.files().stream().mapToLong(BucketImage.File::bytes).sum();
    }

    /// {@return the further disk space that an image needs}
    public long spaceFor(BucketImage image) throws IOException {
        long bytes = 0;
        for (BucketImage.File file : image.files()) {
            bytes += file.bytes();
            if (disk.exists(path(file))) {
                try (DiskFile present = disk.openForReading(path(file))) {
                    bytes -= Math.min(file.bytes(), present.size());
                }
            }
        }
        return bytes;
    }

    /// {@return the bytes that are still to be fetched or compared}
    public long missingBytes() {
        return missingBytes;
    }

    /// {@return whether all files are here, and their content is durable}
    public boolean isComplete() {
        return missingFiles == 0;
    }

    /// {@return the next encoded [Chunk]; empty if all were requested}
    public Optional<ByteBuffer> nextRequest() throws IOException {
        BucketImage.File file = unrequested.peekFirst();
        if (file == null) {
            return Optional.empty();
        }
        int length = (int) Math.min(Chunk.BYTES_MAX, file.bytes() - nextOffset);
        Chunk chunk =
                new Chunk(
                        process,
                        file.name(),
                        file.version(),
                        nextOffset,
                        length,
                        presentHash(file, length));
        requested.add(new Requested(file, chunk));
        nextOffset += length;
        if (nextOffset == file.bytes()) {
            unrequested.removeFirst();
            startFile();
        }
        return Optional.of(chunk.encode());
    }

    private OptionalLong presentHash(BucketImage.File file, int length) throws IOException {
        if (!disk.exists(path(file))) {
            return OptionalLong.empty();
        }
        try (DiskFile present = disk.openForReading(path(file))) {
            if (present.size() < nextOffset + length) {
                return OptionalLong.empty();
            }
            ByteBuffer bytes = ByteBuffer.allocate(length);
            present.read(bytes, nextOffset);
            return OptionalLong.of(Chunk.hash(bytes.array(), 0, length));
        }
    }

    /// Takes the response to the oldest request.
    public void accept(ByteBuffer response) throws IOException {
        Requested request = requested.removeFirst();
        BucketImage.File file = request.file;
        Chunk chunk = request.chunk;
        byte kind = response.hasRemaining() ? response.get() : -1;
        if (file.equals(outdated)) {
            return;
        } else if (kind == Chunk.OUTDATED) {
            skipRest(file);
            return;
        }
        boolean isSame = kind == Chunk.SAME && chunk.presentHash().isPresent();
        if (!isSame && (kind != Chunk.CONTENT || response.remaining() != chunk.length())) {
            throw new MalformedDataException("a wrong response for the file " + file.name());
        }
        DiskFile out = written == null ? disk.open(path(file), true) : written;
        written = out;
        if (!isSame) {
            out.write(response, chunk.offset());
        }
        missingBytes -= chunk.length();
        unsyncedBytes += chunk.length();
        long end = chunk.offset() + chunk.length();
        if (end == file.bytes()) {
            out.truncate(end);
            sync(out, file, end);
            close();
            disk.setAge(path(file), Duration.ofMillis(file.ageMillis()));
            missingFiles--;
        } else if (unsyncedBytes >= SYNC_BYTES) {
            sync(out, file, end);
        }
    }

    private void sync(DiskFile out, BucketImage.File file, long end) throws IOException {
        out.sync();
        unsyncedBytes = 0;
        received.put(file.name(), new Received(process, file.version(), end));
    }

    private void skipRest(BucketImage.File file) {
        close();
        outdated = file;
        if (unrequested.remove(file)) {
            startFile();
        }
    }

    private String path(BucketImage.File file) {
        return folder + "/" + file.name();
    }

    /// Closes the file that is being written.
    @Override
    public void close() {
        if (written != null) {
            written.close();
            written = null;
            unsyncedBytes = 0;
        }
    }
}

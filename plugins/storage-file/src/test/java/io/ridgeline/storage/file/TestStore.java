package io.ridgeline.storage.file;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A storage with one partition on a simulated disk. Its events have tags, and data that cannot be
/// compressed.
final class TestStore {
    static final PartitionId P = new PartitionId(0);
    static final int SEGMENT_BYTES = 64 << 10;
    static final int DATA_BYTES = 1_000;
    static final Duration PACK_AFTER = Duration.ofHours(1);
    static final String VALUE = "layout";

    private final SplittableRandom random = new SplittableRandom(1);
    final SimulatedDisk disk = new SimulatedDisk(random);
    private ErasedEntries erased = ErasedEntries.NONE;
    private @Nullable LogBucket bucket;

    /// {@return a stopped store that has each kind of file, and each kind of segment}
    static TestStore withAllKindsOfFiles() {
        TestStore store = new TestStore();
        FileStorage storage = store.open(false);
        storage.write(VALUE, ByteBuffer.allocate(8));
        store.bucket = storage.bucket(0, Set.of(P));
        store.append("old", 110, 1);
        store.bucket().allowFormatsOf(FileStorage.PACKED_LOG_VERSION);
        store.pass(PACK_AFTER);
        store.append("young", 160, 1);
        store.erase(130);
        store.trim("young", 2);
        store.pass(Duration.ofMinutes(1));
        store.append("young", 5, 1);
        storage.close();
        return store;
    }

    /// {@return a stopped store with the same files}
    TestStore copy() throws IOException {
        TestStore copy = new TestStore();
        // Keeps the salts of new segments apart from those of the existing ones.
        copy.random.split();
        copy.erased = erased;
        for (String path : disk.paths()) {
            copy.write(path, disk.bytes(path));
        }
        return copy;
    }

    /// Creates or replaces a file.
    void write(String path, byte[] content) throws IOException {
        try (DiskFile file = disk.open(path, true)) {
            file.truncate(0);
            file.write(ByteBuffer.wrap(content), 0);
        }
    }

    /// Opens the storage in a new process.
    FileStorage open(boolean isRepair) {
        disk.restart();
        return FileStorage.open(
                disk,
                new StorageOptions(SEGMENT_BYTES, 0, 100, 100, PACK_AFTER),
                new NodeId("a"),
                () -> new UUID(random.nextLong(), random.nextLong()),
                isRepair);
    }

    /// Opens the bucket in a new process, as a member of a cluster.
    TestStore start() {
        bucket = open(false).bucket(0);
        return this;
    }

    LogBucket bucket() {
        return Objects.requireNonNull(bucket);
    }

    PartitionLog log() {
        return bucket().open(P);
    }

    /// {@return the next entry, with one event}
    Entry next(String stream, int tagCount) {
        long sequence = log().state().nextSequence();
        byte[] data = new byte[DATA_BYTES];
        random.nextBytes(data);
        List<Tag> tags =
                IntStream.range(0, tagCount)
                        .mapToObj(tag -> new Tag("t" + tag, "v" + sequence))
                        .sorted()
                        .toList();
        NewEvent event =
                new NewEvent(
                        TestEntries.id(sequence),
                        stream,
                        "T",
                        "",
                        0,
                        0,
                        tags,
                        ByteBuffer.allocate(0),
                        ByteBuffer.wrap(data));
        return TestEntries.next(log(), P, 1, stream, List.of(event));
    }

    /// Appends and confirms events, each in a batch of its own.
    void append(String stream, int count, int tagCount) {
        for (int i = 0; i < count; i++) {
            commit(next(stream, tagCount));
        }
    }

    void commit(Entry entry) {
        log().append(entry);
        bucket().sync();
        log().confirm(entry.position());
        pass(Duration.ZERO);
    }

    void trim(String stream, long firstVersion) {
        commit(TestEntries.trim(log(), P, 1, new StreamKey(stream, stream), firstVersion));
    }

    void erase(long... sequences) {
        Entry erasure = TestEntries.erasure(log(), P, 1, sequences);
        commit(erasure);
        erased = erased.plus(List.of(erasure));
        log().erase(erased);
    }

    boolean isErased() {
        return log().erasedIndex() == erased.lastIndex();
    }

    /// Does the background work while some time passes, in a few steps.
    void pass(Duration time) {
        int steps = time.isZero() ? 1 : 4;
        for (int i = 0; i < steps; i++) {
            disk.advance(time.toNanos() / steps);
            // A bucket whose erasure has to wait asks for further calls.
            for (int call = 0; call < 5_000 && bucket().maintain(); call++) {
                // The call itself does the work.
            }
        }
    }

    List<String> paths(String part) {
        return disk.paths().stream().filter(path -> path.contains(part)).toList();
    }

    /// {@return the first four bytes of a file, which tell the kind of a segment}
    String magic(String path) {
        return new String(Arrays.copyOf(disk.bytes(path), 4), StandardCharsets.ISO_8859_1);
    }
}

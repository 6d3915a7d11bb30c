package io.ridgeline.storage.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.MirroredFile;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.DroppedLogs;
import io.ridgeline.storage.file.manifest.EntryLocation;
import io.ridgeline.storage.file.manifest.Manifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Mutates the content of the small files of a bucket, and stores it with the right checksum.
class SmallFilesFuzzTest {
    private static final String FOLDER = "bucket";

    private final SimulatedDisk disk = new SimulatedDisk(new Random(1));
    private final BucketFolder folder;

    private interface Reader {
        Object read() throws IOException;
    }

    SmallFilesFuzzTest() throws IOException {
        folder = BucketFolder.open(disk, FOLDER, () -> 1);
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    private static byte[] contentOf(String name) throws IOException {
        String path = SampleFiles.STORE.paths("/" + name).getFirst();
        return bytes(requireNonNull(ChecksummedFile.read(SampleFiles.STORE.disk, path)));
    }

    private void fuzz(Fuzzer fuzzer, String name, Reader reader) {
        fuzzer.run(input -> {
            ChecksummedFile.replace(disk, FOLDER, name, ByteBuffer.wrap(input));
            assertThat(reader.read()).isNotNull();
        });
    }

    private static Manifest fullManifest() {
        List<EntryLocation> locations = List.of(new EntryLocation(1, 2, 3, 4, 5, 6, 7, 1));
        return new Manifest(
                1,
                List.of(new Manifest.Segment(1, 2)),
                List.of(1, 2),
                3,
                1,
                4,
                locations,
                locations,
                new DroppedLogs(BitSet.valueOf(new long[] {6}), 1, 2));
    }

    @Test
    void theEnvelopeYieldsItsContentOrNothing() throws IOException {
        ByteBuffer content = UTF_8.encode("some content");
        ChecksummedFile.replace(disk, FOLDER, "file", content);

        Fuzzer.of(Arrays.copyOf(disk.bytes(folder.path("file")), 40))
                .run(input ->
                        assertThat(
                                        ChecksummedFile.read(
                                                SampleFiles.diskWith("file", input), "file"))
                                .isIn(null, content));
    }

    @Test
    void aManifestIsReadOrRefused() {
        Fuzzer.of(bytes(fullManifest().encode()))
                .refusing(StorageException.class)
                .run(input -> Manifest.decode(ByteBuffer.wrap(input)));
    }

    @Test
    void aCopyOfAMirroredFileIsReadOrIgnored() throws IOException {
        fuzz(
                Fuzzer.of(contentOf(Manifest.NAME)),
                "mirrored",
                () -> MirroredFile.read(disk, FOLDER, "mirrored"));
    }

    @Test
    void watermarksAreReadOrIgnored() throws IOException {
        String name = Watermarks.NAMES[0];
        fuzz(Fuzzer.of(contentOf(name)), name, () -> Watermarks.read(disk, FOLDER));
    }

    @Test
    void theProgressOfErasuresIsReadOrIgnored() throws IOException {
        fuzz(
                Fuzzer.of(contentOf(ErasureProgress.NAME)),
                ErasureProgress.NAME,
                () -> new ErasureProgress(folder));
    }

    @Test
    void theTrimmedSpaceIsReadOrIgnored() throws IOException {
        fuzz(
                Fuzzer.of(contentOf(TrimmedSpace.NAME)),
                TrimmedSpace.NAME,
                () -> new TrimmedSpace(folder));
    }

    @Test
    void aDiskFailureIsNeverForgotten() throws IOException {
        new DiskFailure(7, "the disk is gone").write(disk, FOLDER);
        byte[] sample =
                bytes(requireNonNull(ChecksummedFile.read(disk, folder.path(DiskFailure.NAME))));

        fuzz(
                Fuzzer.of(sample),
                DiskFailure.NAME,
                () -> requireNonNull(DiskFailure.read(disk, FOLDER)));
    }
}

package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.storage.file.disk.RealDisk;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.Location;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SegmentFileCacheTest {
    private static final int BYTES = 64 << 10;
    private static final Manifest.Segment SEGMENT = new Manifest.Segment(1, 0);

    @TempDir private Path folder;

    private Path file;
    private RealDisk disk;

    @BeforeEach
    void writeSegment() throws IOException {
        disk = new RealDisk(folder);
        disk.makeFolder("b");
        file = folder.resolve(SEGMENT.path("b"));
        byte[] content = new byte[BYTES];
        Arrays.fill(content, (byte) 7);
        Files.write(file, content);
    }

    @Test
    void readsFromAnOpenSegmentSeeLaterWrites() throws IOException {
        try (SegmentFileCache files = files(1)) {
            assertThat(read(files, 100, 3)).containsExactly(7, 7, 7);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(new byte[] {8, 9}), 100);
            }
            assertThat(read(files, 100, 3)).containsExactly(8, 9, 7);
        }
    }

    @Test
    void anOpenSegmentIsMappedAgainOnceItHasGrown() throws IOException {
        try (SegmentFileCache files = files(1)) {
            assertThat(read(files, 100, 1)).containsExactly(7);
            Files.write(file, new byte[] {8, 9}, StandardOpenOption.APPEND);
            assertThat(read(files, BYTES - 1, 3)).containsExactly(7, 8, 9);
            assertThat(read(files, BYTES, 2)).containsExactly(8, 9);

            // A system call would find the end of the file instead.
            truncate(8192);
            assertThatThrownBy(() -> read(files, BYTES, 2)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aMappedSegmentCanShrinkAndGrowAgain() throws IOException {
        try (SegmentFileCache files = files(1)) {
            assertThat(read(files, 32 << 10, 1)).containsExactly(7);
            truncate(8192);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(new byte[] {8, 9}), 32 << 10);
            }
            assertThat(read(files, 32 << 10, 2)).containsExactly(8, 9);
        }
    }

    @Test
    void nothingIsMappedUntilASegmentIsOpen() throws IOException {
        try (SegmentFileCache files = files(0)) {
            assertThat(read(files, 100, 1)).containsExactly(7);
            truncate(8192);
            assertThat(read(files, 32 << 10, 1)).isEmpty();
        }
    }

    @Test
    void readsEndAtTheEndOfAFullSegment() throws IOException {
        try (SegmentFileCache files = files(2)) {
            assertThat(read(files, BYTES - 2, 10)).containsExactly(7, 7);
            assertThat(read(files, BYTES, 10)).isEmpty();
            assertThat(read(files, BYTES + 9, 10)).isEmpty();
        }
    }

    /// A truncated file stands for a broken disk: in both cases, the kernel cannot provide a mapped
    /// page, and the JVM must survive that.
    @Test
    void anUnreadableMappedPageFailsOnlyTheReadsOfThatPage() throws IOException {
        try (SegmentFileCache files = files(2)) {
            // Compiled code reports an unreadable page differently.
            for (int i = 0; i < 100_000; i++) {
                assertThat(read(files, 0, 1)).containsExactly(7);
            }
            truncate(8192);
            assertThatThrownBy(() -> read(files, 32 << 10, 4096)).isInstanceOf(IOException.class);
            assertThat(read(files, 4096, 2)).containsExactly(7, 7);
        }
    }

    /// A file that stays open can still be read after it was deleted.
    @Test
    @EnabledOnOs(OS.LINUX)
    void moreFilesStayOpenOnlyWhileThereAreSpareDescriptors() throws IOException {
        try (SegmentFileCache files = files(0)) {
            read(files, 0, 1);
            Files.delete(file);
            openOthers(files, 2, SegmentFileCache.FILES_MIN);
            assertThat(read(files, 0, 1)).containsExactly(7);

            while (disk.takeSpareDescriptor()) {
                // Other buckets take the rest.
            }
            openOthers(files, 1_000, SegmentFileCache.FILES_MIN + 1);
            assertThatThrownBy(() -> read(files, 0, 1)).isInstanceOf(IOException.class);
        }
    }

    private void openOthers(SegmentFileCache files, int first, int count) throws IOException {
        for (int number = first; number < first + count; number++) {
            Manifest.Segment other = new Manifest.Segment(number, 0);
            Files.write(folder.resolve(other.path("b")), new byte[1]);
            files.add(other);
            files.read(Location.of(number, 0), 1);
        }
    }

    private void truncate(long size) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
        }
    }

    private SegmentFileCache files(long openSegment) {
        SegmentFileCache files = new SegmentFileCache(disk, "b", () -> openSegment);
        files.add(SEGMENT);
        return files;
    }

    private static byte[] read(SegmentFileCache files, int offset, int count) throws IOException {
        ByteBuffer bytes = Objects.requireNonNull(files.read(Location.of(1, offset), count));
        byte[] read = new byte[bytes.remaining()];
        bytes.get(read);
        return read;
    }
}

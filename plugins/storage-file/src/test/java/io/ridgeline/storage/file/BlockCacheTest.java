package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.storage.file.disk.RealDisk;
import io.ridgeline.storage.file.packed.PackedRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockCacheTest {
    /// More than the cache has slots.
    private static final int LOGS = 1_000;

    private static final List<PackedRecord> BLOCK =
            List.of(
                    new PackedRecord(100, ByteBuffer.allocate(1)),
                    new PackedRecord(900, ByteBuffer.allocate(1)));

    private final BlockCache cache = new BlockCache();
    private SegmentFile file;
    private SegmentFile reopened;

    @BeforeEach
    void openSegment(@TempDir Path folder) throws IOException {
        RealDisk disk = new RealDisk(folder);
        file = new SegmentFile(disk.open("segment", true), 0);
        reopened = new SegmentFile(disk.openForReading("segment"), 0);
    }

    @AfterEach
    void closeSegment() {
        file.close();
        reopened.close();
    }

    /// Logs take turns in a segment, so a block also spans the offsets of other logs' entries.
    @Test
    void noOtherLogGetsABlock() {
        cache.add(file, 7, BLOCK);

        assertThat(IntStream.range(0, LOGS).filter(log -> cache.find(file, log, 500) != null))
                .containsExactly(7);
    }

    @Test
    void aBlockIsOnlyFoundForItsFileAndOffsets() {
        cache.add(file, 7, BLOCK);

        assertThat(cache.find(file, 7, 100)).isSameAs(BLOCK);
        assertThat(cache.find(file, 7, 900)).isSameAs(BLOCK);
        assertThat(cache.find(file, 7, 99)).isNull();
        assertThat(cache.find(file, 7, 901)).isNull();
        assertThat(cache.find(reopened, 7, 100)).isNull();
    }

    @Test
    void evictingAFileKeepsTheBlocksOfOthers() {
        cache.add(file, 7, BLOCK);
        cache.add(reopened, 8, BLOCK);

        cache.evict(file);

        assertThat(cache.find(file, 7, 100)).isNull();
        assertThat(cache.find(reopened, 8, 100)).isSameAs(BLOCK);
    }
}

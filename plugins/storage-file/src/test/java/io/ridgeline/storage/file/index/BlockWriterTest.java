package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.RealDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockWriterTest {
    private static final String NAME = "table";

    /// The directory of more than 65,536 blocks does not stay in memory.
    @ParameterizedTest
    @ValueSource(ints = {1, 65_536, 65_537, 200_000})
    void eachBlockIsFound(int count, @TempDir Path folder) throws IOException {
        RealDisk disk = new RealDisk(folder);
        try (DiskFile file = disk.open(NAME, true)) {
            BlockWriter out = new BlockWriter(file, 0);
            for (long number = 0; number < count; number++) {
                out.addBlock(10 * number, 7, 1, ByteBuffer.allocate(8).putLong(0, number));
            }
            out.finish(BlockReader.VERSION, ByteBuffer.allocate(0));
        }

        try (BlockReader blocks = new BlockReader(disk, NAME)) {
            assertThat(blocks.blockCount()).isEqualTo(count);
            assertThat(
                            LongStream.range(0, count)
                                    .filter(number -> contentAt(blocks, 10 * number + 5) != number))
                    .isEmpty();
        }
    }

    private static long contentAt(BlockReader blocks, long key) {
        return Objects.requireNonNull(blocks.find(key, 0)).bytes().getLong();
    }
}

package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.RealDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RealDiskTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 65_536, 200_001})
    void fillingWritesExactlyItsRange(int length, @TempDir Path folder) throws IOException {
        int offset = 100;
        byte[] expected = new byte[offset + length];
        new Random(1).nextBytes(expected);

        try (DiskFile file = new RealDisk(folder).open("segment", true)) {
            file.write(ByteBuffer.wrap(expected, 0, offset), 0);
            file.fill(ByteBuffer.wrap(expected, offset, length), offset);
        }

        assertThat(folder.resolve("segment")).hasBinaryContent(expected);
    }
}

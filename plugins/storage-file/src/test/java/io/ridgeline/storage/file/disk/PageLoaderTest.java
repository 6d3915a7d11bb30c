package io.ridgeline.storage.file.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Counts the pages that the kernel has read from a real disk.
@EnabledOnOs(OS.LINUX)
class PageLoaderTest {
    private static final int PAGE = 4096;
    private static final int PAGES = 4096;

    private final Mapping mapping = new Mapping();
    private MemorySegment file = MemorySegment.NULL;

    @BeforeEach
    void mapAFileThatIsNotCached(@TempDir Path folder) throws IOException, InterruptedException {
        try (DiskFile created = new RealDisk(folder).open("file", true)) {
            created.write(ByteBuffer.allocate(PAGES * PAGE), 0);
            created.sync();
            new ProcessBuilder(
                            "dd",
                            "if=" + folder.resolve("file"),
                            "iflag=nocache",
                            "count=0",
                            "status=none")
                    .start()
                    .waitFor();
            file = mapping.map(created);
        }
        assumeTrue(cachedPages() == 0, "this file system keeps its files in memory");
        // Other tests of this process may have found all their pages, so that only samples ask.
        while (cachedPages() == 0) {
            new PageLoader(file).load((PAGES - 1L) * PAGE, 1);
        }
    }

    @AfterEach
    void unmap() {
        mapping.close();
    }

    private long cachedPages() {
        return LongStream.range(0, PAGES)
                .filter(page -> file.asSlice(page * PAGE, 1).isLoaded())
                .count();
    }

    @Test
    void scatteredLookupsReadOnlyTheirPages() {
        PageLoader loader = new PageLoader(file);

        for (long page = 100; page <= 2_000; page += 100) {
            loader.load(page * PAGE + 10, 400);
            file.asSlice(page * PAGE + 10, 400).toArray(ValueLayout.JAVA_BYTE);
        }

        assertThat(cachedPages()).isLessThanOrEqualTo(21);
    }

    @Test
    void aScanReadsAhead() {
        PageLoader loader = new PageLoader(file);

        for (long offset = 0; offset < 1_000L * PAGE; offset += 500) {
            loader.load(offset, 500);
        }

        assertThat(cachedPages()).isBetween(1_010L, 1_300L);
    }
}

package io.ridgeline.storage.file.disk;

import static io.ridgeline.storage.file.disk.CachedPages.PAGE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Counts the pages that the kernel has read from a real disk.
@EnabledOnOs(OS.LINUX)
class PageLoaderTest {
    private static final int PAGES = 4096;

    private CachedPages cached;
    private MemorySegment file;

    @BeforeEach
    void mapAFileThatIsNotCached(@TempDir Path folder) throws IOException, InterruptedException {
        Files.write(folder.resolve("file"), new byte[PAGES * PAGE]);
        cached = new CachedPages(folder, "file");
        file = cached.file();
        // Other tests of this process may have found all their pages, so that only samples ask.
        PageCacheMisses.onMiss();
    }

    @AfterEach
    void unmap() {
        if (cached != null) {
            cached.close();
        }
    }

    @Test
    void requestedPagesArriveWithoutBeingTouched() {
        PageLoader loader = new PageLoader(file);
        for (long page = 100; page <= 2_000; page += 100) {
            for (int offset = 0; offset < 4_000; offset += 400) {
                loader.request(page * PAGE + offset, 400);
            }
        }

        for (long page = 100; page <= 2_000; page += 100) {
            cached.await(page * PAGE);
        }
        assertThat(cached.count()).isEqualTo(20);
    }

    @Test
    void scatteredLookupsReadOnlyTheirPages() {
        PageLoader loader = new PageLoader(file);

        for (long page = 100; page <= 2_000; page += 100) {
            loader.load(page * PAGE + 10, 400);
            file.asSlice(page * PAGE + 10, 400).toArray(ValueLayout.JAVA_BYTE);
        }

        assertThat(cached.count()).isEqualTo(20);
    }

    @Test
    void aScanReadsAhead() {
        PageLoader loader = new PageLoader(file);

        for (long offset = 0; offset < 1_000L * PAGE; offset += 500) {
            loader.load(offset, 500);
        }

        assertThat(cached.count()).isBetween(1_010L, 1_300L);
    }
}

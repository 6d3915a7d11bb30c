package io.ridgeline.storage.file.index;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.storage.file.disk.RealDisk;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class PostingTableTest {
    private static final String NAME = "ids";
    private static final int ROWS = 100_000;

    @TempDir private Path folder;

    private RealDisk disk;

    @BeforeEach
    void write() throws IOException {
        disk = new RealDisk(folder);
        try (PostingTable.Writer out =
                new PostingTable.Writer(
                        disk, NAME, PostingKind.IDS, ROWS, new RunFormat(true, false))) {
            for (int i = 0; i < ROWS; i++) {
                out.add(key(i), i, 0);
            }
            out.finish(new IdRange());
        }
    }

    private static long key(int row) {
        return (long) row << 40;
    }

    @Test
    void findsEachRow() throws IOException {
        try (PostingTable table = new PostingTable(disk, NAME, PostingKind.IDS)) {
            assertThat(found(table, 77)).isEqualTo(77);
            table.checkBloomFilter();
        }
    }

    /// A truncated file stands for a broken disk: in both cases, the kernel cannot provide a mapped
    /// page, and the JVM must survive that.
    @Test
    void anUnreadableMappedPageIsReportedAsDamage() throws IOException {
        try (PostingTable table = new PostingTable(disk, NAME, PostingKind.IDS)) {
            try (FileChannel file =
                    FileChannel.open(folder.resolve(NAME), StandardOpenOption.WRITE)) {
                file.truncate(1 << 16);
            }
            assertThatThrownBy(() -> found(table, ROWS - 1))
                    .isInstanceOf(DamagedIndexException.class)
                    .hasMessageContaining(NAME);
            assertThatThrownBy(table::checkBloomFilter).isInstanceOf(DamagedIndexException.class);
            PostingTable.Cursor all = table.allRows();
            assertThatThrownBy(() -> readAll(all)).isInstanceOf(DamagedIndexException.class);
        }
    }

    /// The pages of the filter and the directory are readable, and only the one with the block is
    /// not.
    @Test
    @EnabledOnOs(OS.LINUX)
    void anUnreadableBlockIsReportedAsDamage() throws Throwable {
        try (PostingTable table = new PostingTable(disk, NAME, PostingKind.IDS)) {
            // Compiled code reports an unreadable page differently.
            for (int row = 0; row < ROWS; row++) {
                assertThat(found(table, row)).isEqualTo(row);
            }
            makeUnreadable(folder.resolve(NAME), 256 << 10);
            assertThatThrownBy(() -> readAll(table.allRows()))
                    .isInstanceOf(DamagedIndexException.class)
                    .hasMessageContaining("cannot be read");
            assertThat(found(table, 0)).isZero();
            assertThat(found(table, ROWS - 1)).isEqualTo(ROWS - 1);
        }
    }

    /// Makes a page of a mapped file unreadable: replaces it with one beyond the end of an empty
    /// file.
    @SuppressWarnings("restricted")
    private void makeUnreadable(Path file, long offset) throws Throwable {
        String mapping;
        try (Stream<String> mappings = Files.lines(Path.of("/proc/self/maps"))) {
            mapping =
                    mappings.filter(line -> line.endsWith(file.toString())).findAny().orElseThrow();
        }
        long start = Long.parseUnsignedLong(mapping.substring(0, mapping.indexOf('-')), 16);
        Path empty = Files.createFile(folder.resolve("empty"));
        Linker linker = Linker.nativeLinker();
        MethodHandle open =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("open"),
                        FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
        MethodHandle mmap =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("mmap"),
                        FunctionDescriptor.of(
                                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT,
                                JAVA_LONG));
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) open.invokeExact(arena.allocateFrom(empty.toString()), 0);
            int readable = 1;
            int sharedAtThisAddress = 0x11;
            long page =
                    (long)
                            mmap.invokeExact(
                                    start + offset,
                                    4096L,
                                    readable,
                                    sharedAtThisAddress,
                                    descriptor,
                                    0L);
            assertThat(page).isEqualTo(start + offset);
        }
    }

    private static void readAll(PostingTable.Cursor cursor) {
        while (cursor.next()) {
            assertThat(cursor.second).isNotNegative();
        }
    }

    private static long found(PostingTable table, int row) {
        Postings found = new Postings();
        table.findId(key(row), false, found);
        assertThat(found.count()).isPositive();
        return found.index(0);
    }
}

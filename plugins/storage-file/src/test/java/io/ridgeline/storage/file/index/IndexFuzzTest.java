package io.ridgeline.storage.file.index;

import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.storage.file.SampleFiles;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutates the files of a sorted run. Whole files get a right footer, and parts are written with
/// the right checksums, so that the tables have to decode them.
class IndexFuzzTest {
    private static final String NAME = "table";

    private static byte[] sample(String suffix) {
        return SampleFiles.endingWith("." + suffix).stream()
                .min(Comparator.comparingInt(file -> file.length))
                .orElseThrow();
    }

    static Stream<String> suffixes() {
        return Stream.concat(
                Stream.of("entries", "names"),
                Arrays.stream(PostingKind.values()).map(kind -> kind.fileSuffix));
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    private static Fuzzer fuzzer(byte[] sample) {
        return Fuzzer.of(sample).refusing(DamagedIndexException.class).dividingRoundsBy(5);
    }

    @ParameterizedTest
    @MethodSource("suffixes")
    void aFileIsReadOrRefused(String suffix) {
        fuzzer(sample(suffix)).run(input -> readAll(suffix, SampleFiles.diskWith(NAME, input)));
    }

    @ParameterizedTest
    @MethodSource("suffixes")
    void aFooterIsReadOrRefused(String suffix) {
        byte[] file = sample(suffix);
        int at = file.length - BlockReader.FOOTER_BYTES;

        fuzzer(Arrays.copyOfRange(file, at, file.length))
                .run(input -> {
                    ByteBuffer changed =
                            ByteBuffer.wrap(file.clone())
                                    .put(at, Arrays.copyOf(input, BlockReader.FOOTER_BYTES));
                    changed.putInt(
                            at + 4,
                            BlockReader.checksum(
                                    changed.slice(at + 8, BlockReader.FOOTER_BYTES - 8)));
                    readAll(suffix, SampleFiles.diskWith(NAME, changed.array()));
                });
    }

    @ParameterizedTest
    @MethodSource("suffixes")
    void aSummaryIsReadOrRefused(String suffix) throws IOException {
        try (BlockReader table =
                new BlockReader(SampleFiles.diskWith(NAME, sample(suffix)), NAME)) {
            Parts parts = new Parts(table);
            fuzzer(parts.summary)
                    .run(input ->
                            readAll(suffix, parts.write(input, bytes(parts.blocks.getFirst()))));
        }
    }

    @ParameterizedTest
    @MethodSource("suffixes")
    void aBlockIsReadOrRefused(String suffix) throws IOException {
        try (BlockReader table =
                new BlockReader(SampleFiles.diskWith(NAME, sample(suffix)), NAME)) {
            Parts parts = new Parts(table);
            fuzzer(bytes(parts.blocks.getFirst()))
                    .run(input -> readAll(suffix, parts.write(parts.summary, input)));
        }
    }

    /// The content of an intact file.
    private static final class Parts {
        final int version;
        final byte[] summary;
        final List<ByteBuffer> blocks;

        Parts(BlockReader table) {
            version = table.version();
            summary = bytes(table.summary());
            blocks =
                    LongStream.range(0, table.blockCount())
                            .mapToObj(number -> table.block(number).bytes())
                            .toList();
        }

        /// {@return a disk with a file that has another summary and first block}
        Disk write(byte[] newSummary, byte[] firstBlock) throws IOException {
            Disk disk = new SimulatedDisk(new Random(1));
            try (DiskFile file = disk.open(NAME, true)) {
                BlockWriter out = new BlockWriter(file, 0);
                for (int i = 0; i < blocks.size(); i++) {
                    ByteBuffer block = blocks.get(i).duplicate();
                    out.addBlock(
                            block.getLong(BlockReader.FIRST_KEY),
                            block.getLong(BlockReader.FIRST_SECOND),
                            1,
                            i == 0
                                    ? ByteBuffer.wrap(
                                            firstBlock,
                                            0,
                                            Math.min(
                                                    firstBlock.length,
                                                    BlockReader.CONTENT_BYTES_MAX))
                                    : block);
                }
                out.finish(version, ByteBuffer.wrap(newSummary));
            }
            return disk;
        }
    }

    private static void readAll(String suffix, Disk disk) throws IOException {
        switch (suffix) {
            case "entries" -> readEntries(disk);
            case "names" -> readNames(disk);
            default -> readPostings(disk, PostingKind.valueOf(suffix.toUpperCase(Locale.ROOT)));
        }
    }

    private static void readEntries(Disk disk) throws IOException {
        try (EntryTable table = new EntryTable(disk, NAME)) {
            for (EntryTable.Range range : table.ranges()) {
                var _ =
                        table.locate(
                                range.logId(),
                                range.firstIndex(),
                                false,
                                new EntryLocations(1 << 20));
                var _ = table.indexOfSequence(range, range.firstSequence());
                var _ = table.lastConfiguration(range, range.firstIndex());
                var _ = table.lastConfiguration(range, range.lastIndex());
            }
            table.checkAll();
        }
    }

    private static void readNames(Disk disk) throws IOException {
        try (NameTable table = new NameTable(disk, NAME)) {
            for (NameTable.Cursor rows = table.allRows(); rows.next(); ) {
                var _ = table.cursorNear(rows.row());
            }
            table.checkAll();
        }
    }

    private static void readPostings(Disk disk, PostingKind kind) throws IOException {
        try (PostingTable table = new PostingTable(disk, NAME, kind)) {
            long key = 0;
            for (PostingTable.Cursor rows = table.allRows(); rows.next(); ) {
                key = rows.key;
            }
            var _ = table.mayContain(key);
            table.findId(key, true, new Postings());
            table.postingsAfter(key, -1, 10, new Postings());
            table.postingsUpTo(key, Long.MAX_VALUE, 10, new Postings());
            table.checkAll();
        }
    }
}

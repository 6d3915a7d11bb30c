package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.RealDisk;
import io.ridgeline.storage.file.segment.Location;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PostingTableProperties {
    private static final String NAME = "table";

    @TempDir private Path folder;

    private record Row(long key, long second, long third, @Nullable PostedLocation location) {
        Row(long key, long second, long third) {
            this(key, second, third, null);
        }
    }

    @ParameterizedTest
    @EnumSource
    void rowsComeBackUnchangedInAllForms(PostingKind kind) throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            RunFormat format = new RunFormat(seed % 2 == 0, seed % 4 < 2);
            List<Row> rows = rows(kind, format, new SplittableRandom(seed));
            write(kind, rows, format);

            assertThat(read(kind)).as("seed %d", seed).isEqualTo(rows);
        }
    }

    /// The bytes are stored data, so their meaning must never change.
    @Test
    void eachFormHasItsDocumentedBytes() throws IOException {
        List<Row> rows =
                List.of(new Row(1 << 16, 5, 5), new Row(1 << 16, 7, 7), new Row(4 << 16, 2, 2));
        List<Row> located =
                List.of(
                        new Row(1 << 16, 0, 3),
                        new Row(1 << 16, 1, 5, new PostedLocation(2, Location.of(3, 20), 9)),
                        new Row(1 << 16, 2, 6),
                        new Row(1 << 16, 3, 7, new PostedLocation(2, Location.of(4, 18), 8)),
                        new Row(4 << 16, 2, 2, new PostedLocation(1, Location.of(1, 4), 7)));

        assertThat(content(PostingKind.TERMS, rows, false)).isEqualTo("03" + "00050a000204030204");
        assertThat(content(PostingKind.TERMS, rows, true)).isEqualTo("03" + "0a040503");
        assertThat(content(PostingKind.STREAMS, located, true))
                .isEqualTo(
                        "05"
                                + "0006"
                                + "020409040628"
                                + "020200"
                                + "020208000203"
                                + "05030407020208");
    }

    @Test
    void denseStreamsWithoutLocationsStayReadable() throws IOException {
        try (DiskFile file = new RealDisk(folder).open(NAME, true)) {
            BlockWriter out = new BlockWriter(file, 2);
            out.addBlock(
                    1 << 16, 5, 3, ByteBuffer.wrap(HexFormat.of().parseHex("030a0a0404050304")));
            out.finish(BlockReader.DENSE_VERSION, new IdRange().encode());
        }

        assertThat(read(PostingKind.STREAMS))
                .containsExactly(
                        new Row(1 << 16, 5, 5), new Row(1 << 16, 7, 7), new Row(4 << 16, 2, 2));
    }

    private static PostedLocation location(SplittableRandom random) {
        return new PostedLocation(
                positive(random),
                Location.of(positive(random), positive(random)),
                positive(random));
    }

    private static int positive(SplittableRandom random) {
        return 1 + random.nextInt(Integer.MAX_VALUE >> random.nextInt(31));
    }

    private static List<Row> rows(PostingKind kind, RunFormat format, SplittableRandom random) {
        boolean hasLocations = kind == PostingKind.STREAMS && format.isDense();
        List<Row> rows = new ArrayList<>();
        long key = 0;
        while (rows.size() < 500) {
            key += (1 + random.nextLong(1L << random.nextInt(40))) << 16;
            long second = 0;
            for (int count = 1 << random.nextInt(9); count > 0; count--) {
                second += random.nextLong(1L << random.nextInt(55));
                long index = kind == PostingKind.STREAMS ? random.nextLong(1L << 40) : second;
                boolean isLocated = hasLocations && second > 0 && random.nextInt(4) > 0;
                rows.add(
                        new Row(
                                key,
                                second,
                                kind.third(index),
                                isLocated ? location(random) : null));
            }
        }
        rows.add(new Row(-1L << 16, Long.MAX_VALUE, kind.third(Long.MAX_VALUE)));
        return rows;
    }

    private void write(PostingKind kind, List<Row> rows, RunFormat format) throws IOException {
        try (PostingTable.Writer out =
                new PostingTable.Writer(new RealDisk(folder), NAME, kind, rows.size(), format)) {
            for (Row row : rows) {
                out.add(row.key, row.second, row.third, row.location);
            }
            out.finish(new IdRange());
        }
    }

    private List<Row> read(PostingKind kind) throws IOException {
        List<Row> rows = new ArrayList<>();
        try (PostingTable table = new PostingTable(new RealDisk(folder), NAME, kind)) {
            for (PostingTable.Cursor row = table.allRows(); row.next(); ) {
                rows.add(new Row(row.key, row.second, row.third, row.location()));
            }
        }
        return rows;
    }

    private String content(PostingKind kind, List<Row> rows, boolean isDense) throws IOException {
        write(kind, rows, new RunFormat(isDense, false));
        try (BlockReader blocks = new BlockReader(new RealDisk(folder), NAME)) {
            ByteBuffer block = blocks.block(0).bytes();
            byte[] content = new byte[block.remaining()];
            block.get(content);
            return HexFormat.of().formatHex(content);
        }
    }
}

package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.storage.file.disk.RealDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PostingTableProperties {
    private static final String NAME = "table";

    @TempDir private Path folder;

    private record Row(long key, long second, long third) {}

    @ParameterizedTest
    @EnumSource
    void rowsComeBackUnchangedInBothForms(PostingKind kind) throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            List<Row> rows = rows(kind, new SplittableRandom(seed));
            write(kind, rows, seed % 2 == 0);

            assertThat(read(kind)).as("seed %d", seed).isEqualTo(rows);
        }
    }

    /// The bytes are stored data, so their meaning must never change.
    @Test
    void eachFormHasItsDocumentedBytes() throws IOException {
        List<Row> rows =
                List.of(new Row(1 << 16, 5, 5), new Row(1 << 16, 7, 7), new Row(4 << 16, 2, 2));

        assertThat(content(PostingKind.TERMS, rows, false)).isEqualTo("03" + "00050a000204030204");
        assertThat(content(PostingKind.TERMS, rows, true)).isEqualTo("03" + "0a040503");
        assertThat(content(PostingKind.STREAMS, rows, true)).isEqualTo("03" + "0a0a0404050304");
    }

    private static List<Row> rows(PostingKind kind, SplittableRandom random) {
        List<Row> rows = new ArrayList<>();
        long key = 0;
        while (rows.size() < 500) {
            key += (1 + random.nextLong(1L << random.nextInt(40))) << 16;
            long second = 0;
            for (int count = 1 << random.nextInt(9); count > 0; count--) {
                second += random.nextLong(1L << random.nextInt(55));
                long index = kind == PostingKind.STREAMS ? random.nextLong(1L << 40) : second;
                rows.add(new Row(key, second, kind.third(index)));
            }
        }
        rows.add(new Row(-1L << 16, Long.MAX_VALUE, kind.third(Long.MAX_VALUE)));
        return rows;
    }

    private void write(PostingKind kind, List<Row> rows, boolean isDense) throws IOException {
        try (PostingTable.Writer out =
                new PostingTable.Writer(new RealDisk(folder), NAME, kind, rows.size(), isDense)) {
            for (Row row : rows) {
                out.add(row.key, row.second, row.third);
            }
            out.finish(new IdRange());
        }
    }

    private List<Row> read(PostingKind kind) throws IOException {
        List<Row> rows = new ArrayList<>();
        try (PostingTable table = new PostingTable(new RealDisk(folder), NAME, kind)) {
            for (PostingTable.Cursor row = table.allRows(); row.next(); ) {
                rows.add(new Row(row.key, row.second, row.third));
            }
        }
        return rows;
    }

    private String content(PostingKind kind, List<Row> rows, boolean isDense) throws IOException {
        write(kind, rows, isDense);
        try (BlockReader blocks = new BlockReader(new RealDisk(folder), NAME)) {
            ByteBuffer block = blocks.block(0).bytes();
            byte[] content = new byte[block.remaining()];
            block.get(content);
            return HexFormat.of().formatHex(content);
        }
    }
}

package io.ridgeline.storage.file.packed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.storage.file.SampleFiles;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/// Mutates frames, blocks and the tables of a packed file, and repairs their seals.
class PackedFuzzTest {
    private static final long SALT = 7;
    private static final long KEY = BlockAddress.key(1, 100);

    /// A block is decoded twice, and each time its declared size may be trusted up to a limit.
    private static final int ALLOCATED_BYTES_MAX = 2 * BlockCodec.TRUSTED_BYTES_MAX + (8 << 20);

    private static List<PackedRecord> records(int count, int payloadBytes) {
        List<PackedRecord> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String text = "{\"order\":\"%08x\",\"state\":\"paid\"}".formatted(i * 7_919).repeat(20);
            ByteBuffer record =
                    ByteBuffer.allocate(Entry.HEADER_BYTES + payloadBytes).putInt(0, payloadBytes);
            record.put(Entry.HEADER_BYTES, text.getBytes(UTF_8), 0, payloadBytes);
            CRC32C crc = new CRC32C();
            crc.update(record.slice(8, record.limit() - 8));
            records.add(new PackedRecord(100 + 1_000 * i, record.putInt(4, (int) crc.getValue())));
        }
        return records;
    }

    private static byte[] block(int count, int payloadBytes) throws IOException {
        ByteBuffer stored = BlockCodec.encode(KEY, records(count, payloadBytes));
        byte[] bytes = new byte[stored.limit()];
        stored.get(0, bytes);
        return bytes;
    }

    private static byte[] seal(byte[] input, long at, int length, long identity) {
        if (length >= Seal.BYTES && at + length <= input.length) {
            var _ =
                    Seal.close(
                            ByteBuffer.wrap(input)
                                    .slice((int) at, length)
                                    .position(length - Seal.BYTES),
                            identity);
        }
        return input;
    }

    @Test
    void aDeltaFrameIsDecodedOrCountsAsDamaged() throws IOException {
        Fuzzer.of(block(8, 60), block(3, 400)).run(input -> DeltaFrame.decode(input, 0));
    }

    @Test
    void aBlockIsDecodedOrCountsAsDamaged() throws IOException {
        Fuzzer.of(block(8, 60), block(3, 400), block(1, 400), block(150, 500))
                .sealing(input -> seal(input, 0, input.length, KEY))
                .allocatingAtMost(ALLOCATED_BYTES_MAX)
                .run(input -> {
                    var _ = BlockCodec.entries(KEY, ByteBuffer.wrap(input));
                    var _ = BlockCodec.entry(KEY, ByteBuffer.wrap(input), 2_100);
                });
    }

    /// A hundred blocks that each repeat one byte 600,000 times.
    @Test
    void aFrameWithOversizedBlocksCountsAsDamagedWithoutBeingExpanded() {
        int blockBytes = 600_000;
        ByteBuffer frame = ByteBuffer.allocate(500).order(ByteOrder.LITTLE_ENDIAN);
        frame.putInt(0xFD2FB528).put((byte) 0xA0).putInt(100 * blockBytes);
        for (int left = 99; left >= 0; left--) {
            frame.putInt(blockBytes << 3 | 2 | (left == 0 ? 1 : 0));
        }
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThat(BlockCodec.decode(KEY, Seal.close(frame.order(ByteOrder.BIG_ENDIAN), KEY)))
                .isNull();
        assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                .isLessThan(ALLOCATED_BYTES_MAX);
    }

    @Test
    void aBlockAboveTheTrustedSizeIsDecoded() throws IOException {
        ByteBuffer content =
                ByteBuffer.allocate(BlockCodec.TRUSTED_BYTES_MAX + 1).putLong(70_000, -1);

        assertThat(content.equals(BlockCodec.decode(KEY, BlockCodec.encodeWhole(KEY, content))))
                .isTrue();
    }

    /// The input is the label and the first copy of the tables. The rest of the file is padding,
    /// blocks and copies, at which most mutations would otherwise be spent.
    @Test
    void theTablesLeadToBlocksOrCountAsDamaged() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(new Random(1));
        DiskFile file = disk.open("packed", true);
        PackedWriter writer = new PackedWriter(file, SALT);
        for (int logId = 1; logId <= 3; logId++) {
            for (PackedRecord record : records(3, 60)) {
                writer.add(logId, record.offset(), record.bytes());
            }
        }
        writer.finish(ByteBuffer.allocate(10));
        Label label = requireNonNull(PackedFile.open(file, SALT)).label();
        byte[] intact = disk.bytes("packed");
        int tablesAt = (int) label.tablesAt();
        int tableBytes = (int) label.pageAt(0, 0) + label.pageBytes(0) - tablesAt;
        ByteBuffer sample =
                ByteBuffer.allocate(Label.BYTES + tableBytes)
                        .put(intact, 0, Label.BYTES)
                        .put(intact, tablesAt, tableBytes);

        Fuzzer.of(sample.array())
                .sealing(input -> {
                    seal(input, 0, Label.BYTES, SALT);
                    seal(input, Label.BYTES, label.rootBytes(), SALT);
                    seal(
                            input,
                            Label.BYTES + label.rootBytes(),
                            label.outlineBytes(),
                            PackedFile.OUTLINE_KEY);
                    return seal(
                            input, sample.limit() - label.pageBytes(0), label.pageBytes(0), KEY);
                })
                .allocatingAtMost(ALLOCATED_BYTES_MAX)
                .run(input -> {
                    byte[] parts = Arrays.copyOf(input, sample.limit());
                    ByteBuffer bytes =
                            ByteBuffer.wrap(intact.clone())
                                    .put(0, parts, 0, Label.BYTES)
                                    .put(tablesAt, parts, Label.BYTES, tableBytes);
                    readAll(SampleFiles.diskWith("packed", bytes.array()).open("packed", false));
                });
    }

    private static void readAll(DiskFile file) throws IOException {
        PackedFile packed = PackedFile.open(file, SALT);
        if (packed != null) {
            var _ = packed.outline();
            var _ = packed.entry(1, 100);
            for (BlockAddress block : packed.blocks()) {
                var _ = packed.records(block);
            }
        }
    }
}

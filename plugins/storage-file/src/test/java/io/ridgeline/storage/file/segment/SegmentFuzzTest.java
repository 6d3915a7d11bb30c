package io.ridgeline.storage.file.segment;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.SampleFiles;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import io.ridgeline.storage.file.packed.PackedFile;
import io.ridgeline.storage.file.packed.PackedRecord;
import io.ridgeline.storage.file.packed.PackedWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/// Mutates the parts of a segment, and repairs their checksums.
class SegmentFuzzTest {
    private static final long SALT = 7;
    private static final PartitionId PARTITION = new PartitionId(3);
    private static final HardState STATE =
            new HardState(4, new Incarnation(new NodeId("n1"), 5), 1);
    private static final SegmentHeader HEADER =
            new SegmentHeader(
                    SALT,
                    2,
                    9,
                    8,
                    100,
                    0,
                    2,
                    List.of(
                            new SegmentHeader.Partition(
                                    PARTITION,
                                    1,
                                    new UUID(1, 2),
                                    new LogPosition(6, 4),
                                    11,
                                    STATE)));

    private static byte[] firstBytes(ByteBuffer buffer, int length) {
        byte[] bytes = new byte[length];
        buffer.get(0, bytes);
        return bytes;
    }

    /// Headers and records have at offset 4 the checksum of the bytes from offset 8 to their end.
    private static byte[] seal(byte[] input, int end) {
        CRC32C crc = new CRC32C();
        crc.update(input, 8, end - 8);
        return ByteBuffer.wrap(input).putInt(4, (int) crc.getValue()).array();
    }

    private static byte[] sealHeader(byte[] input) {
        return input.length < 12
                ? input
                : seal(ByteBuffer.wrap(input).putInt(8, input.length).array(), input.length);
    }

    private static byte[] sealRecord(byte[] input) {
        return input.length < Records.HEADER_BYTES
                ? input
                : seal(
                        ByteBuffer.wrap(input)
                                .putInt(0, input.length - Records.HEADER_BYTES)
                                .array(),
                        input.length);
    }

    @Test
    void aHeaderIsReadOrCountsAsDamaged() {
        ByteBuffer copies = HEADER.encode();

        Fuzzer.of(firstBytes(copies, copies.getInt(8)))
                .sealing(SegmentFuzzTest::sealHeader)
                .run(input -> SegmentHeader.read(ByteBuffer.wrap(input), 0, SALT));
    }

    @Test
    void aBatchIsReadOrCountsAsDamaged() {
        ByteBuffer sample = ByteBuffer.allocate(Batch.HEADER_BYTES + 40);
        Batch.seal(sample, 0, SALT, 0, 1, 0, 40, 0, false);

        Fuzzer.of(sample.array())
                .sealing(input ->
                        input.length < Batch.HEADER_BYTES ? input : seal(input, Batch.HEADER_BYTES))
                .run(input -> {
                    Batch batch = Batch.read(ByteBuffer.wrap(input), 0, SALT, 0);
                    if (batch != null && batch.isIntact(ByteBuffer.wrap(input), 0)) {
                        assertThat(batch.bodyBytes())
                                .isBetween(0, input.length - Batch.HEADER_BYTES);
                    }
                });
    }

    /// Adding the header to this length overflows.
    @Test
    void aBatchOfTheHighestLengthCountsAsDamaged() {
        ByteBuffer header = ByteBuffer.allocate(Batch.HEADER_BYTES);
        Batch.seal(header, 0, SALT, 0, 1, 0, 0, 0, false);
        seal(header.putInt(32, Integer.MAX_VALUE).array(), Batch.HEADER_BYTES);

        assertThat(Batch.read(header, 0, SALT, 0)).isNull();
    }

    @Test
    void aControlRecordIsReadOrRefused() {
        Fuzzer.of(
                        Records.hardState(PARTITION, STATE).array(),
                        Records.format(PARTITION, new Records.Format(new UUID(1, 2), 3)).array())
                .sealing(SegmentFuzzTest::sealRecord)
                .refusing(StorageException.class)
                .run(input -> {
                    ByteBuffer body = ByteBuffer.wrap(input);
                    int length = Records.length(body, 0, input.length);
                    if (length > 0 && Records.isIntact(body, 0, length)) {
                        var _ =
                                Records.kind(body, 0) == Records.FORMAT
                                        ? Records.format(body, 0)
                                        : Records.hardState(body, 0);
                    }
                });
    }

    @Test
    void anEntryIsReadOrRefused() {
        List<NewEvent> events =
                List.of(
                        TestEntries.event(new UUID(1, 2), "a", 20),
                        TestEntries.event(new UUID(1, 3), "b", "T", List.of(new Tag("k", "v")), 5));
        Transaction transaction = Transaction.of("key", events);
        transaction.assign(10, new long[] {0, 4});
        ByteBuffer entry =
                Entry.of(PARTITION, new LogPosition(6, 4), transaction).encoded().duplicate();
        byte[] sample = new byte[entry.remaining()];
        entry.get(sample);

        Fuzzer.of(sample)
                .sealing(SegmentFuzzTest::sealRecord)
                .refusing(MalformedDataException.class)
                .run(input -> {
                    Entry decoded = Entry.decode(ByteBuffer.wrap(input));
                    if (decoded.kind() == EntryKind.TRANSACTION) {
                        for (Events event = decoded.transaction().events(); event.next(); ) {
                            assertThat(event.data().remaining()).isLessThan(input.length);
                        }
                    }
                });
    }

    @Test
    void anOutlineIsReadOrCountsAsDamaged() {
        ByteBuffer sample =
                new Outline(
                                HEADER,
                                9_000,
                                10,
                                9,
                                List.of(
                                        new PackedRecord(
                                                8_500, Records.hardState(PARTITION, STATE))))
                        .encode();

        Fuzzer.of(firstBytes(sample, sample.limit()))
                .dividingRoundsBy(5)
                .run(input -> {
                    try (DiskFile file = new SimulatedDisk(new Random(1)).open("packed", true)) {
                        new PackedWriter(file, SALT).finish(ByteBuffer.wrap(input));
                        var _ = Outline.of(requireNonNull(PackedFile.open(file, SALT)), SALT);
                    }
                });
    }

    @Test
    void aCompactedFileIsReadToItsEnd() throws IOException {
        ByteBuffer content = ByteBuffer.allocate(40_000);
        for (int at = 0; at < content.limit(); at += 3_000) {
            content.putLong(at, -1);
        }
        SimulatedDisk disk = new SimulatedDisk(new Random(1));
        try (DiskFile file = disk.open("compacted", true)) {
            CompactedFile.Writer writer = new CompactedFile.Writer(file, content.limit(), SALT);
            writer.append(content);
            writer.finish();
        }

        Fuzzer.of(disk.bytes("compacted"))
                .refusing(IOException.class)
                .run(input -> {
                    try (DiskFile file =
                            CompactedFile.open(
                                    SampleFiles.diskWith("compacted", input), "compacted", SALT)) {
                        assertThat((long) file.read(ByteBuffer.allocate(50_000), 0))
                                .isLessThanOrEqualTo(file.size());
                    }
                });
    }
}

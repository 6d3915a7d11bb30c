package io.ridgeline.storage.file.packed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockCodecProperties {
    private static final long KEY = 7;

    /// The data of entries that share a checksum, and of entries that keep their own.
    private static final int SMALL_BYTES = 20;

    private static final int LARGE_BYTES = 300;
    private static final String[] ALPHABETS = {"0", "01", "0123456789abcdef-", "09afAFg:"};

    @Test
    void anyContentComesBackUnchanged() {
        for (int seed = 0; seed < 3_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int length = seed % 100 == 0 ? DeltaFrame.CONTENT_BYTES_MAX : random.nextInt(seed + 1);
            byte[] content = content(random, length);

            assertThat(DeltaFrame.decode(frame(content), 0))
                    .as("seed %d", seed)
                    .isEqualTo(ByteBuffer.wrap(content));
        }
    }

    @Test
    void damagedFramesAreReadWithoutAnException() {
        for (int seed = 0; seed < 3_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] frame = frame(content(random, 500));
            frame[random.nextInt(frame.length)] = (byte) random.nextInt();

            assertThatCode(() -> DeltaFrame.decode(frame, 0))
                    .as("seed %d", seed)
                    .doesNotThrowAnyException();
        }
    }

    /// The bytes are stored data, so their meaning must never change.
    @Test
    void eachInstructionHasItsDocumentedMeaning() {
        ByteBuffer frame = ByteBuffer.allocate(40).put(ascii("RLD1")).putChar((char) 84);
        frame.put((byte) 0b000_00101).put(ascii("x1-2f;"));
        frame.put((byte) 0b01_000000).put((byte) 12);
        frame.put((byte) 0b001_00011).put((byte) 0xA0).put((byte) 0x90);
        frame.put((byte) 0b1_10_00010).put(ascii("!y"));
        frame.put((byte) 0b01_111111).put((byte) 4).put((byte) 9);

        assertThat(DeltaFrame.decode(frame.array(), 0))
                .isEqualTo(ByteBuffer.wrap(ascii("x1-2f;xa-09!ya-0" + "0".repeat(68))));
    }

    @Test
    void longLengthsAndDistancesHaveTheirDocumentedMeaning() {
        String text = "a" + "-".repeat(199);
        ByteBuffer frame = ByteBuffer.allocate(300).put(ascii("RLD1")).putChar((char) 600);
        frame.put((byte) 0b000_11111).put((byte) 0xA8).put((byte) 1).put(ascii(text));
        frame.put((byte) 0b01_000000).put((byte) 0x90).put((byte) 3);
        frame.put((byte) 0b1_00_11111).put((byte) 0xA7).put((byte) 1);
        frame.put((byte) 0b001_11111).put((byte) 0xA8).put((byte) 1).put((byte) 0x70);

        assertThat(DeltaFrame.decode(frame.array(), 0))
                .isEqualTo(ByteBuffer.wrap(ascii(text + text + text.replace('a', '7'))));
    }

    @Test
    void anIdInTextTakesLittleMoreThanItsBits() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        List<PackedRecord> records = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            UUID id = new UUID(random.nextLong(), random.nextLong());
            records.add(record(i, 1, ascii("{\"orderId\":\"" + id + "\"}")));
        }

        assertThat(BlockCodec.encode(KEY, records).limit()).isLessThan(100 * 21);
    }

    @Test
    void blocksOfAnySizeComeBackUnchanged() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        for (int count : new int[] {1, 2, 100}) {
            List<PackedRecord> records = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                records.add(record(i, i + 1, content(random, 1_000)));
            }

            assertThat(BlockCodec.entries(KEY, BlockCodec.encode(KEY, records))).isEqualTo(records);
        }
    }

    @Test
    void aWrongByteInTheDecompressedContentNeverYieldsOtherEntries() throws IOException {
        List<PackedRecord> records = List.of(record(0, 1, ascii("a")), record(40, 2, ascii("b")));
        for (int at = 0; at < EntryChecksums.combine(records).limit(); at++) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                ByteBuffer content = EntryChecksums.combine(records);
                content.put(at, (byte) (content.get(at) ^ (1 << bit)));

                List<PackedRecord> read =
                        BlockCodec.entries(KEY, BlockCodec.encodeWhole(KEY, content));
                if (read != null && !read.equals(records)) {
                    // They seem to have no shared checksum, and so lack their own ones.
                    assertThat(read)
                            .as("byte %d", at)
                            .allMatch(each -> each.bytes().getInt(4) == 0);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL_BYTES, LARGE_BYTES})
    void eachEntryCanBeReadByItself(int bytes) throws IOException {
        for (int seed = 0; seed < 300; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<PackedRecord> records = new ArrayList<>();
            for (int i = 0; i <= seed % 20; i++) {
                byte[] payload = content(random, bytes + random.nextInt(bytes));
                records.add(record(1 + i * seed * 7 + 2 * i, i + 1, payload));
            }
            ByteBuffer stored = BlockCodec.encode(KEY, records);

            for (PackedRecord record : records) {
                assertThat(BlockCodec.entry(KEY, stored, record.offset()))
                        .as("seed %d", seed)
                        .isEqualTo(record);
                assertThat(BlockCodec.entry(KEY, stored, record.offset() - 1)).isNull();
                assertThat(BlockCodec.entry(KEY, stored, record.offset() + 1)).isNull();
                assertThat(BlockCodec.entry(KEY + 1, stored, record.offset())).isNull();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL_BYTES, LARGE_BYTES})
    void onlyASmallEntryNeedsTheRestOfItsBlock(int bytes) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        PackedRecord first = record(0, 1, content(random, bytes));
        PackedRecord second = record(900, 2, content(random, bytes));
        ByteBuffer stored = BlockCodec.encode(KEY, List.of(first, second));
        ByteBuffer cut =
                ByteBuffer.allocate(stored.limit())
                        .put(stored.slice(0, stored.limit() - Seal.BYTES - Integer.BYTES));
        Seal.close(cut, KEY);

        assertThat(BlockCodec.entries(KEY, cut)).isNull();
        assertThat(BlockCodec.entry(KEY, cut, 0)).isEqualTo(bytes == LARGE_BYTES ? first : null);
    }

    /// The seal is intact, so only the checksums of the entries can find the wrong bytes.
    @ParameterizedTest
    @ValueSource(ints = {SMALL_BYTES, LARGE_BYTES})
    void aWronglyCompressedBlockNeverYieldsAnotherValidEntry(int bytes) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        List<PackedRecord> records =
                List.of(
                        record(0, 1, content(random, bytes)),
                        record(900, 2, content(random, bytes)));
        List<ByteBuffer> written = records.stream().map(PackedRecord::bytes).toList();
        ByteBuffer stored = BlockCodec.encode(KEY, records);
        int frameBytes = stored.limit() - Seal.BYTES;

        for (int bit = Integer.SIZE; bit < frameBytes * Byte.SIZE; bit++) {
            ByteBuffer wrong = ByteBuffer.allocate(stored.limit()).put(stored.slice(0, frameBytes));
            wrong.array()[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            Seal.close(wrong, KEY);

            List<PackedRecord> read = new ArrayList<>();
            Optional.ofNullable(BlockCodec.entries(KEY, wrong)).ifPresent(read::addAll);
            for (PackedRecord record : records) {
                Optional.ofNullable(BlockCodec.entry(KEY, wrong, record.offset()))
                        .ifPresent(read::add);
            }

            for (PackedRecord each : read) {
                if (!written.contains(each.bytes())) {
                    assertThatThrownBy(() -> Entry.decode(each.bytes()), "bit %d", bit)
                            .isInstanceOf(MalformedDataException.class);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL_BYTES, LARGE_BYTES})
    void anEntryWithAWrongChecksumIsNotPacked(int bytes) {
        PackedRecord damaged = record(40, 2, new byte[2 * bytes]);
        damaged.bytes().put(Entry.HEADER_BYTES, (byte) 'c');

        assertThatThrownBy(() -> BlockCodec.encode(KEY, List.of(record(0, 1, ascii("a")), damaged)))
                .isInstanceOf(CompressionException.class);
    }

    private static PackedRecord record(int offset, long index, byte[] payload) {
        Entry entry =
                Entry.of(
                        new PartitionId(0),
                        new LogPosition(index, 1),
                        EntryKind.CONFIGURATION,
                        ByteBuffer.wrap(payload));
        return new PackedRecord(
                offset, ByteBuffer.allocate(entry.lengthBytes()).put(entry.encoded()).flip());
    }

    private static byte[] frame(byte[] content) {
        ByteBuffer out = ByteBuffer.allocate(DeltaEncoder.frameBytesMax(content.length));
        DeltaEncoder.encode(ByteBuffer.wrap(content), out);
        return Arrays.copyOf(out.array(), out.position() + Seal.BYTES);
    }

    /// {@return random bytes, texts of few characters, and earlier parts with other digits}
    private static byte[] content(SplittableRandom random, int length) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        while (out.size() < length) {
            byte[] part =
                    new byte[1 + random.nextInt(1 << random.nextInt(length > 9_999 ? 16 : 9))];
            random.nextBytes(part);
            int kind = random.nextInt(4);
            if (kind == 0) {
                String alphabet = ALPHABETS[random.nextInt(ALPHABETS.length)];
                for (int i = 0; i < part.length; i++) {
                    part[i] = (byte) alphabet.charAt(random.nextInt(alphabet.length()));
                }
            } else if (kind > 1 && out.size() > 0) {
                int from = random.nextInt(out.size());
                part = Arrays.copyOfRange(out.toByteArray(), from, from + part.length);
                for (int i = 0; kind == 3 && i < part.length; i++) {
                    if (DeltaFrame.digitValue(part[i]) >= 0) {
                        part[i] = (byte) Character.forDigit(random.nextInt(16), 16);
                    }
                }
            }
            out.writeBytes(part);
        }
        return Arrays.copyOf(out.toByteArray(), length);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}

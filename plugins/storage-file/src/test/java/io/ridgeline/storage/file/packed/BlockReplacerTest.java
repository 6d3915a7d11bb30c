package io.ridgeline.storage.file.packed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import io.ridgeline.storage.file.disk.SimulatedDisk.Fault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BlockReplacerTest {
    private static final String PATH = "segment";
    private static final long SALT = 7;

    /// They fill one page of the directory, which spans several sectors.
    private static final int BLOCKS = 64;

    /// `writeDirectory` syncs, writes, syncs and writes before it.
    private static final int LAST_SYNC = 4;

    private static final int OPERATIONS_MAX = 6;

    @Test
    void aRetrySurvivesAPowerCutAfterAFailedSyncHasTornThePageThatItReads() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            for (int cutAt = 0; cutAt < OPERATIONS_MAX; cutAt++) {
                SimulatedDisk disk = new SimulatedDisk(new Random(seed));
                DiskFile file = pack(disk);
                tearFirstCopy(disk, file);

                BlockReplacer retry = new BlockReplacer(file, open(file));
                replace(retry, 1);
                retry.addRemains();
                disk.failAt(disk.operations() + cutAt, Fault.POWER_LOSS);
                try {
                    retry.writeDirectory();
                    disk.cutPower();
                } catch (SimulatedDisk.ProcessEnded _) {
                    // The power was cut earlier.
                }
                disk.restart();

                PackedFile packed = open(disk.open(PATH, false));
                assertThat(packed.blocks()).as("seed %d, cut at %d", seed, cutAt).hasSize(BLOCKS);
                for (BlockAddress block : packed.blocks()) {
                    assertThat(BlockCodec.decode(block.key(), packed.stored(block))).isNotNull();
                }
            }
        }
    }

    private static DiskFile pack(SimulatedDisk disk) throws IOException {
        DiskFile file = disk.open(PATH, true);
        PackedWriter writer = new PackedWriter(file, SALT);
        for (int logId = 1; logId <= BLOCKS; logId++) {
            writer.add(logId, 100 * logId, ByteBuffer.allocate(50));
        }
        writer.finish(ByteBuffer.allocate(10));
        file.sync();
        disk.syncFolder("");
        return file;
    }

    private static PackedFile open(DiskFile file) throws IOException {
        return Objects.requireNonNull(PackedFile.open(file, SALT));
    }

    private static void replace(BlockReplacer replacer, int index) throws IOException {
        BlockAddress block = replacer.blocks().get(index);
        replacer.replace(
                block, List.of(new PackedRecord((int) block.key(), ByteBuffer.allocate(5))));
    }

    /// Fails the last sync of a replacement, after only the first row has reached the disk.
    private static void tearFirstCopy(SimulatedDisk disk, DiskFile file) throws IOException {
        PackedFile packed = open(file);
        BlockReplacer first = new BlockReplacer(file, packed);
        replace(first, 0);
        disk.failAt(disk.operations() + LAST_SYNC, Fault.ERROR);
        assertThatIOException().isThrownBy(first::writeDirectory);
        int page = (int) packed.label().pageAt(0, 0);
        file.write(ByteBuffer.wrap(disk.bytes(PATH), page, 16).slice(), page);
        file.sync();
    }
}

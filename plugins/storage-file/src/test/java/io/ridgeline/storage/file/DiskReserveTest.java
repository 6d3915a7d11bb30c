package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
    private static final StorageOptions OPTIONS = new StorageOptions(64 << 10, 4 << 10, 4, 1_000);

    @Test
    void outgrowsAPreallocatedSegmentWhenPartitionsAreAdded() {
        SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
        LogBucket bucket =
                FileStorage.open(disk, OPTIONS, new NodeId("a"), UUID::randomUUID).bucket(0);
        PartitionId first = new PartitionId(0);
        PartitionLog log = bucket.open(first);

        for (int added = 1; added <= 100; added++) {
            TestEntries.append(log, first, 1, "s", 1);
            bucket.sync();
            while (bucket.maintain()) {
                disk.advance(2_000_000_000L);
            }
            bucket.open(new PartitionId(added));
        }

        assertThat(log.state().durable().index()).isEqualTo(100);
    }
}

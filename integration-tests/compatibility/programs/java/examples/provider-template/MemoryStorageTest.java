package com.example.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.EventStorageProvider;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.tck.EventStorageContract;
import io.ridgeline.spi.tck.TestEntries;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// The data ends with the process, so the `DurableStorageContract` does not apply.
class MemoryStorageTest extends EventStorageContract {
    @Override
    protected EventStorageProvider provider() {
        return new MemoryStorageProvider();
    }

    @Override
    protected long usedBytes(Path dataFolder, LogBucket bucket) {
        return -bucket.clientBytesFree();
    }

    @Test
    void truncationFreesMemory() {
        PartitionId partition = new PartitionId(1);
        LogBucket bucket = new MemoryStorage(new NodeId("n1"), 2_000).bucket(0);
        PartitionLog log = bucket.open(partition);
        TestEntries.append(log, partition, 1, "stream", 1);
        long free = bucket.clientBytesFree();
        TestEntries.append(log, partition, 1, "stream", 9);
        assertThat(bucket.clientBytesFree()).isZero();
        log.truncateAfter(1);
        assertThat(bucket.clientBytesFree()).isEqualTo(free).isPositive();
    }
}

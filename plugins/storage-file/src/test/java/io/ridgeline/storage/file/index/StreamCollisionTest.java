package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.FileStorage;
import io.ridgeline.storage.file.StorageOptions;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StreamCollisionTest {
    private static final PartitionId P = new PartitionId(0);
    private static final long HASH_SEED = 1;

    /// The first two have the same key in the sorted runs of the first log.
    private static final List<String> STREAMS = List.of("s16696479", "s18046063", "a", "b", "c");

    private static Set<Long> keysIn(SimulatedDisk disk) throws IOException {
        Set<Long> keys = new HashSet<>();
        for (String path : disk.paths()) {
            if (path.endsWith(".streams")) {
                try (PostingTable table = new PostingTable(disk, path, PostingKind.STREAMS)) {
                    for (PostingTable.Cursor row = table.allRows(); row.next(); ) {
                        keys.add(row.key);
                    }
                }
            }
        }
        return keys;
    }

    @Test
    void streamsWithTheSameHashKeepTheirOwnVersions() throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            SimulatedDisk disk = new SimulatedDisk(random);
            LogBucket bucket =
                    FileStorage.open(
                                    disk,
                                    new StorageOptions(64 << 10, 0, 1, 16),
                                    new NodeId("a"),
                                    () -> new UUID(random.nextLong(), HASH_SEED))
                            .bucket(0, Set.of());
            PartitionLog log = bucket.open(P);
            long[] eventCounts = new long[STREAMS.size()];
            for (int turn = 0; turn < 40; turn++) {
                int writer = random.nextInt(STREAMS.size());
                for (int left = 1 + random.nextInt(30); left > 0; left--) {
                    int count = 1 + random.nextInt(3);
                    Entry entry = TestEntries.append(log, P, 1, STREAMS.get(writer), count);
                    eventCounts[writer] += count;
                    log.confirm(entry.position());
                }
                bucket.sync();
                while (bucket.maintain()) {
                    // Flushes and merges the index.
                }
                for (int i = 0; i < STREAMS.size(); i++) {
                    assertThat(log.lastVersion(new StreamKey(STREAMS.get(i), STREAMS.get(i))))
                            .as("seed %d, turn %d, %s", seed, turn, STREAMS.get(i))
                            .isEqualTo(eventCounts[i] - 1);
                }
            }
            assertThat(keysIn(disk)).as("seed %d", seed).hasSize(STREAMS.size() - 1);
        }
    }
}

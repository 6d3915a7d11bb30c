package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.FileStorage;
import io.ridgeline.storage.file.StorageOptions;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.util.ArrayList;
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

    /// These have the same key in the first and the second log.
    private static final List<String> STREAM_OF_LOG = List.of("s1441021", "s7056488");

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

    private static LogBucket open(SimulatedDisk disk, SplittableRandom random) {
        return FileStorage.open(
                        disk,
                        new StorageOptions(64 << 10, 0, 1, 16),
                        new NodeId("a"),
                        () -> new UUID(random.nextLong(), HASH_SEED))
                .bucket(0, Set.of());
    }

    @Test
    void aStreamDoesNotFollowTheLocationsOfAnotherLog() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        SimulatedDisk disk = new SimulatedDisk(random);
        LogBucket bucket = open(disk, random);
        bucket.allowFormatsOf(7);
        List<PartitionLog> logs = List.of(bucket.open(P), bucket.open(new PartitionId(1)));
        List<List<Entry>> written = List.of(new ArrayList<>(), new ArrayList<>());
        for (int turn = 0; turn < 100; turn++) {
            // The other log's postings lead to entries of other streams, or to none.
            int writer = turn % 2;
            PartitionLog log = logs.get(writer);
            for (int place = 0; place < 2; place++) {
                String name = place == writer ? STREAM_OF_LOG.get(writer) : "other";
                Entry entry = TestEntries.append(log, new PartitionId(writer), 1, name, 1);
                log.confirm(entry.position());
                if (place == writer) {
                    written.get(writer).add(entry);
                }
            }
            bucket.sync();
            while (bucket.maintain()) {
                // Flushes and merges the index.
            }
        }

        assertThat(keysIn(disk)).hasSize(3);
        for (int i = 0; i < logs.size(); i++) {
            StreamKey stream = new StreamKey(STREAM_OF_LOG.get(i), STREAM_OF_LOG.get(i));
            List<Entry> read =
                    logs.get(i).reader().stream(
                            stream, 0, Direction.FORWARD, Long.MAX_VALUE, 1 << 20);
            assertThat(TestEntries.bytes(read)).isEqualTo(TestEntries.bytes(written.get(i)));
        }
    }

    @Test
    void streamsWithTheSameHashKeepTheirOwnVersions() throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            SimulatedDisk disk = new SimulatedDisk(random);
            LogBucket bucket = open(disk, random);
            PartitionLog log = bucket.open(P);
            long[] eventCounts = new long[STREAMS.size()];
            for (int turn = 0; turn < 40; turn++) {
                // Depending on the seed, runs have locations, none, or both kinds of postings.
                bucket.allowFormatsOf(turn >= 5 * seed ? 7 : 6);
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

package io.ridgeline.runtime.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.read.log.FakeReplica;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.storage.file.FileStorage;
import io.ridgeline.storage.file.StorageOptions;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Reads take trims and skips from the published state, so a read index that is ahead of it would
/// show deleted events.
class PublishedReadIndexTest {
    private static final PartitionId P = new PartitionId(0);
    private static final NodeId A = new NodeId("a");
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /// The engine answers a waiting read in the middle of the turn that confirms its entry, as on a
    /// follower that is catching up. The reader looks from the shard's thread, so it always wins
    /// the race with the end of that turn.
    @Test
    void aWaitingReadIsAnsweredOnlyOnceItsEntryIsPublished() throws InterruptedException {
        try (FileStorage storage =
                FileStorage.open(
                        new SimulatedDisk(new SplittableRandom(1)),
                        new StorageOptions(64 << 10, 1 << 20, 10, 1_000),
                        A,
                        UUID::randomUUID)) {
            ShardLoop loop = QuietLoop.of(new TreeMap<>(Map.of(P, List.of(A))), storage.bucket(0));
            Partition partition = loop.add(P, List.of(A));
            loop.start();
            try {
                await().atMost(PATIENCE).until(() -> partition.standingReadIndex() != null);
                CompletableFuture<Long> publishedSequence = new CompletableFuture<>();
                ReadIndexes.submit(
                        partition,
                        new ReadIndexRequest(
                                P,
                                new ReadIndexRequest.Level.Session(0, 0),
                                System.nanoTime() + PATIENCE.toNanos(),
                                _ ->
                                        publishedSequence.complete(
                                                partition.published().lastSequence())));

                var _ =
                        InternalAppend.submit(
                                partition, FakeReplica.event(0).transaction(), List.of());

                assertThat(publishedSequence).succeedsWithin(PATIENCE).isEqualTo(0L);
            } finally {
                QuietLoop.stop(loop);
            }
        }
    }

    @Test
    void aStandingReadIndexCountsOnlyOnceItsEntryIsPublished() {
        Partition partition = QuietLoop.partition(P);
        ReadIndexResult.Ready index = new ReadIndexResult.Ready(P, 0, new LogPosition(2, 1), 1);
        QuietLoop.publish(partition, 0, 1);

        partition.setStandingReadIndex(index);
        assertThat(partition.standingReadIndex()).isNull();

        QuietLoop.publish(partition, 0, 2);
        assertThat(partition.standingReadIndex()).isEqualTo(index);
    }
}

package io.ridgeline.runtime.backup;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ListTimeMarksRequest;
import io.ridgeline.api.v1.TimeMark;
import io.ridgeline.api.v1.TimeMarkPage;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.spi.PartitionId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger;

/// Records the end of each replica on this node every few seconds, with the time, for restores to a
/// point in time. Writes nothing while the replicas do not change. Thread-safe.
final class TimeMarks {
    private static final Logger LOG = Logger.getLogger(TimeMarks.class);
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final int FILE_BYTES = 1 << 20;

    /// Enough for eight days of 32 partitions that never rest.
    private static final int FILES_MAX = 256;

    private final TimeMarkLog log;
    private final PartitionTable partitions;
    private final TimerThread timer;
    private final WallClock clock;

    // The following fields belong to the thread of the timer.
    private final Map<PartitionId, PartitionView> sampled = new HashMap<>();

    /// The partitions that had begun by the last sample, on whichever node.
    private final Set<PartitionId> begun = new HashSet<>();

    private boolean isFailing;

    /// Starts the work in the background.
    TimeMarks(Path dataFolder, PartitionTable partitions, NodeThreads threads, WallClock clock) {
        this.clock = clock;
        this.log =
                new TimeMarkLog(
                        dataFolder.resolve("time-marks"),
                        partitions.clusterId(),
                        FILE_BYTES,
                        FILES_MAX);
        this.partitions = partitions;
        timer = threads.timer("time-marks");
        timer.repeat(Duration.ZERO, INTERVAL, this::sample);
    }

    /// {@return the thread that writes to the data folder}
    Executor thread() {
        return timer;
    }

    /// Takes a sample, without waiting for it.
    void sampleSoon() {
        timer.schedule(Duration.ZERO, this::sample);
    }

    private void sample() {
        List<TimeMark> marks = new ArrayList<>();
        boolean isFirstSample = begun.isEmpty();
        for (Partition partition : partitions.all()) {
            boolean isNewChild = begun.add(partition.id()) && !isFirstSample;
            PartitionView state = partition.published();
            // Such a replica may be far behind.
            if (!partition.servesReads()
                    || !state.readable()
                    || state.coordinator() == null
                    || state.isRestoring()) {
                sampled.remove(partition.id());
                continue;
            }
            PartitionView before = sampled.put(partition.id(), state);
            long previous = isNewChild ? -1 : state.lastSequence();
            if (before != null && before.history() == state.history()) {
                previous = before.lastSequence();
                if (previous == state.lastSequence()) {
                    continue;
                }
            }
            // The clock is read after the state, so all of these events were confirmed by then.
            marks.add(
                    TimeMark.newBuilder()
                            .setTimeMillis(clock.millis())
                            .setPartition(partition.id().value())
                            .setHistory(state.history())
                            .setLastSequence(state.lastSequence())
                            .setPreviousSequence(previous)
                            .build());
        }
        if (!marks.isEmpty()) {
            save(marks);
        }
    }

    private void save(List<TimeMark> marks) {
        try {
            log.append(marks);
            isFailing = false;
        } catch (IOException | UncheckedIOException e) {
            if (!isFailing) {
                LOG.warnf(
                        "cannot record time marks (%s), so a restore to this time needs those of other nodes; check the data folder",
                        e.getMessage());
            }
            isFailing = true;
            sampled.clear();
        }
    }

    /// {@return a page of marks; fails with [RefusedException] if they cannot be read}
    CompletableFuture<TimeMarkPage> list(ListTimeMarksRequest request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (request.getPageToken() == 0) {
                        sample();
                    }
                    try {
                        return log.read(request);
                    } catch (IOException e) {
                        throw RefusedException.of(
                                ErrorCode.DAMAGED,
                                "cannot read the time marks (%s); check the data folder"
                                        .formatted(e));
                    }
                },
                timer);
    }
}

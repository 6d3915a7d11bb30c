package io.ridgeline.simulation.cluster;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.context.HybridClock;
import io.ridgeline.engine.context.NodeClock;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.simulation.time.EventQueue;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A node: a disk, and at most one running process. The process owns a shard and drives it as the
/// runtime does: it passes inputs, ends the turn, syncs if there are unsynced writes, and ends the
/// turn again.
///
/// A sync takes time. Meanwhile the process may crash or be paused, or, with overlapping syncs,
/// take other inputs.
public final class SimNode {
    private static final int INPUTS_PER_TURN = 64;
    private static final long TURN_NANOS = 2_000;
    private static final long SYNC_POLL_NANOS = 1_000_000;
    private static final long PAUSE_NOTICED_NANOS = 100_000_000;

    /// An input of the shard.
    public interface Input {
        void apply(Shard shard, long nowNanos);
    }

    private final int index;
    private final NodeId id;
    private final EventQueue queue;
    private final SeededRandom random;
    private final NodeStorage storage;
    private final boolean overlapping;
    private final long syncNanos;
    private final Deque<Input> inbox = new ArrayDeque<>();
    private final SortedMap<PartitionId, PartitionView> published = new TreeMap<>();
    private final SortedMap<PartitionId, ReadIndexResult.Ready> readIndexes = new TreeMap<>();
    private final Set<PartitionId> begun = new HashSet<>();
    private final Map<PartitionId, ClosedTime> closed = new HashMap<>();
    private final WallClock wall;
    private final SimCeiling ceiling;
    private @Nullable Shard shard;
    private @Nullable NodeClock clock;
    private @Nullable Incarnation incarnation;
    private @Nullable SimHealth health;
    private int generation;
    private long nanoBase;
    private long timerAt = Long.MAX_VALUE;
    private boolean turnScheduled;
    private boolean syncing;
    private boolean syncDone;
    private long syncBeganAt;
    private int syncMark;
    private long pausedSince = -1;
    private long slowSyncNanos;
    private long stalledUntil;
    private LongSupplier lookupNanos = () -> 0;

    private boolean storageFailed;
    private boolean maintenanceDue;
    private boolean convertsOldLogs = true;
    private ProtocolVersions versions = Protocol.VERSIONS;

    SimNode(
            int index,
            NodeId id,
            EventQueue queue,
            SeededRandom random,
            NodeStorage storage,
            boolean overlapping,
            long syncNanos) {
        this.index = index;
        this.id = id;
        this.queue = queue;
        this.random = random;
        this.storage = storage;
        this.overlapping = overlapping;
        this.syncNanos = syncNanos;
        this.wall = new WallClock(queue);
        this.ceiling = new SimCeiling(this, queue, random.split("ceiling", 0), syncNanos);
    }

    /// {@return the number of the node, from 0}
    public int index() {
        return index;
    }

    /// {@return the name of the node}
    public NodeId id() {
        return id;
    }

    /// {@return the disk, and the log bucket on it}
    public NodeStorage storage() {
        return storage;
    }

    /// {@return whether a process is running}
    public boolean isUp() {
        return shard != null;
    }

    /// {@return whether the disk has failed since the process started}
    public boolean isStorageFailed() {
        return storageFailed;
    }

    /// {@return a number that changes whenever a process starts or ends}
    public int generation() {
        return generation;
    }

    /// {@return the incarnation of the running process, or of the last one}
    public Incarnation incarnation() {
        Incarnation known = incarnation;
        if (known == null) {
            throw new IllegalStateException(id + " never ran");
        }
        return known;
    }

    /// Installs the previous release, or the newest one, for the next process.
    public void install(boolean previousRelease) {
        int previous = Protocol.VERSIONS.min();
        versions = previousRelease ? new ProtocolVersions(previous, previous) : Protocol.VERSIONS;
    }

    /// Installs a stand-in for an old release, which writes logs of one version. It does not refuse
    /// the features that the version lacks.
    public void installOld(int logVersion) {
        versions = new ProtocolVersions(logVersion, logVersion);
    }

    /// Sets the operator's consent to the raise of old logs, for the next process.
    public void convertOldLogs(boolean isAllowed) {
        convertsOldLogs = isAllowed;
    }

    boolean convertsOldLogs() {
        return convertsOldLogs;
    }

    boolean runsPreviousRelease() {
        return !versions.equals(Protocol.VERSIONS);
    }

    /// {@return the log versions that the installed release speaks}
    ProtocolVersions versions() {
        return versions;
    }

    /// {@return the shard of the running process, or null}
    public @Nullable Shard shard() {
        return shard;
    }

    /// {@return the queries with which the running process reads a partition, or null}
    public @Nullable LogReader reader(PartitionId partition) {
        return shard == null ? null : shard.reader(partition);
    }

    /// {@return the state of a partition that the process has published to readers, or null}
    public @Nullable PartitionView published(PartitionId partition) {
        return published.get(partition);
    }

    void publish(PartitionId partition, PartitionView state) {
        published.put(partition, state);
    }

    /// {@return the read index that the process has announced to readers, or null}
    public ReadIndexResult.@Nullable Ready standingReadIndex(PartitionId partition) {
        return readIndexes.get(partition);
    }

    void announce(PartitionId partition, ReadIndexResult.@Nullable Ready index) {
        readIndexes.compute(partition, (_, _) -> index);
    }

    /// {@return whether the process knows that a child owns its slots}
    public boolean hasBegun(PartitionId child) {
        return begun.contains(child);
    }

    void onBegun(PartitionId child) {
        begun.add(child);
    }

    void unpublish(PartitionId partition) {
        published.remove(partition);
    }

    long nowNanos() {
        return queue.now() + nanoBase;
    }

    /// {@return the monitor of the running process; null without one}
    public @Nullable SimHealth health() {
        return health;
    }

    void setHealth(SimHealth started) {
        health = started;
    }

    /// {@return the duration of the running sync so far; 0 if there is none}
    long runningSyncNanos() {
        return syncing ? queue.now() - syncBeganAt : 0;
    }

    /// {@return the wall clock}
    public WallClock wall() {
        return wall;
    }

    /// {@return the ceiling on the disk}
    public SimCeiling ceiling() {
        return ceiling;
    }

    /// {@return the hybrid clock of the running process, or of the last one}
    public NodeClock clock() {
        return Objects.requireNonNull(clock);
    }

    /// {@return the hybrid clock for a new process, which knows nothing of the earlier ones}
    NodeClock newClock() {
        long origin =
                random.split("clock", generation).between(-1_000_000_000_000L, 1_000_000_000_000L);
        clock = new HybridClock(index, () -> origin + queue.now(), wall::micros);
        return clock;
    }

    /// Puts the hybrid clock ahead, as a client can with the time that it passes.
    public void pushClock(long millis) {
        if (isUp()) {
            clock().raise(clock().now() + Ordinals.spanOf(millis * 1_000));
        }
    }

    /// Asks once that all partitions close a time.
    public void requestClosing(long time) {
        submit((own, now) -> own.onCloseWanted(time, now));
    }

    /// {@return the latest closed time of a partition that the process has heard of, or null}
    public @Nullable ClosedTime closed(PartitionId partition) {
        return closed.get(partition);
    }

    void onClosed(ClosedTime time) {
        closed.merge(
                time.partition(), time, (known, heard) -> heard.isLaterThan(known) ? heard : known);
    }

    /// Replaces the disk with an empty one.
    public void wipe() {
        storage.wipe();
        ceiling.wipe();
    }

    void startProcess(Incarnation newIncarnation, Shard newShard) {
        generation++;
        incarnation = newIncarnation;
        shard = newShard;
        // Monotonic clocks have no defined origin, and may be negative.
        nanoBase = random.between(-1_000_000_000_000L, 1_000_000_000_000L);
        timerAt = Long.MAX_VALUE;
        turnScheduled = false;
        syncing = false;
        syncDone = false;
        pausedSince = -1;
        storageFailed = false;
        maintenanceDue = false;
        inbox.clear();
        published.clear();
        readIndexes.clear();
        submit((s, now) -> s.start(now));
    }

    /// The process ends without a clean stop.
    void endProcess() {
        generation++;
        shard = null;
        health = null;
        inbox.clear();
        published.clear();
        readIndexes.clear();
        begun.clear();
        closed.clear();
        storage.onProcessEnd();
    }

    /// Submits an input to the running process, if there is one.
    public void submit(Input input) {
        if (shard != null) {
            inbox.add(input);
            wake();
        }
    }

    /// Lets the lookups of some streams wait for the disk.
    ///
    /// @param nanos the duration of the lookups for one input
    public void makeCold(Predicate<StreamKey> streams, LongSupplier nanos) {
        storage.setColdStreams(streams);
        lookupNanos = nanos;
    }

    /// Runs lookups after a delay, unless the process ends before, and tells the shard.
    void lookUp(List<Runnable> lookups, long ticket) {
        int asking = generation;
        queue.after(
                lookupNanos.getAsLong(),
                () -> {
                    if (generation == asking) {
                        lookups.forEach(Runnable::run);
                        submit((running, now) -> running.onLookedUp(ticket, now));
                    }
                });
    }

    /// {@return whether the process is paused}
    public boolean isPaused() {
        return pausedSince >= 0;
    }

    /// Pauses the process, as SIGSTOP does.
    public void pause() {
        if (!isPaused()) {
            pausedSince = queue.now();
        }
    }

    /// Resumes a paused process.
    public void resume() {
        if (!isPaused()) {
            return;
        }
        long nanos = queue.now() - pausedSince;
        pausedSince = -1;
        if (shard != null && nanos >= PAUSE_NOTICED_NANOS) {
            inbox.addFirst((s, now) -> s.onPaused(nanos, now));
        }
        if (syncDone) {
            onSyncDone(generation);
        }
        wake();
    }

    /// Adds a delay to each sync.
    public void slowSyncs(long nanos) {
        slowSyncNanos = nanos;
    }

    /// Delays the end of all syncs until a time.
    public void stallUntil(long nanos) {
        stalledUntil = nanos;
    }

    private boolean isBusy() {
        return syncing && !overlapping;
    }

    private void wake() {
        if (shard == null || turnScheduled || isPaused() || isBusy()) {
            return;
        }
        turnScheduled = true;
        int expectedGeneration = generation;
        queue.after(TURN_NANOS, () -> turn(expectedGeneration));
    }

    private void turn(int expectedGeneration) {
        @Nullable Shard own = shard;
        if (own == null || expectedGeneration != generation) {
            return;
        }
        turnScheduled = false;
        if (isPaused() || isBusy()) {
            return;
        }
        long now = nowNanos();
        for (int i = 0; i < INPUTS_PER_TURN && !inbox.isEmpty(); i++) {
            inbox.remove().apply(own, now);
        }
        if (own.nextTimerNanos() <= now) {
            // The runtime looks from time to time, too.
            if (published.keySet().stream().anyMatch(storage::isDamaged)) {
                own.repairKnownDamage(now);
            }
            own.onTimer(now);
        }
        own.endTurn(now);
        afterTurn(own);
    }

    private void afterTurn(Shard own) {
        if (!syncing && !storageFailed && storage.isDirty()) {
            startSync();
        }
        if (!inbox.isEmpty()) {
            wake();
        }
        scheduleTimer(own);
        if (!storageFailed && maintenanceDue && random.chance(0.05)) {
            try {
                maintenanceDue = storage.maintain();
            } catch (StorageException failure) {
                onStorageFailed(own, failure);
            }
        }
    }

    private void onStorageFailed(Shard own, StorageException failure) {
        storageFailed = true;
        long now = nowNanos();
        own.onStorageFailed(failure, now);
        own.endTurn(now);
        scheduleTimer(own);
        wake();
    }

    private void scheduleTimer(Shard own) {
        long next = own.nextTimerNanos();
        if (next == Long.MAX_VALUE) {
            return;
        }
        // The shard requests an immediate turn while writes are unsynced, but a running sync takes
        // care of them.
        long soonest = queue.now() + (syncing ? SYNC_POLL_NANOS : 0);
        long at = Math.max(soonest, next - nanoBase);
        if (at < timerAt || timerAt <= queue.now()) {
            timerAt = at;
            int expectedGeneration = generation;
            queue.at(
                    at,
                    () -> {
                        if (expectedGeneration == generation && timerAt == at) {
                            timerAt = Long.MAX_VALUE;
                            wake();
                        }
                    });
        }
    }

    private void startSync() {
        syncing = true;
        syncBeganAt = queue.now();
        // Like the runtime, repeats maintenance after each write until nothing is left to do.
        maintenanceDue = true;
        syncMark = overlapping ? storage.startSync() : 0;
        int expectedGeneration = generation;
        long nanos = syncNanos / 2 + random.between(0, syncNanos) + slowSyncNanos;
        queue.at(
                Math.max(
                        queue.now() + nanos, Math.min(stalledUntil, queue.now() + 60_000_000_000L)),
                () -> onSyncDone(expectedGeneration));
    }

    private void onSyncDone(int expectedGeneration) {
        @Nullable Shard own = shard;
        if (own == null || expectedGeneration != generation || !syncing) {
            return;
        }
        if (isPaused()) {
            syncDone = true;
            return;
        }
        if (health != null) {
            health.onSynced(runningSyncNanos());
        }
        syncDone = false;
        syncing = false;
        long now = nowNanos();
        try {
            if (overlapping) {
                storage.completeSync(syncMark);
            } else {
                storage.sync();
            }
        } catch (StorageException failure) {
            onStorageFailed(own, failure);
            return;
        }
        own.onSynced(now);
        own.endTurn(now);
        afterTurn(own);
        wake();
    }
}

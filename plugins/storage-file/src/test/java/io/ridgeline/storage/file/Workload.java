package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.BucketCopier;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.VerificationReport;
import io.ridgeline.spi.tck.SearchResult;
import io.ridgeline.spi.tck.SelectionResult;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/// Applies random operations to a bucket on a simulated disk, and to a simple model, and compares
/// both after each restart. A seed determines everything.
final class Workload {
    private static final StorageOptions TINY = new StorageOptions(64 << 10, 16 << 10, 3, 40);

    /// The state of a partition after a change.
    private record Snapshot(List<Entry> entries, HardState hardState, UUID storageId) {}

    private static final class Model {
        final List<Entry> entries = new ArrayList<>();
        HardState hardState = HardState.initial(new NodeId("a"));
        UUID storageId;
        long watermark;

        /// Rises with each truncation, so that index and epoch always name the same entry.
        long epoch = 1;

        /// The highest watermark under each storage id.
        final Map<UUID, Long> confirmed = new HashMap<>();

        /// The last durable state, and each state since then. A crash may restore any of them.
        final List<Snapshot> snapshots = new ArrayList<>();

        Model(UUID storageId) {
            this.storageId = storageId;
        }

        void takeSnapshot() {
            snapshots.add(new Snapshot(List.copyOf(entries), hardState, storageId));
        }
    }

    final SimulatedDisk disk;
    private final StorageOptions options;
    private final SplittableRandom random;
    private final TreeMap<PartitionId, Model> models = new TreeMap<>();
    private FileStorage storage;
    private LogBucket bucket;
    private long nextId;
    private long starts;
    private long epoch = 1;
    private boolean hasDiskFailed;
    private boolean hasDamage;
    private boolean wasRecoveryInterrupted;
    private int payloadMax = 60;
    private boolean hasRemovals;
    private boolean beginsSyncs;
    private boolean hasTrims;
    private boolean packs;

    Workload(long seed) {
        this(seed, -1, SimulatedDisk.Fault.ERROR);
    }

    /// @param faultAt the number of the disk operation that fails; −1 for none
    Workload(long seed, long faultAt, SimulatedDisk.Fault fault) {
        this(seed, faultAt, fault, TINY.segmentBytes());
    }

    static Workload withSegments(long seed, int segmentBytes) {
        return new Workload(seed, -1, SimulatedDisk.Fault.ERROR, segmentBytes);
    }

    private Workload(long seed, long faultAt, SimulatedDisk.Fault fault, int segmentBytes) {
        options =
                new StorageOptions(
                        segmentBytes,
                        TINY.cacheBytes(),
                        TINY.cachedStreamsMax(),
                        TINY.indexEvents(),
                        Duration.ofSeconds(1));
        random = new SplittableRandom(seed);
        disk = new SimulatedDisk(random.split());
        disk.failAt(faultAt, fault);
        storage = open();
        bucket = storage.bucket(0);
    }

    /// Makes transactions so large that a segment contains few of them.
    Workload withLargeEvents() {
        payloadMax = 6000;
        return this;
    }

    /// Removes logs from time to time, and makes one partition a system partition.
    Workload withRemovals() {
        hasRemovals = true;
        return withLargeEvents();
    }

    /// Begins syncs from time to time, and goes on with any operation, before or after the disk's
    /// part has run.
    Workload withBegunSyncs() {
        beginsSyncs = true;
        return withRemovals();
    }

    /// Adds tags to events, and trims streams from time to time.
    Workload withTrims() {
        hasTrims = true;
        return withRemovals();
    }

    /// Packs segments after a second.
    Workload withPacking() {
        packs = true;
        bucket.allowFormatsOf(FileStorage.PACKED_LOG_VERSION);
        return this;
    }

    /// {@return the number of packed segments}
    long packedSegments() {
        return disk.paths().stream()
                .filter(path ->
                        new String(disk.bytes(path), StandardCharsets.ISO_8859_1)
                                .startsWith("RLP1"))
                .count();
    }

    BucketCopier copier() {
        return bucket.copier().orElseThrow();
    }

    /// {@return a check that a bucket is a copy of this one as it is now}
    Consumer<LogBucket> copyCheck() {
        Map<PartitionId, Snapshot> durable = new TreeMap<>();
        Map<PartitionId, Long> confirmed = new HashMap<>();
        models.forEach((partition, model) -> {
            Snapshot synced = model.snapshots.getFirst();
            if (!synced.equals(absent())) {
                durable.put(partition, synced);
                if (synced.storageId.equals(model.storageId)) {
                    confirmed.put(partition, model.watermark);
                }
            }
        });
        return copy -> {
            assertThat(copy.partitions()).isEqualTo(durable.keySet());
            durable.forEach((partition, synced) -> {
                PartitionLog log = copy.open(partition);
                LogState state = log.state();
                long last = state.last().index();
                assertThat(last).isEqualTo(confirmed.getOrDefault(partition, last));
                assertThat(state.watermark().index()).isLessThanOrEqualTo(last);
                assertThat(state.condition()).isEqualTo(new Condition.Clean());
                assertThat(state.storageId()).isNotEqualTo(synced.storageId);
                assertThat(state.hardState().promisedEpoch()).isZero();
                Model expected = new Model(state.storageId());
                expected.entries.addAll(synced.entries.subList(0, (int) last));
                checkReads(log, expected, false);
            });
        };
    }

    /// Removes the log of a partition.
    void remove(PartitionId partition) {
        Model model = known(partition);
        // The removal may be durable although it fails.
        model.snapshots.add(absent());
        bucket.remove(partition);
        models.remove(partition);
    }

    /// Syncs, and does all background work.
    void settle() {
        sync();
        disk.advance(60_000_000_000L);
        while (bucket.maintain()) {
            // The call itself does the work.
        }
    }

    /// {@return the size of all segments}
    long segmentBytes() {
        return disk.paths().stream()
                .filter(path -> path.contains("segment-"))
                .mapToLong(disk::length)
                .sum();
    }

    /// {@return the size of the entries of a partition}
    long entryBytes(PartitionId partition) {
        return known(partition).entries.stream().mapToLong(Entry::lengthBytes).sum();
    }

    private FileStorage open() {
        SplittableRandom ids = random.split();
        return FileStorage.open(
                disk, options, new NodeId("a"), () -> new UUID(ids.nextLong(), ids.nextLong()));
    }

    /// Does a number of operations, or fewer if a fault ends the process.
    ///
    /// @return whether the process is still running
    boolean run(int operations) {
        try {
            for (int i = 0; i < operations; i++) {
                tryOperation();
            }
            return true;
        } catch (SimulatedDisk.ProcessEnded e) {
            return false;
        }
    }

    private void tryOperation() {
        try {
            doOperation();
        } catch (StorageException e) {
            switch (e.kind()) {
                case FULL -> {
                    // Nothing has changed.
                }
                case FAILED, CLOSED -> {
                    assertThat(e.kind() == StorageException.Kind.FAILED || hasDiskFailed).isTrue();
                    hasDiskFailed = true;
                    // A node restarts now. Any use of the disk throws ProcessEnded.
                    disk.kill();
                    disk.usableBytes();
                }
                default -> throw e;
            }
        }
    }

    private void doOperation() {
        int number = random.nextInt(3);
        PartitionId partition =
                new PartitionId(hasRemovals && number == 2 ? Integer.MIN_VALUE : number);
        PartitionLog log = bucket.open(partition);
        Model model = models.get(partition);
        if (model == null) {
            model = new Model(log.state().storageId());
            model.snapshots.add(absent());
            models.put(partition, model);
            model.takeSnapshot();
        }
        if (beginsSyncs && random.nextInt(4) == 0) {
            bucket.beginSync().filter(_ -> random.nextBoolean()).ifPresent(Runnable::run);
        }
        if (hasRemovals && random.nextInt(15) == 0) {
            if (number > 0 && random.nextInt(3) == 0) {
                remove(partition);
            } else {
                settle();
            }
            return;
        }
        switch (random.nextInt(22)) {
            case 0, 1, 2, 3, 4, 5, 6 -> append(log, partition, model);
            case 7 -> {
                append(log, model, epochStart(log, partition, ++model.epoch));
            }
            case 8 -> hardState(log, model);
            case 9 -> truncate(log, model);
            case 10, 11, 12, 13 -> sync();
            case 14, 15 -> confirm(log, model);
            case 16, 17 -> bucket.maintain();
            case 18 -> {
                disk.advance(300_000_000);
                assertThat(bucket.clientBytesFree()).isNotNegative();
            }
            case 19 -> checkReads(log, model);
            case 20 -> {
                if (random.nextInt(10) == 0) {
                    log.format();
                    model.entries.clear();
                    model.hardState = HardState.initial(new NodeId("a"));
                    model.storageId = log.state().storageId();
                    model.watermark = 0;
                    model.epoch++;
                    model.takeSnapshot();
                }
            }
            default -> {
                if (random.nextInt(6) == 0) {
                    storage.close();
                    restartAndCheck(false);
                }
            }
        }
    }

    /// {@return the state before the partition was opened for the first time}
    private static Snapshot absent() {
        return new Snapshot(List.of(), HardState.initial(new NodeId("a")), new UUID(0, 0));
    }

    private static Entry epochStart(PartitionLog log, PartitionId partition, long epoch) {
        return Entry.of(
                partition,
                new LogPosition(log.state().last().index() + 1, epoch),
                EntryKind.EPOCH_START,
                ByteBuffer.allocate(9));
    }

    private void append(PartitionLog log, PartitionId partition, Model model) {
        append(log, model, transaction(log, partition, model));
        if (hasTrims && random.nextBoolean()) {
            StreamKey stream = model.entries.getLast().transaction().streams().getFirst();
            append(
                    log,
                    model,
                    TestEntries.trim(
                            log,
                            partition,
                            model.epoch,
                            stream,
                            log.lastVersion(stream) + random.nextInt(2)));
        }
    }

    private Entry transaction(PartitionLog log, PartitionId partition, Model model) {
        String key = "k" + random.nextInt(4);
        List<NewEvent> events = new ArrayList<>();
        int count = 1 + random.nextInt(3);
        for (int i = 0; i < count; i++) {
            String stream = random.nextBoolean() ? key : "s-" + random.nextInt(3);
            UUID id = TestEntries.id(nextId++);
            int bytes = random.nextInt(payloadMax);
            events.add(
                    hasTrims
                            ? TestEntries.event(
                                    id,
                                    stream,
                                    "T" + bytes % 3,
                                    List.of(new Tag("t", "v" + bytes % 5)),
                                    bytes)
                            : TestEntries.event(id, stream, bytes));
        }
        return TestEntries.next(log, partition, model.epoch, key, events);
    }

    private static void append(PartitionLog log, Model model, Entry entry) {
        log.append(entry);
        model.entries.add(entry);
        model.takeSnapshot();
    }

    /// Writes everything that a node writes when it starts, even on a full disk.
    void startNode() {
        ByteBuffer startedAt = ByteBuffer.allocate(Long.BYTES).putLong(0, ++starts);
        storage.write("highest-start", startedAt);
        models.forEach((partition, model) -> hardState(bucket.open(partition), model));
        sync();
        models.forEach((partition, model) -> {
            PartitionLog log = bucket.open(partition);
            append(log, model, epochStart(log, partition, ++model.epoch));
        });
        sync();
        assertThat(storage.read("highest-start")).contains(startedAt);
    }

    /// Appends transactions of a client until the disk is full.
    ///
    /// @return the number of bytes
    long fillDisk() {
        long total = 0;
        for (long bytes = tryAppend(); bytes > 0; bytes = tryAppend()) {
            total += bytes;
            if (random.nextInt(3) == 0) {
                sync();
            }
            bucket.maintain();
            disk.advance(400_000_000);
        }
        sync();
        return total;
    }

    /// Appends for as long as the bucket has room for new events. No time passes.
    ///
    /// @return the number of bytes that are left for deleting
    long appendUpToHeadroom() {
        while (hasRoomForEvents() && tryAppend() > 0) {
            sync();
        }
        return bucket.clientBytesFree();
    }

    boolean hasRoomForEvents() {
        return bucket.appendBytesFree() > 0;
    }

    /// Lets the bucket do background work.
    void maintain() {
        bucket.maintain();
    }

    /// Appends a transaction of a client.
    ///
    /// @return its length; 0 if there was no space
    private long tryAppend() {
        PartitionId partition = List.copyOf(models.keySet()).get(random.nextInt(models.size()));
        PartitionLog log = bucket.open(partition);
        Model model = known(partition);
        long free = bucket.clientBytesFree();
        Entry entry = transaction(log, partition, model);
        try {
            append(log, model, entry);
            return entry.lengthBytes();
        } catch (StorageException e) {
            assertThat(e.kind()).isEqualTo(StorageException.Kind.FULL);
            assertThat(free).as("bytes reported as free").isLessThan(entry.lengthBytes());
            return 0;
        }
    }

    private void hardState(PartitionLog log, Model model) {
        HardState next = new HardState(++epoch, new Incarnation(new NodeId("b"), epoch), 0);
        log.saveHardState(next);
        model.hardState = next;
        model.takeSnapshot();
    }

    private void truncate(PartitionLog log, Model model) {
        int size = model.entries.size();
        long kept = model.watermark + random.nextInt((int) (size - model.watermark) + 1);
        log.truncateAfter(kept);
        model.epoch++;
        model.entries.subList((int) kept, size).clear();
        model.takeSnapshot();
    }

    private void confirm(PartitionLog log, Model model) {
        long durable = log.state().durable().index();
        if (durable > model.watermark) {
            long index = model.watermark + 1 + random.nextLong(durable - model.watermark);
            log.confirm(model.entries.get((int) index - 1).position());
            model.watermark = index;
            model.confirmed.merge(model.storageId, index, Math::max);
        }
    }

    private void sync() {
        bucket.sync();
        for (Model model : models.values()) {
            Snapshot last = model.snapshots.getLast();
            model.snapshots.clear();
            model.snapshots.add(last);
        }
    }

    /// Starts a new process after the old one has ended, and compares the storage with the model.
    /// The recovery itself may be interrupted.
    ///
    /// @param damagedNow whether [#damage] was called since the last restart
    void restartAndCheck(boolean damagedNow) {
        hasDamage |= damagedNow;
        boolean isDamaged = hasDamage;
        boolean isOpen = false;
        wasRecoveryInterrupted = false;
        while (!isOpen) {
            disk.restart();
            if (!isDamaged) {
                VerificationReport report = FileStorage.verify(disk);
                assertThat(report.problems()).isEmpty();
            }
            if (random.nextInt(3) == 0) {
                disk.failAt(
                        disk.operations() + random.nextInt(30),
                        random.nextBoolean()
                                ? SimulatedDisk.Fault.POWER_LOSS
                                : SimulatedDisk.Fault.KILL);
            }
            try {
                storage = open();
                bucket = storage.bucket(0);
                if (packs) {
                    withPacking();
                }
                isOpen = true;
            } catch (SimulatedDisk.ProcessEnded e) {
                wasRecoveryInterrupted = true;
            }
        }
        disk.failAt(-1, SimulatedDisk.Fault.ERROR);
        for (PartitionId partition : List.copyOf(models.keySet())) {
            compare(partition, damagedNow);
        }
        assertThat(models.keySet()).containsAll(bucket.partitions());
        hasDiskFailed = false;
    }

    private void compare(PartitionId partition, boolean damagedNow) {
        Model model = known(partition);
        if (!bucket.partitions().contains(partition)) {
            assertThat(model.snapshots).contains(absent());
            models.remove(partition);
            return;
        }
        PartitionLog log = bucket.open(partition);
        assertThat(log.state().durable()).isEqualTo(log.state().last());
        assertThat(log.state().watermark().index()).isLessThanOrEqualTo(log.state().last().index());
        boolean wasBlank = damagedNow && becameBlankBefore(log, model);
        if (damagedNow && !wasBlank) {
            repair(partition, model);
            log = bucket.open(partition);
        }
        switch (log.state().condition()) {
            case Condition.Clean _ -> {
                if (wasBlank) {
                    checkBlank(log, model);
                } else {
                    checkClean(log, model);
                }
            }
            case Condition.Blank(String reason) -> {
                assertThat(damagedNow).as(reason).isTrue();
                checkBlank(log, model);
            }
            case Condition.GaveUp gaveUp -> throw new IllegalStateException(gaveUp.toString());
            case Condition.Damaged damaged -> throw new IllegalStateException(damaged.toString());
        }
        model.watermark = log.state().watermark().index();
        model.epoch++;
        checkReads(log, model);
    }

    private Model known(PartitionId partition) {
        Model model = models.get(partition);
        if (model == null) {
            throw new IllegalStateException("no model of " + partition);
        }
        return model;
    }

    /// {@return whether an interrupted recovery has made the replica blank, which only its storage
    /// id tells now}
    private boolean becameBlankBefore(PartitionLog log, Model model) {
        return wasRecoveryInterrupted
                && model.snapshots.stream()
                        .noneMatch(snapshot -> snapshot.storageId.equals(log.state().storageId()));
    }

    private static boolean agrees(PartitionLog log, List<Entry> found, Snapshot snapshot) {
        return log.state().storageId().equals(snapshot.storageId)
                && log.state().hardState().equals(snapshot.hardState)
                && checksums(found).equals(checksums(snapshot.entries));
    }

    private static void checkClean(PartitionLog log, Model model) {
        List<Entry> found = log.reader().entries(1, Long.MAX_VALUE, Integer.MAX_VALUE);
        assertThat(found).hasSize((int) log.state().last().index());
        Snapshot snapshot =
                model.snapshots.stream()
                        .filter(candidate -> agrees(log, found, candidate))
                        .reduce((_, later) -> later)
                        .orElseThrow(() ->
                                new AssertionError(
                                        log.state() + " is not among " + model.snapshots));
        assertThat(log.state().watermark().index())
                .isLessThanOrEqualTo(model.confirmed.getOrDefault(snapshot.storageId, 0L));
        model.entries.clear();
        model.entries.addAll(snapshot.entries);
        model.hardState = snapshot.hardState;
        model.storageId = snapshot.storageId;
        model.snapshots.clear();
        model.takeSnapshot();
    }

    private static void checkBlank(PartitionLog log, Model model) {
        for (Snapshot snapshot : model.snapshots) {
            assertThat(log.state().storageId()).isNotEqualTo(snapshot.storageId);
        }
        List<Entry> found = log.reader().entries(1, Long.MAX_VALUE, Integer.MAX_VALUE);
        assertThat(found).hasSize((int) log.state().last().index());
        long most = model.confirmed.getOrDefault(model.snapshots.getFirst().storageId, 0L);
        assertThat((long) found.size()).isLessThanOrEqualTo(most);
        assertThat(checksums(found))
                .isEqualTo(checksums(model.snapshots.getFirst().entries.subList(0, found.size())));
        model.entries.clear();
        model.entries.addAll(found);
        model.hardState = log.state().hardState();
        model.storageId = log.state().storageId();
        model.confirmed.put(model.storageId, log.state().watermark().index());
        model.snapshots.clear();
        model.takeSnapshot();
    }

    /// Reads everything, and repairs damaged entries from the model, as from another replica.
    private void repair(PartitionId partition, Model model) {
        PartitionLog log = bucket.open(partition);
        if (log.state().condition() instanceof Condition.Blank) {
            return;
        }
        repairAll(log, model);
        bucket.sync();
        try {
            checkReads(log, model);
        } catch (StorageException e) {
            assertThat(e.kind()).isEqualTo(StorageException.Kind.DAMAGED);
            assertThat(e).hasMessageContaining("restart");
        }
        assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
    }

    private static void repairAll(PartitionLog log, Model model) {
        Snapshot last = model.snapshots.getLast();
        model.entries.clear();
        model.entries.addAll(last.entries);
        assertThat(log.state().last().index()).isEqualTo(model.entries.size());
        long index = 1;
        while (index <= log.state().last().index()) {
            try {
                index += log.reader().entries(index, Long.MAX_VALUE, 1 << 20).size();
            } catch (StorageException e) {
                assertThat(e.kind()).isEqualTo(StorageException.Kind.DAMAGED);
                assertThat(index).isLessThanOrEqualTo(log.state().watermark().index());
                assertThat(log.repair(model.entries.get((int) index - 1))).isTrue();
            }
        }
    }

    private void checkReads(PartitionLog log, Model model) {
        checkReads(log, model, hasTrims);
    }

    private void checkReads(PartitionLog log, Model model, boolean checksPurges) {
        long last = model.entries.size();
        assertThat(log.state().last().index()).isEqualTo(last);
        List<Entry> events = model.entries.stream().filter(entry -> entry.hasEvents()).toList();
        assertThat(checksums(log.reader().entries(1, last, Integer.MAX_VALUE)))
                .isEqualTo(checksums(model.entries));
        for (Entry entry : model.entries) {
            assertThat(log.epochAt(entry.index())).isEqualTo(entry.epoch());
        }
        if (events.isEmpty()) {
            assertThat(log.reader().transactions(0, Direction.FORWARD, last, 1)).isEmpty();
            return;
        }
        Entry picked = events.get(random.nextInt(events.size()));
        long sequence = picked.transaction().lastSequence();
        assertThat(checksums(log.reader().transactions(sequence, Direction.FORWARD, last, 1)))
                .containsExactly(picked.originalChecksum());
        assertThat(checksums(log.reader().transactions(sequence, Direction.BACKWARD, last, 1)))
                .containsExactly(picked.originalChecksum());
        checkFind(log, picked);
        checkSearchesOverAllKeys(log, picked);
        if (checksPurges) {
            checkSearchesAndPurges(log, picked);
        }
        StreamKey stream = picked.transaction().streams().getFirst();
        List<Entry> ofStream =
                events.stream()
                        .filter(entry -> entry.transaction().streams().contains(stream))
                        .toList();
        assertThat(
                        checksums(
                                log.reader().stream(
                                        stream, 0, Direction.FORWARD, last, Integer.MAX_VALUE)))
                .isEqualTo(checksums(ofStream));
        assertThat(
                        checksums(
                                log.reader().stream(
                                                stream,
                                                Long.MAX_VALUE,
                                                Direction.BACKWARD,
                                                last,
                                                Integer.MAX_VALUE)
                                        .reversed()))
                .isEqualTo(checksums(ofStream));
        Entry newest = ofStream.getLast();
        int place = newest.transaction().streams().indexOf(stream);
        assertThat(log.lastVersion(stream))
                .isEqualTo(
                        newest.transaction().firstVersion(place)
                                + newest.transaction().eventCount(place)
                                - 1);
    }

    /// {@return values by which to compare entries, whether they are purged or not}
    private static List<Integer> checksums(List<Entry> entries) {
        return entries.stream().map(Entry::originalChecksum).toList();
    }

    /// Uses no random numbers, so that each seed keeps its operations.
    private static void checkSearchesOverAllKeys(PartitionLog log, Entry picked) {
        long last = log.state().last().index();
        List<Entry> stored = log.reader().entries(1, last, Integer.MAX_VALUE);
        Events event = picked.transaction().firstEvent();
        Selection selection =
                new Selection(
                        picked.index() % 3 == 0 ? List.of("s-") : List.of(),
                        new Query(List.of(new Query.Item(List.of(event.type()), event.tags()))));
        Direction direction = picked.index() % 2 == 0 ? Direction.FORWARD : Direction.BACKWARD;
        assertThat(
                        SelectionResult.of(
                                        log.reader(),
                                        selection,
                                        event.sequence(),
                                        direction,
                                        last,
                                        8_000)
                                .sequences())
                .isEqualTo(SelectionResult.scan(stored, selection, event.sequence(), direction));
        String prefix = picked.index() % 3 == 0 ? "s-" : "";
        StreamKey after = new StreamKey("", "");
        assertThat(log.reader().streams(prefix, after, last, 10))
                .contains(SelectionResult.streams(stored, prefix, after, 10));
    }

    private void checkSearchesAndPurges(PartitionLog log, Entry picked) {
        long last = log.state().last().index();
        List<Entry> stored = log.reader().entries(1, last, Integer.MAX_VALUE);
        Query query =
                new Query(
                        List.of(
                                new Query.Item(List.of("T0"), List.of()),
                                new Query.Item(List.of("T1"), List.of(new Tag("t", "v1")))));
        Search search =
                new Search(
                        picked.transaction().partitionKey(),
                        query,
                        random.nextLong(-1, log.state().nextSequence()));
        if (!hasDamage) {
            assertThat(SearchResult.of(log.reader(), search, last, 8_000).sequences())
                    .isEqualTo(SearchResult.scan(stored, search));
            checkPurges(stored, log.state().watermark().index());
        }
        assertThat(
                        log.reader().mayHaveTrims()
                                || stored.stream()
                                        .noneMatch(entry -> entry.kind() == EntryKind.TRIM))
                .isTrue();
    }

    private static void checkPurges(List<Entry> stored, long watermark) {
        Map<StreamKey, Long> firstVersions = new HashMap<>();
        for (Entry entry : stored.reversed()) {
            if (entry.kind() == EntryKind.TRIM && entry.index() <= watermark) {
                firstVersions.putIfAbsent(
                        Trim.of(entry.transaction()).stream(),
                        Trim.firstVersion(entry.transaction()));
            } else if (entry.isPurged()) {
                Events events = entry.transaction().events();
                while (events.next()) {
                    StreamKey stream = entry.transaction().streams().get(events.streamPlace());
                    assertThat(
                                    events.isPurged()
                                            && events.version()
                                                    >= firstVersions.getOrDefault(stream, 0L))
                            .as("%s lost an event without a trim", entry)
                            .isFalse();
                }
            }
        }
    }

    private void checkFind(PartitionLog log, Entry entry) {
        var events = entry.transaction().events();
        while (events.next()) {
            Optional<EventLocation> found =
                    log.find(entry.transaction().partitionKey(), events.id());
            assertThat(found).isPresent();
            assertThat(found.get().entry().originalChecksum()).isEqualTo(entry.originalChecksum());
            assertThat(found.get().place()).isEqualTo(events.place());
            assertThat(log.reader().event(events.id(), Long.MAX_VALUE)).isPresent();
        }
        assertThat(log.find(entry.transaction().partitionKey(), TestEntries.id(nextId + 1)))
                .isEmpty();
    }

    /// Does the same as a query that finds a damaged index.
    void requestIndexRebuild() {
        try (DiskFile marker = disk.open("bucket-0/" + Maintenance.REBUILD_INDEX, true)) {
            marker.sync();
            disk.syncFolder("bucket-0");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Flips a random bit on the disk, after everything was synced and the process has ended.
    void damage() {
        sync();
        bucket.maintain();
        bucket.maintain();
        disk.kill();
        List<String> paths =
                disk.paths().stream().filter(path -> path.startsWith("bucket-0/")).toList();
        String path = paths.get(random.nextInt(paths.size()));
        byte[] bytes = disk.bytes(path);
        int length = bytes.length;
        while (length > 1 && bytes[length - 1] == 0) {
            length--;
        }
        if (length > 0) {
            disk.flip(path, random.nextInt(length), 1 << random.nextInt(8));
        }
        disk.restart();
        List<String> problems = FileStorage.verify(disk).problems();
        if (problems.stream().anyMatch(problem -> problem.contains("run"))) {
            requestIndexRebuild();
        }
    }
}

package io.ridgeline.simulation.timer;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Certainty;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.timer.ProgressRecords;
import io.ridgeline.engine.timer.TimerRecord;
import io.ridgeline.engine.timer.TimerScheduler;
import io.ridgeline.engine.timer.TimerSetting;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.client.SplitOperator;
import io.ridgeline.simulation.cluster.ClientRequests;
import io.ridgeline.simulation.cluster.FaultInjector;
import io.ridgeline.simulation.cluster.LivenessChecker;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A run in which clients set and cancel timers under the faults of a plan, while partitions are
/// split and merged, a minority of the clocks is wrong, and all of them jump. Times are in
/// microseconds, except those of the queue.
public final class TimerRun {
    private static final long SECOND = 1_000_000_000;
    private static final long MINUTE_MICROS = 60_000_000;
    private static final long DAY_MICROS = 24 * 60 * MINUTE_MICROS;
    private static final long DUE_MICROS_MAX = 5 * DAY_MICROS;
    private static final String KEY_MARK = "-timed";
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /// A node sees the clocks of the others late, by the time that a heartbeat takes.
    private static final long DELAY_SLACK_MICROS = MINUTE_MICROS;

    private final SimCluster cluster;
    private final SeededRandom random;
    private final LivenessChecker liveness;
    private final TimerChecker checker = new TimerChecker();
    private final List<TimerNode> nodes;
    private final List<String> keys = new ArrayList<>();
    private final long[] errorsMillis;
    private String lockedKey;

    /// The time that has passed in jumps of all clocks.
    private long passedInJumps;

    /// A jump of all clocks that is neither confirmed nor corrected.
    private long doubtfulJump;

    private long confirmedMicros;
    private long resumedOrdinal = -1;
    private boolean isOver;

    /// @param cluster one whose nodes are not started yet
    public TimerRun(SimCluster cluster) {
        this.cluster = cluster;
        random = cluster.split("timers", 0);
        liveness = new LivenessChecker(cluster, new ClientRequests(cluster));
        int queuedMax = random.chance(0.5) ? 4 : 1_000;
        TimerScheduler.Limits limits =
                new TimerScheduler.Limits(
                        () -> queuedMax,
                        random.between(2, 8),
                        400,
                        random.between(1, 8),
                        random.chance(0.5) ? 24 * 60 : Integer.MAX_VALUE);
        nodes =
                cluster.nodes().stream()
                        .map(node -> new TimerNode(cluster, node, limits, this::isLocked))
                        .toList();
        errorsMillis = new long[nodes.size()];
        for (PartitionId partition : cluster.foundingPartitions()) {
            IntStream.iterate(0, i -> i + 1)
                    .mapToObj(i -> partition + KEY_MARK + i)
                    .filter(key -> cluster.slotsOf(partition).contains(Slots.slotOf(key)))
                    .limit(4)
                    .forEach(keys::add);
        }
        lockedKey = keys.getFirst();
        cluster.checker()
                .lineage()
                .delegate(
                        key -> key.contains(KEY_MARK) || key.startsWith(ProgressRecords.STREAM),
                        this::onChosen);
    }

    /// A writer takes the id of the event of some timers.
    private void onChosen(Entry entry) {
        checker.onChosen(entry);
        for (TimerRecord timer : TimerRecord.allIn(entry)) {
            String key = timer.records().partitionKey();
            if (timer.id().hashCode() % 16 == 0) {
                NewEvent thief =
                        new NewEvent(
                                timer.eventId(), key, "placed", "", 0, 0, List.of(), EMPTY, EMPTY);
                TimerNode node = nodes.getFirst();
                cluster.queue()
                        .after(
                                0,
                                () ->
                                        node.submit(
                                                cluster.partitionsOf(key, node.node()).getLast(),
                                                Transaction.of(key, List.of(thief)),
                                                List.of(),
                                                _ -> {}));
            }
        }
    }

    private boolean isLocked(String key) {
        return key.equals(lockedKey);
    }

    /// Runs until every timer has fired or is cancelled.
    public void run() {
        long duringNanos = cluster.plan().faultNanos();
        for (SimNode node : cluster.nodes()) {
            node.install(false);
            cluster.queue().after(random.between(0L, SECOND / 10), () -> cluster.start(node));
        }
        tick();
        for (int i = 0; i < 150; i++) {
            cluster.queue().at(random.between(0L, duringNanos), this::request);
        }
        boolean haveCommonJumps = random.chance(0.7);
        for (int i = 0; i < 12; i++) {
            cluster.queue().at(random.between(0L, duringNanos), () -> disturb(haveCommonJumps));
        }
        new SplitOperator(cluster).start();
        FaultInjector faults = new FaultInjector(cluster);
        faults.schedule();
        liveness.runUntil(duringNanos);
        faults.heal();
        if (cluster.plan().checksLiveness()) {
            finish();
        }
        isOver = true;
        cluster.coverage().count("timers.fired", checker.fired());
    }

    private void tick() {
        nodes.forEach(node -> node.tick(confirmedMicros, resumedOrdinal));
        if (!isOver) {
            cluster.queue().after(SECOND / 10, this::tick);
        }
    }

    private long runningMicros() {
        return SimCluster.START_MILLIS * 1_000 + cluster.queue().now() / 1_000;
    }

    private long trueMicros() {
        return runningMicros() + passedInJumps;
    }

    private void disturb(boolean haveCommonJumps) {
        int minority = (nodes.size() - 1) / 2;
        if (minority > 0 && (!haveCommonJumps || random.chance(0.4))) {
            long millis = random.logUniform(1_000, 365 * DAY_MICROS / 1_000);
            setError(random.between(0, minority - 1), random.chance(0.5) ? millis : -millis);
        } else if (!haveCommonJumps || (doubtfulJump != 0 && random.chance(0.6))) {
            resume();
        } else if (doubtfulJump != 0) {
            jumpAll(-doubtfulJump);
            doubtfulJump = 0;
        } else if (random.chance(0.5)) {
            // No node can tell such a step from time that has passed.
            long step = random.between(1, 4) * MINUTE_MICROS;
            passedInJumps += step;
            jumpAll(step);
        } else {
            doubtfulJump = DAY_MICROS + random.between(60, 24 * 60) * MINUTE_MICROS;
            jumpAll(doubtfulJump);
        }
    }

    private void setError(int node, long millis) {
        cluster.nodes().get(node).wall().jump(millis - errorsMillis[node]);
        errorsMillis[node] = millis;
        log(() -> "the clock of node " + node + " is wrong by " + millis + " ms");
    }

    private void jumpAll(long micros) {
        log(() -> "all clocks jump by " + micros / 1_000 + " ms");
        cluster.nodes().forEach(node -> node.wall().jump(micros / 1_000));
    }

    private void resume() {
        passedInJumps += doubtfulJump;
        doubtfulJump = 0;
        confirmedMicros = trueMicros();
        resumedOrdinal = checker.resume();
        log(() -> "an operator resumes timers at " + confirmedMicros);
    }

    private void log(Supplier<String> text) {
        cluster.trace().log(cluster.queue().now(), "timers", "", text);
    }

    private void request() {
        String key = random.pick(keys);
        String stream = key + "/" + random.between(0, 2);
        String name = "t" + random.between(0, 5);
        UUID id = random.uuid();
        List<NewEvent> events = random.chance(0.5) ? List.of(event(stream)) : List.of();
        Function<TimerNode, @Nullable NewEvent> record =
                random.chance(0.2)
                        ? _ -> TimerSetting.cancellation(id, stream, name, 0)
                        : setting(id, stream, name);
        Function<TimerNode, @Nullable Transaction> transaction =
                random.chance(0.02)
                        ? _ -> Trim.tombstone(new StreamKey(key, stream)).toTransaction(id, 0)
                        : node -> after(key, events, record.apply(node));
        send(key, transaction, List.of(), 5, _ -> {});
        if (random.chance(0.3)) {
            cluster.queue()
                    .after(
                            random.between(0L, 5 * SECOND),
                            () -> send(key, transaction, List.of(), 1, _ -> {}));
        }
    }

    private NewEvent event(String stream) {
        return new NewEvent(random.uuid(), stream, "placed", "", 0, 0, List.of(), EMPTY, EMPTY);
    }

    private static @Nullable Transaction after(
            String key, List<NewEvent> events, @Nullable NewEvent record) {
        if (record == null) {
            return null;
        }
        List<NewEvent> all = new ArrayList<>(events);
        all.add(record);
        return Transaction.of(key, all);
    }

    /// {@return the record that a node makes of a new timer; null if it knows no agreed time}
    private Function<TimerNode, @Nullable NewEvent> setting(UUID id, String stream, String name) {
        long span =
                random.chance(0.4)
                        ? random.between(0L, 8_000_000L)
                        : random.logUniform(MINUTE_MICROS, DUE_MICROS_MAX);
        boolean isDelay = random.chance(0.5);
        boolean isPaused = random.chance(0.1);
        long due = trueMicros() + (random.chance(0.1) ? -span : span);
        long delayEnd = runningMicros() + span - DELAY_SLACK_MICROS;
        checker.expect(id, () -> trueMicros() >= (isDelay ? delayEnd : due));
        ByteBuffer metadata =
                ByteBuffer.allocate(Long.BYTES).putLong(0, id.getLeastSignificantBits());
        return node -> {
            OptionalLong now = node.delayStart();
            return now.isEmpty()
                    ? null
                    : new TimerSetting(
                                    TimerChecker.DUE,
                                    List.of(),
                                    0,
                                    metadata,
                                    isDelay ? now.getAsLong() + span : due,
                                    now.getAsLong(),
                                    isDelay,
                                    isPaused)
                            .toRecord(id, stream, name);
        };
    }

    private void send(
            String key,
            Function<TimerNode, @Nullable Transaction> request,
            List<AppendCondition> conditions,
            int triesLeft,
            Consumer<AppendResult> onDecided) {
        TimerNode node = random.pick(nodes);
        Runnable retry =
                () -> {
                    if (triesLeft > 1) {
                        cluster.queue()
                                .after(
                                        SECOND / 2,
                                        () ->
                                                send(
                                                        key,
                                                        request,
                                                        conditions,
                                                        triesLeft - 1,
                                                        onDecided));
                    }
                };
        Transaction transaction = node.node().isUp() ? request.apply(node) : null;
        if (transaction == null) {
            retry.run();
            return;
        }
        node.submit(
                cluster.partitionsOf(key, node.node()).getLast(),
                transaction,
                conditions,
                result -> {
                    if (result instanceof AppendResult.EventIdConflict) {
                        throw new Violation("a repeat gets the first result", result.toString());
                    } else if (result.certainty() == Certainty.DECIDED) {
                        onDecided.accept(result);
                    } else {
                        retry.run();
                    }
                });
    }

    private void finish() {
        IntStream.range(0, nodes.size()).forEach(node -> setError(node, 0));
        liveness.requireChildren();
        liveness.requireWrites(cluster.nodes().stream().map(SimNode::index).toList());
        liveness.runUntil(cluster.queue().now() + 10 * SECOND);
        requireHiddenFromQueries();
        // A delay may have begun during a jump that was corrected later.
        jumpAll(2 * DUE_MICROS_MAX);
        doubtfulJump += 2 * DUE_MICROS_MAX;
        requireFired(
                "a timer that cannot fire holds up no other",
                timer -> !isLocked(timer.records().partitionKey()));
        lockedKey = "";
        requireFired("every timer fires", _ -> true);
    }

    private void requireHiddenFromQueries() {
        String key =
                IntStream.iterate(0, i -> i + 1)
                        .mapToObj(i -> "0" + KEY_MARK + "-alone" + i)
                        .filter(each ->
                                cluster.slotsOf(new PartitionId(0)).contains(Slots.slotOf(each)))
                        .findFirst()
                        .orElseThrow();
        NewEvent record = TimerSetting.cancellation(random.uuid(), key, "t", 0);
        List<NewEvent> first = List.of(event(key));
        List<AppendResult> results = new ArrayList<>();
        send(
                key,
                _ -> Transaction.of(key, List.of(record)),
                List.of(),
                100,
                _ ->
                        send(
                                key,
                                _ -> Transaction.of(key, first),
                                List.of(new QueryCondition(Query.ALL, null)),
                                100,
                                results::add));
        if (!await(() -> !results.isEmpty())
                || !(results.getFirst() instanceof AppendResult.Appended)) {
            throw new Violation("conditions see no timers", results.toString());
        }
    }

    private void requireFired(String promise, Predicate<TimerRecord> isExpected) {
        boolean haveFired =
                await(() -> {
                    resume();
                    return checker.pending().stream().noneMatch(isExpected);
                });
        if (!haveFired) {
            throw new Violation(
                    promise, checker.pending().stream().filter(isExpected).toList().toString());
        }
    }

    private boolean await(BooleanSupplier holds) {
        for (int seconds = 0; seconds < 90; seconds++) {
            liveness.runUntil(cluster.queue().now() + SECOND);
            if (holds.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }
}

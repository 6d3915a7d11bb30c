package io.ridgeline.simulation.client;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Certainty;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.PartitionPosition;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.simulation.checker.KeyHistory;
import io.ridgeline.simulation.checker.KeyHistory.Write;
import io.ridgeline.simulation.checker.LineageChecker;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.cluster.LivenessChecker;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A client whose keys move through splits and merges. It appends under all kinds of conditions,
/// trims, commits transactions, reads linearizably, and subscribes to everything. Each request goes
/// to the partition that its node takes for the owner of the key.
public final class KeyClient {
    private static final long SECOND = 1_000_000_000;
    private static final int KEYS_PER_PARTITION = 4;
    private static final int TRIES_MAX = 5;

    /// The result of a read.
    ///
    /// @param version the last one of the key
    public record Seen(long version, PartitionPosition position) {}

    private final SimCluster cluster;
    private final LineageChecker checker;
    private final SeededRandom random;
    private final List<Write> sent = new ArrayList<>();
    private @Nullable LineageSubscriber subscriber;

    /// Does nothing until it is used.
    public KeyClient(SimCluster cluster) {
        this.cluster = cluster;
        this.checker = cluster.checker().lineage();
        this.random = cluster.split("keys", 0);
    }

    /// {@return a key in a quarter of the slots of a partition of the founding}
    ///
    /// @param quarter from 0 to 3; two generations of splits separate all four
    public KeyHistory key(PartitionId founding, int quarter) {
        if (subscriber == null) {
            subscriber = new LineageSubscriber(cluster);
        }
        int size = Slots.COUNT / cluster.foundingPartitions().size() / KEYS_PER_PARTITION;
        int first = cluster.slotsOf(founding).ranges().getFirst().first() + quarter * size;
        IntPredicate isInQuarter = slot -> slot >= first && slot < first + size;
        return checker.key(
                IntStream.iterate(0, i -> i + 1)
                        .mapToObj(i -> founding + "-k" + i)
                        .filter(name -> isInQuarter.test(Slots.slotOf(name)))
                        .findFirst()
                        .orElseThrow());
    }

    /// Begins random operations.
    ///
    /// @param duringNanos the time over which they are spread
    public void start(int count, long duringNanos) {
        List<KeyHistory> keys =
                cluster.foundingPartitions().stream()
                        .flatMap(partition ->
                                IntStream.range(0, KEYS_PER_PARTITION)
                                        .mapToObj(quarter -> key(partition, quarter)))
                        .toList();
        cluster.transactions().delaySteps(0.03);
        cluster.queue()
                .repeat(count, () -> random.between(0L, 2 * duringNanos / count), () -> act(keys));
    }

    private void act(List<KeyHistory> keys) {
        KeyHistory key = random.pick(keys);
        switch (random.between(0, 9)) {
            case 0 -> send(key.write(trim(key, random.between(0, 2))), TRIES_MAX);
            case 1 -> {
                if (!sent.isEmpty()) {
                    send(random.pick(sent), 1);
                }
            }
            case 2, 3, 4 ->
                    read(
                            anyNode(),
                            key,
                            seen ->
                                    cluster.queue()
                                            .after(
                                                    random.logUniform(1_000, 3 * SECOND),
                                                    () ->
                                                            send(
                                                                    key.writeAfter(
                                                                            event(key),
                                                                            seen.version(),
                                                                            seen.position()),
                                                                    TRIES_MAX)));
            case 5, 6 ->
                    transfer(
                            Stream.concat(
                                            Stream.of(key),
                                            Stream.generate(() -> random.pick(keys))
                                                    .limit(random.between(1, 2)))
                                    .distinct()
                                    .map(each -> anyWrite(each, each == key || random.chance(0.7)))
                                    .toList());
            default -> send(anyWrite(key, true), TRIES_MAX);
        }
    }

    private SimNode anyNode() {
        return random.pick(cluster.nodes());
    }

    private Write anyWrite(KeyHistory key, boolean hasEvent) {
        Transaction content = hasEvent ? event(key) : noEvent(key);
        return random.chance(0.5) ? key.write(content) : key.writeAfter(content, key.lastVersion());
    }

    private void transfer(List<Write> parts) {
        LineageChecker.Transfer transfer = checker.transfer(parts);
        cluster.queue()
                .repeat(
                        random.between(1, 4),
                        () -> random.logUniform(1_000, 2 * SECOND),
                        () ->
                                cluster.transactions()
                                        .start(
                                                anyNode(),
                                                transfer,
                                                random.logUniform(SECOND / 200, 3 * SECOND),
                                                _ -> {}));
    }

    /// {@return a new event, which is large enough to be purged}
    public Transaction event(KeyHistory key) {
        return Transaction.of(
                key.name(),
                List.of(
                        new NewEvent(
                                random.uuid(),
                                key.name(),
                                "booked",
                                "",
                                0,
                                0,
                                List.of(),
                                ByteBuffer.allocate(0),
                                ByteBuffer.allocate(60))));
    }

    /// {@return the content of a part with only conditions}
    public Transaction noEvent(KeyHistory key) {
        return TransactionStep.withoutEvents(key.name(), random.uuid());
    }

    /// {@return a new trim of all but the last events}
    public Transaction trim(KeyHistory key, long keepLast) {
        return new Trim(key.stream(), Long.MAX_VALUE, keepLast).toTransaction(random.uuid(), 0);
    }

    private void send(Write write, int triesLeft) {
        sent.add(write);
        send(
                anyNode(),
                write,
                result -> {
                    if (triesLeft > 1 && result.certainty() != Certainty.DECIDED) {
                        cluster.queue()
                                .after(
                                        random.logUniform(1_000_000, SECOND),
                                        () -> send(write, triesLeft - 1));
                    }
                });
    }

    /// Sends a write to a node once.
    ///
    /// @param reply not called if the process ends before
    public void send(SimNode node, Write write, Consumer<AppendResult> reply) {
        if (node.isUp()) {
            PartitionId partition = cluster.partitionsOf(write.key().name(), node).getLast();
            cluster.causes().onRequest(node, write.transaction());
            Consumer<AppendResult> checked =
                    write.onAttempt()
                            .andThen(result -> cluster.causes().onAnswer(node, result))
                            .andThen(result ->
                                    cluster.coverage()
                                            .count("key." + result.getClass().getSimpleName()))
                            .andThen(reply);
            node.submit((shard, now) ->
                    shard.onExecute(
                            new ExecuteTransaction(
                                    partition,
                                    write.transaction(),
                                    write.conditions(),
                                    now + 2 * SECOND,
                                    0,
                                    List.of(),
                                    checked),
                            now));
        }
    }

    /// Reads a key linearizably at a node, as the runtime does.
    ///
    /// @param reply not called if the node cannot serve the read
    public void read(SimNode node, KeyHistory key, Consumer<Seen> reply) {
        Consumer<Long> check = checker.onLinearizableRead(key);
        readInOwner(
                node,
                key,
                seen -> {
                    check.accept(seen.version());
                    cluster.coverage().count("key.read");
                    reply.accept(seen);
                });
    }

    private void readInOwner(SimNode node, KeyHistory key, Consumer<Seen> reply) {
        List<PartitionId> partitions = cluster.partitionsOf(key.name(), node);
        int generation = node.generation();
        Consumer<ReadIndexResult> onIndex =
                result ->
                        cluster.queue()
                                .after(
                                        SECOND / 1_000,
                                        () -> {
                                            if (!(result instanceof ReadIndexResult.Ready ready)
                                                    || node.generation() != generation) {
                                                return;
                                            }
                                            if (ready.end() == null) {
                                                readEvents(node, key, partitions, ready, reply);
                                            } else if (!cluster.partitionsOf(key.name(), node)
                                                    .equals(partitions)) {
                                                readInOwner(node, key, reply);
                                            }
                                        });
        node.submit((shard, now) ->
                shard.onReadIndex(
                        new ReadIndexRequest(
                                partitions.getLast(),
                                new ReadIndexRequest.Level.Linearizable(key.name()),
                                now + SECOND,
                                onIndex),
                        now));
    }

    private void readEvents(
            SimNode node,
            KeyHistory key,
            List<PartitionId> partitions,
            ReadIndexResult.Ready owner,
            Consumer<Seen> reply) {
        long version = -1;
        for (PartitionId partition : partitions) {
            PartitionView state = node.published(partition);
            LogReader reader = node.reader(partition);
            boolean isOwner = partition.equals(owner.partition());
            if (state == null
                    || reader == null
                    || !state.readable()
                    || (isOwner
                            ? state.watermark().index() < owner.watermark().index()
                            : state.end() == null)) {
                return;
            }
            long lastIndex = (isOwner ? owner.watermark() : state.watermark()).index();
            try {
                for (List<Entry> page = page(reader, key, version, lastIndex);
                        !page.isEmpty();
                        page = page(reader, key, version, lastIndex)) {
                    for (Entry entry : page) {
                        version = key.onRead(entry, version);
                    }
                }
            } catch (StorageException e) {
                if (e.kind() != StorageException.Kind.DAMAGED) {
                    throw e;
                }
                return;
            }
        }
        reply.accept(
                new Seen(
                        version,
                        new PartitionPosition(
                                owner.partition(), owner.history(), owner.lastSequence())));
    }

    private static List<Entry> page(
            LogReader reader, KeyHistory key, long afterVersion, long lastIndex) {
        return reader.stream(key.stream(), afterVersion + 1, Direction.FORWARD, lastIndex, 1 << 20);
    }

    /// Requires that the subscriber gets all events, at the end of a run.
    public void requireEverythingRead(LivenessChecker liveness) {
        LineageSubscriber reading = subscriber;
        for (int seconds = 0; reading != null && !reading.hasEverything(); seconds++) {
            if (seconds == 60) {
                throw new Violation("subscribers see every event", reading.toString());
            }
            liveness.runUntil(cluster.queue().now() + SECOND);
        }
    }
}

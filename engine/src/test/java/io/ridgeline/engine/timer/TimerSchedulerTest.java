package io.ridgeline.engine.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.Selection;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// One log in memory, and a queue for 20 timers. The time begins at a full minute.
class TimerSchedulerTest {
    private static final PartitionId P = new PartitionId(0);
    private static final long SECOND = 1_000_000;
    private static final long START = 1_800_000_000 * SECOND;
    private static final int QUEUED_MAX = 20;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final Log log = new Log();
    private int queuedMax = QUEUED_MAX;
    private long now = START;
    private long ids;
    private final TimerScheduler scheduler =
            new TimerScheduler(
                    log,
                    new TimerScheduler.Limits(() -> queuedMax, 256, 1, Integer.MAX_VALUE, 1_000),
                    gate());

    /// The second at which each type was appended.
    private final Map<String, Long> firedAt = new HashMap<>();

    private TimerGate gate() {
        return new TimerGate(new RetentionClock.Reading(now, 0, 0), Map.of(), -1);
    }

    private NewEvent timer(String name, long second) {
        return new TimerSetting(
                        name, List.of(), 0, EMPTY, START + second * SECOND, now, false, false)
                .toRecord(new UUID(0, ids++), "s", name);
    }

    private void append(int count, IntFunction<NewEvent> event) {
        log.append(Transaction.of("s", IntStream.range(0, count).mapToObj(event).toList()));
    }

    private void runUntil(long second) {
        for (; now <= START + second * SECOND; now += SECOND / 10) {
            List<TimerScheduler.Write> writes = new ArrayList<>();
            scheduler.step(gate(), () -> true, writes::add);
            assertThat(scheduler.loaded()).isLessThanOrEqualTo(queuedMax);
            writes.forEach(write -> write.onResult().accept(execute(write.transaction())));
        }
    }

    private AppendResult execute(Transaction firing) {
        UUID id = firing.firstEvent().id();
        if (log.event("s", id).isPresent()) {
            return new AppendResult.EventIdConflict(
                    P, id, AppendResult.EventIdConflict.Reason.OTHER_CONTENT);
        }
        log.append(firing);
        if (firing.eventCount() > 1) {
            assertThat(firedAt.put(firing.types().getFirst(), (now - START) / SECOND)).isNull();
        }
        return new AppendResult.Appended(P, 0, 0, 0, List.of(), false, 0);
    }

    @Test
    void laterTimersDelayNoEarlierOneAndFireOnTimeThemselves() {
        append(100, i -> timer("t" + i, 59 - i / 2));
        runUntil(0);
        append(1, _ -> timer("urgent", 1));

        runUntil(60);

        Map<String, Long> expected = new HashMap<>(Map.of("urgent", 1L));
        IntStream.range(0, 100).forEach(i -> expected.put("t" + i, 59L - i / 2));
        assertThat(firedAt).isEqualTo(expected);
    }

    @Test
    void timersThatWereCancelledTakeNoRoom() {
        append(100, i -> timer("t" + i, 59));
        append(100, i -> TimerSetting.cancellation(new UUID(1, i), "s", "t" + i, now));

        runUntil(1);

        assertThat(scheduler.loaded()).isZero();
    }

    @Test
    void aTransactionWithManyTimersIsReadOnceForEachStep() {
        queuedMax = 1_000;
        append(1_000, i -> timer("t" + i, 0));

        runUntil(1);

        assertThat(firedAt).hasSize(1_000);
        assertThat(log.transactionReads).isEqualTo(4);
    }

    @Test
    void aTimerFiresAlthoughItsEventIdIsTakenUnlessThatIsItsOwnEvent() {
        append(2, i -> timer("t" + i, 1));
        List<TimerRecord> timers = TimerRecord.allIn(log.entries.firstEntry().getValue());
        append(
                2,
                i ->
                        new NewEvent(
                                timers.get(i).eventId(),
                                "s",
                                "t1",
                                "",
                                0,
                                0,
                                List.of(),
                                EMPTY,
                                EMPTY));

        runUntil(3);

        assertThat(firedAt).containsOnlyKeys("t0");
        assertThat(timers).allMatch(timer -> log.nextVersion(timer.records()) == 2);
    }

    private static final class Log implements TimerLogs {
        /// By their last sequences.
        final TreeMap<Long, Entry> entries = new TreeMap<>();

        final Map<StreamKey, Long> nextVersions = new HashMap<>();
        final Map<UUID, EventLocation> events = new HashMap<>();
        int transactionReads;

        void append(Transaction transaction) {
            List<StreamKey> streams = transaction.streams();
            transaction.assign(
                    lastSequence(P) + 1, streams.stream().mapToLong(this::nextVersion).toArray());
            IntStream.range(0, streams.size())
                    .forEach(i -> nextVersions.put(streams.get(i), transaction.nextVersion(i)));
            Entry entry = Entry.of(P, new LogPosition(entries.size() + 1L, 1), transaction);
            entries.put(transaction.lastSequence(), entry);
            for (Events event = transaction.events(); event.next(); ) {
                events.put(event.id(), new EventLocation(entry, event.place()));
            }
        }

        @Override
        public PartitionId partition() {
            return P;
        }

        @Override
        public List<PartitionId> parentsOf(PartitionId log) {
            return List.of();
        }

        @Override
        public boolean owns(String partitionKey) {
            return true;
        }

        @Override
        public int history(PartitionId log) {
            return 0;
        }

        @Override
        public long lastSequence(PartitionId log) {
            return entries.isEmpty() ? -1 : entries.lastKey();
        }

        @Override
        public boolean mayHaveTimersAfter(PartitionId log, long sequence) {
            return true;
        }

        @Override
        public List<Entry> select(
                PartitionId log,
                Selection selection,
                long sequence,
                Direction direction,
                int bytesMax) {
            return entries.tailMap(sequence).values().stream()
                    .filter(_ -> direction == Direction.FORWARD)
                    .limit(1)
                    .toList();
        }

        @Override
        public List<Entry> transactionAt(PartitionId log, long sequence) {
            transactionReads++;
            return List.of(entries.ceilingEntry(sequence).getValue());
        }

        @Override
        public Optional<Transaction> transactionFrom(StreamKey stream, long version) {
            return entries.values().stream()
                    .map(Entry::transaction)
                    .filter(each ->
                            each.streams().contains(stream)
                                    && each.nextVersion(each.streams().indexOf(stream)) > version)
                    .findFirst();
        }

        long nextVersion(StreamKey stream) {
            return nextVersions.getOrDefault(stream, 0L);
        }

        @Override
        public Optional<EventLocation> event(String partitionKey, UUID id) {
            return Optional.ofNullable(events.get(id));
        }

        @Override
        public boolean isDeleted(StreamKey stream) {
            return false;
        }
    }
}

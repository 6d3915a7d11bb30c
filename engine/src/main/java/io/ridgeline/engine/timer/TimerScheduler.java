package io.ridgeline.engine.timer;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Fires the timers of one partition, while a node coordinates it. Not thread-safe.
///
/// Each firing is a conditional append, so two schedulers of one partition only waste work (J1).
/// Memory has only the places of the earliest timers, up to a limit. Later ones, and those that
/// must wait for long, are forgotten, and found again by a *rewind* of the cursors. Times are in
/// microseconds since 1970.
public final class TimerScheduler {
    /// The time before a minute at which its timers are loaded.
    private static final long LOOKAHEAD_MICROS = 10_000_000;

    /// Timers that are due within this time keep their place in a full queue.
    private static final long SOON_MICROS = 2_000_000;

    private static final long RETRY_MICROS = 1_000_000;
    private static final long REWIND_MICROS = 10_000_000;
    private static final int PAGES_PER_STEP = 64;
    private static final int CHECKS_PER_STEP = 1_024;

    /// The limits of a scheduler.
    ///
    /// @param queuedMax the number of timers in memory, which may change between steps
    /// @param writesMax the number of writes that are under way at a time
    /// @param workPerSave the number of records after which it stores its progress
    /// @param lookupMinutesMax the time from which on reading all timers is cheaper than looking up
    ///   each hour
    public record Limits(
            IntSupplier queuedMax,
            int writesMax,
            int pageBytes,
            int workPerSave,
            long lookupMinutesMax) {}

    /// An append for the partition.
    ///
    /// @param onResult must be called once, on the thread of the scheduler
    public record Write(
            Transaction transaction,
            List<AppendCondition> conditions,
            Consumer<AppendResult> onResult) {}

    /// A timer that may be pending.
    ///
    /// @param at the time of its next attempt
    /// @param foundFrom the progress from which a cursor finds it
    /// @param isIdTaken whether an attempt has failed because of an event id
    private record Queued(
            long at,
            long due,
            PartitionId log,
            long sequence,
            TimerProgress foundFrom,
            boolean isRetry,
            boolean isIdTaken) {
        Queued withTakenId() {
            return new Queued(at, due, log, sequence, foundFrom, false, true);
        }

        Queued again(long time) {
            return new Queued(time, due, log, sequence, foundFrom, true, isIdTaken);
        }
    }

    /// A timer with the transaction that ends it.
    private record Pending(TimerRecord timer, Transaction ending) {}

    private final TimerLogs logs;
    private final Limits limits;
    private final SortedMap<PartitionId, TimerCursor> cursors = new TreeMap<>();
    private final NavigableSet<Queued> queue =
            new TreeSet<>(
                    Comparator.comparingLong(Queued::at)
                            .thenComparing(Queued::log)
                            .thenComparingLong(Queued::sequence));

    private final Set<Queued> firing = new LinkedHashSet<>();

    /// The progress from which the forgotten timers of each log are found again.
    private final Map<PartitionId, TimerProgress> forgotten = new HashMap<>();

    /// The time of the next attempt for each key that was locked.
    private final Map<String, Long> lockedKeys = new HashMap<>();

    private TimerGate gate;
    private int queuedMax;
    private long rewindAt = Long.MAX_VALUE;
    private long forgottenDue = Long.MAX_VALUE;
    private long held;

    /// The number of timers in the queue whose last attempt has failed.
    private int retrying;

    private @Nullable StorageException failure;
    private long savedWork;
    private boolean isSaving;
    private boolean hasMore;
    private long fired;

    /// Reads the stored progress.
    public TimerScheduler(TimerLogs logs, Limits limits, TimerGate gate) {
        this.logs = logs;
        this.limits = limits;
        this.gate = gate;
        beginAt(ProgressRecords.read(logs));
    }

    private void beginAt(SortedMap<PartitionId, TimerProgress> progress) {
        long minute = TimerIndex.minuteOf(gate.time().wall());
        progress.forEach((log, from) ->
                cursors.put(
                        log,
                        new TimerCursor(
                                logs,
                                log,
                                isFarBehind(from, minute) ? TimerProgress.NONE : from,
                                minute,
                                limits.pageBytes())));
        queue.clear();
        firing.clear();
        forgotten.clear();
        rewindAt = Long.MAX_VALUE;
        forgottenDue = Long.MAX_VALUE;
        held = 0;
        retrying = 0;
        savedWork = 0;
    }

    /// That happens after a clock has been at 1970 for a moment.
    private boolean isFarBehind(TimerProgress progress, long minute) {
        return Math.min(minute, progress.lastMinute()) - limits.lookupMinutesMax()
                > progress.minute();
    }

    /// Does a limited amount of work. If a read throws, a later step repeats it. A failure of the
    /// storage is thrown at the end, so that one damaged record holds up no other timer (J7).
    ///
    /// @param next has a known time
    /// @param mayWrite asked before each firing; false ends the firing for this step
    public void step(TimerGate next, BooleanSupplier mayWrite, Consumer<Write> writer) {
        long now = next.time().wall();
        long lastWanted = TimerIndex.minuteOf(now + LOOKAHEAD_MICROS);
        boolean rewinds =
                (held > 0 && next.differsFrom(gate))
                        || (now >= rewindAt && !hasMore())
                        || cursors.values().stream()
                                .anyMatch(each ->
                                        each.isFarAheadOf(lastWanted)
                                                || isFarBehind(
                                                        each.progress(), TimerIndex.minuteOf(now)));
        gate = next;
        queuedMax = limits.queuedMax().getAsInt();
        if (rewinds) {
            beginAt(progress());
        }
        lockedKeys.values().removeIf(at -> Math.abs(now - at) > REWIND_MICROS);
        // It keeps whole transactions, so it lasts only for a step.
        RecordCache records = new RecordCache(logs);
        hasMore = load(lastWanted, new Loader(records));
        fire(records, () -> firing.size() < limits.writesMax() && mayWrite.getAsBoolean(), writer);
        saveProgress(writer);
        StorageException failed = failure;
        if (failed != null) {
            failure = null;
            throw failed;
        }
    }

    /// Timers are loaded before any fires, so they usually fire in the order of their times.
    private boolean load(long lastWanted, Loader loader) {
        boolean isIncomplete = false;
        for (TimerCursor cursor : cursors.values()) {
            try {
                isIncomplete |= load(cursor, lastWanted, loader);
            } catch (StorageException e) {
                failure = e;
            }
        }
        return isIncomplete;
    }

    private boolean load(TimerCursor cursor, long lastWanted, Loader loader) {
        boolean mayHaveMore = true;
        for (int pages = 0; pages < PAGES_PER_STEP && mayHaveMore && loader.hasRoom(); pages++) {
            // Both advance, so that neither a stream of new timers nor a backlog starves.
            boolean inLog = cursor.followLog(loader);
            mayHaveMore = cursor.followTime(lastWanted, loader) || inLog;
        }
        return mayHaveMore && loader.hasRoom();
    }

    /// Keeps the earliest pending timers in the queue, so that later ones delay none (J9).
    private final class Loader implements TimerCursor.Receiver {
        private final RecordCache records;

        Loader(RecordCache records) {
            this.records = records;
        }

        @Override
        public boolean hasRoom() {
            return queue.size() < queuedMax || !isSoon(queue.last().at);
        }

        @Override
        public void add(TimerRecord timer, TimerProgress foundFrom) {
            long due = timer.setting().dueMicros();
            // Most timeouts are cancelled. Those that are due soon leave the queue by themselves.
            if (isSoon(due) || mayBePending(timer)) {
                queue.add(
                        new Queued(
                                due, due, timer.log(), timer.sequence(), foundFrom, false, false));
                if (queue.size() > queuedMax) {
                    Queued last = remove(queue.last());
                    forget(last, last.at - SOON_MICROS / 2);
                }
            }
        }

        private boolean isSoon(long time) {
            return gate.isDue(time - SOON_MICROS);
        }

        /// The attempt to fire it reports a failure.
        private boolean mayBePending(TimerRecord timer) {
            try {
                return !records.hasEnded(timer);
            } catch (StorageException _) {
                return true;
            }
        }
    }

    private void fire(RecordCache records, BooleanSupplier mayWrite, Consumer<Write> writer) {
        for (int checks = 0;
                checks < CHECKS_PER_STEP && isDue() && mayWrite.getAsBoolean();
                checks++) {
            Queued next = queue.first();
            Pending pending = takeIfPending(records);
            if (pending != null && mayFire(next, pending.timer)) {
                TimerRecord timer = pending.timer;
                Transaction ending = pending.ending;
                firing.add(next);
                // The record is a view of its whole entry, so the callback keeps only these values.
                String key = timer.records().partitionKey();
                boolean hasEvent = ending.eventCount() > 1;
                writer.accept(
                        new Write(
                                ending,
                                timer.whilePending(),
                                result -> onResult(next, key, hasEvent, result)));
            }
        }
    }

    /// An import can bring the event of a timer that an earlier import has set. Any other event
    /// with its id must not keep it from firing (J10).
    private Transaction endingOf(Queued queued, TimerRecord timer) {
        long now = gate.time().wall();
        if (!queued.isIdTaken) {
            return timer.firing(now);
        }
        TimerRecord renamed = timer.withOtherIds(now);
        boolean hasEvent =
                logs.event(timer.records().partitionKey(), timer.eventId())
                        .filter(timer::isOwnEvent)
                        .isPresent();
        return hasEvent ? renamed.cancelling(now) : renamed.firing(now);
    }

    private boolean isDue() {
        return !queue.isEmpty() && gate.isDue(queue.first().at);
    }

    /// Removes the first timer from the queue, unless its whole log cannot be read.
    private @Nullable Pending takeIfPending(RecordCache records) {
        try {
            Pending pending = readIfPending(queue.first(), records);
            Queued _ = take();
            return pending;
        } catch (StorageException e) {
            failure = e;
            retry(take().again(gate.time().wall() + RETRY_MICROS));
            return null;
        }
    }

    private Queued take() {
        return remove(queue.first());
    }

    private Queued remove(Queued queued) {
        queue.remove(queued);
        retrying -= queued.isRetry ? 1 : 0;
        return queued;
    }

    private @Nullable Pending readIfPending(Queued queued, RecordCache records) {
        TimerRecord timer = records.read(queued.log, queued.sequence);
        return timer != null && !records.hasEnded(timer) && !logs.isDeleted(timer.subject())
                ? new Pending(timer, endingOf(queued, timer))
                : null;
    }

    /// An append waits for a lock, so a locked key gets one attempt at a time (J7).
    private boolean mayFire(Queued queued, TimerRecord timer) {
        if (gate.holds(timer)) {
            held++;
            forgotten.merge(queued.log, queued.foundFrom, TimerProgress::earliest);
            return false;
        }
        String key = timer.records().partitionKey();
        Long attemptAt = lockedKeys.get(key);
        if (attemptAt != null && !gate.isDue(attemptAt)) {
            retry(queued.again(attemptAt));
            return false;
        } else if (attemptAt != null) {
            lockedKeys.put(key, gate.time().wall() + RETRY_MICROS);
        }
        return true;
    }

    private void onResult(Queued queued, String key, boolean hasEvent, AppendResult result) {
        if (result instanceof AppendResult.Appended appended && !appended.duplicate() && hasEvent) {
            fired++;
        }
        if (!firing.remove(queued)) {
            // A rewind finds the timer again.
            return;
        }
        long retryAt = gate.time().wall() + RETRY_MICROS;
        switch (result) {
            case AppendResult.Appended _,
                    AppendResult.VersionConflict _,
                    AppendResult.StreamDeleted _ ->
                    lockedKeys.remove(key);
            // A retry could be forgotten, and the next attempt would use the same id.
            case AppendResult.EventIdConflict _ -> queue.add(queued.withTakenId());
            case AppendResult.Locked _ -> {
                lockedKeys.put(key, retryAt);
                retry(queued.again(retryAt));
            }
            default -> retry(queued.again(retryAt));
        }
    }

    /// Timers that cannot fire leave half of the memory to the others (J7).
    private void retry(Queued queued) {
        if (retrying < queuedMax / 2) {
            retrying += queue.add(queued) ? 1 : 0;
        } else {
            forget(queued, gate.time().wall() + REWIND_MICROS);
        }
    }

    /// @param findAt the time of the rewind that finds it again
    private void forget(Queued queued, long findAt) {
        forgotten.merge(queued.log, queued.foundFrom, TimerProgress::earliest);
        forgottenDue = Math.min(forgottenDue, queued.due);
        rewindAt = Math.min(rewindAt, findAt);
    }

    private SortedMap<PartitionId, TimerProgress> progress() {
        SortedMap<PartitionId, TimerProgress> all = new TreeMap<>();
        cursors.forEach((log, cursor) ->
                all.put(
                        log,
                        cursor.progress()
                                .earliest(forgotten.getOrDefault(log, TimerProgress.END))));
        List<Queued> open = new ArrayList<>(queue);
        open.addAll(firing);
        open.forEach(each -> all.merge(each.log, each.foundFrom, TimerProgress::earliest));
        return all;
    }

    /// The progress only saves work after a takeover, so it waits for the end of a backlog.
    private void saveProgress(Consumer<Write> writer) {
        long work = cursors.values().stream().mapToLong(TimerCursor::work).sum();
        if (!isSaving && work - savedWork >= limits.workPerSave() && !hasMore()) {
            isSaving = true;
            savedWork = work;
            writer.accept(
                    new Write(
                            ProgressRecords.toTransaction(logs, progress(), gate.time().wall()),
                            List.of(),
                            _ -> isSaving = false));
        }
    }

    /// {@return whether the last step has left work that is due}
    public boolean hasMore() {
        return hasMore || isDue();
    }

    /// {@return whether a write has no result yet}
    public boolean isWaiting() {
        return !firing.isEmpty();
    }

    /// {@return the earliest due time of the timers that it has found, and that have neither ended
    /// nor wait for an operator; `Long.MAX_VALUE` without any}
    public long earliestDue() {
        long earliest = forgottenDue;
        for (Queued each : queue) {
            earliest = Math.min(earliest, each.due);
        }
        for (Queued each : firing) {
            earliest = Math.min(earliest, each.due);
        }
        return earliest;
    }

    /// {@return the number of due timers that it has left for an operator to resume}
    public long held() {
        return held;
    }

    /// {@return the number of timers in memory}
    public int loaded() {
        return queue.size() + firing.size();
    }

    /// {@return the number of timers that it has fired}
    public long fired() {
        return fired;
    }
}

package io.ridgeline.engine.timer;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fires the timers of one partition, while a node coordinates it. Not thread-safe.
///
/// Each firing is a conditional append, so two schedulers of one partition only waste work (J1).
/// Memory has only the places of the timers that are due soon, up to a limit. A timer that must
/// wait for long is forgotten, and found again by a *rewind* of the cursors. Times are in
/// microseconds since 1970.
public final class TimerScheduler {
    /// The time before a minute at which its timers are loaded.
    private static final long LOOKAHEAD_MICROS = 10_000_000;

    private static final long RETRY_MICROS = 1_000_000;
    private static final long REWIND_MICROS = 10_000_000;
    private static final int PAGES_PER_STEP = 64;
    private static final int CHECKS_PER_STEP = 1_024;

    /// The limits of a scheduler.
    ///
    /// @param queuedMax the number of timers in memory at which it loads no further page
    /// @param writesMax the number of writes that are under way at a time
    /// @param workPerSave the number of records after which it stores its progress
    /// @param lookupMinutesMax the time from which on reading all timers is cheaper than looking up
    ///   each hour
    public record Limits(
            int queuedMax, int writesMax, int pageBytes, int workPerSave, long lookupMinutesMax) {}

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
    /// @param hasEvent whether its event is stored already
    private record Queued(
            long at,
            long due,
            PartitionId log,
            long sequence,
            TimerProgress foundFrom,
            boolean isRetry,
            boolean hasEvent) {
        Queued again(long time, boolean isStored) {
            return new Queued(time, due, log, sequence, foundFrom, true, hasEvent || isStored);
        }
    }

    private final TimerLogs logs;
    private final Limits limits;
    private final SortedMap<PartitionId, TimerCursor> cursors = new TreeMap<>();
    private final PriorityQueue<Queued> queue =
            new PriorityQueue<>(
                    Comparator.comparingLong(Queued::at)
                            .thenComparing(Queued::log)
                            .thenComparingLong(Queued::sequence));
    private final Set<Queued> firing = new LinkedHashSet<>();

    /// The progress from which the forgotten timers of each log are found again.
    private final Map<PartitionId, TimerProgress> forgotten = new HashMap<>();

    /// The time of the next attempt for each key that was locked.
    private final Map<String, Long> lockedKeys = new HashMap<>();

    private TimerGate gate;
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
    /// @param writesMax the number of timers to fire at most
    public void step(TimerGate next, int writesMax, Consumer<Write> writer) {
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
        if (rewinds) {
            beginAt(progress());
        }
        lockedKeys.values().removeIf(at -> Math.abs(now - at) > REWIND_MICROS);
        hasMore = load(lastWanted);
        fire(Math.min(writesMax, limits.writesMax() - firing.size()), writer);
        saveProgress(writer);
        StorageException failed = failure;
        if (failed != null) {
            failure = null;
            throw failed;
        }
    }

    /// Timers are loaded before any fires, so they usually fire in the order of their times.
    private boolean load(long lastWanted) {
        boolean isIncomplete = false;
        for (TimerCursor cursor : cursors.values()) {
            try {
                isIncomplete |= load(cursor, lastWanted);
            } catch (StorageException e) {
                failure = e;
            }
        }
        return isIncomplete;
    }

    private boolean load(TimerCursor cursor, long lastWanted) {
        boolean mayHaveMore = true;
        for (int pages = 0; pages < PAGES_PER_STEP && mayHaveMore && hasRoom(); pages++) {
            // Both advance, so that neither a stream of new timers nor a backlog starves.
            boolean inLog = cursor.followLog(this::add);
            mayHaveMore = cursor.followTime(lastWanted, this::add) || inLog;
        }
        return mayHaveMore && hasRoom();
    }

    private boolean hasRoom() {
        return queue.size() < limits.queuedMax();
    }

    private void add(TimerRecord timer, TimerProgress foundFrom) {
        long due = timer.setting().dueMicros();
        queue.add(new Queued(due, due, timer.log(), timer.sequence(), foundFrom, false, false));
    }

    private void fire(int writesMax, Consumer<Write> writer) {
        int writes = 0;
        for (int checks = 0; checks < CHECKS_PER_STEP && writes < writesMax && isDue(); checks++) {
            Queued next = queue.element();
            TimerRecord timer = takeIfPending();
            if (timer != null && mayFire(next, timer)) {
                long now = gate.time().wall();
                firing.add(next);
                writes++;
                writer.accept(
                        new Write(
                                next.hasEvent ? timer.cancelling(now) : timer.firing(now),
                                timer.whilePending(),
                                result -> onResult(next, timer, result)));
            }
        }
    }

    private boolean isDue() {
        return !queue.isEmpty() && gate.isDue(queue.element().at);
    }

    /// Removes the first timer from the queue, unless its whole log cannot be read.
    private @Nullable TimerRecord takeIfPending() {
        try {
            TimerRecord timer = readIfPending(queue.element());
            Queued _ = take();
            return timer;
        } catch (StorageException e) {
            failure = e;
            retry(take().again(gate.time().wall() + RETRY_MICROS, false));
            return null;
        }
    }

    private Queued take() {
        Queued first = queue.remove();
        retrying -= first.isRetry ? 1 : 0;
        return first;
    }

    private @Nullable TimerRecord readIfPending(Queued queued) {
        for (Entry entry : logs.transactionAt(queued.log, queued.sequence)) {
            for (TimerRecord timer : TimerRecord.allIn(entry)) {
                if (timer.sequence() == queued.sequence
                        && logs.nextVersion(timer.records()) == timer.version() + 1
                        && !logs.isDeleted(timer.subject())) {
                    return timer;
                }
            }
        }
        return null;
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
            retry(queued.again(attemptAt, false));
            return false;
        } else if (attemptAt != null) {
            lockedKeys.put(key, gate.time().wall() + RETRY_MICROS);
        }
        return true;
    }

    private void onResult(Queued queued, TimerRecord timer, AppendResult result) {
        if (result instanceof AppendResult.Appended appended
                && !appended.duplicate()
                && !queued.hasEvent) {
            fired++;
        }
        if (!firing.remove(queued)) {
            // A rewind finds the timer again.
            return;
        }
        String key = timer.records().partitionKey();
        long retryAt = gate.time().wall() + RETRY_MICROS;
        switch (result) {
            case AppendResult.Appended _,
                    AppendResult.VersionConflict _,
                    AppendResult.StreamDeleted _ ->
                    lockedKeys.remove(key);
            // An import has brought the event of a timer that an earlier import has set.
            case AppendResult.EventIdConflict _ -> retry(queued.again(retryAt, true));
            case AppendResult.Locked _ -> {
                lockedKeys.put(key, retryAt);
                retry(queued.again(retryAt, false));
            }
            default -> retry(queued.again(retryAt, false));
        }
    }

    /// Timers that cannot fire leave half of the memory to the others (J7).
    private void retry(Queued queued) {
        if (retrying < limits.queuedMax() / 2) {
            retrying++;
            queue.add(queued);
        } else {
            forgotten.merge(queued.log, queued.foundFrom, TimerProgress::earliest);
            forgottenDue = Math.min(forgottenDue, queued.due);
            rewindAt = Math.min(rewindAt, gate.time().wall() + REWIND_MICROS);
        }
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

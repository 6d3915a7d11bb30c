package io.ridgeline.engine.timer;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Selection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds each timer of a partition in one log once, shortly before it is due (J3). It follows the
/// end of the log, and passes the timers of later minutes. When such a minute comes, the index
/// finds them again. Not thread-safe.
final class TimerCursor {
    private final TimerLogs logs;
    private final PartitionId log;
    private final int pageBytes;

    /// The last sequence that the cursor has passed.
    private long sequence;

    /// The first minute that no lookup has begun for.
    private long minute;

    private long lastMinute;
    private @Nullable Lookup lookup;

    /// The number of records that it has read, and of hours that it has passed.
    private long work;

    /// Takes the timers that a cursor finds.
    interface Receiver {
        /// {@return false to end the page before the next timer}
        boolean hasRoom();

        /// Takes a timer.
        ///
        /// @param foundFrom the progress from which the timer would be found again
        void add(TimerRecord timer, TimerProgress foundFrom);
    }

    /// A search for the timers of a minute or an hour, among those that the cursor has passed.
    private record Lookup(Selection selection, long firstMinute, long next, long lastSequence) {
        Lookup from(long sequence) {
            return new Lookup(selection, firstMinute, sequence, lastSequence);
        }
    }

    TimerCursor(
            TimerLogs logs, PartitionId log, TimerProgress from, long nowMinute, int pageBytes) {
        this.logs = logs;
        this.log = log;
        this.pageBytes = pageBytes;
        sequence = from.sequence();
        minute = Math.min(from.minute(), nowMinute);
        lastMinute = from.lastMinute();
    }

    /// {@return the progress, if all timers that it has delivered have ended}
    TimerProgress progress() {
        return new TimerProgress(
                sequence, lookup == null ? minute : lookup.firstMinute, lastMinute);
    }

    long work() {
        return work;
    }

    /// {@return whether it delivers timers long after a minute, because the time has gone back}
    boolean isFarAheadOf(long lastWanted) {
        return minute > lastWanted + 2;
    }

    /// Reads a page of the timers that were set since the last call.
    ///
    /// @return whether there may be more
    boolean followLog(Receiver receiver) {
        long end = logs.lastSequence(log);
        if (sequence >= end) {
            return false;
        }
        List<Entry> page =
                logs.mayHaveTimersAfter(log, sequence)
                        ? logs.select(
                                log, TimerIndex.ALL, sequence + 1, Direction.FORWARD, pageBytes)
                        : List.of();
        for (Entry entry : page) {
            for (TimerRecord timer : TimerRecord.allIn(entry)) {
                if (timer.sequence() > sequence && !receiver.hasRoom()) {
                    return true;
                } else if (timer.sequence() > sequence && isOwn(timer)) {
                    onNew(timer, receiver);
                    sequence = timer.sequence();
                }
            }
        }
        sequence = page.isEmpty() ? end : page.getLast().transaction().lastSequence();
        return !page.isEmpty();
    }

    private void onNew(TimerRecord timer, Receiver receiver) {
        long due = TimerIndex.minuteOf(timer.setting().dueMicros());
        lastMinute = Math.max(lastMinute, due);
        if (due < minute) {
            // Its minute can be long ago, and a search from there would look up every hour since.
            receiver.add(timer, new TimerProgress(timer.sequence() - 1, Long.MAX_VALUE, -1));
        }
    }

    /// Reads a page of the timers that it has passed, and that are due up to a minute.
    ///
    /// @return whether there may be more
    boolean followTime(long lastWanted, Receiver receiver) {
        Lookup current = lookup == null ? beginLookup(lastWanted) : lookup;
        if (current == null) {
            return false;
        }
        // A read that throws must leave the lookup to be repeated.
        lookup = current;
        List<Entry> page =
                logs.select(log, current.selection, current.next, Direction.FORWARD, pageBytes);
        for (Entry entry : page) {
            for (TimerRecord timer : TimerRecord.allIn(entry)) {
                long due = TimerIndex.minuteOf(timer.setting().dueMicros());
                if (due >= current.firstMinute
                        && due < minute
                        && timer.sequence() >= current.next
                        && timer.sequence() <= current.lastSequence
                        && isOwn(timer)) {
                    if (!receiver.hasRoom()) {
                        lookup = current.from(timer.sequence());
                        return true;
                    }
                    receiver.add(timer, new TimerProgress(Long.MAX_VALUE, due, -1));
                }
            }
        }
        long next =
                page.isEmpty() ? Long.MAX_VALUE : page.getLast().transaction().lastSequence() + 1;
        lookup = next > current.lastSequence ? null : current.from(next);
        return true;
    }

    private @Nullable Lookup beginLookup(long lastWanted) {
        long first = minute;
        if (first > lastWanted || first > lastMinute) {
            minute = Math.max(first, lastWanted + 1);
            return null;
        }
        boolean beginsHour = first % TimerIndex.MINUTES_PER_HOUR == 0;
        boolean takesHour = beginsHour && first + TimerIndex.MINUTES_PER_HOUR - 1 <= lastWanted;
        work += beginsHour ? 1 : 0;
        minute += takesHour ? TimerIndex.MINUTES_PER_HOUR : 1;
        return new Lookup(
                takesHour ? TimerIndex.dueInHourOf(first) : TimerIndex.dueInMinute(first),
                first,
                0,
                sequence);
    }

    private boolean isOwn(TimerRecord timer) {
        work++;
        return log.equals(logs.partition()) || logs.owns(timer.records().partitionKey());
    }
}

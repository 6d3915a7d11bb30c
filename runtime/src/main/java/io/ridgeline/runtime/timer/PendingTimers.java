package io.ridgeline.runtime.timer;

import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.engine.timer.TimerRecord;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.util.List;
import java.util.Optional;

/// Tells which timers are pending, with all writes that were acknowledged before a snapshot. Its
/// methods block, and throw `RefusedException`.
public record PendingTimers(ReadSnapshot snapshot) {
    /// {@return whether a timer has not ended}
    public boolean isPending(TimerRecord timer) {
        return wasPending(timer, Long.MAX_VALUE);
    }

    /// {@return whether a timer was pending after the transaction with an ordinal}
    boolean wasPending(TimerRecord timer, long ordinal) {
        InternalStreamReader records = snapshot.of(timer.records());
        boolean isLast = records.nextVersion() == timer.version() + 1;
        return timer.commitTime() <= ordinal
                && (isLast || (ordinal < Long.MAX_VALUE && endOf(timer, records) > ordinal))
                && snapshot.of(timer.subject()).firstVersion() != Trim.DELETED;
    }

    /// {@return the first ordinal of the transaction that has ended a timer}
    private static long endOf(TimerRecord timer, InternalStreamReader records) {
        for (Partition partition : records.partitions()) {
            List<Entry> next =
                    ConfirmedLog.published(partition).stream(
                            timer.records(), timer.version() + 1, Direction.FORWARD, 1);
            if (!next.isEmpty()) {
                return next.getFirst().transaction().commitTime();
            }
        }
        return Long.MAX_VALUE;
    }

    /// {@return the pending timer with a name}
    Optional<TimerRecord> find(StreamKey stream, String name) {
        StreamKey records = TimerStreams.of(stream, name);
        for (Partition partition : snapshot.of(records).partitions().reversed()) {
            Optional<Entry> last = ConfirmedLog.published(partition).last(records);
            if (last.isPresent()) {
                // It can be newer than the snapshot, so the log itself tells that it is the last.
                return TimerRecord.allIn(last.get()).stream()
                        .filter(timer -> timer.records().equals(records))
                        .filter(_ -> snapshot.of(stream).firstVersion() != Trim.DELETED)
                        .findFirst();
            }
        }
        return Optional.empty();
    }
}

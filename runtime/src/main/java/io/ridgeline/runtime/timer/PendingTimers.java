package io.ridgeline.runtime.timer;

import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.engine.timer.TimerEnds;
import io.ridgeline.engine.timer.TimerRecord;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Tells which timers are pending, with all writes that were acknowledged before a snapshot. For
/// one thread; its methods block, and throw `RefusedException`.
public final class PendingTimers {
    private final ReadSnapshot snapshot;

    private final TimerEnds ends;

    // One request can set a thousand timers, and its log may be on another node.
    private @Nullable StreamKey lastSubject;
    private boolean isSubjectDeleted;

    /// Creates one.
    public PendingTimers(ReadSnapshot snapshot) {
        this.snapshot = snapshot;
        ends = new TimerEnds((records, version) -> snapshot.of(records).transactionFrom(version));
    }

    /// {@return whether a timer has not ended}
    public boolean isPending(TimerRecord timer) {
        return wasPending(timer, Long.MAX_VALUE);
    }

    /// {@return whether a timer was pending after the transaction with an ordinal}
    boolean wasPending(TimerRecord timer, long ordinal) {
        return timer.commitTime() <= ordinal
                && ends.of(timer).map(end -> end.commitTime() > ordinal).orElse(true)
                && !isDeleted(timer.subject());
    }

    private boolean isDeleted(StreamKey subject) {
        if (!subject.equals(lastSubject)) {
            isSubjectDeleted = snapshot.of(subject).firstVersion() == Trim.DELETED;
            lastSubject = subject;
        }
        return isSubjectDeleted;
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
                        .filter(_ -> !isDeleted(stream))
                        .findFirst();
            }
        }
        return Optional.empty();
    }
}

package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.Attempts;
import io.ridgeline.engine.group.Report;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A hash range that is assigned to the member.
final class OwnedRange {
    /// Further events are not remembered, and are repeated if the range moves.
    private static final int HANDLED_MAX = 2_048;

    /// The place of a reader that several ranges share.
    static final class Cursor {
        /// The ordinal of the last event that was read.
        long position;

        Cursor(long position) {
            this.position = position;
        }
    }

    final int index;
    final long generation;
    final RangeAttempts attempts;

    /// No event up to this ordinal is left to read, wherever the cursor is.
    long floor;

    /// Null unless the range is being read.
    @Nullable Cursor cursor;

    boolean awaitsPosition;
    boolean isResumed;
    boolean isRevoked;
    boolean isReleased;

    /// Whether the leader has taken it away, so that its events count for nothing.
    boolean isDropped;

    /// All events up to this ordinal are handled or parked, as of the last report.
    long checkpoint;

    /// The same without the streams that are failing.
    long clearUpTo;

    /// An ordinal to reach even without events, and the time at which it was set; −1 for none.
    long goal = -1;

    long goalSetNanos;

    /// Whether it has reached a goal in time.
    boolean isCaughtUp;

    /// The events that are not to be delivered, sorted.
    private long[] omitted;

    private long[] handled = new long[0];
    private int handledCount;

    OwnedRange(Assignment.Range assigned, Attempts earlier) {
        attempts = new RangeAttempts(earlier);
        index = assigned.index();
        generation = assigned.generation();
        floor = assigned.after();
        checkpoint = floor;
        omitted = assigned.handled().stream().mapToLong(Long::longValue).sorted().toArray();
    }

    /// {@return the ordinal up to which its events were read}
    long position() {
        return cursor == null ? floor : Math.max(floor, cursor.position);
    }

    /// Continues with another cursor, or with none.
    void moveTo(@Nullable Cursor next) {
        floor = position();
        cursor = next;
    }

    /// Begins at the member's own position.
    void resume(long after) {
        floor = after;
        isResumed = true;
    }

    /// {@return whether it has yet to read up to its goal}
    boolean lacksGoal() {
        return cursor != null && goal > position();
    }

    void omit(long ordinal) {
        omitted =
                LongStream.concat(Arrays.stream(omitted), LongStream.of(ordinal))
                        .sorted()
                        .distinct()
                        .toArray();
    }

    boolean omits(long ordinal) {
        return omitted.length > 0 && Arrays.binarySearch(omitted, ordinal) >= 0;
    }

    void onHandled(long ordinal) {
        if (handledCount == handled.length && handledCount < HANDLED_MAX) {
            handled = Arrays.copyOf(handled, Math.max(8, 2 * handledCount));
        }
        if (handledCount < handled.length) {
            handled[handledCount++] = ordinal;
        }
    }

    /// {@return the progress up to [#checkpoint]}
    Report.Progress report() {
        int kept = 0;
        for (int i = 0; i < handledCount; i++) {
            if (handled[i] > checkpoint) {
                handled[kept++] = handled[i];
            }
        }
        handledCount = kept;
        List<Long> later =
                isReleased
                        ? LongStream.concat(Arrays.stream(handled, 0, kept), Arrays.stream(omitted))
                                .filter(ordinal -> ordinal > checkpoint)
                                .limit(HANDLED_MAX)
                                .boxed()
                                .toList()
                        : List.of();
        return new Report.Progress(index, generation, checkpoint, isResumed, isReleased, later);
    }
}

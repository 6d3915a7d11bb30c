package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import java.util.Set;

/// The work that a member's ranges have passed without handling it: whole streams, or single
/// events. It is read again after an operator's retry.
sealed interface Parking permits Backlogs, EventParking {
    /// Takes a state from the leader.
    ///
    /// @param isNew whether the range, or the command that caused the state, is new to the member
    void onAssigned(OwnedRange range, ParkedStream state, boolean isNew);

    /// Parks an event that has failed too often. It waits in the queue, and is removed from it.
    void park(PendingEvent event, ParkedStream state);

    /// Takes the stream of a failed event out of the queue, if possible, for as long as the queue
    /// delays it. The stream then catches up as after a retry.
    default void setAside(PendingEvent event, ParkedStream state) {}

    /// Lets the streams catch up that were set aside, and are no longer delayed.
    ///
    /// @return whether there are any
    default boolean wake() {
        return false;
    }

    void onHandled(PendingEvent event);

    void removeAll(OwnedRange range);

    /// Forgets the streams of a range that is read again from an ordinal, unless they are parked at
    /// the next event.
    default void onResumed(OwnedRange range, long after) {}

    /// Takes an operator's command for a resumed range, unless its stream is no longer parked at
    /// that event.
    default void onCommand(OwnedRange range, ParkedStream state) {}

    /// {@return the states for the next report}
    List<ParkedStream> states();

    /// {@return a number that rises when there are new states to report}
    long changes();

    /// Notes that the leader has taken the states up to a value of [#changes].
    default void onConfirmed(long changes) {}

    /// {@return whether no further event may be sent until the leader has answered}
    boolean isFull(int parkedMax);

    /// {@return the ordinal up to which no retry needs an event}
    long caughtUpTo();

    /// {@return whether events are left to read}
    boolean isBehind();

    /// Reads the events to retry into the queue.
    ///
    /// @return `DRAINED` if none is left
    LogMerge.Pause read();

    /// {@return whether a range must pass an event without delivering it}
    default boolean omits(StreamKey stream, long ordinal) {
        return false;
    }

    /// {@return an ordinal that the ranges must reach even without events; −1 for none}
    default long goal() {
        return -1;
    }

    /// Notes that a reader of ranges has no further event up to an ordinal.
    default void onReached(OwnedRange.Cursor cursor, long reached) {}

    /// Notes that the checkpoints of the ranges are up to date.
    ///
    /// @param unfinished the streams with retried events in the queue
    default void forgetCaughtUp(Set<StreamKey> unfinished) {}

    /// Frees its feed.
    void close();
}

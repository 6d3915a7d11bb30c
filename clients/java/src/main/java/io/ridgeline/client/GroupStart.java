package io.ridgeline.client;

import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.client.internal.OrderedPlace;
import java.time.Instant;

/// The place at which a new [Group] begins, or to which it is [reset][Groups#reset].
public final class GroupStart {
    /// Starts at the oldest event.
    public static final GroupStart START =
            new GroupStart(io.ridgeline.api.v1.GroupStart.newBuilder());

    /// Starts after all events that were acknowledged before the group is created or reset.
    public static final GroupStart END =
            new GroupStart(io.ridgeline.api.v1.GroupStart.newBuilder().setEnd(true));

    final io.ridgeline.api.v1.GroupStart message;

    private GroupStart(io.ridgeline.api.v1.GroupStart.Builder message) {
        this.message = message.build();
    }

    /// {@return a start after a position, such as the checkpoint of a subscription that the group
    /// replaces}
    public static GroupStart after(Position position) {
        return new GroupStart(
                io.ridgeline.api.v1.GroupStart.newBuilder().setAfter(position.toMessage()));
    }

    /// {@return a start after the event with an [ordinal][RecordedEvent#ordinal()]}
    ///
    /// @param ordinal at least 0, and not in the future
    public static GroupStart afterOrdinal(long ordinal) {
        return of(OrderedPlace.atOrdinal(ordinal));
    }

    /// {@return a start at the opaque checkpoint of an ordered read or subscription} Such
    /// checkpoints come from [EventIterator#checkpoint] and [EventHandler#onOpaqueCheckpoint].
    public static GroupStart atCheckpoint(String checkpoint) {
        return of(OrderedPlace.atCheckpoint(checkpoint, false));
    }

    /// {@return a start at the first event that was committed at or after a time}
    ///
    /// @param time not in the future
    public static GroupStart at(Instant time) {
        return of(OrderedPlace.atTime(time));
    }

    private static GroupStart of(OrderStart start) {
        return new GroupStart(io.ridgeline.api.v1.GroupStart.newBuilder().setOrder(start));
    }
}

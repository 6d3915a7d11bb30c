package io.ridgeline.client;

import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.client.internal.OrderedPlace;
import io.ridgeline.client.internal.PositionCodec;
import java.time.Instant;

/// The place at which a new [Group] begins, or to which it is [reset][Groups#reset].
public final class GroupStart {
    /// The oldest event.
    public static final GroupStart START =
            new GroupStart(io.ridgeline.api.v1.GroupStart.newBuilder());

    /// After all events that were acknowledged before.
    public static final GroupStart END =
            new GroupStart(io.ridgeline.api.v1.GroupStart.newBuilder().setEnd(true));

    final io.ridgeline.api.v1.GroupStart message;

    private GroupStart(io.ridgeline.api.v1.GroupStart.Builder message) {
        this.message = message.build();
    }

    /// {@return the place after a position, such as the checkpoint of a subscription that the group
    /// replaces}
    public static GroupStart after(Position position) {
        return new GroupStart(
                io.ridgeline.api.v1.GroupStart.newBuilder()
                        .setAfter(PositionCodec.encode(position)));
    }

    /// {@return the place after an ordinal}
    ///
    /// @param ordinal at least 0, and not in the future
    public static GroupStart afterOrdinal(long ordinal) {
        return of(OrderedPlace.atOrdinal(ordinal));
    }

    /// {@return the place of the opaque checkpoint of an ordered reader}
    public static GroupStart atCheckpoint(String checkpoint) {
        return of(OrderedPlace.atCheckpoint(checkpoint, false));
    }

    /// {@return the place of the first event that was committed at or after a time}
    ///
    /// @param time not in the future
    public static GroupStart at(Instant time) {
        return of(OrderedPlace.atTime(time));
    }

    private static GroupStart of(OrderStart start) {
        return new GroupStart(io.ridgeline.api.v1.GroupStart.newBuilder().setOrder(start));
    }
}

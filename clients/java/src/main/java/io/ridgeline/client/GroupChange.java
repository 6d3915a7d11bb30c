package io.ridgeline.client;

import java.util.OptionalLong;

/// The result of a command that creates, changes or deletes a consumer group.
public final class GroupChange {
    private final io.ridgeline.api.v1.GroupChange message;

    GroupChange(io.ridgeline.api.v1.GroupChange message) {
        this.message = message;
    }

    /// {@return the status of the group after the command; for a dry run or a deletion, the status
    /// before it}
    public GroupStatus status() {
        return new GroupStatus(message.getStatus());
    }

    /// {@return whether the command has changed the group} It is false after a dry run, and if the
    /// group was already in the requested state.
    public boolean isChanged() {
        return message.getChanged();
    }

    /// {@return the number of events that the group has to handle after a reset; empty for other
    /// commands, and if they could not be counted} Above 1,000, it is an estimate.
    public OptionalLong eventsAfterReset() {
        return message.hasEventsAfterReset()
                ? OptionalLong.of(message.getEventsAfterReset())
                : OptionalLong.empty();
    }
}

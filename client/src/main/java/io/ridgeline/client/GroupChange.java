package io.ridgeline.client;

import java.util.OptionalLong;

/// The result of a command for a group.
public final class GroupChange {
    private final io.ridgeline.api.v1.GroupChange message;

    GroupChange(io.ridgeline.api.v1.GroupChange message) {
        this.message = message;
    }

    /// {@return the group after the command; for a dry run or a deletion, before it}
    public GroupStatus status() {
        return new GroupStatus(message.getStatus());
    }

    /// {@return false after a dry run, or if the group was in the wanted state already}
    public boolean isChanged() {
        return message.getChanged();
    }

    /// {@return for a reset, the number of events to handle after it, if they could be counted}
    /// Above 1,000, it is an estimate.
    public OptionalLong eventsAfterReset() {
        return message.hasEventsAfterReset()
                ? OptionalLong.of(message.getEventsAfterReset())
                : OptionalLong.empty();
    }
}

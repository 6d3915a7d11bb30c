package io.ridgeline.client;

import java.util.List;
import java.util.Optional;

/// The result of a command for a [RetentionRule], or of its dry run.
public final class RetentionChange {
    private final io.ridgeline.api.v1.RetentionChange message;

    RetentionChange(io.ridgeline.api.v1.RetentionChange message) {
        this.message = message;
    }

    /// {@return whether the command changes the rules; false if they were already in the requested
    /// state}
    public boolean isChanged() {
        return message.getChanged();
    }

    /// {@return the rule that the same streams had before the command; empty if there was none}
    public Optional<RetentionRule> previous() {
        return message.hasPrevious()
                ? Optional.of(new RetentionRule(message.getPrevious()))
                : Optional.empty();
    }

    /// {@return for a dry run, the number of events that would be deleted now}
    public long events() {
        return message.getPreview().getEvents();
    }

    /// {@return for a dry run, the size in bytes of the data and metadata that would be deleted}
    public long bytes() {
        return message.getPreview().getBytes();
    }

    /// {@return for a dry run, the names of up to ten streams in which events would be deleted}
    public List<String> streams() {
        return message.getPreview().getStreamsList();
    }

    /// {@return for a dry run, the number of further events that would be deleted once consumer
    /// groups have handled them}
    public long waitingEvents() {
        return message.getPreview().getWaitingEvents();
    }

    /// {@return for a dry run, up to ten consumer groups that hold back the [#waitingEvents]; none
    /// for a user who is limited to some streams}
    public List<String> groups() {
        return message.getPreview().getGroupsList();
    }

    /// {@return whether a dry run has counted all events} It ends after some seconds; its numbers
    /// are then lower bounds.
    public boolean isComplete() {
        return message.getPreview().getComplete();
    }
}

package io.ridgeline.client;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.Micros;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A timer that had neither fired nor been cancelled when [Timers] listed it. Immutable.
public final class PendingTimer {
    private final io.ridgeline.api.v1.PendingTimer message;

    private PendingTimer(io.ridgeline.api.v1.PendingTimer message) {
        this.message = message;
    }

    /// {@return a pending timer that wraps a message of the gRPC API}
    public static PendingTimer of(io.ridgeline.api.v1.PendingTimer message) {
        return new PendingTimer(message);
    }

    /// {@return the stream to which the timer appends its event}
    public String stream() {
        return message.getStream();
    }

    /// {@return the partition key, which is the name of the timer's stream unless the writer chose
    /// another one}
    public String partitionKey() {
        return message.getPartitionKey().isEmpty() ? stream() : message.getPartitionKey();
    }

    /// {@return the name of the timer, which is unique within its stream}
    public String name() {
        return message.getName();
    }

    /// {@return the id that distinguishes this timer from earlier and later timers with the same
    /// name}
    public UUID id() {
        return Ids.decode(message.getId());
    }

    /// {@return the type of the event that the timer appends}
    public String type() {
        return message.getType();
    }

    /// {@return the time before which the timer does not fire, to the microsecond}
    public Instant dueAt() {
        return Micros.toInstant(message.getDueMicros());
    }

    /// {@return the commit time at which the timer was set}
    public Instant setAt() {
        return Micros.toInstant(message.getSetMicros());
    }

    /// {@return the tags of the timer's event, sorted; none for a user without the role `reader`}
    public List<Tag> tags() {
        return message.getTagsList().stream()
                .map(tag -> new Tag(tag.getKey(), tag.getValue()))
                .sorted()
                .toList();
    }

    /// {@return the schema id of the timer's event; 0 for none}
    public int schemaId() {
        return message.getSchemaId();
    }

    /// {@return the metadata of the timer's event, read-only; empty for a user without the role
    /// `reader`}
    public ByteBuffer metadata() {
        return message.getMetadata().asReadOnlyByteBuffer();
    }

    /// {@return whether the timer is paused, so that it fires only after [Timers#resume]}
    public boolean isPaused() {
        return message.getPaused();
    }

    /// {@return whether the timer's due time had passed when it was listed, by the clocks of the
    /// cluster}
    public boolean isDue() {
        return message.getDue();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PendingTimer timer && message.equals(timer.message);
    }

    @Override
    public int hashCode() {
        return id().hashCode();
    }

    @Override
    public String toString() {
        return "timer '%s' of '%s': %s at %s".formatted(name(), stream(), type(), dueAt());
    }
}

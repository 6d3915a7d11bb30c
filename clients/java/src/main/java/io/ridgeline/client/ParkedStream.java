package io.ridgeline.client;

import io.ridgeline.api.forms.Micros;
import java.time.Instant;

/// A stream that a consumer group has set aside, because one of its events has failed too often.
/// Its later events wait. In a [work queue][Group#byEvent], only the failed event is parked.
public final class ParkedStream {
    private final io.ridgeline.api.v1.ParkedStream message;

    ParkedStream(io.ridgeline.api.v1.ParkedStream message) {
        this.message = message;
    }

    /// {@return the name of the parked stream}
    public String stream() {
        return message.getStream();
    }

    /// {@return the partition key of the parked stream}
    public String partitionKey() {
        return message.getPartitionKey().isEmpty() ? stream() : message.getPartitionKey();
    }

    /// {@return the version of the failed event}
    public long version() {
        return message.getVersion();
    }

    /// {@return the ordinal of the failed event}
    public long ordinal() {
        return message.getOrdinal();
    }

    /// {@return the first 500 characters of the handler's last error}
    public String error() {
        return message.getError();
    }

    /// {@return the number of failed attempts to handle the event}
    public int attempts() {
        return message.getAttempts();
    }

    /// {@return the time of the last attempt}
    public Instant parkedAt() {
        return Micros.toInstant(message.getParkedMicros());
    }

    @Override
    public String toString() {
        return "%s at version %d: %s".formatted(stream(), version(), error());
    }
}

package io.ridgeline.client;

import java.util.Optional;

/// The tag that identifies the events of one [AppendAcross], a transaction over several partition
/// keys.
///
/// @param id a hash of the transaction's keys and event ids
/// @param parts the number of its partition keys with events
/// @param events the number of its events
public record TransactionTag(String id, int parts, int events) {
    /// The key under which events store their transaction tag.
    public static final String KEY = "$transaction";

    /// {@return the transaction tag of an event; empty if it was appended to a single key}
    public static Optional<TransactionTag> of(RecordedEvent event) {
        for (Tag tag : event.tags()) {
            if (tag.key().equals(KEY)) {
                return Optional.of(parse(tag.value()));
            }
        }
        return Optional.empty();
    }

    /// {@return the transaction tag parsed from the value of a stored `$transaction` tag}
    public static TransactionTag parse(String value) {
        String[] fields = value.split("/", -1);
        return new TransactionTag(
                fields[0], Integer.parseInt(fields[1]), Integer.parseInt(fields[2]));
    }
}

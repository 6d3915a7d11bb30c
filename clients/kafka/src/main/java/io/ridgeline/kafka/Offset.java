package io.ridgeline.kafka;

import io.ridgeline.client.GroupStart;
import io.ridgeline.client.SubscriptionBuilder;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/// The source offset of a record. Connect stores it, so later releases must read this form.
///
/// Nodes give checkpoints only between batches, but Connect can store the offset of any record. So
/// a task subscribes at the checkpoint, and leaves out the events up to the ordinal.
///
/// @param checkpoint an opaque checkpoint at or before the record; empty in an offset with which an
///   operator accepts lost history
/// @param ordinal that of the last event that was sent; −1 for none
record Offset(String checkpoint, long ordinal) {
    /// The source partition of all records. It names no cluster: the checkpoint does, and another
    /// cluster refuses it.
    static final Map<String, String> PARTITION = Map.of("source", "all");

    private static final String CHECKPOINT = "checkpoint";
    private static final String ORDINAL = "ordinal";

    /// {@return the offset that Connect has stored; null if it has none} Blocks while Kafka is
    /// away.
    static @Nullable Offset stored(OffsetStorageReader offsets) {
        Map<String, Object> stored = offsets.offset(PARTITION);
        return stored == null ? null : parse(stored);
    }

    /// @throws ConnectException if it has another form
    static Offset parse(Map<String, ?> offset) {
        String checkpoint = Objects.toString(offset.get(CHECKPOINT), "");
        long ordinal;
        try {
            ordinal = Long.parseLong(Objects.toString(offset.get(ORDINAL), "-1"));
        } catch (NumberFormatException e) {
            throw malformed(offset, e);
        }
        if (!Set.of(CHECKPOINT, ORDINAL).containsAll(offset.keySet())
                || !checkpoint.matches("[A-Za-z0-9._-]*")
                || (checkpoint.isEmpty() && ordinal < 0)) {
            throw malformed(offset, null);
        }
        return new Offset(checkpoint, ordinal);
    }

    private static ConnectException malformed(Map<String, ?> offset, @Nullable Exception cause) {
        return new ConnectException(
                "the offset is %s, expected an opaque 'checkpoint', an 'ordinal', or both"
                        .formatted(offset),
                cause);
    }

    GroupStart toGroupStart() {
        return checkpoint.isEmpty()
                ? GroupStart.afterOrdinal(ordinal)
                : GroupStart.atCheckpoint(checkpoint);
    }

    void start(SubscriptionBuilder events) {
        if (checkpoint.isEmpty()) {
            events.afterOrdinal(ordinal);
        } else {
            events.fromCheckpoint(checkpoint);
        }
    }

    /// The ordinal is a text, since many programs round numbers of this size in JSON.
    Map<String, String> toMap() {
        return Map.of(CHECKPOINT, checkpoint, ORDINAL, Long.toString(ordinal));
    }

    /// {@return the body of the request to Connect that sets this offset}
    String toRequest() {
        return "{\"offsets\":[{\"partition\":{\"source\":\"all\"},\"offset\":{\"checkpoint\":\"%s\",\"ordinal\":\"%s\"}}]}"
                .formatted(checkpoint, ordinal);
    }
}

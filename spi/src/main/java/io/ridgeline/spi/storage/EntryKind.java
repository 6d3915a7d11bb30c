package io.ridgeline.spi.storage;

import io.ridgeline.spi.codec.MalformedDataException;

/// The kind of a log entry. Only [#TRANSACTION] and [#TRIM] have events, which take sequences.
///
/// This type may grow in later releases. A storage keeps entries of every kind, stores [#code]
/// instead of the ordinal, and asks [Entry#hasEvents] instead of comparing kinds.
public enum EntryKind {
    /// Events. The payload is an [io.ridgeline.spi.event.Transaction].
    TRANSACTION(1),
    /// The first entry of an epoch, which names the coordinator and the reason for the takeover.
    EPOCH_START(2),
    /// The complete configuration of the partition: members with their storage ids, quorums, log
    /// version, slots and skipped events.
    CONFIGURATION(3),
    /// The placeholder for a lost entry without events, see [Condition.GaveUp].
    GIVEN_UP(5),
    /// A change of the partition keys that are locked by transactions over several keys. It may
    /// contain a client's data, so it must not use the reserved disk space. Once it is
    /// [erased][ErasedEntries], it has no payload.
    LOCKS(6),
    /// Deletes the oldest events of a stream. The payload is a transaction with one event, see
    /// [io.ridgeline.spi.event.Trim]. Storage indexes it like any other.
    TRIM(8);

    private final int code;

    EntryKind(int code) {
        this.code = code;
    }

    /// {@return the number of the kind in encoded entries}
    public int code() {
        return code;
    }

    /// {@return the kind with a number}
    ///
    /// @throws MalformedDataException if the kind is unknown; a reader must not skip it
    public static EntryKind of(int code) {
        return switch (code) {
            case 1 -> TRANSACTION;
            case 2 -> EPOCH_START;
            case 3 -> CONFIGURATION;
            case 5 -> GIVEN_UP;
            case 6 -> LOCKS;
            case 8 -> TRIM;
            default ->
                    throw new MalformedDataException(
                            "entry kind " + code + " is unknown; known: 1, 2, 3, 5, 6 and 8");
        };
    }
}

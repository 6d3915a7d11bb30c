package io.ridgeline.engine.request;

import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;

/// A step of the two-phase commit, for the coordinator of one partition key. It travels as an
/// [ExecuteTransaction], and can be repeated.
public record TransactionStep(Kind kind, TransactionAttempt attempt) {
    private static final String NO_EVENTS = "$none";

    /// The steps, whose order is their encoding.
    public enum Kind {
        /// Checks the conditions of a part, and locks its key. Answers `Prepared`, or `Appended` if
        /// the events exist.
        PREPARE,
        /// Appends the commit record. Answers `Appended` or `Aborted`.
        DECIDE,
        /// Answers `Appended` if the commit record exists. Otherwise it aborts the attempt, and
        /// answers `Aborted`.
        ///
        /// A partition that has ended answers `Released` instead: a later attempt may have
        /// committed in its child.
        ASK,
        /// Appends the prepared events, which unlocks the key. Answers `Appended`, or `Released` if
        /// there are none.
        COMMIT,
        /// Unlocks the key. Answers `Released`.
        ABORT
    }

    /// {@return the stand-in for the events of a request that only addresses a partition key} It is
    /// never appended.
    ///
    /// @param eventId the first event of the key's part; any id if there is none
    public static Transaction withoutEvents(String partitionKey, UUID eventId) {
        ByteBuffer empty = ByteBuffer.allocate(0);
        return Transaction.of(
                partitionKey,
                List.of(
                        new NewEvent(
                                eventId,
                                partitionKey,
                                NO_EVENTS,
                                "",
                                0,
                                0,
                                List.of(),
                                empty,
                                empty)));
    }

    /// {@return false for a result of [#withoutEvents]}
    public static boolean hasEvents(Transaction part) {
        return !part.types().getFirst().equals(NO_EVENTS);
    }
}

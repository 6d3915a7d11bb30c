package io.ridgeline.engine.log;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;

/// Checks the sequence, versions and event ids that the coordinator gave an entry (R-ER-4), as far
/// as the log of a follower can be read. A mismatch is a `ProtocolViolation`.
record EntryCheck(ReplicaLog log, Ancestry ancestry) {

    void check(Entry entry) {
        if (!entry.hasEvents()) {
            return;
        }
        if (log.endEntry() != null && entry.kind() != EntryKind.TRIM) {
            throw log.violation("entry " + entry + " follows the end of the partition");
        }
        try {
            checkAssigned(entry);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            ancestry.searchForDamage();
        }
    }

    private void checkAssigned(Entry entry) {
        Transaction transaction = entry.transaction();
        boolean mayFollowDamage =
                log.isSequenceUnsure() && transaction.firstSequence() > log.nextSequence();
        if (transaction.firstSequence() != log.nextSequence() && !mayFollowDamage) {
            throw log.violation(
                    "entry %s begins at sequence %d, next is %d"
                            .formatted(entry, transaction.firstSequence(), log.nextSequence()));
        }
        if (!ancestry.isComplete()) {
            return;
        }
        List<StreamKey> streams = transaction.streams();
        for (int i = 0; i < streams.size(); i++) {
            long last = ancestry.nextVersion(transaction, i) - 1;
            if (transaction.firstVersion(i) != last + 1) {
                throw log.violation(
                        "entry %s begins stream %s at version %d, last is %d"
                                .formatted(
                                        entry, streams.get(i), transaction.firstVersion(i), last));
            }
        }
        if (!ancestry.mayContainAny(transaction)) {
            return;
        }
        Events events = transaction.events();
        while (events.next()) {
            if (ancestry.find(transaction.partitionKey(), events.id()).isPresent()) {
                throw log.violation("entry " + entry + " repeats event " + events.id());
            }
        }
    }
}

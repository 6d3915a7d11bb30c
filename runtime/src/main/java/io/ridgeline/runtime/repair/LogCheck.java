package io.ridgeline.runtime.repair;

import io.ridgeline.api.v1.VerifyCursor;
import io.ridgeline.api.v1.VerifyReplicaResponse;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.XxHash64;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;

/// Checks a part of a confirmed log: checksums, the chain of indexes, epochs and sequences, and the
/// lookups of its events. Blocks on the disk, and changes nothing.
final class LogCheck {
    private static final int ENTRIES_MAX = 1_024;
    private static final int BYTES_MAX = 1 << 20;
    private static final int READ_BYTES = 64 << 10;
    private static final int PROBLEMS_MAX = 10;

    /// The number of ids, and of streams, that are looked up for a transaction. Each lookup reads
    /// the whole transaction, so larger ones are sampled.
    private static final int LOOKUPS_MAX = 16;

    private static final long UNKNOWN = -1;

    private final LogReader reader;
    private final boolean purgedDigest;
    private final VerifyReplicaResponse.Builder result = VerifyReplicaResponse.newBuilder();
    private final VerifyCursor.Builder cursor;

    private LogCheck(LogReader reader, VerifyCursor after, boolean purgedDigest) {
        this.purgedDigest = purgedDigest;
        this.reader = reader;
        this.cursor = after.toBuilder();
    }

    /// {@return the findings in the next entries, which may end before `lastIndex`}
    ///
    /// @param purgedDigest whether the digest must not depend on what the replica has purged
    /// @throws StorageException of kind `DAMAGED` if the storage cannot locate the entries
    static VerifyReplicaResponse entries(
            LogReader reader, VerifyCursor after, long lastIndex, boolean purgedDigest) {
        return new LogCheck(reader, after, purgedDigest)
                .run(Math.min(lastIndex, after.getIndex() + ENTRIES_MAX));
    }

    /// {@return the contradictions between a watermark and the log}
    ///
    /// @param lastSequence the last confirmed sequence; −1 if there is none
    static List<String> watermark(LogReader reader, LogPosition watermark, long lastSequence) {
        long index = watermark.index();
        try {
            List<Entry> entry = index == 0 ? List.of() : reader.entries(index, index, 1);
            if (!watermark.equals(
                    entry.isEmpty() ? LogPosition.NONE : entry.getFirst().position())) {
                return List.of("the watermark " + watermark + " is not in the log");
            }
            List<Entry> last = reader.transactions(Long.MAX_VALUE, Direction.BACKWARD, index, 1);
            long found = last.isEmpty() ? -1 : last.getFirst().transaction().lastSequence();
            return found == lastSequence
                    ? List.of()
                    : List.of(
                            "the watermark is at sequence %d, but the confirmed events end at %d"
                                    .formatted(lastSequence, found));
        } catch (StorageException e) {
            requireDamage(e);
            // The check of the entries reports it.
            return List.of();
        }
    }

    private VerifyReplicaResponse run(long lastIndex) {
        while (cursor.getIndex() < lastIndex && result.getBytes() < BYTES_MAX) {
            long next = cursor.getIndex() + 1;
            List<Entry> entries = reader.storedEntries(next, lastIndex, READ_BYTES);
            if (entries.isEmpty()) {
                result.addDamagedIndexes(next);
                cursor.setIndex(next).setNextSequence(UNKNOWN);
            }
            entries.forEach(this::check);
        }
        return result.setCursor(cursor).build();
    }

    private void check(Entry entry) {
        Entry hashed = purgedDigest ? entry.purge(_ -> true) : entry;
        byte[] bytes = new byte[hashed.lengthBytes()];
        hashed.encoded().get(bytes);
        result.setDigest(result.getDigest() + XxHash64.hash(bytes, 0));
        result.setBytes(result.getBytes() + entry.lengthBytes());
        if (entry.index() != cursor.getIndex() + 1) {
            report(entry, "follows entry " + cursor.getIndex());
        }
        if (entry.epoch() < cursor.getEpoch()) {
            report(entry, "has epoch " + entry.epoch() + " after epoch " + cursor.getEpoch());
        }
        cursor.setIndex(Math.max(entry.index(), cursor.getIndex() + 1)).setEpoch(entry.epoch());
        if (!entry.hasEvents()) {
            return;
        }
        long sequence = entry.transaction().firstSequence();
        if (cursor.getNextSequence() != UNKNOWN && sequence != cursor.getNextSequence()) {
            report(
                    entry,
                    "begins at sequence " + sequence + " instead of " + cursor.getNextSequence());
        }
        cursor.setNextSequence(sequence + entry.eventCount());
        try {
            lookUp(entry);
        } catch (StorageException e) {
            requireDamage(e);
            report(entry, "cannot be looked up: " + e.getMessage());
        }
    }

    /// The findings name no streams or ids, which an operator may not be allowed to read.
    private void lookUp(Entry entry) {
        Transaction transaction = entry.transaction();
        long index = entry.index();
        if (!beginsAt(
                index,
                reader.transactions(transaction.firstSequence(), Direction.FORWARD, index, 1))) {
            report(entry, "is missing from the index of sequences");
        }
        List<StreamKey> streams = transaction.streams();
        for (int i = 0; i < streams.size(); i += Math.ceilDiv(streams.size(), LOOKUPS_MAX)) {
            if (!beginsAt(
                    index,
                    reader.stream(
                            streams.get(i),
                            transaction.firstVersion(i),
                            Direction.BACKWARD,
                            index,
                            1))) {
                report(entry, "is missing from the index of streams");
            }
        }
        int step = Math.ceilDiv(entry.eventCount(), LOOKUPS_MAX);
        Events events = transaction.events();
        while (events.next()) {
            if (events.place() % step == 0
                    && reader.event(transaction.partitionKey(), events.id(), index)
                            .filter(found -> found.entry().index() == index)
                            .isEmpty()) {
                report(entry, "is missing from the index of event ids");
            }
        }
    }

    private static boolean beginsAt(long index, List<Entry> found) {
        return !found.isEmpty() && found.getFirst().index() == index;
    }

    private void report(Entry entry, String problem) {
        if (result.getProblemsCount() < PROBLEMS_MAX) {
            result.addProblems("entry " + entry.index() + " " + problem);
        }
    }

    private static void requireDamage(StorageException failure) {
        if (failure.kind() != StorageException.Kind.DAMAGED) {
            throw failure;
        }
    }
}

package io.ridgeline.storage.file;

import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.support.Placeholders;
import java.io.IOException;
import java.util.function.Predicate;

/// Replaces unreadable entries of an unreplicated partition by placeholders, so that the replica
/// can continue without them.
///
/// Placeholder events have their own type, which tells consumers about the loss, and keep the
/// sequences without gaps. A higher history marks the partition permanently.
final class PlaceholderWriter {
    /// The size of the entries that are checked at a time.
    private static final int READ_BYTES = 1 << 20;

    private final Bucket bucket;
    private final Log log;
    private long events;

    PlaceholderWriter(Bucket bucket, Log log) {
        this.bucket = bucket;
        this.log = log;
    }

    /// Replaces the entries that recovery did not find.
    void replaceMissing(String reason) {
        raiseHistory();
        restoreDeletions(copy ->
                copy.index() > log.last().index()
                        ? copy.epoch() >= log.last().epoch()
                        : log.nextMissing(copy.index()) == copy.index());
        long index = log.nextMissing(0);
        while (index >= 0) {
            index = log.nextMissing(replaceRange(index) + 1);
        }
        log.gaveUp(events, reason);
    }

    /// Reads the whole log, and replaces all damaged entries.
    void replaceDamaged() {
        restoreDeletions(copy ->
                copy.index() <= log.last().index()
                        && copy.epoch() == log.epochAt(copy.index())
                        && isDamaged(copy.index()));
        long first = 0;
        long index = 1;
        while (index <= log.last().index()) {
            try {
                index += log.reader().entries(index, log.last().index(), READ_BYTES).size();
            } catch (StorageException e) {
                if (e.kind() != StorageException.Kind.DAMAGED) {
                    throw e;
                }
                if (first == 0) {
                    first = index;
                    raiseHistory();
                }
                long sequence = log.nextSequenceAfter(index - 1);
                replace(index, sequence, (int) (log.nextSequenceAfter(index) - sequence));
                index++;
            }
        }
        if (first > 0) {
            log.gaveUp(events, "entry " + first + " and perhaps others cannot be read");
        }
    }

    /// Puts back the lost tombstones and erasures that have a copy.
    private void restoreDeletions(Predicate<Entry> isLost) {
        try {
            bucket.deletions()
                    .forEach(
                            log,
                            copy -> {
                                if (isLost.test(copy)) {
                                    bucket.beforeRepair(log);
                                    long location = bucket.put(log, copy.encoded(), false);
                                    if (copy.index() > log.last().index()) {
                                        log.replayEntry(copy, location);
                                    } else {
                                        log.applyRepair(copy, location);
                                    }
                                }
                            });
        } catch (IOException e) {
            throw bucket.fail(e);
        }
    }

    private boolean isDamaged(long index) {
        try {
            return log.reader().entries(index, index, 1).isEmpty();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            return true;
        }
    }

    private void raiseHistory() {
        HardState current = log.hardState();
        log.saveHardState(
                new HardState(
                        current.promisedEpoch(), current.promisedTo(), current.history() + 1));
    }

    /// Replaces consecutive missing entries. Nothing tells how many events each of them had, so the
    /// placeholder events are distributed evenly.
    ///
    /// @return the last index
    private long replaceRange(long firstIndex) {
        long lastIndex = firstIndex;
        while (log.nextMissing(lastIndex + 1) == lastIndex + 1) {
            lastIndex++;
        }
        long sequence = log.nextSequenceAfter(firstIndex - 1);
        long sequenceEnd = log.nextKnownSequence(lastIndex);
        long each = Math.ceilDiv(sequenceEnd - sequence, lastIndex - firstIndex + 1);
        for (long index = firstIndex; index <= lastIndex; index++) {
            int count = (int) Math.clamp(sequenceEnd - sequence, 0, each);
            replace(index, sequence, count);
            sequence += count;
        }
        return lastIndex;
    }

    private void replace(long index, long firstSequence, int eventCount) {
        LogPosition position = new LogPosition(index, log.epochAt(index));
        Entry entry =
                Placeholders.entry(
                        log.partition(), position, firstSequence, eventCount, bucket::newId);
        bucket.beforeRepair(log);
        long location = bucket.put(log, entry.encoded(), false);
        log.applyRepair(entry, location);
        events += eventCount;
    }
}

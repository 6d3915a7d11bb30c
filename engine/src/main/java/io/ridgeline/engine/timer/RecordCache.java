package io.ridgeline.engine.timer;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the records of timers by their sequences, and keeps the last transactions, since one of
/// them can set a thousand timers. Not thread-safe.
final class RecordCache {
    private static final int BYTES_MAX = 2 << 20;

    private final TimerLogs logs;

    /// The transactions of each log, by their last sequences.
    private final Map<PartitionId, NavigableMap<Long, Transaction>> cached = new HashMap<>();

    private final TimerEnds ends;
    private long bytes;

    RecordCache(TimerLogs logs) {
        this.logs = logs;
        ends = new TimerEnds(logs::transactionFrom);
    }

    boolean hasEnded(TimerRecord timer) {
        return ends.of(timer).isPresent();
    }

    /// {@return the record at a sequence; null if it is erased}
    @Nullable TimerRecord read(PartitionId log, long sequence) {
        Transaction transaction = transactionAt(log, sequence);
        if (transaction != null) {
            for (Events event = transaction.events(); event.next(); ) {
                if (event.sequence() == sequence) {
                    return TimerRecord.of(log, transaction, event);
                }
            }
        }
        return null;
    }

    private @Nullable Transaction transactionAt(PartitionId log, long sequence) {
        if (bytes > BYTES_MAX) {
            cached.clear();
            bytes = 0;
        }
        NavigableMap<Long, Transaction> ofLog = cached.computeIfAbsent(log, _ -> new TreeMap<>());
        Map.Entry<Long, Transaction> next = ofLog.ceilingEntry(sequence);
        if (next != null && next.getValue().firstSequence() <= sequence) {
            return next.getValue();
        }
        Entry entry = logs.transactionAt(log, sequence).stream().findFirst().orElse(null);
        if (entry == null) {
            return null;
        }
        ofLog.put(entry.transaction().lastSequence(), entry.transaction());
        bytes += entry.lengthBytes();
        return entry.transaction();
    }
}

package io.ridgeline.engine.log;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.context.NodeClock;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.support.Placeholders;
import java.util.List;

/// Keeps the node's clock at or above the times of a log's transactions, and gives new ones their
/// commit times (O1).
public final class CommitTimes {
    private final ReplicaLog log;
    private final NodeClock clock;

    /// Whether the clock has seen the last transaction that the log had at the start.
    private boolean isLoaded;

    CommitTimes(ReplicaLog log, NodeClock clock) {
        this.log = log;
        this.clock = clock;
    }

    /// {@return whether new transactions get commit times}
    ///
    /// The last configuration decides, confirmed or not. A successor may not know that it is
    /// confirmed, and must not append a transaction without a time after one with a time.
    public boolean areAssigned() {
        return !log.memberships().isEmpty()
                && log.memberships().latest().logVersion() >= Protocol.COMMIT_TIMES;
    }

    /// Raises the clock to the last transaction, unless that is done.
    ///
    /// @throws StorageException kind `DAMAGED` if it cannot be read
    public void load() {
        if (isLoaded || !areAssigned()) {
            return;
        }
        for (long sequence = log.nextSequence() - 1; sequence >= 0; ) {
            List<Entry> last =
                    log.reader().transactions(sequence, Direction.BACKWARD, log.lastIndex(), 1);
            if (last.isEmpty()) {
                break;
            }
            Transaction transaction = last.getFirst().transaction();
            clock.raise(transaction.lastTime());
            sequence =
                    Placeholders.isPlaceholder(transaction) ? transaction.firstSequence() - 1 : -1;
        }
        isLoaded = true;
    }

    /// Calls [#load] at the start, since readers may see the log before anything is appended.
    void tryLoad() {
        try {
            load();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
        }
    }

    void onAppended(Entry entry) {
        if (entry.hasEvents()) {
            clock.raise(entry.transaction().lastTime());
        }
    }

    /// The damaged entry may have been the last transaction, or have hidden it from [#load].
    void onRepaired(Entry entry) {
        onAppended(entry);
        tryLoad();
    }

    /// {@return a new transaction with its commit time, if the log has them} Call [#load] first.
    public Transaction assign(Transaction transaction) {
        return areAssigned()
                ? transaction.committedAt(clock.assign(transaction.eventCount()))
                : transaction;
    }
}

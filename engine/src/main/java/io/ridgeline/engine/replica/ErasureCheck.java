package io.ridgeline.engine.replica;

import io.ridgeline.engine.coordinator.Sequencer;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.transaction.KeyLocks;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Erasure;
import java.util.Optional;

/// Decides whether a coordinator may append an erasure, which another node has prepared from its
/// own view of the log.
record ErasureCheck(ReplicaLog log, Sequencer sequencer, KeyLocks locks) {
    /// {@return whether the request was answered}
    boolean decides(ExecuteTransaction request) {
        if (sequencer.decideByIds(request, request.transaction())) {
            return true;
        }
        Erasure erasure = Erasure.of(request.transaction());
        PartitionId partition = log.partition();
        Optional<KeyLock> open =
                locks.all().stream()
                        .filter(lock -> lock.index() <= erasure.lastIndex())
                        .findFirst();
        if (!fitsLog(erasure)) {
            sequencer.conflict(request, new AppendResult.PositionInvalid(partition));
        } else if (log.watermark().index() < erasure.lastIndex()) {
            request.answer(
                    new AppendResult.Stopped(partition, "its takeover is not confirmed yet"));
        } else if (open.isPresent()) {
            // Its commit needs the prepared events (Z4).
            request.answer(new AppendResult.Locked(partition, open.get().key()));
        } else if (erasure.events().isEmpty() && !hasPreparedCopies()) {
            request.answer(new AppendResult.Released(partition));
        } else {
            return false;
        }
        return true;
    }

    /// In another history, the same sequences are other events (Z3).
    private boolean fitsLog(Erasure erasure) {
        return erasure.history() == log.promises().history()
                && erasure.number() == log.storage().lastVersion(Erasure.STREAM) + 1;
    }

    private boolean hasPreparedCopies() {
        return log.storage()
                .lastLocks()
                .filter(last -> last.index() > log.erasures().confirmed().lastLocksIndex())
                .isPresent();
    }
}

package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.coordinator.Replication;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.transaction.KeyLocks;
import org.jspecify.annotations.Nullable;

/// Announces the answer that every linearizable read would get at once, so that readers need not
/// ask the shard, which may be in a sync (H19).
///
/// Only a coordinator without other replicas has such an answer: its rounds ask nobody.
final class StandingReadIndex {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final Replication replication;
    private final KeyLocks locks;
    private boolean isAnnounced;

    StandingReadIndex(
            ReplicaLog log, ReplicaContext context, Replication replication, KeyLocks locks) {
        this.log = log;
        this.context = context;
        this.replication = replication;
        this.locks = locks;
    }

    /// Renews or withdraws the announcement. Called once the epoch is confirmed: before anything is
    /// answered at a new watermark, and before the messages of a turn leave.
    void review() {
        boolean isAlone = log.replicas().isSole() && replication.isAlone();
        announce(
                isAlone && !log.memberships().isEmpty() && locks.areSettled()
                        ? log.readIndex()
                        : null);
    }

    /// The epoch has ended.
    void withdraw() {
        announce(null);
    }

    private void announce(ReadIndexResult.@Nullable Ready next) {
        if (next != null || isAnnounced) {
            isAnnounced = next != null;
            context.announceReadIndex(next);
        }
    }
}

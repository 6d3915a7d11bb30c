package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.FromCoordinator.RoundRequest;
import io.ridgeline.engine.request.ReadIndexRequest.Witness;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Asks the other replicas whether they are still in this epoch, once per turn for all requests
/// that need to know.
///
/// Without synchronised clocks, this is the only proof that no other replica coordinates by now
/// (H10). Raft calls it ReadIndex.
public final class Rounds {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final Replication replication;
    private long sent;
    private long answered;
    private boolean wanted;
    private long againAt = Long.MAX_VALUE;

    /// Starts before the first round.
    public Rounds(ReplicaLog log, ReplicaContext context, Replication replication) {
        this.log = log;
        this.context = context;
        this.replication = replication;
    }

    /// Requests a round.
    ///
    /// @return the number of the next round, which begins after this moment
    public long join() {
        wanted = true;
        context.touch();
        return sent + 1;
    }

    /// {@return the last round that enough replicas have answered}
    public long answered() {
        return answered;
    }

    /// Begins the round that was requested in this turn.
    public void endTurn() {
        if (wanted) {
            wanted = false;
            sent++;
            ask();
        }
    }

    private void ask() {
        for (Progress progress : replication.all()) {
            if (progress.round < sent) {
                context.send(
                        progress.node,
                        Lane.CONTROL,
                        new RoundRequest(log.promises().header(), sent));
            }
        }
        againAt = context.now() + context.timings().resendNanos();
        if (!replication.isAlone()) {
            context.wakeBy(againAt);
        }
    }

    /// Counts the answers.
    ///
    /// @return whether a further round is complete
    public boolean count() {
        if (answered >= sent) {
            return false;
        }
        long complete = log.memberships().writeRound(this::roundOf);
        if (complete > answered) {
            answered = complete;
            return true;
        }
        return false;
    }

    private long roundOf(NodeId node, UUID storageId) {
        if (node.equals(context.self())) {
            boolean counts = storageId.equals(log.storageId()) || log.replicas().isSole();
            return counts ? sent : -1;
        }
        return replication.round(node, storageId);
    }

    /// {@return whether this replica and the follower that has forwarded a read are enough, so that
    /// the read needs no round} Both were in this epoch after it had arrived.
    public boolean areWitnessedBy(@Nullable Witness witness) {
        if (witness == null
                || witness.history() != log.promises().history()
                || witness.epoch() != log.promises().epoch()
                || replication.isRemoved(witness.storageId())) {
            return false;
        }
        return log.memberships()
                .holdsWrite((node, storageId) ->
                        node.equals(context.self())
                                ? roundOf(node, storageId)
                                : node.equals(witness.node())
                                                && storageId.equals(witness.storageId())
                                        ? 0
                                        : -1);
    }

    /// Repeats a round that is not complete.
    public void onTimer(long nowNanos) {
        if (answered >= sent) {
            againAt = Long.MAX_VALUE;
        } else if (nowNanos >= againAt) {
            ask();
        } else {
            context.wakeBy(againAt);
        }
    }
}

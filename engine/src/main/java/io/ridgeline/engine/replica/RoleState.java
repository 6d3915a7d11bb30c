package io.ridgeline.engine.replica;

import io.ridgeline.engine.coordinator.Progress;
import io.ridgeline.engine.log.Promises;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.ReplicaSet;
import io.ridgeline.engine.message.FromCoordinator;
import io.ridgeline.engine.message.NodeMessage.DigestEntry;
import io.ridgeline.engine.message.NodeMessage.Phase;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.message.Takeover.TakeoverPromise;
import io.ridgeline.engine.message.Takeover.TakeoverRefusal;
import io.ridgeline.engine.message.ToCoordinator;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.engine.state.Role;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.LogPosition;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The current role of a replica.
///
/// Messages arrive here after the replica has checked history, sender and epoch. Each role
/// overrides the handlers that concern it; messages of an earlier role are ignored. A handler that
/// ends the role calls [PartitionReplica#become], after which the old role does nothing more.
public abstract sealed class RoleState permits Follower, Candidate, Coordinator, Stopped, Fenced {
    final PartitionReplica replica;
    final ReplicaHost host;
    final ReplicaLog log;
    final Promises promises;
    final ReplicaSet replicas;
    final RequestForwarder forwarder;

    RoleState(PartitionReplica replica) {
        this.replica = replica;
        this.host = replica.host;
        this.log = replica.log;
        this.promises = log.promises();
        this.replicas = log.replicas();
        this.forwarder = replica.forwarder;
    }

    /// {@return the name of the role}
    abstract Role role();

    /// {@return the claim of this role in heartbeats}
    Phase phase() {
        return Phase.NONE;
    }

    /// Begins to act. Called once, after the replica has taken the role.
    void begin() {}

    // ---- messages ----

    /// A message from the coordinator of the promised epoch.
    void onCoordinatorMessage(Incarnation sender, FromCoordinator message) {
        throw log.violation("message of a second coordinator, " + sender + ": " + message);
    }

    /// An answer to the coordinator of the promised epoch.
    void onReplicaMessage(Incarnation sender, ToCoordinator message) {}

    /// An answer to this replica's poll.
    void onPollAnswer(Incarnation sender, PollAnswer answer) {}

    /// Another replica says that it is this one's turn to poll.
    void onPollHandover() {}

    /// A promise of the epoch that this replica asked for.
    void onPromise(Incarnation sender, TakeoverPromise promise) {}

    /// A refusal to promise the epoch that this replica asked for.
    void onTakeoverRefusal(Incarnation sender, TakeoverRefusal refusal) {}

    /// A page of the log that this replica follows or adopts.
    void onPage(Incarnation sender, PartitionSyncResponse page) {}

    /// A page of confirmed entries for a replica that does not vote.
    void onLearnerPage(Incarnation sender, PartitionSyncResponse page) {}

    /// The digest of a node that claims to coordinate.
    void onCoordinatorDigest(Incarnation sender, DigestEntry entry) {}

    // ---- other inputs ----

    /// An epoch was promised to a candidate. The answer is sent once the promise is durable.
    void onPromised(Incarnation candidate) {}

    /// A page was sent to a replica that follows this one.
    ///
    /// @param end the last index of the page
    void onPageServed(NodeId node, long end) {}

    /// The connection to a node or its process is new.
    public void onNewContact(NodeId node) {}

    /// Nodes are alive or silent, or have changed their claims.
    public void onContactChanged() {}

    /// Damaged entries can be read again.
    void onRepaired() {
        onContactChanged();
    }

    /// The partition should be on other nodes.
    void onPlaced() {}

    /// The own disk is slow.
    public void onSlowDisk() {}

    /// Everything that was written before the sync is durable.
    void onSynced() {}

    /// The watermark has moved.
    void onConfirmed() {}

    /// The time of [ReplicaHost#wakeBy] has come.
    void onTimer(long nowNanos) {}

    /// Sends the messages that were gathered.
    public void endTurn() {}

    /// Something else is sent to a node that may not know the watermark.
    void piggybackWatermark(NodeId node) {}

    /// The node will shut down in a few seconds.
    public void onStopPlanned() {}

    /// The node is shutting down.
    public void onShutdown() {}

    // ---- requests ----

    public void onExecute(ExecuteTransaction request) {
        forwarder.forward(request);
    }

    void onReadIndex(ReadIndexRequest request) {
        forwarder.forward(request);
    }

    /// A node waits until a time is closed. Only a coordinator answers.
    public void onCloseRequest(NodeId node, long time) {}

    /// The ceiling that this replica has asked for may be durable now.
    public void onCeilingSaved() {}

    /// A coordinator has named a confirmed position of this history.
    void onWatermarkHeard(LogPosition watermark) {}

    /// Keeps a write that was held during a transfer for the next coordinator.
    void hold(ExecuteTransaction request) {
        forwarder.refuse(request);
    }

    // ---- the end ----

    /// The role has ended for any reason.
    void onLeft() {}

    /// The role has ended because of a higher epoch.
    ///
    /// @param successor the node to which that epoch was promised, if it was
    void onDeposed(@Nullable NodeId successor) {}

    /// The role ends because the partition stops.
    void onHalted(Cause cause) {}

    // ---- state ----

    /// {@return whether nothing is left to be answered or handed over}
    boolean isDrained() {
        return true;
    }

    /// {@return whether this replica votes, but has been catching up for seconds}
    public boolean isBehind() {
        return false;
    }

    /// {@return the number of writes that are ordered but not confirmed}
    int pendingWrites() {
        return 0;
    }

    /// {@return the number of failed takeovers since there was a leader, this role included}
    int failedTakeovers() {
        return 0;
    }

    /// {@return the progress of another replica, if this one coordinates}
    @Nullable Progress progress(NodeId node) {
        return null;
    }

    /// {@return why a replica is no intact copy, if this one coordinates}
    Degradation degradation(NodeId node) {
        return Degradation.NONE;
    }

    /// {@return the reason why the partition has stopped; empty if it has not}
    public String stopReason() {
        return "";
    }

    /// {@return the locked keys, if this replica coordinates}
    public Collection<KeyLock> locks() {
        return List.of();
    }
}

package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.coordinator.QuorumContact;
import io.ridgeline.engine.log.Promises;
import io.ridgeline.engine.message.Header;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexRequest.Level;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.spi.NodeId;
import org.jspecify.annotations.Nullable;

/// Passes the requests that only the coordinator can answer on to it, or refuses them.
final class RequestForwarder {
    private final PartitionReplica replica;
    private final ReplicaHost host;
    private final FailureDetector detector;
    private final Promises promises;
    private final QuorumContact quorumContact;
    private final WaitingReads waitingReads;

    RequestForwarder(PartitionReplica replica, WaitingReads waitingReads) {
        this.replica = replica;
        this.host = replica.host;
        this.detector = replica.detector;
        this.promises = replica.log.promises();
        this.quorumContact = replica.quorumContact;
        this.waitingReads = waitingReads;
    }

    /// Forwards a write to the coordinator, or refuses it.
    void forward(ExecuteTransaction request) {
        @Nullable NodeId to = replica.coordinator();
        if (host.isShuttingDown()) {
            request.answer(new AppendResult.Stopping(host.partition()));
        } else if (to == null
                || to.equals(host.self())
                || request.tried().contains(to)
                || request.hops() >= host.limits().hopsMax()
                || !detector.isAlive(to)) {
            refuse(request);
        } else {
            host.forward(request, to);
        }
    }

    /// Answers a linearizable read once this replica has everything that the coordinator had
    /// confirmed when it was asked, or refuses the read.
    void forward(ReadIndexRequest request) {
        @Nullable NodeId to = replica.coordinator();
        if (to == null
                || to.equals(host.self())
                || !detector.isAlive(to)
                || request.level() instanceof Level.LinearizableElsewhere) {
            refuse(request);
            return;
        }
        long deadline =
                Math.min(request.deadlineNanos(), host.now() + host.timings().readIndexNanos());
        host.forward(
                new ReadIndexRequest(
                        host.partition(),
                        new Level.LinearizableElsewhere(request.partitionKey(), witness()),
                        deadline,
                        result -> onReadForwarded(request, result)),
                to);
    }

    /// {@return this replica, if it would answer a round of its promised epoch now}
    private ReadIndexRequest.@Nullable Witness witness() {
        Header own = promises.header();
        return replica.role() instanceof Follower
                ? new ReadIndexRequest.Witness(
                        host.self(), own.history(), own.epoch(), own.storageId())
                : null;
    }

    private void onReadForwarded(ReadIndexRequest request, ReadIndexResult result) {
        if (!(result instanceof ReadIndexResult.Ready ready)) {
            request.answer(result);
        } else if (replica.isStopped()) {
            request.answer(new ReadIndexResult.Stopped(host.partition()));
        } else if (ready.history() != promises.history()) {
            refuse(request);
        } else {
            waitingReads.addIndex(request, ready.watermark().index());
        }
    }

    /// Refuses a write that this replica cannot order.
    void refuse(ExecuteTransaction request) {
        NodeId coordinator = replica.coordinator();
        request.answer(
                isCutOff(coordinator)
                        ? new AppendResult.QuorumUnavailable(
                                host.partition(), quorumContact.needed(), quorumContact.reachable())
                        : new AppendResult.NotCoordinator(
                                host.partition(), coordinator, promises.epoch(), request.tried()));
    }

    /// Refuses a read that only the coordinator can answer.
    void refuse(ReadIndexRequest request) {
        NodeId coordinator = replica.coordinator();
        request.answer(
                isCutOff(coordinator)
                        ? new ReadIndexResult.QuorumUnavailable(
                                host.partition(), quorumContact.needed(), quorumContact.reachable())
                        : new ReadIndexResult.NotCoordinator(
                                host.partition(), coordinator, promises.epoch()));
    }

    /// Whether this replica is on the smaller side of a network partition: it hears no coordinator,
    /// and no replica on this side can become one (R-CO-6).
    private boolean isCutOff(@Nullable NodeId coordinator) {
        return (coordinator == null || !detector.isAlive(coordinator)) && !quorumContact.isQuorum();
    }
}

package io.ridgeline.runtime.service;

import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.VerifyReplicaRequest;
import io.ridgeline.api.v1.VerifyReplicaResponse;
import io.ridgeline.runtime.node.RunningNode;
import io.ridgeline.runtime.refusal.ReadRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.verify.ReplicaVerifier;
import io.ridgeline.spi.PartitionId;
import java.util.concurrent.Semaphore;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Answers `VerifyReplica` calls, each in a thread that may wait for the disk. Thread-safe.
final class VerifyReplicaCalls {
    private static final Logger LOG = Logger.getLogger(VerifyReplicaCalls.class);
    private static final int CALLS_MAX = 4;

    private final Semaphore permits = new Semaphore(CALLS_MAX);

    /// @param running null while the node starts
    void start(
            @Nullable RunningNode running,
            VerifyReplicaRequest request,
            StreamObserver<VerifyReplicaResponse> observer) {
        if (running == null) {
            observer.onError(Refusal.starting().toException());
        } else if (!permits.tryAcquire()) {
            observer.onError(
                    Refusal.of(
                                    ErrorCode.OVERLOADED,
                                    CALLS_MAX
                                            + " verifications are running; wait until one has ended")
                            .toException());
        } else {
            Thread.ofVirtual()
                    .name("ridgeline-verify")
                    .start(() -> answer(running, request, observer));
        }
    }

    private void answer(
            RunningNode running,
            VerifyReplicaRequest request,
            StreamObserver<VerifyReplicaResponse> observer) {
        PartitionId id = new PartitionId(request.getPartition());
        VerifyReplicaResponse response;
        try {
            response = ReplicaVerifier.verify(localPartition(running, id), request);
        } catch (RefusedException e) {
            observer.onError(e.refusal().toException());
            return;
        } catch (RuntimeException e) {
            LOG.errorf(e, "internal error while verifying partition %s", id);
            observer.onError(Refusal.of(ErrorCode.INTERNAL, "internal error: " + e).toException());
            return;
        } finally {
            permits.release();
        }
        observer.onNext(response);
        observer.onCompleted();
    }

    private static Partition localPartition(RunningNode running, PartitionId id) {
        Partition partition = running.partitions().getIncludingSystem(id);
        if (partition == null) {
            throw new RefusedException(ReadRefusals.unknown(id));
        }
        if (!partition.isLocal()) {
            throw new RefusedException(
                    ReadRefusals.notReplica(id, partition.replicas(), running::clientAddress));
        }
        return partition;
    }
}

package io.ridgeline.runtime.service;

import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.node.RunningNode;
import io.ridgeline.runtime.read.StreamListing;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.storage.StorageException;
import java.util.concurrent.Semaphore;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Answers `ListStreams` calls, each in a thread that may wait for the disk. Thread-safe.
final class ListStreamsCalls {
    private static final Logger LOG = Logger.getLogger(ListStreamsCalls.class);
    private static final int CALLS_MAX = 2;

    private final Semaphore permits = new Semaphore(CALLS_MAX);

    /// @param running null while the node starts
    void start(
            @Nullable RunningNode running,
            ListStreamsRequest request,
            StreamObserver<ListStreamsResponse> observer) {
        CallAccess access = CallAccess.current();
        if (running == null) {
            observer.onError(Refusal.starting().toException());
        } else if (!permits.tryAcquire()) {
            observer.onError(
                    Refusal.of(
                                    ErrorCode.OVERLOADED,
                                    CALLS_MAX + " searches for streams are running; try again")
                            .toException());
        } else {
            // A search would occupy the carrier of a virtual thread for its whole time.
            Thread.ofPlatform()
                    .daemon()
                    .name("ridgeline-list-streams")
                    .start(() -> answer(running, request, access, observer));
        }
    }

    private void answer(
            RunningNode running,
            ListStreamsRequest request,
            CallAccess access,
            StreamObserver<ListStreamsResponse> observer) {
        ListStreamsResponse page;
        try {
            page =
                    new StreamListing(request, access)
                            .read(running.partitions(), running::clientAddress);
        } catch (RuntimeException e) {
            observer.onError(refusal(e).toException());
            return;
        } finally {
            permits.release();
        }
        observer.onNext(page);
        observer.onCompleted();
    }

    private static Refusal refusal(RuntimeException failure) {
        return switch (failure) {
            case RefusedException refused -> refused.refusal();
            case StorageException storage ->
                    Refusal.of(
                            storage.kind() == StorageException.Kind.DAMAGED
                                    ? ErrorCode.DAMAGED
                                    : ErrorCode.NOT_READY,
                            String.valueOf(storage.getMessage()));
            default -> {
                LOG.error("internal error while listing streams", failure);
                yield Refusal.of(ErrorCode.INTERNAL, "internal error: " + failure);
            }
        };
    }
}

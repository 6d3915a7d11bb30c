package io.ridgeline.it.load;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.it.events.GrpcError;
import java.nio.channels.ClosedChannelException;
import java.util.Set;

/// A writer that makes one call per transaction.
final class UnaryWriter implements Runnable {
    /// Errors after which the request is repeated on the same connection. It had no effect.
    private static final Set<String> RETRYABLE =
            Set.of("OVERLOADED", "NOT_READY", "QUORUM_UNAVAILABLE");

    private final LoadMain load;
    private final RequestGenerator requests;
    private final RequestJournal journal;

    UnaryWriter(LoadMain load, RequestGenerator requests, RequestJournal journal) {
        this.load = load;
        this.requests = requests;
        this.journal = journal;
    }

    @Override
    public void run() {
        try {
            LoadMain.Connection connection = load.awaitConnectionAfter(0);
            while (!load.isFinishing()) {
                AppendRequest request = requests.next();
                journal.sent(request);
                for (boolean open = true; open; ) {
                    try {
                        AppendResponse answer =
                                EventStoreGrpc.newBlockingStub(connection.channel())
                                        .withDeadlineAfter(20, SECONDS)
                                        .append(request);
                        if (!answer.getDuplicate() && load.takeWithholding()) {
                            connection = reconnect(connection);
                            continue;
                        }
                        journal.acknowledged(request, answer);
                        load.acknowledged();
                        open = false;
                    } catch (StatusRuntimeException e) {
                        connection = afterFailure(connection, e);
                    }
                }
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private LoadMain.Connection afterFailure(
            LoadMain.Connection connection, StatusRuntimeException e) throws InterruptedException {
        if (RETRYABLE.contains(GrpcError.of(e).code())) {
            return connection;
        }
        requireLostConnection(e);
        return reconnect(connection);
    }

    private LoadMain.Connection reconnect(LoadMain.Connection lost) throws InterruptedException {
        load.onConnectionLost();
        return load.awaitConnectionAfter(lost.number());
    }

    /// Requires that a call has failed because of a lost connection. All requests are valid, so no
    /// other error is expected.
    static void requireLostConnection(Throwable cause) {
        GrpcError failure = GrpcError.of(cause);
        // gRPC reports this code if the connection closes while it writes the request.
        boolean closedUnderIt =
                failure.status() == Status.Code.UNKNOWN
                        && cause.getCause() instanceof ClosedChannelException;
        if (failure.status() != Status.Code.UNAVAILABLE
                && failure.status() != Status.Code.CANCELLED
                && !closedUnderIt) {
            throw new IllegalStateException("unexpected error: " + failure, cause);
        }
    }
}

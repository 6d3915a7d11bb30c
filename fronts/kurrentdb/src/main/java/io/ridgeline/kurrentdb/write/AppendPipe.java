package io.ridgeline.kurrentdb.write;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.AppendResult;
import io.ridgeline.api.v1.AppendStreamRequest;
import io.ridgeline.api.v1.AppendStreamResponse;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.kurrentdb.call.Retries;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Submits the appends of a batch call through one `AppendStream` call, which keeps their order
/// although none waits for the one before. One thread submits.
final class AppendPipe {
    private final Channel channel;
    private @Nullable Connection connection;

    AppendPipe(Channel channel) {
        this.channel = channel;
    }

    /// {@return the result of one attempt, for [#await]}
    CompletableFuture<AppendResponse> submit(AppendRequest request) {
        CompletableFuture<AppendResponse> result = new CompletableFuture<>();
        if (connection == null || !connection.tryEnqueue(result)) {
            connection =
                    new Connection(
                            channel.newCall(
                                    EventStoreGrpc.getAppendStreamMethod(), CallOptions.DEFAULT),
                            result);
            connection.start();
        }
        connection.call.sendMessage(AppendStreamRequest.newBuilder().addAppends(request).build());
        return result;
    }

    /// Ends the inner call once its appends are answered.
    void finish() {
        if (connection != null) {
            connection.call.halfClose();
        }
    }

    /// {@return the response to an attempt}
    ///
    /// @throws RefusedException if it has failed, or takes too long
    static AppendResponse await(CompletableFuture<AppendResponse> attempt, Deadline deadline) {
        try {
            return attempt.get(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new RefusedException(Refusal.from(Objects.requireNonNull(e.getCause())));
        } catch (TimeoutException _) {
            throw RefusedException.of(
                    ErrorCode.TIMEOUT,
                    "the append was not confirmed in time and may have happened: repeat it with the same event ids");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withCause(e).asRuntimeException();
        }
    }

    private static final class Connection extends ClientCall.Listener<AppendStreamResponse> {
        private final ClientCall<AppendStreamRequest, AppendStreamResponse> call;
        private final Queue<CompletableFuture<AppendResponse>> unanswered = new ArrayDeque<>();
        private boolean isClosed;

        Connection(
                ClientCall<AppendStreamRequest, AppendStreamResponse> call,
                CompletableFuture<AppendResponse> first) {
            this.call = call;
            unanswered.add(first);
        }

        void start() {
            call.start(this, new Metadata());
            call.request(1);
        }

        synchronized boolean tryEnqueue(CompletableFuture<AppendResponse> result) {
            return !isClosed && unanswered.add(result);
        }

        @Override
        public void onMessage(AppendStreamResponse response) {
            response.getResultsList().forEach(this::answer);
            call.request(1);
        }

        private synchronized void answer(AppendResult result) {
            if (result.hasError()) {
                unanswered
                        .remove()
                        .completeExceptionally(
                                new RefusedException(Refusal.from(result.getError())));
            } else {
                unanswered.remove().complete(result.getAppended());
            }
        }

        @Override
        public synchronized void onClose(Status status, Metadata trailers) {
            isClosed = true;
            Refusal cause = Refusal.from(status.asRuntimeException(trailers));
            // Only a missing role ends the call before it has taken any append.
            RefusedException failure =
                    cause.code() == ErrorCode.PERMISSION_DENIED
                            ? new RefusedException(cause)
                            : Retries.unknownOutcome(new RefusedException(cause));
            unanswered.forEach(each -> each.completeExceptionally(failure));
            unanswered.clear();
        }
    }
}

package io.ridgeline.http.append;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.AppendResult;
import io.ridgeline.api.v1.AppendStreamRequest;
import io.ridgeline.api.v1.AppendStreamResponse;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.runtime.access.Caller;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Sends the small appends that arrive together from one caller in a single `AppendStream` call,
/// which costs a fraction of a call for each. No append waits for others to arrive. Thread-safe.
///
/// That call answers in order, so a partition without a quorum would delay appends to other
/// partitions. After a slow append, all are therefore sent singly for a while.
final class AppendBatcher {
    private static final int APPEND_BYTES_MAX = 8 << 10;

    /// Larger batches would leave the store idle while the event loop parses the rest.
    private static final int BATCH_APPENDS_MAX = 16;

    private static final long SLOW_MILLIS = 250;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Map<Key, Batch> open = new ConcurrentHashMap<>();
    private volatile long pausedUntilNanos = System.nanoTime();

    private final int batchAppendsMax;

    /// @param callAppendsMax the number of appends that the node accepts in one message
    AppendBatcher(int callAppendsMax) {
        batchAppendsMax = Math.min(BATCH_APPENDS_MAX, callAppendsMax);
    }

    private record Key(Thread eventLoop, Caller caller) {}

    /// {@return the result of an append}
    Future<AppendResponse> send(Exchange exchange, AppendRequest request) {
        long now = System.nanoTime();
        if (now - pausedUntilNanos < 0 || request.getSerializedSize() > APPEND_BYTES_MAX) {
            return exchange.call(EventStoreGrpc.getAppendMethod(), request)
                    .andThen(_ -> {
                        if (System.nanoTime() - now > TimeUnit.MILLISECONDS.toNanos(SLOW_MILLIS)) {
                            pause();
                        }
                    });
        }
        Key key = new Key(Thread.currentThread(), exchange.login().caller());
        Batch batch = open.get(key);
        if (batch == null) {
            Batch next = new Batch(exchange.context(), exchange.login().api());
            open.put(key, next);
            // Runs once the event loop has read all sockets that are ready.
            exchange.context().runOnContext(_ -> start(key, next));
            batch = next;
        }
        Future<AppendResponse> result = batch.add(request);
        if (batch.unanswered.size() == batchAppendsMax) {
            start(key, batch);
        }
        return result;
    }

    private void start(Key key, Batch batch) {
        if (open.remove(key, batch)) {
            batch.start();
        }
    }

    private void pause() {
        pausedUntilNanos = System.nanoTime() + PAUSE_NANOS;
    }

    /// Confined to one event loop.
    private final class Batch extends ClientCall.Listener<AppendStreamResponse> {
        private final Context context;
        private final Channel api;
        private final AppendStreamRequest.Builder appends = AppendStreamRequest.newBuilder();
        private final Queue<Promise<AppendResponse>> unanswered = new ArrayDeque<>();
        private long slowTimer;
        private boolean isAdmitted;

        Batch(Context context, Channel api) {
            this.context = context;
            this.api = api;
        }

        Future<AppendResponse> add(AppendRequest request) {
            Promise<AppendResponse> result = Promise.promise();
            appends.addAppends(request);
            unanswered.add(result);
            return result.future();
        }

        void start() {
            slowTimer = context.owner().setTimer(SLOW_MILLIS, _ -> pause());
            var call =
                    api.newCall(
                            EventStoreGrpc.getAppendStreamMethod(),
                            CallOptions.DEFAULT.withExecutor(
                                    task -> context.runOnContext(_ -> task.run())));
            call.start(this, new Metadata());
            call.request(unanswered.size() + 1);
            call.sendMessage(appends.build());
            call.halfClose();
            appends.clear();
        }

        @Override
        public void onHeaders(Metadata headers) {
            isAdmitted = true;
        }

        @Override
        public void onMessage(AppendStreamResponse response) {
            for (AppendResult result : response.getResultsList()) {
                if (result.hasAppended()) {
                    unanswered.remove().complete(result.getAppended());
                } else {
                    unanswered.remove().fail(new Problem(Refusal.from(result.getError())));
                }
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            context.owner().cancelTimer(slowTimer);
            if (unanswered.isEmpty()) {
                return;
            }
            Refusal end = Refusal.from(status.asRuntimeException(trailers));
            // The end of a login, or of the node, closes the call while its appends go on.
            Problem problem =
                    new Problem(
                            isAdmitted && end.code() == ErrorCode.NOT_READY
                                    ? Refusal.of(
                                            ErrorCode.INDETERMINATE,
                                            "the outcome is unknown: " + end.message())
                                    : end);
            unanswered.forEach(result -> result.fail(problem));
        }
    }
}

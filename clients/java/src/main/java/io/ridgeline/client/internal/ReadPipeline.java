package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The short reads to one node, which share a long-lived call. Reads that gather while the event
/// loop is busy travel in one message. Everything but [#submit] runs on that loop.
final class ReadPipeline {
    /// With this many reads of the largest size, a message is just within the server's limit.
    private static final int MESSAGE_READS_MAX = 250;

    /// With more, the server would stop taking requests, so that reads which wait delay others.
    private static final int UNANSWERED_MAX = 1_000;

    private final Node node;
    private final EventLoop loop;
    private final Queue<PendingRead> submitted = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /// The current call, and earlier ones with other tokens that still have to answer.
    private final Set<SharedCall> calls = new HashSet<>();

    private @Nullable SharedCall current;

    ReadPipeline(Node node, EventLoop loop) {
        this.node = node;
        this.loop = loop;
        node.calls.addPipeline(this::oldestUnanswered);
    }

    /// {@return the id of the oldest read without an answer; null if there is none}
    private @Nullable Long oldestUnanswered() {
        return calls.stream()
                .flatMap(call -> call.unanswered.keySet().stream().limit(1))
                .findFirst()
                .orElse(null);
    }

    void submit(PendingRead read) {
        submitted.add(read);
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            try {
                loop.execute(this::sendSubmitted);
            } catch (RejectedExecutionException e) {
                // The client was closed, which a call of its own reports.
                isScheduled.set(false);
                for (PendingRead each = submitted.poll(); each != null; each = submitted.poll()) {
                    each.complete(ShortReadAnswer.NOT_SHARED);
                }
            }
        }
    }

    private void sendSubmitted() {
        isScheduled.set(false);
        for (PendingRead read = submitted.poll(); read != null; read = submitted.poll()) {
            callWith(read.token).add(read);
        }
        if (current != null) {
            current.flush();
        }
        node.calls.onRequest();
    }

    /// A call keeps the login with which it began, so another token needs another call.
    private SharedCall callWith(@Nullable String token) {
        SharedCall call = current;
        if (call != null && Objects.equals(call.token, token)) {
            return call;
        }
        if (call != null) {
            call.retire();
        }
        // Use the root context, so that cancelling the current one does not end the shared call.
        Context before = Context.ROOT.attach();
        try {
            call = new SharedCall(token);
        } finally {
            Context.ROOT.detach(before);
        }
        current = call;
        calls.add(call);
        call.start();
        return call;
    }

    private final class SharedCall extends ClientCall.Listener<List<ShortReadResults.Result>> {
        private final @Nullable String token;
        private final ClientCall<List<byte[]>, List<ShortReadResults.Result>> call;
        private final Map<Long, PendingRead> unanswered = new LinkedHashMap<>();
        private List<byte[]> unsent = new ArrayList<>();

        /// gRPC throws if a cancelled call is used. Reads that are added meanwhile fail with the
        /// others.
        private volatile boolean isClosed;

        SharedCall(@Nullable String token) {
            this.token = token;
            node.channel.resetConnectBackoff();
            call =
                    node.channel.newCall(
                            GrpcMethods.SHORT_READS,
                            ConnectionSecurity.withToken(CallOptions.DEFAULT, token));
        }

        void start() {
            call.start(this, new Metadata());
            // The server only answers reads, whose number and size are limited.
            call.request(Integer.MAX_VALUE);
        }

        void add(PendingRead read) {
            if (unanswered.size() >= UNANSWERED_MAX) {
                read.complete(ShortReadAnswer.NOT_SHARED);
                return;
            }
            unanswered.put(read.id, read);
            unsent.add(read.encoded);
            if (unsent.size() == MESSAGE_READS_MAX) {
                flush();
            }
        }

        void flush() {
            if (!unsent.isEmpty() && !isClosed) {
                List<byte[]> message = unsent;
                unsent = new ArrayList<>();
                call.sendMessage(message);
            }
        }

        /// Lets the call end once it has answered its reads.
        void retire() {
            flush();
            if (!isClosed) {
                call.halfClose();
            }
        }

        @Override
        public void onMessage(List<ShortReadResults.Result> results) {
            if (loop.inEventLoop()) {
                onResults(results);
            } else {
                loop.execute(() -> onResults(results));
            }
        }

        private void onResults(List<ShortReadResults.Result> results) {
            for (ShortReadResults.Result result : results) {
                PendingRead read = unanswered.remove(result.id());
                if (read != null) {
                    read.complete(result.answer());
                }
            }
        }

        /// Always later, since a call can fail while it is started, before its reads are added.
        @Override
        public void onClose(Status status, Metadata trailers) {
            isClosed = true;
            try {
                loop.execute(() -> onEnded(status, trailers));
            } catch (RejectedExecutionException e) {
                onEnded(status, trailers);
            }
        }

        private void onEnded(Status status, Metadata trailers) {
            calls.remove(this);
            if (equals(current)) {
                current = null;
            }
            ShortReadAnswer answer =
                    new ShortReadAnswer.Failed(Failure.of(status, trailers, false));
            for (PendingRead read : unanswered.values()) {
                read.complete(answer);
            }
            unanswered.clear();
        }
    }
}

package io.ridgeline.client.internal;

import static io.ridgeline.api.v1.AppendResult.APPENDED_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendResult.ERROR_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendStreamResponse.COORDINATORS_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendStreamResponse.RESULTS_FIELD_NUMBER;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.PartitionCoordinator;
import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The appends to one node, pipelined over one long-lived call. Runs on the client's event loop.
///
/// Sends queued appends in batches. While little is unanswered, a batch leaves at once; otherwise,
/// it waits for the next answer and grows, as with Nagle's algorithm for TCP. This saves system
/// calls and wake-ups on both sides. A full batch leaves as soon as the connection and the limit on
/// unanswered bytes allow it.
final class AppendPipeline {
    /// Receives the answers of the node, on the client's thread.
    interface Listener {
        /// Settles an append that succeeded.
        ///
        /// @param message contains an `AppendResponse` at the given place
        void appended(PendingAppend<?> pending, byte[] message, int offset, int length);

        /// Handles a refusal or an unknown outcome: retries the append, or settles it.
        void failed(PendingAppend<?> pending, Node node, Failure failure);

        /// Handles a lost connection. The outcome of the sent appends is unknown.
        void lost(
                Node node,
                List<PendingAppend<?>> sent,
                List<PendingAppend<?>> unsent,
                Failure failure);

        /// Learns the coordinator of a partition from an answer.
        void learn(PartitionCoordinator coordinator);
    }

    private static final int MESSAGE_BYTES_MAX = 256 * 1024;
    private static final int MESSAGE_APPENDS_MAX = 1_000;
    private static final int UNANSWERED_BYTES_MAX = 8 * 1024 * 1024;

    /// The number of unanswered messages above which only full batches are sent. An append that is
    /// held back misses the next sync, so the limit only keeps a fast producer from flooding the
    /// node with tiny messages.
    private static final int UNANSWERED_MESSAGES = 64;

    /// Above gRPC's default of 32 KiB, which a single message exceeds.
    private static final int READY_BYTES = 1024 * 1024;

    private final Node node;
    private final CallerRunsEventLoop loop;
    private final Listener listener;
    private final ArrayDeque<PendingAppend<?>> queue = new ArrayDeque<>();
    private final ArrayDeque<PendingAppend<?>> unanswered = new ArrayDeque<>();

    /// For each unanswered message, the total number of appends sent up to its end.
    private final ArrayDeque<Long> messageEnds = new ArrayDeque<>();

    private long queuedBytes;
    private long unansweredBytes;
    private long sentAppends;
    private long answeredAppends;
    private @Nullable ClientCall<List<byte[]>, List<byte[]>> call;
    private boolean open;

    /// Distinguishes callbacks of the current call from late ones of earlier calls.
    private int generation;

    AppendPipeline(Node node, CallerRunsEventLoop loop, Listener listener) {
        this.node = node;
        this.loop = loop;
        this.listener = listener;
        node.calls.addPipeline(() -> unanswered.isEmpty() ? queue.peek() : unanswered.peek());
    }

    void enqueue(PendingAppend<?> pending) {
        queue.add(pending);
        queuedBytes += pending.sizeBytes();
        node.calls.onRequest();
    }

    /// Sends as many batches as the limits allow.
    void flush() {
        while (!queue.isEmpty()) {
            ClientCall<List<byte[]>, List<byte[]>> current = call;
            if (current == null) {
                if (loop.isBorrowed()) {
                    // All threads share the call, so its token must not depend on this caller.
                    loop.executeOnOwnThread(this::flush);
                } else {
                    open();
                }
                return;
            }
            // The call is not connected yet, or the network is slower than this client. Appends
            // that stay in the queue certainly have no effect.
            if (!current.isReady() || unansweredBytes >= UNANSWERED_BYTES_MAX) {
                return;
            }
            boolean full = queuedBytes >= MESSAGE_BYTES_MAX || queue.size() >= MESSAGE_APPENDS_MAX;
            if (!full && messageEnds.size() >= UNANSWERED_MESSAGES) {
                return;
            }
            sendMessage(current);
        }
    }

    private void sendMessage(ClientCall<List<byte[]>, List<byte[]>> current) {
        List<byte[]> parts = new ArrayList<>(Math.min(queue.size(), MESSAGE_APPENDS_MAX));
        long now = System.nanoTime();
        int bytes = 0;
        while (parts.size() < MESSAGE_APPENDS_MAX) {
            PendingAppend<?> pending = queue.peek();
            if (pending == null) {
                break;
            }
            int size = pending.sizeBytes();
            if (bytes > 0 && bytes + size > MESSAGE_BYTES_MAX) {
                break;
            }
            queue.remove();
            queuedBytes -= size;
            if (pending.settled) {
                continue;
            }
            bytes += size;
            pending.sentNanos = now;
            parts.add(pending.encoded.bytes());
            unanswered.add(pending);
        }
        if (parts.isEmpty()) {
            return;
        }
        unansweredBytes += bytes;
        sentAppends += parts.size();
        messageEnds.add(sentAppends);
        current.sendMessage(parts);
    }

    private void open() {
        node.channel.resetConnectBackoff();
        ClientCall<List<byte[]>, List<byte[]>> opened =
                node.channel.newCall(
                        GrpcMethods.APPEND_STREAM,
                        CallOptions.DEFAULT.withOnReadyThreshold(READY_BYTES));
        call = opened;
        open = false;
        opened.start(new Answers(generation), new Metadata());
        // The server only answers appends, whose number is limited.
        opened.request(Integer.MAX_VALUE);
    }

    private void onReady(int from) {
        if (from == generation) {
            open = true;
            flush();
        }
    }

    private void onMessage(int from, byte[] message) {
        if (from != generation) {
            return;
        }
        node.answered();
        try {
            ProtoReader reader = new ProtoReader(message, 0, message.length);
            for (int field = reader.field(); field != 0; field = reader.field()) {
                if (field == RESULTS_FIELD_NUMBER) {
                    int length = reader.size();
                    onResult(message, reader.position(), length);
                    reader.advance(length);
                } else if (field == COORDINATORS_FIELD_NUMBER) {
                    int length = reader.size();
                    listener.learn(decodeCoordinator(message, reader.position(), length));
                    reader.advance(length);
                } else {
                    reader.skip();
                }
            }
        } catch (MalformedProtoException e) {
            cancel("malformed answer");
            lost(
                    Failure.of(
                            ErrorCode.UNRECOGNIZED,
                            Outcome.UNKNOWN,
                            "malformed answer: " + e.getMessage()));
            return;
        }
        while (!messageEnds.isEmpty() && messageEnds.peek() <= answeredAppends) {
            messageEnds.remove();
        }
        flush();
    }

    private void onResult(byte[] message, int offset, int length) {
        PendingAppend<?> pending = unanswered.poll();
        if (pending == null) {
            throw new MalformedProtoException("more answers than requests");
        }
        answeredAppends++;
        unansweredBytes -= pending.sizeBytes();
        ProtoReader result = new ProtoReader(message, offset, offset + length);
        for (int field = result.field(); field != 0; field = result.field()) {
            if (field == APPENDED_FIELD_NUMBER) {
                int size = result.size();
                listener.appended(pending, message, result.position(), size);
                return;
            } else if (field == ERROR_FIELD_NUMBER) {
                int size = result.size();
                listener.failed(pending, node, decodeError(message, result.position(), size));
                return;
            }
            result.skip();
        }
        listener.failed(
                pending,
                node,
                Failure.of(
                        ErrorCode.UNRECOGNIZED,
                        Outcome.UNKNOWN,
                        "an answer of a kind that this client does not know"));
    }

    private static PartitionCoordinator decodeCoordinator(byte[] message, int offset, int length) {
        try {
            return PartitionCoordinator.parseFrom(ByteString.copyFrom(message, offset, length));
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedProtoException("malformed coordinator: " + e.getMessage());
        }
    }

    private static Failure decodeError(byte[] message, int offset, int length) {
        try {
            return Failure.of(Error.parseFrom(ByteString.copyFrom(message, offset, length)));
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedProtoException("malformed error: " + e.getMessage());
        }
    }

    private void onClose(int from, Status status, Metadata trailers) {
        if (from != generation) {
            return;
        }
        Failure refusal = Failure.of(status, trailers, false);
        if (refusal.isOfWholeCall()) {
            lost(refusal);
        } else {
            boolean neverConnected = !open && status.getCode() == Status.Code.UNAVAILABLE;
            String what = neverConnected ? "cannot reach " : "lost the connection to ";
            Failure explained = refusal.with(what + node.address + ": " + refusal.message());
            node.failed(System.nanoTime(), neverConnected, explained.message());
            lost(explained);
        }
    }

    /// Returns all appends to the listener. The outcome of those that were sent is unknown.
    private void lost(Failure failure) {
        call = null;
        open = false;
        generation++;
        List<PendingAppend<?>> sent = new ArrayList<>(unanswered);
        List<PendingAppend<?>> unsent = new ArrayList<>(queue);
        unanswered.clear();
        queue.clear();
        messageEnds.clear();
        queuedBytes = 0;
        unansweredBytes = 0;
        answeredAppends = sentAppends;
        listener.lost(node, sent, unsent, failure);
    }

    /// Ends the call if the node has not answered an append for too long, although the [Watchdog]
    /// sees no reason: its disk may hang, or there is no witness.
    void checkStalled(long nowNanos, long stallNanos) {
        PendingAppend<?> oldest = unanswered.peek();
        if (oldest != null && nowNanos - oldest.sentNanos > stallNanos) {
            node.failed(nowNanos, false, node.address + " does not answer");
            cancel("no answer");
            // If the connection drops packets, keepalive would notice that only after the timeout.
            node.channel.enterIdle();
            lost(
                    Failure.of(
                            ErrorCode.UNAVAILABLE,
                            Outcome.NOTHING_HAPPENED,
                            node.address + " does not answer"));
        }
    }

    void forEach(Consumer<PendingAppend<?>> action) {
        unanswered.forEach(action);
        queue.forEach(action);
    }

    /// Ends the call.
    void close() {
        generation++;
        cancel("client closed");
        call = null;
    }

    private void cancel(String reason) {
        ClientCall<?, ?> current = call;
        if (current != null) {
            current.cancel(reason, null);
        }
    }

    /// Runs the call's callbacks on the event loop, where they nearly always are already.
    private final class Answers extends ClientCall.Listener<List<byte[]>> {
        private final int from;

        Answers(int from) {
            this.from = from;
        }

        private void onLoop(Runnable action) {
            if (loop.inEventLoop()) {
                action.run();
            } else {
                loop.execute(action);
            }
        }

        @Override
        public void onReady() {
            onLoop(() -> AppendPipeline.this.onReady(from));
        }

        @Override
        public void onMessage(List<byte[]> message) {
            onLoop(() -> AppendPipeline.this.onMessage(from, message.get(0)));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            onLoop(() -> AppendPipeline.this.onClose(from, status, trailers));
        }
    }
}

package io.ridgeline.kurrentdb.write;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.BatchAppendReq;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.call.LocalStore;
import io.ridgeline.kurrentdb.call.Retries;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves `BatchAppend`: a long call with any number of appends, which are answered in any order.
/// They are submitted in the order of their last messages.
public final class BatchAppendCall {
    /// The maximum number of appends of which only a part has arrived.
    private static final int INCOMPLETE_MAX = 64;

    /// The maximum number of unanswered appends. Each has a virtual thread.
    private static final int UNANSWERED_MAX = 256;

    /// The maximum size of the id and the options that are kept for each append.
    private static final int HEADER_BYTES_MAX = 16 << 10;

    private final FrontCall call;
    private final LocalStore store;

    private final long unansweredBytesMax;

    /// By the bytes of their correlation ids.
    private final SequencedMap<ByteString, BatchedAppend> incomplete = new LinkedHashMap<>();

    // Guarded by this.
    private int unanswered;
    private long unansweredBytes;
    private @Nullable RefusedException failure;

    private BatchAppendCall(FrontCall call) {
        this.call = call;
        store = call.store();

        unansweredBytesMax = call.config().limits().callBytes().asLongValue();
    }

    /// Serves appends until the client has sent all, or the node cannot write any more.
    public static void serve(FrontCall call) {
        new BatchAppendCall(call).run();
    }

    private void run() {
        call.replaceEarlyRefusals(this::coveringUnanswered);
        try {
            for (BatchAppendReq request = next(); request != null; request = next()) {
                accept(request);
            }
            if (!incomplete.isEmpty()) {
                throw RefusedException.invalid(
                        "is_final",
                        "is missing; the call ended within an append, which was not written");
            }
        } catch (RefusedException e) {
            failUnlessFailed(e);
        } finally {
            incomplete.values().forEach(BatchedAppend::close);
        }
        synchronized (this) {
            awaitAnswers(() -> unanswered == 0);
            if (failure != null) {
                throw failure;
            }
        }
    }

    private @Nullable BatchAppendReq next() {
        if (!hasRoom()) {
            call.whilePaused(() -> awaitAnswers(this::hasRoom));
        }
        return incomplete.isEmpty()
                ? call.receive(BatchAppendReq.parser())
                : call.receiveRest(
                        BatchAppendReq.parser(), incomplete.firstEntry().getValue().completeBy());
    }

    private void accept(BatchAppendReq request) {
        ByteString id = request.getCorrelationId().toByteString();
        if (id.size() + request.getOptions().getSerializedSize() > HEADER_BYTES_MAX) {
            throw RefusedException.invalid(
                    "options", "have more than " + HEADER_BYTES_MAX + " bytes");
        }
        BatchedAppend append =
                incomplete.computeIfAbsent(id, _ -> new BatchedAppend(call, request));
        append.add(request);
        if (request.getIsFinal()) {
            incomplete.remove(id);
            submit(append);
        } else if (incomplete.size() > INCOMPLETE_MAX) {
            throw new RefusedException(
                    Refusal.tooLarge(
                            "incomplete appends",
                            "fixed",
                            "count",
                            incomplete.size(),
                            INCOMPLETE_MAX));
        }
    }

    private void submit(BatchedAppend append) {
        long bytes = append.bytes();
        count(1, bytes);
        Supplier<WriteResult> result = begin(append);
        call.fork(() -> {
            try (append) {
                answer(append.responses(), result);
            } finally {
                count(-1, -bytes);
            }
        });
    }

    /// {@return the blocking rest of an append}
    private Supplier<WriteResult> begin(BatchedAppend append) {
        Write write;
        try {
            write = append.toWrite();
        } catch (RefusedException e) {
            return () -> {
                throw e;
            };
        }
        Writer writer = new Writer(store, append.deadline());
        if (write.events().isEmpty() || write.stream().isMetadata()) {
            return () -> writer.append(write);
        }
        CompletableFuture<AppendResponse> firstAttempt =
                store.store().append(write.toRequest().build());
        return () -> writer.complete(write, firstAttempt);
    }

    private void answer(BatchResponses responses, Supplier<WriteResult> result) {
        try {
            call.send(responses.of(result.get()));
        } catch (RefusedException e) {
            if (Status.fromThrowable(e.refusal().toException()).getCode()
                    == Status.Code.UNAVAILABLE) {
                // No response says this, and only a failed call makes clients look for another
                // node.
                failUnavailable(e);
                return;
            }
            call.send(responses.of(e.refusal()));
        }
        call.awaitReady();
    }

    /// The error stands for all appends without a response, so it cannot say that nothing happened.
    private void failUnavailable(RefusedException cause) {
        synchronized (this) {
            failure = Retries.unknownOutcome(cause);
        }
        call.stopReceiving();
    }

    private synchronized void failUnlessFailed(RefusedException cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    private synchronized Refusal coveringUnanswered(Refusal refusal) {
        return unanswered == 0 && failure == null
                ? refusal
                : Retries.unknownOutcome(new RefusedException(refusal)).refusal();
    }

    private synchronized boolean hasRoom() {
        return unanswered < UNANSWERED_MAX && unansweredBytes < unansweredBytesMax;
    }

    private synchronized void count(int appends, long bytes) {
        unanswered += appends;
        unansweredBytes += bytes;
        notifyAll();
    }

    /// Ends even if the client has left, since all appends then fail.
    private synchronized void awaitAnswers(BooleanSupplier isEnough) {
        try {
            while (!isEnough.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withCause(e).asRuntimeException();
        }
    }
}

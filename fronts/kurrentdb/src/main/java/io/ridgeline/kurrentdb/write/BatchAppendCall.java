package io.ridgeline.kurrentdb.write;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.BatchAppendReq;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.call.LocalStore;
import io.ridgeline.kurrentdb.call.RequestHandler;
import io.ridgeline.kurrentdb.call.Retries;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves `BatchAppend`: a long call with any number of appends, which are answered in any order.
/// They are submitted in the order of their last messages. Its state belongs to the connection's
/// thread.
public final class BatchAppendCall implements RequestHandler {
    /// The maximum number of appends of which only a part has arrived.
    private static final int INCOMPLETE_MAX = 64;

    /// The maximum number of unanswered appends. Each may need a virtual thread.
    private static final int UNANSWERED_MAX = 256;

    /// The maximum size of the id and the options that are kept for each append.
    private static final int HEADER_BYTES_MAX = 16 << 10;

    private final FrontCall call;
    private final LocalStore store;

    private final long unansweredBytesMax;

    /// By the bytes of their correlation ids.
    private final SequencedMap<ByteString, BatchedAppend> incomplete = new LinkedHashMap<>();

    private int unanswered;
    private long unansweredBytes;
    private boolean isPaused;
    private boolean isInputOver;

    /// Ends the call once all appends are answered.
    private @Nullable RefusedException failure;

    /// Creates the handler of a call.
    public BatchAppendCall(FrontCall call) {
        this.call = call;
        store = call.store();
        unansweredBytesMax = call.config().limits().callBytes().asLongValue();
        call.expectRestBy(null);
    }

    @Override
    public void onMessage(byte[] message) {
        if (isInputOver) {
            return;
        }
        accept(Require.parsed(BatchAppendReq.parser(), message));
        if (hasRoom()) {
            receiveNext();
        } else {
            call.expectRestBy(null);
            call.pause();
            isPaused = true;
        }
    }

    private void receiveNext() {
        call.expectRestBy(
                incomplete.isEmpty() ? null : incomplete.firstEntry().getValue().completeBy());
        call.requestNext();
    }

    @Override
    public void onLastMessage() {
        if (!incomplete.isEmpty()) {
            throw RefusedException.invalid(
                    "is_final",
                    "is missing; the call ended within an append, which was not written");
        }
        endInput();
    }

    @Override
    public void onRefused(RefusedException refusal) {
        if (failure == null) {
            failure = refusal;
        }
        endInput();
    }

    @Override
    public Refusal explain(Refusal early) {
        return unanswered == 0 && failure == null
                ? early
                : Retries.unknownOutcome(new RefusedException(early)).refusal();
    }

    @Override
    public void onEnded() {
        incomplete.values().forEach(BatchedAppend::close);
        incomplete.clear();
    }

    private void endInput() {
        isInputOver = true;
        call.expectRestBy(null);
        onEnded();
        finishIfAnswered();
    }

    private void finishIfAnswered() {
        if (!isInputOver || unanswered > 0) {
            return;
        } else if (failure != null) {
            throw failure;
        }
        call.finish();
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
        unanswered++;
        unansweredBytes += bytes;
        Consumer<Supplier<WriteResult>> answer =
                result -> {
                    try (append) {
                        answer(append.responses(), result);
                    }
                    call.whenReady(() -> onAnswered(bytes));
                };
        Write write;
        try {
            write = append.toWrite();
        } catch (RefusedException e) {
            answer.accept(() -> {
                throw e;
            });
            return;
        }
        new Writer(store, append.deadline()).begin(List.of(write), answer);
    }

    private void answer(BatchResponses responses, Supplier<WriteResult> result) {
        try {
            call.send(responses.of(result.get()));
        } catch (RefusedException e) {
            if (e.refusal().statusCode() != Status.Code.UNAVAILABLE) {
                call.send(responses.of(e.refusal()));
                return;
            }
            // No response says this, and only a failed call makes clients look for another node.
            // Its error
            // stands for all appends without a response, so it cannot say that nothing happened.
            call.onConnection(() -> {
                failure = Retries.unknownOutcome(e);
                endInput();
            });
        }
    }

    private void onAnswered(long bytes) {
        unanswered--;
        unansweredBytes -= bytes;
        if (isPaused && hasRoom() && !isInputOver) {
            isPaused = false;
            call.resume();
            receiveNext();
        }
        finishIfAnswered();
    }

    private boolean hasRoom() {
        return unanswered < UNANSWERED_MAX && unansweredBytes < unansweredBytesMax;
    }
}

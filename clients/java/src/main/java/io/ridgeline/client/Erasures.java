package io.ridgeline.client;

import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.EraseResponse;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.GetErasureReceiptRequest;
import io.ridgeline.client.internal.Failure;
import io.ridgeline.client.internal.UnaryCalls;
import java.util.ArrayList;
import java.util.List;

/// Destroys the content of events for good, on all replicas. To free space, a [Trim] is much
/// cheaper. Thread-safe.
///
/// All methods block, are safe to repeat, and throw [RidgelineException]. They need the role
/// `eraser`, a finished upgrade, and a quorum of every partition.
public final class Erasures {
    private static final int EXAMPLES_MAX = 10;
    private static final int PARTLY_ERASED_MAX = 1_000;

    private final UnaryCalls calls;

    Erasures(UnaryCalls calls) {
        this.calls = calls;
    }

    /// Erases the data, metadata and tags of the selected events that were acknowledged before the
    /// call, trimmed ones included.
    ///
    /// Once this returns, readers get [placeholders][RecordedEvent#isErased], and each affected
    /// stream has a [notice][RecordedEvent#isErasureNotice]. The replicas destroy the content in
    /// the background; the [#receipt] tells when they are finished. After an exception, some of the
    /// events may be erased: call it again.
    ///
    /// It also erases the snapshots that the adapters keep of the affected streams.
    ///
    /// @return the number of erased events. It is 0 after a repeat, but also for a misspelt name,
    ///   so check the result of a first attempt
    public EraseResult erase(Erase events) {
        List<EraseResponse> responses = new ArrayList<>();
        for (EraseRequest request : events.toRequests(false)) {
            EraseResponse response;
            do {
                response =
                        send(
                                request,
                                responses.stream().anyMatch(earlier -> earlier.getEvents() > 0));
                responses.add(response);
            } while (response.getHasMore());
        }
        return sum(responses, false);
    }

    /// @param hasBegun whether an earlier call has erased a part of the selection
    private EraseResponse send(EraseRequest request, boolean hasBegun) {
        try {
            return RidgelineException.await(
                    calls.lengthy(ErasureGrpc.getEraseMethod(), request, true),
                    RidgelineException.COMMAND_INTERRUPTED);
        } catch (RidgelineException e) {
            if (!hasBegun || e.outcome() == Outcome.UNKNOWN) {
                throw e;
            }
            throw RidgelineException.of(
                    Failure.of(
                            ErrorCode.INDETERMINATE,
                            Outcome.UNKNOWN,
                            "the erasure was interrupted after some events: " + e.getMessage()));
        }
    }

    private static EraseResult sum(List<EraseResponse> responses, boolean isLowerBound) {
        return new EraseResult(
                responses.stream().mapToLong(EraseResponse::getEvents).sum(),
                responses.stream().mapToLong(EraseResponse::getStreams).sum(),
                responses.stream()
                        .flatMap(each -> each.getExampleStreamsList().stream())
                        .distinct()
                        .limit(EXAMPLES_MAX)
                        .toList(),
                isLowerBound,
                responses.stream()
                        .flatMap(each -> each.getPartlyErasedStreamsList().stream())
                        .distinct()
                        .sorted()
                        .limit(PARTLY_ERASED_MAX)
                        .toList());
    }

    /// {@return the number of events that [#erase] would erase, and the streams that it would leave
    /// partly erased} Changes nothing.
    public EraseResult preview(Erase events) {
        List<EraseResponse> responses = events.toRequests(true).stream().map(this::ask).toList();
        return sum(responses, responses.stream().anyMatch(EraseResponse::getHasMore));
    }

    private EraseResponse ask(EraseRequest dryRun) {
        return RidgelineException.await(calls.lengthy(ErasureGrpc.getEraseMethod(), dryRun, false));
    }

    /// {@return whether an erasure is complete: a new search finds nothing left to erase, and every
    /// node has destroyed the content} Unlike the [#receipt] alone, this notices an erasure that
    /// was interrupted, or that a recovery has undone.
    ///
    /// @param events the selection, with the [id][Erase#withId] of the erasure. Without the id,
    ///   newer events count, too
    public boolean isFinished(Erase events) {
        return preview(events).events() == 0 && receipt().isFinished();
    }

    /// {@return a report of how far each node has got with all erasures so far} Needs the role
    /// `eraser` or `operator`.
    public ErasureReceipt receipt() {
        return ErasureReceipt.of(
                RidgelineException.await(
                        calls.lengthy(
                                ErasureGrpc.getGetErasureReceiptMethod(),
                                GetErasureReceiptRequest.getDefaultInstance(),
                                false)));
    }
}

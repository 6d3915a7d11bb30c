package io.ridgeline.client;

import io.ridgeline.api.v1.EraseResponse;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.GetErasureReceiptRequest;
import io.ridgeline.client.internal.Failure;
import io.ridgeline.client.internal.NodeSelector;
import io.ridgeline.client.internal.Nodes;
import io.ridgeline.client.internal.UnaryCalls;
import java.util.LinkedHashSet;
import java.util.Set;

/// Destroys the content of events for good, on all replicas. To free space, a [Trim] is much
/// cheaper. Thread-safe.
///
/// All methods block, are safe to repeat, and throw [RidgelineException]. They need the role
/// `eraser`, a finished upgrade, and a quorum of every partition.
public final class Erasures {
    private static final int EXAMPLES_MAX = 10;

    private final UnaryCalls calls;
    private final Nodes nodes;

    Erasures(UnaryCalls calls, Nodes nodes) {
        this.calls = calls;
        this.nodes = nodes;
    }

    /// Erases the data, metadata and tags of the events that were acknowledged before, trimmed ones
    /// included.
    ///
    /// Once this returns, readers get [placeholders][RecordedEvent#isErased], and each affected
    /// stream has a [notice][RecordedEvent#isErasureNotice]. The replicas destroy the content in
    /// the background; the [#receipt] tells when they are finished. After an exception, some of the
    /// events may be erased: call it again.
    public EraseResult erase(Erase events) {
        long count = 0;
        long streams = 0;
        Set<String> examples = new LinkedHashSet<>();
        EraseResponse response;
        do {
            response =
                    RidgelineException.await(
                            calls.command(
                                    ErasureGrpc.getEraseMethod(),
                                    events.toRequest(false),
                                    NodeSelector.any(nodes, false)),
                            Failure.of(
                                    ErrorCode.CANCELLED,
                                    Outcome.UNKNOWN,
                                    "interrupted while waiting"));
            count += response.getEvents();
            streams += response.getStreams();
            examples.addAll(response.getExampleStreamsList());
        } while (response.getHasMore());
        return new EraseResult(
                count, streams, examples.stream().limit(EXAMPLES_MAX).toList(), false);
    }

    /// {@return the events that [#erase] would erase now} Changes nothing.
    public EraseResult preview(Erase events) {
        EraseResponse response =
                RidgelineClient.await(
                        calls.askAny(ErasureGrpc.getEraseMethod(), events.toRequest(true)));
        return new EraseResult(
                response.getEvents(),
                response.getStreams(),
                response.getExampleStreamsList(),
                response.getHasMore());
    }

    /// {@return how far each node has got with all erasures so far} The role `operator` may ask,
    /// too.
    public ErasureReceipt receipt() {
        return ErasureReceipt.of(
                RidgelineClient.await(
                        calls.askAny(
                                ErasureGrpc.getGetErasureReceiptMethod(),
                                GetErasureReceiptRequest.getDefaultInstance())));
    }
}

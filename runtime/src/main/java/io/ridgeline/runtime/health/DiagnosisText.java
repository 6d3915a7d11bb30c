package io.ridgeline.runtime.health;

import io.ridgeline.engine.health.Diagnosis;
import io.ridgeline.spi.NodeId;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Describes a [Diagnosis] for operators.
public final class DiagnosisText {
    private DiagnosisText() {}

    /// {@return the evidence, as a clause about the node}
    public static String evidence(Diagnosis diagnosis) {
        long millis = TimeUnit.NANOSECONDS.toMillis(diagnosis.nanos());
        long peerMillis = Math.ceilDiv(diagnosis.peerNanos(), 1_000_000);
        String peers =
                diagnosis.peers().stream().map(NodeId::name).collect(Collectors.joining(", "));
        return switch (diagnosis.state()) {
            case WELL -> "it is well";
            case SLOW_DISK ->
                    "its syncs take %d ms, and those of %s %d ms"
                            .formatted(millis, peers, peerMillis);
            case UNRESPONSIVE ->
                    "its messages are up to %d ms late, and those of %s %d ms, so it loses packets or is paused"
                            .formatted(millis, peers, peerMillis);
            case CUT_OFF -> "it gets no answer from " + peers;
            case FULL_DISK -> "its disk is full";
            case BEHIND -> "its replicas are catching up";
            case STOPPING -> "it is stopping";
        };
    }
}

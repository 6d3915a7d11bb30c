package io.ridgeline.http.selection;

import com.google.protobuf.ByteString;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.forms.PositionText;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.http.exchange.Parameters;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.input.Timestamps;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.node.Node;
import java.time.DateTimeException;
import java.util.List;
import java.util.UUID;

/// Converts positions and checkpoints from and to text.
public final class Places {
    /// A call has a checkpoint only after each batch. The place of an event within a batch is the
    /// checkpoint before the batch, this separator, and the event's ordinal.
    private static final String ORDINAL_SEPARATOR = "~";

    private final Node node;

    /// Empty until the node knows it.
    private volatile ByteString clusterId = ByteString.EMPTY;

    /// @param node has the id of the cluster
    public Places(Node node) {
        this.node = node;
    }

    /// {@return the text of a position, as the Java client and the commands write it}
    public String text(List<PartitionPosition> partitions) {
        RunningNode running = node.running();
        if (clusterId.isEmpty() && running != null && !running.clusterId().isEmpty()) {
            clusterId = Ids.encode(UUID.fromString(running.clusterId()));
        }
        return PositionText.format(
                Position.newBuilder().addAllPartitions(partitions).setClusterId(clusterId).build());
    }

    /// {@return the position in a text}
    ///
    /// @param field its name, for errors
    public static Position position(String field, String text) {
        try {
            return PositionText.parse(text);
        } catch (IllegalArgumentException _) {
            throw Problem.invalid(
                    field,
                    "is not a position; use one that a request for this stream or key has returned");
        }
    }

    /// {@return the checkpoint after an event}
    ///
    /// @param before an earlier checkpoint of the same call
    public static String checkpoint(String before, long ordinal) {
        return before + ORDINAL_SEPARATOR + ordinal;
    }

    /// {@return the start at a checkpoint}
    ///
    /// @param field its name, for errors
    public static OrderStart checkpoint(String field, String text) {
        String[] parts = text.split(ORDINAL_SEPARATOR, 2);
        if (parts[0].isEmpty()) {
            throw Problem.invalid(
                    field, "is not a checkpoint; use one that /v1/events has returned");
        }
        OrderStart.Builder start = OrderStart.newBuilder().setOpaqueCheckpoint(parts[0]);
        if (parts.length > 1) {
            start.setOrdinal(Parameters.wholeNumber(field, parts[1], Long.MAX_VALUE));
        }
        return start.build();
    }

    /// {@return the start at a commit time}
    ///
    /// @param field its name, for errors
    public static OrderStart time(String field, String text) {
        try {
            return OrderStart.newBuilder()
                    .setCommitMicros(Micros.of(Timestamps.parseUnambiguous(text)))
                    .build();
        } catch (DateTimeException _) {
            throw Problem.invalid(
                    field,
                    "is '%s'; expected start, end, or a time such as 2024-05-31T13:45:40Z; in a URL, write + as %%2B"
                            .formatted(text));
        }
    }
}

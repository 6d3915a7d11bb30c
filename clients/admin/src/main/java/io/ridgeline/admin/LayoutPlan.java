package io.ridgeline.admin;

import io.ridgeline.api.v1.ChangeLayoutResponse;
import java.time.Duration;
import java.util.List;

/// The effect of a [LayoutChange].
///
/// @param layout the new layout
/// @param moves the replicas that move because of the change
/// @param copyTime the estimated time to copy them
public record LayoutPlan(LayoutStatus layout, List<LayoutStatus.Move> moves, Duration copyTime) {
    /// Creates a plan with an unmodifiable copy of the list.
    public LayoutPlan {
        moves = List.copyOf(moves);
    }

    static LayoutPlan of(ChangeLayoutResponse message) {
        return new LayoutPlan(
                LayoutStatus.of(message.getLayout()),
                message.getMovesList().stream().map(LayoutStatus.Move::of).toList(),
                Duration.ofMillis(message.getCopyMillis()));
    }
}

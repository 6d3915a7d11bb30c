package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.Promises;
import io.ridgeline.engine.message.FromCoordinator.HorizonRequest;
import io.ridgeline.engine.message.ToCoordinator.HorizonGrant;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;
import org.jspecify.annotations.Nullable;

/// A follower's side of a round for a horizon.
final class HorizonGrants {
    private record Waiting(NodeId coordinator, HorizonRequest request) {}

    private final Promises promises;
    private final ReplicaContext context;

    /// The last request, until the ceiling covers it.
    private @Nullable Waiting waiting;

    HorizonGrants(Promises promises, ReplicaContext context) {
        this.promises = promises;
        this.context = context;
    }

    void onRequest(NodeId coordinator, HorizonRequest request) {
        waiting = new Waiting(coordinator, request);
        answer();
    }

    /// Grants the horizon once a restart cannot forget it (O8), unless a later epoch was promised
    /// meanwhile, with a lower ceiling (O7).
    void answer() {
        if (!(waiting instanceof Waiting(NodeId coordinator, HorizonRequest request))) {
            return;
        }
        if (context.ceiling() < request.time()) {
            context.raiseCeiling(request.time());
            return;
        }
        waiting = null;
        if (request.epoch() == promises.epoch()) {
            context.send(
                    coordinator,
                    Lane.CONTROL,
                    new HorizonGrant(promises.header(request.epoch()), request.round()));
        }
    }
}

package io.ridgeline.engine.replica;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.Role;

/// A replica that no longer takes part: its disk has failed, an invariant was violated, or a newer
/// incarnation of the node exists.
final class Stopped extends RoleState {
    private final String reason;

    Stopped(PartitionReplica replica, String reason) {
        super(replica);
        this.reason = reason;
    }

    @Override
    Role role() {
        return Role.STOPPED;
    }

    @Override
    public String stopReason() {
        return reason;
    }

    @Override
    public void onExecute(ExecuteTransaction request) {
        request.answer(new AppendResult.Stopped(host.partition(), reason));
    }

    @Override
    void onReadIndex(ReadIndexRequest request) {
        request.answer(new ReadIndexResult.Stopped(host.partition()));
    }
}

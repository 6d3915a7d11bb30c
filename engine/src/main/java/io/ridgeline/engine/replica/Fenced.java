package io.ridgeline.engine.replica;

import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.Role;

/// A replica of a partition that was recovered without it (F3), or on both sides of a cut (F7).
///
/// It may have the last copies of acknowledged events, so it keeps its log until an operator has
/// exported them. It only forwards writes.
final class Fenced extends RoleState {
    Fenced(PartitionReplica replica) {
        super(replica);
    }

    @Override
    Role role() {
        return Role.STOPPED;
    }

    @Override
    public String stopReason() {
        if (replica.rivals.isFound() && replica.highestHistory() == promises.history()) {
            return "both sides of a cut have recovered the partition: choose one with 'ridgeline partition recover --all --from NODE --dry-run'";
        }
        return "the partition was recovered without this replica: run 'ridgeline partition rejoin %s --node %s --export FILE'"
                .formatted(host.partition(), host.self());
    }

    @Override
    void onReadIndex(ReadIndexRequest request) {
        request.answer(new ReadIndexResult.Stopped(host.partition()));
    }
}

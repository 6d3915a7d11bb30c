package io.ridgeline.engine.message;

import io.ridgeline.spi.storage.LogPosition;
import java.util.List;
import java.util.UUID;

/// Messages by which a replica becomes the coordinator: first a poll, which changes nothing (Raft
/// calls it a pre-vote), then the request for promises (votes).
public sealed interface Takeover extends PartitionMessage {

    /// May I take over? The header's epoch is the sender's promised one.
    ///
    /// @param nonce comes back in the answer
    record PollRequest(Header header, long nonce) implements Takeover {}

    /// The answer to a poll. The header's epoch is the answering replica's promised one.
    ///
    /// @param gone whether no replica coordinates or takes over, as far as this one knows
    /// @param voter whether this replica promises and counts
    /// @param sound whether all of its log can be read
    record PollAnswer(
            Header header,
            long nonce,
            boolean gone,
            boolean voter,
            boolean sound,
            LogPosition last,
            LogPosition watermark)
            implements Takeover {}

    /// A candidate asks for a promise of the header's epoch. Its own promise is durable.
    ///
    /// @param first whether the candidate has no log; it then needs the promises of all replicas
    /// @param members the storage ids of all members that count in the candidate's log. A replica
    ///   may promise if it is one of them, whatever its own log says (N4)
    record TakeoverRequest(Header header, boolean first, List<UUID> members) implements Takeover {
        public TakeoverRequest {
            members = List.copyOf(members);
        }
    }

    /// The epoch is promised, durably, and this is where the replica's log ends.
    ///
    /// @param ceiling at or above all horizons that its node has granted; 0 if there were none
    record TakeoverPromise(Header header, LogPosition last, LogPosition watermark, long ceiling)
            implements Takeover {}

    /// The epoch is not promised. The header has the promised one.
    ///
    /// @param refusedEpoch the epoch that the candidate asked for
    /// @param blank whether the replica has lost its memory and may not promise at all
    record TakeoverRefusal(Header header, long refusedEpoch, boolean blank) implements Takeover {}

    /// Poll now: your log is better than the sender's.
    record PollHandover(Header header) implements Takeover {}

    /// The sender's log has a confirmed recovery without loss, which has left the receiver out.
    ///
    /// @param number the number of that recovery
    /// @param recoveryEpoch its epoch
    record RecoveryNotice(Header header, int number, long recoveryEpoch) implements Takeover {}
}

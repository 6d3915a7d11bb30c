package io.ridgeline.engine.message;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A message between two nodes that does not belong to the replicas of one partition.
public sealed interface NodeMessage extends Message {

    /// Shows that the sender is alive, acknowledges the peer's heartbeats, and reports changed
    /// claims.
    ///
    /// @param sequence the number of the heartbeat to this peer, from 1
    /// @param echoStartedAt the start time of the peer's newest incarnation that was heard; 0 for
    ///   none
    /// @param echo the last heartbeat that was heard from it; 0 for none
    /// @param diskStalledNanos the duration of the sender's last sync if it was slow, else 0; −1 if
    ///   its disk has failed
    /// @param complete whether the peer knows all claims after this heartbeat
    record Heartbeat(
            long sequence,
            long echoStartedAt,
            long echo,
            ProtocolVersions versions,
            long diskStalledNanos,
            boolean complete,
            List<DigestEntry> digest)
            implements NodeMessage {
        public Heartbeat {
            digest = List.copyOf(digest);
        }
    }

    /// The state of the sender's replica of one partition.
    ///
    /// @param phase the claim of the replica
    /// @param last the end of its log
    record DigestEntry(
            PartitionId partition,
            int history,
            long epoch,
            Phase phase,
            LogPosition last,
            LogPosition watermark) {}

    /// The claim of a replica to lead its partition.
    enum Phase {
        /// The replica does not lead.
        NONE(0),
        /// The replica is a candidate that makes progress.
        TAKING_OVER(1),
        /// The replica coordinates, and is in contact with a write quorum.
        COORDINATING(2);

        private final int code;

        Phase(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }

        static Phase of(int code) {
            return switch (code) {
                case 0 -> NONE;
                case 1 -> TAKING_OVER;
                case 2 -> COORDINATING;
                default -> throw new MalformedDataException("phase " + code);
            };
        }
    }

    /// A request of which the sender awaits the answer.
    sealed interface Forward extends NodeMessage {
        /// {@return the sender's number of the request}
        long requestId();
    }

    /// A client's append for another node.
    ///
    /// @param remainingNanos the time until the answer is due
    /// @param receiverStartedAt the incarnation that the append is for; a later one cannot know
    ///   whether it was executed before
    /// @param step null for an ordinary append
    /// @param after the sender's clock, which the commit time must exceed (O2); 0 for none
    record ExecuteForward(
            long requestId,
            PartitionId partition,
            int hops,
            List<NodeId> tried,
            long remainingNanos,
            List<AppendCondition> conditions,
            Transaction transaction,
            long receiverStartedAt,
            @Nullable TransactionStep step,
            long after)
            implements Forward {
        public ExecuteForward {
            tried = List.copyOf(tried);
            conditions = List.copyOf(conditions);
        }
    }

    /// The result of a forwarded append.
    record ExecuteAnswer(long requestId, AppendResult result) implements NodeMessage {}

    /// Asks the coordinator of a partition up to which event a linearizable read must see.
    ///
    /// @param remainingNanos the time until the answer is due
    /// @param partitionKey as in [io.ridgeline.engine.request.ReadIndexRequest.Level.Linearizable]
    /// @param follower the header with which the sender would answer a round; null if it would not,
    ///   or is of protocol version 8
    record ReadIndexForward(
            long requestId,
            PartitionId partition,
            long remainingNanos,
            @Nullable String partitionKey,
            @Nullable Header follower)
            implements Forward {}

    /// The answer to a [ReadIndexForward].
    record ReadIndexAnswer(long requestId, ReadIndexResult result) implements NodeMessage {}

    /// The clocks of the sender, which accompany each heartbeat.
    ///
    /// @param latest the hybrid clock
    /// @param wallMicros the uncorrected wall clock
    record Clocks(long latest, long wallMicros) implements NodeMessage {}

    /// Accompanies each heartbeat while the sender copies the bucket of another node, and so stores
    /// no entries.
    record CopyingBucket() implements NodeMessage {}

    /// Asks the coordinators of a bucket to close a time, for the ordered readers of the sender.
    record CloseRequest(long time) implements NodeMessage {
        /// Only tells that the sender has readers that wait for new events.
        public static final long NO_TIME = 0;
    }

    /// Answers to [CloseRequest]s, of any number of partitions.
    record CloseAnswer(List<ClosedTime> closed) implements NodeMessage {
        public CloseAnswer {
            closed = List.copyOf(closed);
        }
    }

    /// Tells a process that a newer incarnation of its node exists.
    ///
    /// @param newestStartedAt the start time of the newest one
    record OutdatedIncarnation(long newestStartedAt) implements NodeMessage {}
}

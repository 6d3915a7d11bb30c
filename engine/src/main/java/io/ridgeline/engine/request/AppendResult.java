package io.ridgeline.engine.request;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The result of an [ExecuteTransaction].
public sealed interface AppendResult {

    /// {@return the partition}
    PartitionId partition();

    /// {@return whether the write has happened}
    Certainty certainty();

    /// The events are confirmed: a write quorum has them on disk.
    ///
    /// @param firstSequence the sequence of the first event
    /// @param lastSequence the sequence of the last event
    /// @param streams in the order of the transaction
    /// @param duplicate whether an earlier attempt with the same event ids appended them
    /// @param lastTime the ordinal of the last event; 0 if it has no commit time
    record Appended(
            PartitionId partition,
            int history,
            long firstSequence,
            long lastSequence,
            List<StreamVersions> streams,
            boolean duplicate,
            long lastTime)
            implements AppendResult {
        public Appended {
            streams = List.copyOf(streams);
        }

        /// {@return the result of a transaction whose sequence and versions are assigned}
        public static Appended of(
                PartitionId partition, int history, Transaction transaction, boolean duplicate) {
            return new Appended(
                    partition,
                    history,
                    transaction.firstSequence(),
                    transaction.lastSequence(),
                    versions(transaction),
                    duplicate,
                    transaction.lastTime());
        }

        private static List<StreamVersions> versions(Transaction transaction) {
            int count = transaction.streams().size();
            if (count == 1) {
                return List.of(versions(transaction, 0));
            }
            List<StreamVersions> streams = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                streams.add(versions(transaction, i));
            }
            return streams;
        }

        private static StreamVersions versions(Transaction transaction, int place) {
            long first = transaction.firstVersion(place);
            return new StreamVersions(
                    transaction.streams().get(place),
                    first,
                    first + transaction.eventCount(place) - 1);
        }

        @Override
        public Certainty certainty() {
            return Certainty.DECIDED;
        }
    }

    /// A condition did not hold, at some moment between request and answer, against confirmed
    /// events.
    ///
    /// @param currentVersion the last version of the stream; −1 if it has no events
    record VersionConflict(
            PartitionId partition, StreamKey stream, Expectation expected, long currentVersion)
            implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.DECIDED;
        }
    }

    /// The request writes to a stream that has a confirmed tombstone, or to its metadata.
    record StreamDeleted(PartitionId partition, StreamKey stream) implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.DECIDED;
        }
    }

    /// A [QueryCondition] did not hold. Names the first confirmed event that matches.
    record QueryConflict(
            PartitionId partition,
            int history,
            long sequence,
            UUID id,
            String stream,
            long version,
            String type)
            implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.DECIDED;
        }
    }

    /// A [QueryCondition] would have to examine too many events.
    ///
    /// @param searchedSequence the sequence up to which there is no match
    record ConditionTooWide(PartitionId partition, long searchedSequence) implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The position of a [QueryCondition] is not in this partition and its history.
    record PositionInvalid(PartitionId partition) implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The request needs a version that the log or another node does not have yet.
    record UpgradeRequired(PartitionId partition, int version) implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// A transaction over several keys has kept the partition key locked.
    record Locked(PartitionId partition, String key) implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The answer to a [TransactionStep], which clients never get.
    sealed interface StepResult extends AppendResult {
        @Override
        default Certainty certainty() {
            return Certainty.DECIDED;
        }
    }

    /// The key is locked, and a write quorum has the part on disk.
    ///
    /// @param time the participant's clock, which the commit time of the decision must exceed (O2)
    record Prepared(PartitionId partition, long time) implements StepResult {}

    /// The attempt does not lock the key any more, as far as this coordinator knows.
    record Released(PartitionId partition) implements StepResult {}

    /// The commit record did not exist at some moment after the request arrived, and this attempt
    /// will never write it.
    ///
    /// @param epoch the current epoch, for the next attempt
    record Aborted(PartitionId partition, int history, long epoch) implements StepResult {}

    /// An event id is taken.
    record EventIdConflict(PartitionId partition, UUID id, Reason reason) implements AppendResult {
        /// The kind of conflict.
        public enum Reason {
            /// The event with that id has other content.
            OTHER_CONTENT,
            /// Some ids of the transaction are taken, others are not.
            MIXED,
            /// The transaction has the id twice.
            REPEATED_IN_TRANSACTION,
            /// All events exist, but not consecutively in this order.
            OTHER_ORDER
        }

        @Override
        public Certainty certainty() {
            return Certainty.DECIDED;
        }
    }

    /// This node does not coordinate the partition.
    ///
    /// @param coordinator the coordinator, if it is known
    /// @param epoch the highest epoch that the node knows
    /// @param tried the nodes that were asked already
    record NotCoordinator(
            PartitionId partition, @Nullable NodeId coordinator, long epoch, List<NodeId> tried)
            implements AppendResult {
        public NotCoordinator {
            tried = List.copyOf(tried);
        }

        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The coordinator is in contact with fewer replicas than a write needs.
    record QuorumUnavailable(PartitionId partition, int needed, int reachable)
            implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The node has reached a limit.
    ///
    /// @param limit the name of the limit
    record Overloaded(PartitionId partition, String limit, long retryAfterNanos)
            implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The coordinator's disk has no space for client writes.
    record StorageFull(PartitionId partition) implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The transaction is larger than storage or transport accept.
    record TooLarge(PartitionId partition, long bytes, long bytesMax) implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The partition does not exist.
    record UnknownPartition(PartitionId partition) implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The node is shutting down.
    record Stopping(PartitionId partition) implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The replica on this node is stopped; the operator must act if it was the only one.
    record Stopped(PartitionId partition, String reason) implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The write was ordered, but another entry is confirmed in its place.
    record Discarded(PartitionId partition) implements AppendResult {
        @Override
        public Certainty certainty() {
            return Certainty.NOTHING_HAPPENED;
        }
    }

    /// The write was ordered, or may have been; its outcome is not known here.
    record Indeterminate(PartitionId partition, Cause cause) implements AppendResult {
        /// The reason why the outcome is not known.
        public enum Cause {
            /// The deadline passed.
            TIMEOUT,
            /// Another coordinator took over while a repeat waited for its first attempt.
            DEPOSED,
            /// The disk failed.
            STORAGE_FAILED,
            /// The node to which it was forwarded was lost.
            CONNECTION_LOST,
            /// The node stopped.
            STOPPING,
            /// An invariant was violated, which stopped the partition.
            PARTITION_STOPPED
        }

        @Override
        public Certainty certainty() {
            return Certainty.UNKNOWN;
        }
    }
}

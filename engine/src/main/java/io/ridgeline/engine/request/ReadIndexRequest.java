package io.ridgeline.engine.request;

import io.ridgeline.engine.settings.Timings;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Asks up to which position a read may be served, and waits until the replica is fresh enough.
///
/// @param deadlineNanos on the shard's clock
/// @param reply called exactly once on the shard's thread; must not call the shard
public record ReadIndexRequest(
        PartitionId partition, Level level, long deadlineNanos, Consumer<ReadIndexResult> reply) {

    /// How fresh the read must be. `LOCAL` reads need no request.
    public sealed interface Level {
        /// The read includes everything that was acknowledged before the request arrived. Any
        /// replica can serve it: it asks the coordinator, and waits until it has the same events.
        ///
        /// @param partitionKey the key whose prepared transactions the read waits for (T10); empty
        ///   for all keys, null for none
        record Linearizable(@Nullable String partitionKey) implements Level {
            /// Asks only for the watermark.
            public Linearizable() {
                this(null);
            }
        }

        /// The same for a reader on another node. Only the coordinator answers.
        ///
        /// @param witness null unless the reader's node has a replica that follows the coordinator
        record LinearizableElsewhere(@Nullable String partitionKey, @Nullable Witness witness)
                implements Level {}

        /// The read includes at least the events that the caller has seen. The replica here waits
        /// for them.
        ///
        /// @param history the history of the caller's position
        /// @param sequence the last sequence that the caller has seen; −1 for none
        record Session(int history, long sequence) implements Level {}
    }

    /// A follower that was in an epoch after the read had arrived, as if it had answered a round
    /// (H10).
    public record Witness(NodeId node, int history, long epoch, UUID storageId) {}

    /// {@return the follower that has forwarded the read; null if there is none}
    public @Nullable Witness witness() {
        return level instanceof Level.LinearizableElsewhere elsewhere ? elsewhere.witness() : null;
    }

    /// {@return the key of a linearizable read; empty for all keys, null for none}
    public @Nullable String partitionKey() {
        return switch (level) {
            case Level.Linearizable here -> here.partitionKey();
            case Level.LinearizableElsewhere elsewhere -> elsewhere.partitionKey();
            case Level.Session _ -> null;
        };
    }

    /// Answers the request.
    public void answer(ReadIndexResult result) {
        reply.accept(result);
    }

    /// Refuses the request because a limit is reached.
    ///
    /// @param limit the name of the limit
    public void refuseOverloaded(String limit, Timings timings) {
        answer(new ReadIndexResult.Overloaded(partition, limit, timings.resendNanos()));
    }
}

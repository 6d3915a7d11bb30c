package io.ridgeline.runtime.read.position;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import org.jspecify.annotations.Nullable;

/// The position up to which a read sees a partition, or the reason why it is refused.
public sealed interface ReadIndex {
    /// {@return the position}
    ///
    /// @throws RefusedException if the read is refused
    default UpTo orThrow() {
        return switch (this) {
            case UpTo end -> end;
            case Refused(Refusal refusal) -> throw new RefusedException(refusal);
        };
    }

    /// The read sees everything up to this position.
    ///
    /// @param index the index of the last entry, in this node's log
    /// @param lastSequence the sequence of the last event up to there; −1 if there is none
    /// @param end null unless the partition has ended up to there
    record UpTo(long index, long lastSequence, @Nullable PartitionEnd end) implements ReadIndex {
        /// {@return the position of everything that a replica has published}
        public static UpTo of(PartitionView state) {
            return new UpTo(state.watermark().index(), state.lastVisibleSequence(), state.end());
        }

        static UpTo of(ReadIndexResult.Ready ready) {
            PartitionEnd end = ready.end();
            return new UpTo(
                    ready.watermark().index(),
                    end == null ? ready.lastSequence() : end.lastSequence(),
                    end);
        }
    }

    /// The read is refused.
    record Refused(Refusal refusal) implements ReadIndex {}
}

package io.ridgeline.runtime.read;

import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.merge.MergeStart;
import io.ridgeline.runtime.shard.Partition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The partitions and streams that a read call reads.
///
/// @param scope tells what the end of a partition means for the read
/// @param parts ascending; only a merge has more than one
/// @param limit the maximum number of events; [Long#MAX_VALUE] for no limit
/// @param latest whether the read is linearizable
/// @param filter selects the events to return
/// @param merge null unless the parts are merged
public record ReadPlan(
        Scope scope,
        List<Part> parts,
        long limit,
        boolean latest,
        EventFilter filter,
        @Nullable MergeStart merge) {
    /// The kinds of reads.
    public enum Scope {
        /// A stream or a key, in all partitions that have had it.
        KEY,
        /// One partition.
        PARTITION,
        /// The partitions that the request names.
        SOME,
        /// All partitions.
        ALL;

        /// {@return the scope of a request that names some partitions, or none for all}
        public static Scope of(List<Integer> partitions) {
            return partitions.isEmpty() ? ALL : SOME;
        }
    }

    /// The part of a read in one partition, or in the partitions of a key.
    ///
    /// @param following the partitions in which the cursor continues, in that order
    /// @param partition the partition whose read index ends the read; all others have ended
    /// @param visibleSequence the last sequence of it that the client has already seen and that the
    ///   read must be able to see; -1 for none
    record Part(
            PartitionCursor cursor,
            List<Partition> following,
            Partition partition,
            long visibleSequence) {
        Part(PartitionCursor cursor, long visibleSequence) {
            this(cursor, List.of(), cursor.partition(), visibleSequence);
        }

        /// {@return the rest of this part after the partition of its cursor}
        Part rest() {
            return new Part(
                    cursor.continueIn(following.getFirst()),
                    following.subList(1, following.size()),
                    partition,
                    visibleSequence);
        }
    }

    List<Partition> partitions() {
        return parts.stream().map(Part::partition).toList();
    }
}

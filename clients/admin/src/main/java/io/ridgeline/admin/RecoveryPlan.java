package io.ridgeline.admin;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The effect that a recovery would have now.
///
/// @param steps the partitions that can be recovered, sorted
/// @param obstacles the reasons why others cannot, by their numbers
/// @param token identifies the steps and the state of the logs; it changes when they do
public record RecoveryPlan(List<Step> steps, SortedMap<Integer, String> obstacles, String token) {
    /// Creates a plan with unmodifiable copies of the collections.
    public RecoveryPlan {
        steps = List.copyOf(steps);
        obstacles = Collections.unmodifiableSortedMap(new TreeMap<>(obstacles));
    }

    /// {@return whether no step can lose an acknowledged event}
    public boolean isLossless() {
        return steps.stream().allMatch(Step::lossless);
    }

    /// The recovery of one partition.
    ///
    /// @param partition its number
    /// @param node the node whose log it continues with
    /// @param keptEvents the number of events in that log
    /// @param lastSafeSequence acknowledged events up to this sequence are certainly kept, and
    ///   later ones may be lost; -1 if none is certain
    /// @param knownLostEvents the number of later events that other replicas report as confirmed
    /// @param missingNodes the members that do not answer, and may have further events
    /// @param lossless whether the replicas that answer are sure to have every acknowledged event.
    ///   All of them then continue, in the same history, and the missing ones are drained
    public record Step(
            int partition,
            String node,
            long keptEvents,
            long lastSafeSequence,
            long knownLostEvents,
            List<String> missingNodes,
            boolean lossless) {
        /// Creates a step with an unmodifiable copy of the list.
        public Step {
            missingNodes = List.copyOf(missingNodes);
        }
    }
}

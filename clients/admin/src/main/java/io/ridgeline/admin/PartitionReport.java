package io.ridgeline.admin;

import java.util.List;

/// The result of the verification of a partition.
///
/// @param partition its number, unsigned
/// @param comparedEntries the number of log entries that were compared between at least two
///   replicas
/// @param replicas sorted by node; empty if no node with a replica has answered
public record PartitionReport(int partition, long comparedEntries, List<Replica> replicas) {
    /// Creates a report with an unmodifiable copy of the list.
    public PartitionReport {
        replicas = List.copyOf(replicas);
    }

    /// {@return whether all replicas were verified, and have no problem left}
    public boolean isIntact() {
        return !replicas.isEmpty()
                && replicas.stream()
                        .allMatch(replica ->
                                replica.state() == State.INTACT
                                        || replica.state() == State.REPAIRED);
    }

    /// The state of a replica, from best to worst.
    ///
    /// This type may grow in later releases. Give a `switch` over it a `default` branch that treats
    /// the replica as not intact, and do not store ordinals.
    public enum State {
        /// No problem was found.
        INTACT,
        /// Damaged entries were restored from other replicas, and no problem is left.
        REPAIRED,
        /// The replica's node did not answer, or could not finish.
        UNVERIFIED,
        /// Entries of the replica cannot be read, or its log, indexes and watermark contradict each
        /// other.
        DAMAGED,
        /// The replica's confirmed entries differ from those of the other replicas.
        DIFFERENT
    }

    /// The findings in one replica.
    ///
    /// @param node the name of its node
    /// @param state the worst finding
    /// @param entries the number of log entries that were checked
    /// @param damagedEntries the number of entries that still cannot be read
    /// @param repairedEntries the number of entries that were restored
    /// @param problems the first findings, for operators
    /// @param nextStep advice for the operator; empty if there is nothing to do
    public record Replica(
            String node,
            State state,
            long entries,
            long damagedEntries,
            long repairedEntries,
            List<String> problems,
            String nextStep) {
        /// Creates the findings with an unmodifiable copy of the list.
        public Replica {
            problems = List.copyOf(problems);
        }
    }
}

package io.ridgeline.simulation.scenario;

import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.simulation.plan.SyncMode;
import java.util.List;
import java.util.function.Consumer;

/// A hand-written schedule of events. It succeeds with the real engine, and breaks a promise if one
/// of its rules is left out.
///
/// @param name the id of the rule, and a summary
/// @param rules the names of the mutants that it must find
/// @param setup the cluster
/// @param script the schedule
public record Scenario(
        String name, List<String> rules, Setup setup, Consumer<ScenarioDriver> script) {
    public Scenario {
        rules = List.copyOf(rules);
    }

    /// The cluster of a scenario. Every node has a replica of every partition.
    ///
    /// @param nodes the number of nodes
    /// @param writeQuorum the write quorum; 0 for a majority
    /// @param syncMode the behaviour of nodes during a sync
    /// @param smallLimits whether the engine's windows, buffers and digests are tiny
    /// @param partitions the number of partitions; most scripts use only the first one
    /// @param adaptation the policy for smaller quorums
    public record Setup(
            int nodes,
            int writeQuorum,
            SyncMode syncMode,
            boolean smallLimits,
            int partitions,
            AdaptationPolicy adaptation) {
        Setup(int nodes, int writeQuorum, SyncMode syncMode, boolean smallLimits, int partitions) {
            this(nodes, writeQuorum, syncMode, smallLimits, partitions, AdaptationPolicy.OFF);
        }

        Setup(int nodes, int writeQuorum, AdaptationPolicy adaptation) {
            this(nodes, writeQuorum, SyncMode.BLOCKING, false, 1, adaptation);
        }

        Setup(int nodes) {
            this(nodes, 0, SyncMode.BLOCKING);
        }

        Setup(int nodes, int writeQuorum, SyncMode syncMode) {
            this(nodes, writeQuorum, syncMode, false);
        }

        Setup(int nodes, int writeQuorum, SyncMode syncMode, boolean smallLimits) {
            this(nodes, writeQuorum, syncMode, smallLimits, 1);
        }
    }
}

package io.ridgeline.simulation.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.PlanGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Seeds that once failed. Most of those without a note found defects of the checker.
///
/// A seed may not reach its defect any more. The mutant or test after a note does.
class RegressionSeedsSimulation {
    /// Defects of the engine, by seed and rule:
    ///
    /// - 6 (M5): a new coordinator whose log was longer than the replication window treated all
    ///   entries as in flight, and never sent any. `WINDOW_COUNTS_SENT`
    /// - 18 (H18): a replica with a full disk buffered an incoming write and retried it in an
    ///   endless loop.
    /// - 20 (H1): a forwarded request that the network had duplicated was executed after its first
    ///   copy had been refused. `FORWARD_RUNS_ONCE`
    /// - 156 (H3): a candidate with outdated members copied the log of a replica that followed the
    ///   winner of the same epoch, and stopped. `LOSER_GIVES_UP`
    /// - 667 (C9): a readmitted replica forgot at its restart that it could vote, so there was no
    ///   coordinator although two logs were intact.
    /// - 921 (H14): a damaged entry that was found during an event id lookup stopped the partition.
    ///   `LOOKUP_SURVIVES_DAMAGE`
    /// - 1590 (N9): a write quorum of all replicas was accepted while one was drained. It could
    ///   never be confirmed, and blocked the return. `QUORUM_NEEDS_REPLICAS`
    /// - 1704 (M5): if a conflicting epoch was longer than the window, writes and refusals
    ///   alternated forever, without back-off. `CONFLICT_AT_END_COPIES`
    /// - 1941 (H4): a coordinator that received nothing kept its claim by starting rounds.
    /// - 2547 (H1): the answer to a forwarded request from before a restart was taken for the
    ///   answer to a new one: a write was acknowledged, but never stored. `FORWARD_IDS_DIFFER`
    /// - 10324 (C3): with overlapping syncs, an epoch was acknowledged before it was durable.
    ///   `ACK_AFTER_EPOCH_DURABLE`
    /// - 12960 (C9): a coordinator that was not a voter never readmitted itself.
    /// - 13053 (H4): with partial connectivity, two of three voters did not take over.
    /// - 41734 (H7): a replica with a new disk restarted while it copied an idle partition, and the
    ///   coordinator never told it to go on. `PROBE_NEW_PROCESS`
    /// - 86005 (H7): the echo of a heartbeat also counted for earlier ones, so a claim was never
    ///   withdrawn if the heartbeat that withdrew it was lost. `ECHO_NAMES_ONE_HEARTBEAT`
    /// - 5000684 (H4): a restarted node believed a claim that its sender, which received nothing,
    ///   could not withdraw. `INFERRED_CLAIM_EXPIRES`
    /// - 411081946, 700011319, 700106677, 700237648 (C3): a replica that had learned confirmed
    ///   entries of a later epoch continued to acknowledge writes of the earlier one. It did not
    ///   vote, so these acknowledgements could not decide anything.
    /// - 810111846 (H14): a damaged replica always requested the entry from the same other replica,
    ///   and a candidate insisted on copying from it. `REPAIR_ASKS_IN_TURN`
    /// - 910002372 (H14): after the repair of a configuration, a replica hid an event although its
    ///   watermark was before that command. `REPAIR_CONFIRMS_PROVEN`
    /// - 910039732 (H7): a page that an earlier process had requested paused all copying for good,
    ///   if the clock's values were negative. `CopyThrottleTest`
    /// - 1598962119 (N9): a drained coordinator counted itself, and drained a second replica of
    ///   three. That could never be confirmed. `SUSPENDED_COORDINATOR_IS_NO_COPY`
    /// - 1696210234 (H14): a coordinator that could not read its locks searched a short log for
    ///   damage in an endless loop, and never received the repair. `ReplicaLogTest`
    @ParameterizedTest
    @ValueSource(
            longs = {
                6,
                18,
                20,
                169,
                250,
                667,
                921,
                992,
                1704,
                1846,
                1865,
                1941,
                2547,
                10324,
                10578,
                10732,
                10827,
                12960,
                13015,
                13053,
                20323,
                21484,
                21820,
                22897,
                23355,
                24217,
                5000684,
                5004449,
                5010299,
                201646,
                202990,
                86005,
                20029161,
                20069875,
                20093654,
                411081946,
                700011319,
                700106677,
                700237648,
                810111846,
                900442422,
                1590,
                156,
                41734,
                910002372,
                910039732,
                1598962119,
                1696210234
            })
    void breaksNoPromise(long seed) {
        assertThat(Simulation.run(PlanGenerator.plan(seed)).failure()).isNull();
    }

    /// Defects of the storage, by seed and rule:
    ///
    /// - 20494 (H18): with more partitions, the disk reserve outgrew a preallocated segment, and
    ///   its allocation never ended.
    @ParameterizedTest
    @ValueSource(longs = {5214, 950003773, 950025493, 950069130, 20494})
    void breaksNoPromiseWithTheStoragePlugin(long seed) {
        assertThat(Simulation.run(PlanGenerator.plan(seed, true)).failure()).isNull();
    }
}

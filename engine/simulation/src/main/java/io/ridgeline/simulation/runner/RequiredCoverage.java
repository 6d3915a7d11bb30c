package io.ridgeline.simulation.runner;

import io.ridgeline.simulation.plan.FaultKind;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.trace.Coverage;
import java.util.ArrayList;
import java.util.List;

/// Events that must occur somewhere in the standard seeds. If one never does, the simulator no
/// longer tests it.
public final class RequiredCoverage {
    /// The number of standard seeds, from 1 on.
    public static final int SEEDS = 1_000;

    private static final List<String> EVENTS =
            List.of(
                    "EpochConfirmed",
                    "PollStarted",
                    "TakeoverStarted",
                    "TakeoverFailed",
                    "PollHandover",
                    "Promised",
                    "LogAdopted",
                    "Deposed",
                    "EntriesDropped",
                    "OutcomeLearned.confirmed",
                    "OutcomeLearned.discarded",
                    "DegradedChanged",
                    "CatchUpStarted",
                    "WriteBuffered",
                    "BufferDropped",
                    "Resent",
                    "Readmitted",
                    "MembersChanged",
                    "ReplicaRemoved",
                    "ReplicaChanged.DRAIN",
                    "ReplicaChanged.RETURN",
                    "ReplicaChanged.REBUILD",
                    "QuorumAdapted",
                    "BecameBlank",
                    "BecameVoter",
                    "Damaged",
                    "Repaired",
                    "QuorumChanged",
                    "QuorumSet",
                    "ConfigurationDiffers",
                    "Skipped",
                    "LogVersionRaised",
                    "Transfer.STARTED",
                    "Transfer.CONSENTED",
                    "Transfer.RESUMED",
                    "MessageRefused",
                    "Forwarded",
                    "DuplicateAnswered",
                    "PeerChanged",
                    "StorageFailed",
                    "Outdated",
                    "Paused",
                    "RoleChanged.COORDINATING",
                    "answer.Appended",
                    "answer.VersionConflict",
                    "answer.Locked",
                    "LockOverdue",
                    "closedTimes",
                    "clockJumps",
                    "ordered.events",
                    "splits",
                    "merges",
                    "Ended",
                    "key.Appended",
                    "key.QueryConflict",
                    "key.read",
                    "transfer.Committed",
                    "transaction.Committed",
                    "transaction.Failed",
                    "answer.QueryConflict",
                    "answer.StreamDeleted",
                    "answer.EventIdConflict",
                    "answer.NotCoordinator",
                    "answer.QuorumUnavailable",
                    "answer.Overloaded",
                    "answer.StorageFull",
                    "answer.Discarded",
                    "answer.Indeterminate",
                    "answer.Stopping",
                    "read.linearizableOnFollower",
                    "read.Ready",
                    "read.QuorumUnavailable",
                    "readsOfDamageRefused",
                    "duplicatesAnswered",
                    "partialLinks",
                    "tornWrites",
                    "messagesHeld",
                    "entriesDamaged");

    /// The seeds for timers run no other clients, so they have a list of their own.
    private static final List<String> TIMER_EVENTS =
            List.of("TimerSet", "timers.fired", "timers.unreadable", "Deposed", "splits", "merges");

    private RequiredCoverage() {}

    /// {@return the names of the events that did not occur}
    ///
    /// @param firstSeed the first of the seeds that ran
    public static List<String> missing(Coverage coverage, long firstSeed) {
        boolean timers = firstSeed >= SimPlan.TIMER_SEEDS_FROM;
        List<String> required = new ArrayList<>(timers ? TIMER_EVENTS : EVENTS);
        for (FaultKind kind : FaultKind.values()) {
            // Runs with timers set the clocks themselves.
            if (!timers || kind != FaultKind.CLOCK_JUMP) {
                required.add("fault." + kind);
            }
        }
        return required.stream().filter(event -> coverage.of(event) == 0).toList();
    }
}

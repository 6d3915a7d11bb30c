package io.ridgeline.simulation.runner;

import io.ridgeline.simulation.plan.FaultKind;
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
                    "answer.UpgradeRequired",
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

    private RequiredCoverage() {}

    /// {@return the names of the events that did not occur}
    public static List<String> missing(Coverage coverage) {
        List<String> missing = new ArrayList<>();
        for (String event : EVENTS) {
            if (coverage.of(event) == 0) {
                missing.add(event);
            }
        }
        for (FaultKind kind : FaultKind.values()) {
            if (coverage.of("fault." + kind) == 0) {
                missing.add("fault." + kind);
            }
        }
        return missing;
    }
}

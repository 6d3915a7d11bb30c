package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.ByteBudget;
import io.ridgeline.engine.coordinator.TransferRamp;

/// The limits that all replicas of a shard share.
///
/// @param copyThrottle for the replicas that copy a log
/// @param transferRamp for the coordinators that hand over without urgency
/// @param recentBytes for the recent entries of coordinators
/// @param bufferedBytes for the write buffers of followers
public record SharedBudgets(
        CopyThrottle copyThrottle,
        TransferRamp transferRamp,
        ByteBudget recentBytes,
        ByteBudget bufferedBytes) {}

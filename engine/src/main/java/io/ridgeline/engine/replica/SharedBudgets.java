package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.ByteBudget;

/// The limits that all replicas of a shard share.
///
/// @param copyThrottle for the replicas that copy a log
/// @param recentBytes for the recent entries of coordinators
/// @param bufferedBytes for the write buffers of followers

public record SharedBudgets(
        CopyThrottle copyThrottle, ByteBudget recentBytes, ByteBudget bufferedBytes) {}

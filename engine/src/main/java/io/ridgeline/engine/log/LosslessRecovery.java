package io.ridgeline.engine.log;

/// The last time that a partition went on without half of its members, and lost nothing (F5).
///
/// @param number counts these recoveries of the partition, from 1
/// @param epoch the epoch of its configuration entry
/// @param lastSharedSequence the last sequence that was known to be confirmed before it; −1 for
///   none. If the other half was recovered, too, both logs are equal up to there
/// @param isOpen whether the members that it has left out have neither returned nor been replaced
public record LosslessRecovery(int number, long epoch, long lastSharedSequence, boolean isOpen) {}

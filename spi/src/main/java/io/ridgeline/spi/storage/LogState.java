package io.ridgeline.spi.storage;

import java.util.UUID;

/// The state of a partition's log, changes that are not synced yet included.
///
/// @param storageId a random id that the replica gets when its log is created, and again whenever
///   it becomes blank; it tells whether a disk still has its data (C9). Its first half must be
///   random, too (H22)
/// @param last the position of the last entry; [LogPosition#NONE] if the log is empty
/// @param durable the position of the last entry that is synced; not after `last`
/// @param nextSequence the sequence of the next event, from 0
/// @param hardState the hard state that was saved last
/// @param watermark the highest position that is known to be confirmed; not after `last`. After a
///   restart, it may be lower than before
/// @param condition the condition of the data
public record LogState(
        UUID storageId,
        LogPosition last,
        LogPosition durable,
        long nextSequence,
        HardState hardState,
        LogPosition watermark,
        Condition condition) {}

package io.ridgeline.engine.group.dispatch;

/// The position of a range whose member stores it (G18).
///
/// @param generation that in which the range was assigned
/// @param ordinal all events of the range up to it are handled, even those of parked streams
/// @param isCaughtUp whether its other streams have come close to the present in this generation
/// @param hasParked whether one of its streams is parked, or is catching up after that
public record RangePosition(
        int range, long generation, long ordinal, boolean isCaughtUp, boolean hasParked) {}

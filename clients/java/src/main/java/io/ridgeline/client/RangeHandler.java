package io.ridgeline.client;

import java.util.List;
import java.util.Map;
import java.util.UUID;

/// Handles the events of an exclusive or shared [Group], and stores their positions in its own
/// database. A [projection][io.ridgeline.client.projection.ReadModel] does that for SQL; implement
/// this for another kind of database.
///
/// An exclusive group has one hash *range*, and a shared one has 128. Store a generation and an
/// ordinal for each, and an ordinal for each stream that [overtakes][Event#overtakes] its range.
/// Ignore an event unless it is above both ordinals.
public interface RangeHandler {
    /// The number of ranges in a shared group.
    int SHARED_RANGES = 128;

    /// The position of a hash range of a consumer group.
    ///
    /// @param index the number of the range, from 0
    /// @param generation higher for each later owner of the range
    /// @param ordinal the ordinal up to which all events of the range are handled
    /// @param isCaughtUp whether its streams that are not parked have come close to the present in
    ///   this generation
    /// @param hasParked whether one of its streams is parked, or is catching up after that
    record Range(int index, long generation, long ordinal, boolean isCaughtUp, boolean hasParked) {}

    /// The positions that a [RangeHandler] has stored in its database.
    ///
    /// @param ordinals the stored ordinal of each range, by its index; −1 to begin with the oldest
    ///   event
    /// @param seen at most 128 positions with the newest events that the database has seen in each
    ///   partition. If the cluster has lost one of these events, the member ends with
    ///   [ErrorCode#HISTORY_MISMATCH]
    record Stored(Map<Integer, Long> ordinals, List<Position> seen) {}

    /// An event with the hash range that its stream belongs to.
    ///
    /// @param recorded the event
    /// @param range the index of its range
    /// @param overtakes whether an earlier event of the range may be unhandled. If so, store the
    ///   ordinal for its stream, and otherwise for its range
    record Event(RecordedEvent recorded, int range, boolean overtakes) {
        /// {@return the event's place in its partition, for [Stored#seen]} The [placeholder of a
        /// trimmed event][RecordedEvent#isTrimmed] has none.
        public Position.Place place() {
            return new Position.Place(recorded.history(), recorded.sequence());
        }
    }

    /// Fences the earlier owners of the ranges that this member takes over, and reads their stored
    /// positions. Called before any of their events.
    ///
    /// @param cluster the cluster of the events that follow
    /// @param ranges the ranges, with their checkpoints in the group
    /// @return a position for each of the ranges
    /// @throws Exception to leave the group for a moment, and try again
    Stored take(UUID cluster, List<Range> ranges) throws Exception;

    /// Handles events in their order, and stores their positions in the same transaction.
    ///
    /// @param events at least one
    /// @throws Exception to have the events delivered again one by one, which isolates the event
    ///   that fails
    void onEvents(List<Event> events, Delivery delivery) throws Exception;

    /// Receives the positions that the ranges have reached, which the handler should store from
    /// time to time. Called on the client's own thread, so it must not block.
    ///
    /// @param ranges all ranges that the member has taken over and still owns
    void onProgress(List<Range> ranges);
}

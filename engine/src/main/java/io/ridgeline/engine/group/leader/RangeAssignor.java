package io.ridgeline.engine.group.leader;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Divides the ranges of a group evenly among its members, and moves as few as possible (G5).
final class RangeAssignor {
    private RangeAssignor() {}

    /// Revokes the ranges that members have too many, and assigns the free ones.
    ///
    /// @param sessions the members that should have ranges, the oldest first
    /// @param generation for the ranges that are assigned
    static void assign(List<HashRange> ranges, Collection<Long> sessions, long generation) {
        Map<Long, Integer> held = new LinkedHashMap<>();
        sessions.forEach(session -> held.put(session, 0));
        for (HashRange range : ranges) {
            if (range.hold == HashRange.Hold.HELD) {
                held.computeIfPresent(range.owner, (_, count) -> count + 1);
            }
        }
        // Members with the most ranges get the larger quotas.
        Map<Long, Integer> room = new LinkedHashMap<>();
        for (Map.Entry<Long, Integer> member :
                held.entrySet().stream()
                        .sorted(Map.Entry.<Long, Integer>comparingByValue().reversed())
                        .toList()) {
            int extra = room.size() < ranges.size() % held.size() ? 1 : 0;
            room.put(member.getKey(), ranges.size() / held.size() + extra);
        }
        for (HashRange range : ranges) {
            if (range.hold == HashRange.Hold.HELD && !takeRoom(room, range.owner)) {
                range.hold = HashRange.Hold.REVOKED;
            }
        }
        for (HashRange range : ranges) {
            for (long session : room.keySet()) {
                if (range.hold == HashRange.Hold.FREE && takeRoom(room, session)) {
                    range.assign(session, generation);
                }
            }
        }
    }

    private static boolean takeRoom(Map<Long, Integer> room, long session) {
        int left = room.getOrDefault(session, 0);
        if (left > 0) {
            room.put(session, left - 1);
        }
        return left > 0;
    }
}

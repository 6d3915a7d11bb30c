package io.ridgeline.engine.group.leader;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/// Divides the ranges of a group evenly among its members, and moves as few as possible (G5). In a
/// work queue, an overloaded member can then shift ranges to others (G17).
final class RangeAssignor {
    /// The number of ranges that each working member should have.
    private Map<Long, Integer> quotas = new LinkedHashMap<>();

    /// Whether the quotas hold until the members change.
    private boolean isShifted;

    /// {@return the ranges in an order that lets members take turns on a stream (G15)}
    ///
    /// Members get runs of this order, which is that of the bit-reversed indexes. So the first half
    /// has every second range, and the first quarter every fourth one.
    ///
    /// @param ranges their number is a power of 2
    /// @param first the index of the range to begin with
    static List<HashRange> inTurns(List<HashRange> ranges, int first) {
        int unusedBits = Integer.numberOfLeadingZeros(ranges.size() - 1);
        return IntStream.range(0, ranges.size())
                .mapToObj(place -> ranges.get(first ^ (Integer.reverse(place) >>> unusedBits)))
                .toList();
    }

    /// Revokes the ranges that members have too many, and assigns the free ones.
    ///
    /// @param sessions the members that should have ranges, the oldest first
    /// @param generation for the ranges that are assigned
    void assign(List<HashRange> ranges, Collection<Long> sessions, long generation) {
        isShifted &= quotas.keySet().equals(Set.copyOf(sessions));
        if (!isShifted) {
            quotas = evenQuotas(ranges, sessions);
        }
        Map<Long, Integer> room = new LinkedHashMap<>(quotas);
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

    private static Map<Long, Integer> evenQuotas(
            List<HashRange> ranges, Collection<Long> sessions) {
        Map<Long, Integer> held = new LinkedHashMap<>();
        sessions.forEach(session -> held.put(session, 0));
        for (HashRange range : ranges) {
            if (range.hold == HashRange.Hold.HELD) {
                held.computeIfPresent(range.owner, (_, count) -> count + 1);
            }
        }
        // Members with the most ranges get the larger quotas.
        Map<Long, Integer> even = new LinkedHashMap<>();
        for (Map.Entry<Long, Integer> member :
                held.entrySet().stream()
                        .sorted(Map.Entry.<Long, Integer>comparingByValue().reversed())
                        .toList()) {
            int extra = even.size() < ranges.size() % held.size() ? 1 : 0;
            even.put(member.getKey(), ranges.size() / held.size() + extra);
        }
        return even;
    }

    private static boolean takeRoom(Map<Long, Integer> room, long session) {
        int left = room.getOrDefault(session, 0);
        if (left > 0) {
            room.put(session, left - 1);
        }
        return left > 0;
    }

    /// Revokes a range that is held, and moves its place in the quotas to another member.
    void shift(HashRange range, long session) {
        range.hold = HashRange.Hold.REVOKED;
        // A new leader has no quotas yet, and begins with even ones.
        if (!quotas.isEmpty()) {
            quotas.merge(range.owner, -1, Integer::sum);
            quotas.merge(session, 1, Integer::sum);
            isShifted = true;
        }
    }

    /// Makes the next assignment even again.
    void forgetShifts() {
        isShifted = false;
    }
}

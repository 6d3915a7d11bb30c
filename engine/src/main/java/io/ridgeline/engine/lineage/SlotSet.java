package io.ridgeline.engine.lineage;

import io.ridgeline.spi.event.Slots;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// The slots of a partition.
///
/// @param ranges ascending, not empty, and with a gap between any two
public record SlotSet(List<Range> ranges) {
    /// Consecutive slots.
    ///
    /// @param end exclusive
    public record Range(int first, int end) {}

    public SlotSet {
        ranges = List.copyOf(ranges);
    }

    /// {@return the slots that pass a test}
    public static SlotSet of(IntPredicate isIncluded) {
        List<Range> ranges = new ArrayList<>();
        for (int slot = 0; slot < Slots.COUNT; slot++) {
            int first = slot;
            while (slot < Slots.COUNT && isIncluded.test(slot)) {
                slot++;
            }
            if (slot > first) {
                ranges.add(new Range(first, slot));
            }
        }
        return new SlotSet(ranges);
    }

    /// {@return whether a slot is one of these}
    public boolean contains(int slot) {
        for (int i = 0; i < ranges.size(); i++) {
            if (slot < ranges.get(i).end) {
                return slot >= ranges.get(i).first;
            }
        }
        return false;
    }

    /// {@return the slots in ascending order}
    public IntStream stream() {
        return ranges.stream().flatMapToInt(range -> IntStream.range(range.first, range.end));
    }
}

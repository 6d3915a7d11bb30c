package io.ridgeline.it.modelbased;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Shortens a list that fails, by leaving out ever smaller parts.
final class Shrinker {
    private Shrinker() {}

    /// {@return the shortest list that was seen to fail}
    static <T> List<T> shrink(List<T> failing, Predicate<List<T>> fails, BooleanSupplier hasTime) {
        List<T> shortest = failing;
        for (int size = Math.ceilDiv(failing.size(), 2); size > 0; size /= 2) {
            for (int from = 0; from < shortest.size() && hasTime.getAsBoolean(); ) {
                List<T> shorter = new ArrayList<>(shortest);
                shorter.subList(from, Math.min(from + size, shorter.size())).clear();
                if (fails.test(shorter)) {
                    shortest = shorter;
                } else {
                    from += size;
                }
            }
        }
        return shortest;
    }
}

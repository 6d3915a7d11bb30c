package io.ridgeline.benchmarks.comparison;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Measures the sides of a ratio in turns, so that other load on the machine affects all of them.
final class Turns {
    private Turns() {}

    interface Side {
        /// Measures once.
        ///
        /// @param round the number of the turn, from 1
        Measurement measure(int round) throws IOException;
    }

    /// {@return the medians of each side}
    static List<Measurement> take(String names, int turns, Side... sides) throws IOException {
        return takeAll(names, turns, sides).stream().map(Measurement::median).toList();
    }

    /// {@return all measurements of each side}
    static List<List<Measurement>> takeAll(String names, int turns, Side... sides)
            throws IOException {
        List<List<Measurement>> results = new ArrayList<>();
        for (int i = 0; i < sides.length; i++) {
            results.add(new ArrayList<>());
        }
        for (int round = 1; round <= turns; round++) {
            for (int i = 0; i < sides.length; i++) {
                results.get(i).add(sides[i].measure(round));
            }
        }
        // Standard output has nothing but the table.
        System.err.println(names + ": " + results);
        return results;
    }
}

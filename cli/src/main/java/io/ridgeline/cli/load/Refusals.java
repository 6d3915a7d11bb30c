package io.ridgeline.cli.load;

import io.ridgeline.cli.output.CommandTally;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The events that a dry run has found to be refused. Thread-safe.
final class Refusals {
    /// An input with more is wrong throughout.
    private static final int LISTED_MAX = 100_000;

    private record Refusal(long number, String reason) {}

    private final List<Refusal> listed = new ArrayList<>();
    private long unlisted;

    /// @param number the place of the event in the source
    synchronized void add(long number, String reason) {
        if (listed.size() < LISTED_MAX) {
            listed.add(new Refusal(number, reason));
        } else {
            unlisted++;
        }
    }

    /// {@return the refusals in the order of the source}
    ///
    /// @param unit the word for what their numbers count
    synchronized List<CommandTally.Shortfall> toList(String unit) {
        List<CommandTally.Shortfall> all = new ArrayList<>();
        listed.sort(Comparator.comparingLong(Refusal::number));
        listed.forEach(each ->
                all.add(
                        new CommandTally.Shortfall(
                                1, unit + " " + each.number() + ": " + each.reason())));
        if (unlisted > 0) {
            all.add(new CommandTally.Shortfall(unlisted, "and %,d more".formatted(unlisted)));
        }
        return all;
    }
}

package io.ridgeline.it.modelbased.step;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Predicate;

/// The random choices of one step.
final class Choices {
    /// The step has nothing to work on, and ends.
    static final class NoCandidate extends RuntimeException {}

    private final SplittableRandom random;

    Choices(long seed) {
        random = new SplittableRandom(seed);
    }

    /// {@return a number between two bounds, both inclusive}
    int between(int lowest, int highest) {
        return random.nextInt(lowest, highest + 1);
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    UUID id() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    /// {@return a text that occurs nowhere else}
    String word() {
        return "w" + Long.toHexString(random.nextLong() | Long.MIN_VALUE);
    }

    /// {@return the candidates in a random order} The rank of each depends only on its text, so a
    /// step keeps its choice when a shortened run lacks other candidates.
    <T> List<T> shuffled(Collection<T> candidates) {
        long salt = random.nextLong();
        return candidates.stream()
                .sorted(
                        Comparator.comparingLong(each ->
                                new SplittableRandom(salt + each.toString().hashCode()).nextLong()))
                .toList();
    }

    <T> T of(Collection<T> candidates) {
        return of(candidates, _ -> true);
    }

    <T> T of(Collection<T> candidates, Predicate<T> isFit) {
        return shuffled(candidates).stream()
                .filter(isFit)
                .findFirst()
                .orElseThrow(NoCandidate::new);
    }
}

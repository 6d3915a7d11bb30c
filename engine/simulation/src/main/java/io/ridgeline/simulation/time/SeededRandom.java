package io.ridgeline.simulation.time;

import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/// A random generator that can be split by name. Components with their own generator do not
/// influence each other, so an additional draw in one leaves the others unchanged (SplitMix64;
/// Steele, Lea, Flood 2014).
public final class SeededRandom implements RandomGenerator {
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private final long seed;
    private long state;

    public SeededRandom(long seed) {
        this.seed = mix(seed + GOLDEN);
        this.state = this.seed;
    }

    /// {@return an independent generator for a component; the same name and number yield the same
    /// one}
    public SeededRandom split(String consumer, int number) {
        long hash = seed;
        for (int i = 0; i < consumer.length(); i++) {
            hash = mix(hash ^ consumer.charAt(i));
        }
        return new SeededRandom(mix(hash + number));
    }

    @Override
    public long nextLong() {
        state += GOLDEN;
        return mix(state);
    }

    /// {@return true with the given probability}
    public boolean chance(double probability) {
        return probability > 0 && nextDouble() < probability;
    }

    /// {@return a number from low to high, both inclusive}
    public int between(int low, int high) {
        return low + (int) Long.remainderUnsigned(nextLong(), high - low + 1L);
    }

    /// {@return a number from low to high, both inclusive}
    public long between(long low, long high) {
        return low + Long.remainderUnsigned(nextLong(), high - low + 1L);
    }

    /// {@return a number from low to high with a uniformly distributed logarithm}
    public long logUniform(long low, long high) {
        return Math.round(low * Math.pow((double) high / low, nextDouble()));
    }

    /// {@return a random id}
    public UUID uuid() {
        return new UUID(nextLong(), nextLong());
    }

    /// {@return a 64-bit hash of a number}
    public static long mix(long value) {
        long z = (value ^ value >>> 30) * 0xBF58476D1CE4E5B9L;
        z = (z ^ z >>> 27) * 0x94D049BB133111EBL;
        return z ^ z >>> 31;
    }

    /// {@return one of some elements}
    public <T> T pick(List<T> all) {
        return all.get(between(0, all.size() - 1));
    }
}

package io.ridgeline.runtime.subscribe;

import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.read.InternalScans;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Protects subscribers that have kept an ordinal in a floating-point number, as JavaScript does.
/// That can round it up, past events that they have not seen. Thread-safe; no method blocks.
public final class RoundedPositions {
    private static final long EXACT_MAX = 1L << 53;
    private static final Duration REPORTED_FOR = Duration.ofHours(1);

    private final InternalScans scans;
    private final BlockingCalls calls = new BlockingCalls("checks of positions", 64);
    private volatile @Nullable Sighting last;

    private record Sighting(String address, long ordinal, long atNanos) {}

    public RoundedPositions(InternalScans scans) {
        this.scans = scans;
    }

    /// {@return whether an ordinal is the value of a `double`, or its shortest decimal form}
    static boolean looksRounded(long ordinal) {
        double rounded = (double) ordinal;
        return ordinal > EXACT_MAX
                && rounded < 0x1p63
                && ((long) rounded == ordinal
                        || BigDecimal.valueOf(rounded).longValue() == ordinal);
    }

    /// {@return the ordinal after which a subscriber misses nothing} That is the given one, unless
    /// it looks rounded, no event has ever had it, and others round to the same number. The
    /// subscriber then gets all of those.
    public CompletableFuture<Long> safeStart(long after, CallAccess caller) {
        return looksRounded(after)
                ? calls.run(() -> search(after, caller))
                : CompletableFuture.completedFuture(after);
    }

    private long search(long after, CallAccess caller) {
        // Most exact ordinals look rounded, too, and their subscribers should not need a quorum.
        if (scans.knowsOrdinal(after)) {
            return after;
        }
        double rounded = (double) after;
        long error = (long) Math.ulp(rounded) / 2;
        List<Long> candidates =
                scans.ordinalsBetween((long) rounded - error, (long) rounded + error);
        if (candidates.isEmpty() || candidates.contains(after)) {
            return after;
        }
        last = new Sighting(caller.address(), after, System.nanoTime());
        return Math.min(after, candidates.getFirst() - 1);
    }

    /// {@return the last such subscriber, for operators; empty if there was none for an hour}
    public Optional<String> problem(long nowNanos) {
        return Optional.ofNullable(last)
                .filter(seen -> nowNanos - seen.atNanos < REPORTED_FOR.toNanos())
                .map(seen ->
                        "a subscriber at %s has resumed from the position %d, which was probably rounded, so it may get some events again"
                                .formatted(seen.address, seen.ordinal));
    }
}

package io.ridgeline.runtime.refusal;

import org.jspecify.annotations.Nullable;

/// The preconditions that many requests share. All methods throw [RefusedException] if theirs does
/// not hold.
public final class Require {
    private Require() {}

    /// Checks a field, with the error of [Refusal#invalid].
    public static void valid(boolean holds, String field, String problem) {
        if (!holds) {
            throw RefusedException.invalid(field, problem);
        }
    }

    /// Checks a limit that cannot be configured, with the error of [Refusal#tooLarge].
    public static void atMost(String field, String unit, long found, long allowed) {
        atMost(field, "fixed", unit, found, allowed);
    }

    /// Checks the limit of a configuration key, with the error of [Refusal#tooLarge].
    public static void atMost(String field, String limit, String unit, long found, long allowed) {
        if (found > allowed) {
            throw new RefusedException(Refusal.tooLarge(field, limit, unit, found, allowed));
        }
    }

    /// {@return a part of the node that is null until the node has started}
    public static <T> T started(@Nullable T part) {
        if (part == null) {
            throw new RefusedException(Refusal.starting());
        }
        return part;
    }
}

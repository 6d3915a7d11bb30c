package io.ridgeline.engine.retention;

/// The events that a stream keeps. Either limit deletes.
///
/// @param maxAgeSeconds 0 for no limit
/// @param maxCount 0 for no limit
public record RetentionLimits(long maxAgeSeconds, long maxCount) {
    /// Keeps everything.
    public static final RetentionLimits NONE = new RetentionLimits(0, 0);

    public boolean keepsAll() {
        return equals(NONE);
    }

    /// {@return the looser one of each limit}
    public RetentionLimits loosenedBy(RetentionLimits other) {
        return new RetentionLimits(
                looser(maxAgeSeconds, other.maxAgeSeconds), looser(maxCount, other.maxCount));
    }

    private static long looser(long one, long other) {
        return one == 0 || other == 0 ? 0 : Math.max(one, other);
    }

    /// {@return whether these limits can delete an event that the others keep}
    public boolean isTighterThan(RetentionLimits other) {
        return !equals(loosenedBy(other));
    }
}

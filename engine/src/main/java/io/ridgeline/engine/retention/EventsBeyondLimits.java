package io.ridgeline.engine.retention;

import io.ridgeline.spi.event.StreamKey;
import java.util.Iterator;
import java.util.function.LongUnaryOperator;

/// Decides which events a read hides if it obeys the limits in the stream's metadata before
/// retention has trimmed them. Neither groups nor a pause play a part, since nothing is deleted.
///
/// @param limits none if the read hides nothing
public record EventsBeyondLimits(RetentionLimits limits) {
    /// {@return the events beyond a stream's own limits} Limits that only protect hide nothing, and
    /// a rule that overrides the metadata can only show more.
    ///
    /// @param metadata its versions, from the newest on
    public static EventsBeyondLimits of(
            StreamKey stream, Iterator<MetadataLimits> metadata, Rules rules) {
        StreamLimits own = MetadataLimits.inForce(metadata, rules.fromMetadata().get(stream));
        if (own == null || own.onlyProtects()) {
            return new EventsBeyondLimits(RetentionLimits.NONE);
        }
        Rule rule = rules.of(stream.stream());
        return new EventsBeyondLimits(
                rule != null && rule.overridesMetadata()
                        ? own.limits().loosenedBy(rule.limits())
                        : own.limits());
    }

    /// {@return the lowest version that is neither trimmed nor hidden}
    ///
    /// @param first the lowest version that is not trimmed
    /// @param next the version that the next event gets
    /// @param commitMicros gives the commit time of a version, and is asked for few of them
    public long firstShown(
            long first, long next, RetentionClock.Reading time, LongUnaryOperator commitMicros) {
        long low = limits.maxCount() == 0 ? first : Math.max(first, next - limits.maxCount());
        long high = limits.maxAgeSeconds() == 0 ? low : next;
        // Usually no event has expired, so the search begins with the oldest one.
        for (long probe = low; low < high; probe = (low + high) >>> 1) {
            if (time.isExpired(commitMicros.applyAsLong(probe), limits.maxAgeSeconds())) {
                low = probe + 1;
            } else {
                high = probe;
            }
        }
        return low;
    }
}

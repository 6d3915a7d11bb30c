package io.ridgeline.engine.retention;

import org.jspecify.annotations.Nullable;

/// The limits that a stream has from its metadata.
///
/// @param onlyProtects whether no trimmer is known to want them. They then loosen the rule of the
///   stream's prefix, and delete nothing by themselves (K2)
public record StreamLimits(RetentionLimits limits, boolean onlyProtects) {
    /// {@return the limits that apply to a stream}
    ///
    /// @param own null if it has none of its own
    public static RetentionLimits apply(@Nullable StreamLimits own, RetentionLimits ofPrefix) {
        if (own == null) {
            return ofPrefix;
        }
        return own.onlyProtects ? ofPrefix.loosenedBy(own.limits) : own.limits;
    }
}

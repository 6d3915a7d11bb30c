package io.ridgeline.engine.retention;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The limits in one version of a stream's metadata.
///
/// @param declared those in its JSON
/// @param enforced those that a user who may trim has put into force with it; null for a plain
///   append
public record MetadataLimits(RetentionLimits declared, @Nullable RetentionLimits enforced) {
    /// {@return the limits of a stream's own; null if it has none} They are the last enforced ones,
    /// loosened by every later version (K2).
    ///
    /// @param newestFirst the versions of its metadata
    /// @param ofRule the limits of a rule that stands for its metadata; null without one
    public static @Nullable RetentionLimits inForce(
            Iterator<MetadataLimits> newestFirst, @Nullable RetentionLimits ofRule) {
        RetentionLimits later = null;
        while (newestFirst.hasNext()) {
            MetadataLimits version = newestFirst.next();
            RetentionLimits enforced =
                    version.enforced == null && version.declared.equals(ofRule)
                            ? ofRule
                            : version.enforced;
            if (enforced != null) {
                return enforced.keepsAll() ? null : loosen(enforced, later);
            }
            later = loosen(version.declared, later);
        }
        return ofRule == null || later == null ? null : loosen(ofRule, later);
    }

    private static RetentionLimits loosen(RetentionLimits limits, @Nullable RetentionLimits by) {
        return by == null ? limits : limits.loosenedBy(by);
    }
}

package io.ridgeline.engine.retention;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The limits in one version of a stream's metadata.
///
/// @param declared those in its JSON
/// @param enforced those that a user who may trim has put into force with it; null for a plain
///   append. If there are none, the declared ones only protect
/// @param needsRule whether they delete only together with the rule that stands for them, as before
///   log version 7
public record MetadataLimits(
        RetentionLimits declared, @Nullable RetentionLimits enforced, boolean needsRule) {
    /// The key of the tags that mark metadata as enforced.
    public static final String TAG = "$limits";

    public MetadataLimits(RetentionLimits declared, @Nullable RetentionLimits enforced) {
        this(declared, enforced, false);
    }

    /// {@return the limits of a stream's own; null if it has none} They are the last enforced ones,
    /// loosened by every later version (K2).
    ///
    /// @param newestFirst the versions of its metadata
    /// @param ofRule the limits of a rule that stands for its metadata; null without one
    public static @Nullable StreamLimits inForce(
            Iterator<MetadataLimits> newestFirst, @Nullable RetentionLimits ofRule) {
        RetentionLimits later = null;
        while (newestFirst.hasNext()) {
            MetadataLimits version = newestFirst.next();
            RetentionLimits enforced =
                    version.enforced == null && version.declared.equals(ofRule)
                            ? ofRule
                            : version.enforced;
            if (enforced == null) {
                later = loosen(version.declared, later);
            } else if (version.declared.keepsAll()) {
                return null;
            } else {
                // A missing rule has been removed, or is not written yet.
                boolean onlyProtects = enforced.keepsAll() || (version.needsRule && ofRule == null);
                return new StreamLimits(
                        loosen(enforced.keepsAll() ? version.declared : enforced, later),
                        onlyProtects);
            }
        }
        // A rule that has outlived its metadata may have been loosened by it.
        return ofRule == null ? null : new StreamLimits(loosen(ofRule, later), true);
    }

    private static RetentionLimits loosen(RetentionLimits limits, @Nullable RetentionLimits by) {
        return by == null ? limits : limits.loosenedBy(by);
    }
}

package io.ridgeline.engine.retention;

/// A rule for the streams with a prefix or a name.
///
/// @param id changes whenever the rule must look at all its events again
/// @param isFromMetadata whether it stands for metadata from before log version 7. Such a rule
///   applies only to the stream whose key is its name
public record Rule(
        long id,
        String prefix,
        boolean isWholeName,
        RetentionLimits limits,
        boolean ignoresGroups,
        boolean isFromMetadata) {
    /// {@return whether metadata cannot replace its limits} (K3)
    public boolean overridesMetadata() {
        return isWholeName || limits.keepsAll();
    }
}

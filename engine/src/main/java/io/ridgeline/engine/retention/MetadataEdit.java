package io.ridgeline.engine.retention;

import org.jspecify.annotations.Nullable;

/// Decides what new metadata does to the limits of its stream (K2).
///
/// @param previous the limits in the JSON that the request edits; null if it means all its values
/// @param declared the limits in the new JSON
/// @param inForce null if the stream has no limits of its own
/// @param rule the operator's rule for the stream; null without one
public record MetadataEdit(
        @Nullable RetentionLimits previous,
        RetentionLimits declared,
        @Nullable StreamLimits inForce,
        @Nullable Rule rule) {
    /// {@return the limits that the request asks for} A value that it only copies from the previous
    /// version keeps the effect that it had, since any writer may have stored it.
    public RetentionLimits wanted() {
        if (previous == null) {
            return declared;
        }
        RetentionLimits kept =
                inForce == null || inForce.onlyProtects() ? RetentionLimits.NONE : inForce.limits();
        return new RetentionLimits(
                (declared.maxAgeSeconds() == previous.maxAgeSeconds() ? kept : declared)
                        .maxAgeSeconds(),
                (declared.maxCount() == previous.maxCount() ? kept : declared).maxCount());
    }

    /// {@return whether the request must be refused, because a rule for this very stream has other
    /// limits} (K3)
    public boolean contradictsRule() {
        return rule != null
                && rule.isWholeName()
                && !isCopy()
                && !wanted().keepsAll()
                && !equalsRule();
    }

    /// {@return whether the [#wanted] limits must be enforced, which needs the right to trim}
    /// Otherwise, a plain append will do.
    ///
    /// @param mayTrim whether the caller has that right
    public boolean needsEnforcing(boolean mayTrim) {
        RetentionLimits wanted = wanted();
        if (isCopy() && !mayTrim) {
            return false;
        }
        if (inForce != null && !mayTrim) {
            return wanted.isTighterThan(StreamLimits.apply(inForce, ofRule()));
        }
        if (inForce != null) {
            // Without any limits, a trimmer returns the stream to its rule.
            return !wanted.keepsAll() || (declared.keepsAll() && !isCopy());
        }
        if (wanted.keepsAll()) {
            // Copied values protect the stream from a tighter rule.
            return mayTrim && !declared.keepsAll() && ofRule().isTighterThan(declared);
        }
        return !equalsRule() || mayTrim;
    }

    private RetentionLimits ofRule() {
        return rule == null ? RetentionLimits.NONE : rule.limits();
    }

    private boolean isCopy() {
        return declared.equals(previous);
    }

    private boolean equalsRule() {
        return ofRule().equals(wanted());
    }
}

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
        @Nullable RetentionLimits inForce,
        @Nullable Rule rule) {
    /// {@return the limits that the request asks for} A value that it only copies from the previous
    /// version keeps the effect that it had, since any writer may have stored it.
    public RetentionLimits wanted() {
        if (previous == null) {
            return declared;
        }
        RetentionLimits kept = inForce != null ? inForce : protectingValues();
        return new RetentionLimits(
                (declared.maxAgeSeconds() == previous.maxAgeSeconds() ? kept : declared)
                        .maxAgeSeconds(),
                (declared.maxCount() == previous.maxCount() ? kept : declared).maxCount());
    }

    /// A copied value that is no tighter than the rule of the prefix can only protect events.
    private RetentionLimits protectingValues() {
        if (rule == null || rule.isWholeName()) {
            return RetentionLimits.NONE;
        }
        return new RetentionLimits(
                unlessTighter(declared.maxAgeSeconds(), rule.limits().maxAgeSeconds()),
                unlessTighter(declared.maxCount(), rule.limits().maxCount()));
    }

    private static long unlessTighter(long limit, long other) {
        return other > 0 && limit >= other ? limit : 0;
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
    /// @param isUpgraded false before log version 7, where limits cost a stream one of the rules
    public boolean needsEnforcing(boolean mayTrim, boolean isUpgraded) {
        RetentionLimits wanted = wanted();
        if (isCopy() && (!mayTrim || declared.keepsAll() || wanted.keepsAll())) {
            return false;
        }
        if (inForce != null) {
            return mayTrim || wanted.isTighterThan(inForce);
        }
        if (wanted.keepsAll()) {
            return false;
        }
        return !equalsRule() || (mayTrim && isUpgraded && !isCopy());
    }

    private boolean isCopy() {
        return declared.equals(previous);
    }

    private boolean equalsRule() {
        return rule != null && rule.limits().equals(wanted());
    }
}

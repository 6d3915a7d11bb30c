package io.ridgeline.runtime.retention;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.api.v1.RetentionRuleStatus;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The rules of a cluster, with their progress. Immutable.
///
/// @param all sorted as in [ListRetentionRulesResponse]
record RuleSet(List<RetentionRuleStatus> all) {
    static final int RULES_MAX = 1_000;

    private static final int PREFIX_BYTES_MAX = 512;
    private static final long AGE_SECONDS_MAX = TimeUnit.DAYS.toSeconds(36_500);
    private static final Comparator<RetentionRule> ORDER =
            Comparator.comparing(RetentionRule::getPrefix)
                    .thenComparing(RetentionRule::getWholeName);

    /// @throws RefusedException if a rule is not valid
    static void requireValid(RetentionRule rule) {
        String prefix = rule.getPrefix();
        if (rule.getPrefixBytes().size() > PREFIX_BYTES_MAX) {
            throw new RefusedException(
                    Refusal.tooLarge(
                            "rule.prefix",
                            "fixed",
                            "bytes",
                            rule.getPrefixBytes().size(),
                            PREFIX_BYTES_MAX));
        } else if (prefix.startsWith("$") || prefix.chars().anyMatch(Character::isISOControl)) {
            throw RefusedException.invalid(
                    "rule.prefix",
                    "begins with $ or has a control character, unlike any stream that a rule can cover");
        } else if (prefix.isEmpty() && rule.getWholeName()) {
            throw RefusedException.invalid("rule.prefix", "is empty, but should be a whole name");
        } else if (Long.compareUnsigned(rule.getMaxAgeSeconds(), AGE_SECONDS_MAX) > 0) {
            throw RefusedException.invalid(
                    "rule.max_age_seconds", "is above 100 years; leave it out for no limit");
        } else if (rule.getMaxCount() < 0) {
            throw RefusedException.invalid("rule.max_count", "is negative or above 2^63");
        } else if (!rule.getUnknownFields().asMap().isEmpty()) {
            // It might protect some events.
            throw RefusedException.invalid(
                    "rule",
                    "this server does not know field " + rule.getUnknownFields().asMap().keySet());
        }
    }

    /// {@return whether a rule covers a stream, even if a longer one does, too}
    static boolean covers(RetentionRule rule, String stream) {
        return !stream.startsWith("$")
                && (rule.getWholeName()
                        ? stream.equals(rule.getPrefix())
                        : stream.startsWith(rule.getPrefix()));
    }

    /// {@return whether a rule covers all streams of another one, and more}
    private static boolean includes(RetentionRule outer, RetentionRule inner) {
        return !outer.getWholeName()
                && inner.getPrefix().startsWith(outer.getPrefix())
                && ORDER.compare(outer, inner) != 0;
    }

    /// {@return the test for the streams that follow a rule}
    Predicate<String> followers(RetentionRule rule) {
        List<RetentionRule> longer = rules().filter(each -> includes(rule, each)).toList();
        return stream ->
                covers(rule, stream) && longer.stream().noneMatch(each -> covers(each, stream));
    }

    private Stream<RetentionRule> rules() {
        return all.stream().map(RetentionRuleStatus::getRule);
    }

    /// {@return the rule with the same streams as another one}
    Optional<RetentionRule> find(RetentionRule like) {
        return rules().filter(each -> ORDER.compare(each, like) == 0).findFirst();
    }

    /// {@return the rule that the streams of another one would follow without it}
    Optional<RetentionRule> enclosing(RetentionRule rule) {
        return rules().filter(each -> includes(each, rule)).max(ORDER);
    }

    /// {@return whether other rules are the same, apart from their progress}
    boolean hasSameRules(RuleSet other) {
        return rules().toList().equals(other.rules().toList());
    }

    /// {@return these rules with another one, which replaces that with the same streams}
    ///
    /// @throws RefusedException if there is no room
    RuleSet with(RetentionRule rule) {
        if (find(rule).filter(rule::equals).isPresent()) {
            return this;
        }
        List<RetentionRuleStatus> changed = new ArrayList<>(all);
        changed.removeIf(each -> ORDER.compare(each.getRule(), rule) == 0);
        if (changed.size() >= RULES_MAX) {
            throw RefusedException.of(
                    ErrorCode.COMMAND_REFUSED,
                    "the cluster has %d rules of retention, which is the limit; replace those of single streams by one for their prefix"
                            .formatted(RULES_MAX));
        }
        changed.add(withoutProgress(rule));
        changed.sort(Comparator.comparing(RetentionRuleStatus::getRule, ORDER));
        return new RuleSet(List.copyOf(changed));
    }

    /// {@return these rules without one} The rule that gets its streams has passed their events, so
    /// it begins anew.
    RuleSet without(RetentionRule like) {
        if (find(like).isEmpty()) {
            return this;
        }
        RetentionRule heir = enclosing(like).orElse(null);
        return new RuleSet(
                all.stream()
                        .filter(each -> ORDER.compare(each.getRule(), like) != 0)
                        .map(each ->
                                each.getRule().equals(heir)
                                        ? withoutProgress(each.getRule())
                                        : each)
                        .toList());
    }

    private static RetentionRuleStatus withoutProgress(RetentionRule rule) {
        return RetentionRuleStatus.newBuilder()
                .setRule(rule)
                .setId(ThreadLocalRandom.current().nextLong())
                .setAgeOrdinal(-1)
                .setCountOrdinal(-1)
                .build();
    }

    /// {@return these rules, each with the further one of its own progress and that of another set}
    RuleSet withProgressOf(RuleSet other) {
        Map<Long, RetentionRuleStatus> byId =
                other.all.stream()
                        .collect(Collectors.toMap(RetentionRuleStatus::getId, each -> each));
        return new RuleSet(
                all.stream()
                        .map(each -> {
                            RetentionRuleStatus theirs = byId.getOrDefault(each.getId(), each);
                            return each.toBuilder()
                                    .setAgeOrdinal(
                                            Math.max(each.getAgeOrdinal(), theirs.getAgeOrdinal()))
                                    .setCountOrdinal(
                                            Math.max(
                                                    each.getCountOrdinal(),
                                                    theirs.getCountOrdinal()))
                                    .build();
                        })
                        .toList());
    }
}

package io.ridgeline.runtime.retention;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.api.v1.RetentionRuleStatus;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.retention.Enforcer;
import io.ridgeline.engine.retention.RetentionLimits;
import io.ridgeline.engine.retention.Rule;
import io.ridgeline.engine.retention.Rules;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.FairShare;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The rules of a cluster, with their progress. Immutable.
///
/// @param all sorted as in [ListRetentionRulesResponse]
record RuleSet(List<RetentionRuleStatus> all) {
    static final int RULES_MAX = 1_000;

    private static final int PREFIX_BYTES_MAX = 512;
    static final long AGE_SECONDS_MAX = TimeUnit.DAYS.toSeconds(36_500);
    private static final Comparator<RetentionRule> ORDER =
            Comparator.comparing(RetentionRule::getPrefix)
                    .thenComparing(RetentionRule::getWholeName);

    /// @throws RefusedException if a rule is not valid
    static void requireValid(RetentionRule rule) {
        String prefix = rule.getPrefix();
        Require.atMost("rule.prefix", "bytes", rule.getPrefixBytes().size(), PREFIX_BYTES_MAX);
        if (SystemNames.isReserved(prefix) || prefix.chars().anyMatch(Character::isISOControl)) {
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
        return !SystemNames.isReserved(stream)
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

    static boolean overridesMetadata(RetentionRule rule) {
        return forEngine(withoutProgress(rule)).overridesMetadata();
    }

    Rules forEngine() {
        return new Rules(all.stream().map(RuleSet::forEngine).toList());
    }

    private static Rule forEngine(RetentionRuleStatus status) {
        RetentionRule rule = status.getRule();
        return new Rule(
                status.getId(),
                rule.getPrefix(),
                rule.getWholeName(),
                new RetentionLimits(rule.getMaxAgeSeconds(), rule.getMaxCount()),
                rule.getIgnoreGroups(),
                rule.getFromMetadata() && rule.getWholeName());
    }

    /// {@return these rules without one that an old release has made for the metadata of a stream}
    /// An operator's rule stays.
    RuleSet withoutRuleFromMetadata(StreamKey stream) {
        RetentionRule rule =
                RetentionRule.newBuilder()
                        .setPrefix(stream.stream())
                        .setWholeName(true)
                        .setFromMetadata(true)
                        .build();
        if (!stream.partitionKey().equals(stream.stream())
                || find(rule).filter(present -> !present.getFromMetadata()).isPresent()) {
            return this;
        }
        return without(rule);
    }

    /// {@return the same rules, which look at all their events again}
    RuleSet restarted() {
        return new RuleSet(rules().map(RuleSet::withoutProgress).toList());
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

    /// Checks that a limited user leaves room for others, if a change adds a rule.
    ///
    /// @return the changed rules
    RuleSet requireRoomFor(RuleSet changed, CallAccess caller) {
        if (changed.all.size() > all.size() && !caller.streamPrefixes().isEmpty()) {
            FairShare.requireRoom(
                    "rules of retention",
                    all.stream().filter(each -> caller.canSee(each.getRule().getPrefix())).count(),
                    RULES_MAX - all.size());
        }
        return changed;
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

    /// {@return the progress by the ids of the rules}
    Map<Long, Enforcer.Progress> progress() {
        return all.stream()
                .collect(
                        Collectors.toMap(
                                RetentionRuleStatus::getId,
                                each ->
                                        new Enforcer.Progress(
                                                each.getAgeOrdinal(), each.getCountOrdinal())));
    }

    /// {@return these rules with the progress that is known for their ids}
    RuleSet withProgress(Map<Long, Enforcer.Progress> byId) {
        return new RuleSet(
                all.stream()
                        .map(each -> {
                            Enforcer.Progress known = byId.get(each.getId());
                            return known == null
                                    ? each
                                    : each.toBuilder()
                                            .setAgeOrdinal(known.age())
                                            .setCountOrdinal(known.count())
                                            .build();
                        })
                        .toList());
    }

    /// {@return the number of rules whose prefix ends with a `*`}
    long starredCount() {
        return rules().filter(rule -> !rule.getWholeName())
                .map(RetentionRule::getPrefix)
                .filter(Prefixes::hasStar)
                .count();
    }
}

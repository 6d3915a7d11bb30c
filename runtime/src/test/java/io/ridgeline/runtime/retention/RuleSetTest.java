package io.ridgeline.runtime.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.api.v1.RetentionRuleStatus;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.TestAccess;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RuleSetTest {
    private static final RetentionRule ALL = rule("");
    private static final RetentionRule ORDERS = rule("order-");
    private static final RetentionRule FIRST = rule("order-1");
    private static final RetentionRule ONE = FIRST.toBuilder().setWholeName(true).build();
    private static final List<String> STREAMS =
            List.of("cart", "order-1", "order-12", "order-2", "$$order-1", "$groups");

    private final RuleSet rules =
            new RuleSet(List.of()).with(ONE).with(ALL).with(FIRST).with(ORDERS);

    private static RetentionRule rule(String prefix) {
        return RetentionRule.newBuilder().setPrefix(prefix).setMaxCount(1).build();
    }

    private boolean follows(String stream, RetentionRule rule) {
        var found = rules.forEngine().of(stream);
        return found != null
                && found.prefix().equals(rule.getPrefix())
                && found.isWholeName() == rule.getWholeName();
    }

    private static RuleSet advanced(RuleSet rules) {
        return new RuleSet(
                rules.all().stream()
                        .map(each -> each.toBuilder().setCountOrdinal(7).build())
                        .toList());
    }

    @Test
    void aLimitedUserLeavesHalfOfTheRulesToOthers() {
        CallAccess tenant = TestAccess.limitedTo("a-");
        RuleSet half = new RuleSet(List.of());
        for (int i = 0; i < RuleSet.RULES_MAX / 2; i++) {
            half = half.requireRoomFor(half.with(rule("a-" + i)), tenant);
        }
        RuleSet full = half;
        RuleSet more = full.with(rule("a-more"));

        assertThatThrownBy(() -> full.requireRoomFor(more, tenant))
                .hasMessageContaining("500 rules of retention, and the remaining 500 are kept");
        assertThat(full.requireRoomFor(more, CallAccess.UNLIMITED)).isEqualTo(more);
        assertThat(
                        full.requireRoomFor(
                                        full.with(rule("a-0").toBuilder().setMaxCount(2).build()),
                                        tenant)
                                .all())
                .hasSize(500);
        assertThat(full.requireRoomFor(full.with(rule("b-")), TestAccess.limitedTo("b-")).all())
                .hasSize(501);
    }

    @Test
    void eachStreamOfAClientFollowsItsMostSpecificRule() {
        assertThat(
                        Stream.of(ALL, ORDERS, FIRST, ONE)
                                .map(rule ->
                                        STREAMS.stream()
                                                .filter(stream -> follows(stream, rule))
                                                .toList()))
                .containsExactly(
                        List.of("cart"),
                        List.of("order-2"),
                        List.of("order-12"),
                        List.of("order-1"));
    }

    @Test
    void onlyTheHeirOfARemovedRuleBeginsAnewAndStaleProgressCannotUndoThat() {
        RuleSet after = advanced(rules).without(FIRST).withProgress(advanced(rules).progress());

        assertThat(after.all())
                .map(each -> each.getRule().getPrefix() + "@" + each.getCountOrdinal())
                .containsExactly("@7", "order-@-1", "order-1@7");
    }

    @Test
    void aChangedRuleBeginsAnewAndARepeatedOneDoesNot() {
        assertThat(advanced(rules).with(ORDERS)).isEqualTo(advanced(rules));
        assertThat(advanced(rules).with(ORDERS.toBuilder().setMaxCount(2).build()).all())
                .map(RetentionRuleStatus::getCountOrdinal)
                .containsExactly(7L, -1L, 7L, 7L);
    }

    @Test
    void aFullSetTakesOnlyReplacements() {
        RuleSet full =
                new RuleSet(
                        IntStream.range(0, RuleSet.RULES_MAX)
                                .mapToObj(i ->
                                        RetentionRuleStatus.newBuilder()
                                                .setRule(rule("s" + i))
                                                .build())
                                .toList());

        assertThatThrownBy(() -> full.with(ORDERS)).hasMessageContaining("1000 rules");
        assertThat(full.with(rule("s1").toBuilder().setMaxCount(2).build()).all())
                .hasSize(RuleSet.RULES_MAX);
    }
}

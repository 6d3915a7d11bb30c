package io.ridgeline.engine.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tries every edit of a few limits, on every history of up to two versions, under every rule.
class MetadataEditTest {
    private static final List<RetentionLimits> LIMITS =
            IntStream.range(0, 9).mapToObj(i -> new RetentionLimits(i / 3, i % 3)).toList();

    /// @param history newest first
    private record Case(List<MetadataLimits> history, MetadataEdit edit) {
        RetentionLimits before() {
            return effectOf(history);
        }

        RetentionLimits after(boolean mayTrim) {
            return effectOf(edited(mayTrim));
        }

        List<MetadataLimits> edited(boolean mayTrim) {
            List<MetadataLimits> longer = new ArrayList<>(history);
            longer.addFirst(
                    new MetadataLimits(
                            edit.declared(), edit.needsEnforcing(mayTrim) ? edit.wanted() : null));
            return longer;
        }

        private RetentionLimits effectOf(List<MetadataLimits> versions) {
            Rule rule = edit.rule();
            return StreamLimits.apply(
                    MetadataLimits.inForce(versions.iterator(), null),
                    rule == null ? RetentionLimits.NONE : rule.limits());
        }
    }

    @Test
    void aWriterWhoMayNotTrimNeverTightensALimit() {
        assertThat(cases().filter(each -> !each.edit.needsEnforcing(false)))
                .isNotEmpty()
                .noneMatch(each -> each.after(false).isTighterThan(each.before()));
    }

    @Test
    void anEditThatCopiesTheLimitsNeverTightensThem() {
        assertThat(cases().filter(each -> each.edit.declared().equals(each.edit.previous())))
                .isNotEmpty()
                .noneMatch(each -> each.after(true).isTighterThan(each.before()));
    }

    @Test
    void copiedLimitsDeleteNothingOnceTheRuleIsRemoved() {
        assertThat(cases().filter(each -> each.edit.declared().equals(each.edit.previous())))
                .isNotEmpty()
                .noneMatch(each ->
                        withoutRule(each.edited(true)).isTighterThan(withoutRule(each.history)));
    }

    private static RetentionLimits withoutRule(List<MetadataLimits> versions) {
        return StreamLimits.apply(
                MetadataLimits.inForce(versions.iterator(), null), RetentionLimits.NONE);
    }

    @Test
    void aTrimmersLimitsAlwaysProtectTheStream() {
        assertThat(cases().filter(each -> !each.edit.declared().keepsAll()))
                .isNotEmpty()
                .noneMatch(each -> each.after(true).isTighterThan(each.edit.declared()));
    }

    @Test
    void anAcceptedRequestForLimitsPutsThemIntoForce() {
        assertThat(
                        cases().filter(each ->
                                each.edit.previous() == null && !each.edit.declared().keepsAll()))
                .isNotEmpty()
                .allMatch(each -> each.after(true).equals(each.edit.declared()))
                .allMatch(each ->
                        each.edit.needsEnforcing(false)
                                || each.after(false).equals(each.edit.declared()));
    }

    @Test
    void otherLimitsContradictOnlyARuleForTheWholeName() {
        RetentionLimits five = new RetentionLimits(0, 5);
        RetentionLimits six = new RetentionLimits(0, 6);
        Rule byName = new Rule(1, "cart", true, five, false, false);
        assertThat(new MetadataEdit(null, six, null, byName).contradictsRule()).isTrue();
        assertThat(
                        List.of(
                                new MetadataEdit(null, five, null, byName),
                                new MetadataEdit(six, six, null, byName),
                                new MetadataEdit(null, RetentionLimits.NONE, null, byName),
                                new MetadataEdit(null, six, null, prefixRule(five))))
                .noneMatch(MetadataEdit::contradictsRule);
    }

    private static Rule prefixRule(RetentionLimits limits) {
        return new Rule(1, "cart", false, limits, false, false);
    }

    private static Stream<Case> cases() {
        Stream.Builder<Case> cases = Stream.builder();
        for (List<MetadataLimits> history : histories()) {
            StreamLimits inForce = MetadataLimits.inForce(history.iterator(), null);
            for (RetentionLimits ofRule : LIMITS) {
                Rule rule = ofRule.keepsAll() ? null : prefixRule(ofRule);
                for (RetentionLimits declared : LIMITS) {
                    cases.add(new Case(history, new MetadataEdit(null, declared, inForce, rule)));
                    cases.add(
                            new Case(
                                    history,
                                    new MetadataEdit(
                                            history.getFirst().declared(),
                                            declared,
                                            inForce,
                                            rule)));
                }
            }
        }
        return cases.build();
    }

    private static List<List<MetadataLimits>> histories() {
        List<List<MetadataLimits>> histories = new ArrayList<>();
        for (RetentionLimits first : LIMITS) {
            for (MetadataLimits enforced :
                    List.of(
                            new MetadataLimits(first, first),
                            new MetadataLimits(first, RetentionLimits.NONE))) {
                histories.add(List.of(enforced));
                LIMITS.forEach(
                        plain -> histories.add(List.of(new MetadataLimits(plain, null), enforced)));
            }
        }
        return histories;
    }
}

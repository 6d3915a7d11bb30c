package io.ridgeline.engine.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The rules that stand for metadata from before log version 7.
class MetadataLimitsTest {
    private static final RetentionLimits TEN = new RetentionLimits(0, 10);
    private static final RetentionLimits THOUSAND = new RetentionLimits(0, 1_000);

    @Test
    void limitsOnlyProtectWithoutTheirRule() {
        List<MetadataLimits> history = List.of(new MetadataLimits(TEN, TEN, true));
        assertThat(MetadataLimits.inForce(history.iterator(), TEN))
                .isEqualTo(new StreamLimits(TEN, false));
        assertThat(MetadataLimits.inForce(history.iterator(), null))
                .isEqualTo(new StreamLimits(TEN, true));
    }

    @Test
    void aRuleWhoseMetadataIsGoneOnlyProtects() {
        StreamLimits own = MetadataLimits.inForce(Collections.emptyIterator(), THOUSAND);
        assertThat(StreamLimits.apply(own, TEN)).isEqualTo(THOUSAND);
        assertThat(StreamLimits.apply(own, RetentionLimits.NONE)).isEqualTo(RetentionLimits.NONE);
    }

    @Test
    void aWriterCannotMakeSuchARuleDeleteAgain() {
        assertThat(
                        MetadataLimits.inForce(
                                List.of(new MetadataLimits(TEN, null)).iterator(), THOUSAND))
                .isEqualTo(new StreamLimits(THOUSAND, true));
    }
}

package io.ridgeline.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class StreamQueriesTest {
    @Test
    void aTruncationAloneEnforcesNoLimits() {
        assertThat(StreamQueries.enforcedLimits(List.of("tb"), false)).isEmpty();
    }

    @Test
    void limitsThatNeedARuleDeleteOnlyWithIt() {
        List<String> tags = List.of("set", "60/5", "rule");
        assertThat(StreamQueries.enforcedLimits(tags, true).orElseThrow())
                .hasToString("{\"maxAgeSeconds\":60,\"maxCount\":5}");
        assertThat(StreamQueries.enforcedLimits(tags, false).orElseThrow())
                .hasToString("{\"maxAgeSeconds\":0,\"maxCount\":0}");
    }
}

package io.ridgeline.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MetricsTest {
    @Test
    void aScrapeGivesNamesTypesLabelsAndFixedLabelValues() {
        Description description = new Description();
        Metrics.describeScrape(
                """
                # HELP ridgeline_lag The lag
                # TYPE ridgeline_lag gauge
                ridgeline_lag{node="n1",phase="sync",} 1.0
                jvm_used 2.0
                jvm_unused 3.0
                """,
                "rate(jvm_used[1m])",
                description);
        assertThat(description.lines())
                .containsExactly(
                        "jvm_used : has samples",
                        "ridgeline_lag : has phase=\"sync\"",
                        "ridgeline_lag : has samples",
                        "ridgeline_lag : has the label node",
                        "ridgeline_lag : has the label phase",
                        "ridgeline_lag : is a gauge");
    }

    @Test
    void theSourceOfAPluginGivesItsMeters() {
        Description description = new Description();
        Metrics.describePlugin("gossip", "add(new Meter(\n  \"dropped\", \"Text\"));", description);
        assertThat(description.lines()).containsExactly("gossip : has the meter dropped");
    }
}

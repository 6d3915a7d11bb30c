package io.ridgeline.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class PerformanceReportTest {
    private static final MarkdownTable TABLE =
            MarkdownTable.parse(
                    """
                    warming up
                    | | callers | ratio | target |
                    | --- | --- | --- | --- |
                    | a < b | 1 | **0.50**, 1,200 ms | 1 |
                    | c | 16 | 2.00 | 2 |
                    | d | 64 | – | 3 |

                    The times are the p99.
                    """);

    @Test
    void aTableLosesItsTargetsAndTheTextAroundIt() {
        assertThat(TABLE.without("target").toMarkdown())
                .isEqualTo(
                        """
                        | | callers | ratio |
                        | --- | --- | --- |
                        | a < b | 1 | **0.50**, 1,200 ms |
                        | c | 16 | 2.00 |
                        | d | 64 | – |
                        """);
    }

    @Test
    void aHeaderAloneIsNoResult() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MarkdownTable.parse("| a |\n| --- |\n"));
    }

    @Test
    void barsAreAsLongAsTheirFigures() {
        assertThat(
                        new BarChart("Rates", BarChart.Scale.RATIO, "callers", List.of("ratio"))
                                .draw(TABLE))
                .containsSubsequence(
                        ">a &lt; b, callers: 1<", "width='113'", "width='450'", ">no result<");
    }

    @Test
    void onlyTheNamedPartOfAPageIsReplaced() {
        String other = "<!-- measured: b -->\nkept\n<!-- end -->\n";
        PerformancePage page =
                new PerformancePage("<!-- measured: a -->\nold\n<!-- end -->\n" + other);

        assertThat(page.with("a", "new\n").text())
                .isEqualTo("<!-- measured: a -->\n\nnew\n\n<!-- end -->\n" + other);
        assertThatIllegalArgumentException().isThrownBy(() -> page.with("c", ""));
    }
}

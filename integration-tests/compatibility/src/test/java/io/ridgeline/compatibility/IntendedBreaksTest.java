package io.ridgeline.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class IntendedBreaksTest {
    private final IntendedBreaks intended =
            IntendedBreaks.parse(
                    List.of("# A comment.", "Omit --a.", "  lost: x --a :", "", "Wait."));

    @Test
    void aBreakPassesOnlyIfItIsListed() {
        assertThat(
                        intended.differencesFrom(
                                List.of("lost: x --a : exists", "lost: x --ab : exists")))
                .containsExactly("lost: x --ab : exists");
    }

    @Test
    void aListedBreakMustExist() {
        assertThat(intended.differencesFrom(List.of()))
                .containsExactly("listed, but not broken: lost: x --a :");
    }

    @Test
    void aBreakNeedsAStep() {
        assertThatThrownBy(() -> IntendedBreaks.parse(List.of("  lost: x")))
                .hasMessageContaining("without an upgrade step");
    }

    @Test
    void aStepCountsOnlyAmongTheInstructionsOfTheNewestRelease() {
        String older = "## 1\n### What you must do\nOmit --a. Wait.\n";
        assertThat(
                        intended.stepsMissingIn(
                                "# Log\n## 2\nWait.\n### What you must do\n- **Omit\n  --a.**\n### What is new\nWait.\n"
                                        + older))
                .containsExactly("Wait.");
        assertThat(intended.stepsMissingIn("# Log\n## 2\nWait.\n" + older)).hasSize(2);
    }
}

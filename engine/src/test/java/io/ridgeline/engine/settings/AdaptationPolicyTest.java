package io.ridgeline.engine.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.settings.AdaptationPolicy.Mode;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.quorum.QuorumPolicy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdaptationPolicyTest {
    private static final QuorumPolicy MAJORITY = n -> Quorum.forWrite(n, n / 2 + 1);

    /// The table in `docs/internals/protocol.md`.
    @ParameterizedTest(name = "{0} ({1}, {2}) with {3} silent becomes {4} ({5}, {6})")
    @CsvSource({
        "3, 2, 2, 1, 3, 2, 2, 0, 0",
        "3, 3, 2, 1, 3, 2, 2, -1, 0",
        "4, 3, 3, 1, 3, 2, 2, 0, 1",
        "5, 3, 3, 1, 5, 3, 3, 1, 1",
        "5, 3, 3, 2, 3, 2, 2, 0, 1",
        "7, 4, 4, 2, 5, 3, 3, 1, 2",
        "7, 4, 4, 3, 4, 3, 3, 0, 1"
    })
    void choosesTheHighestMargin(
            int n,
            int w,
            int t,
            int silent,
            int newN,
            int newW,
            int newT,
            int margin,
            int newMargin) {
        Quorum current = new Quorum(n, w, t);

        Quorum chosen =
                new AdaptationPolicy(Mode.REPLICAS, 2, 3, 1).choose(current, n - silent, MAJORITY);

        assertThat(chosen).isEqualTo(new Quorum(newN, newW, newT));
        assertThat(AdaptationPolicy.margin(current, n - silent)).isEqualTo(margin);
        assertThat(AdaptationPolicy.margin(chosen, n - silent)).isEqualTo(newMargin);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "if it is off, OFF, 2, 3, 3, 3, 2",
        "if only the write quorum may change, WRITE, 2, 3, 5, 3, 3",
        "below the lowest write quorum, REPLICAS, 3, 3, 5, 3, 3",
        "below the smallest set, REPLICAS, 2, 4, 5, 3, 3",
        "without a takeover quorum, REPLICAS, 2, 3, 7, 4, 3",
        "while all members are present, REPLICAS, 2, 3, 3, 3, 3"
    })
    void changesNothing(
            String when,
            Mode mode,
            int writeMin,
            int replicasMin,
            int replicas,
            int write,
            int present) {
        Quorum current = Quorum.forWrite(replicas, write);

        assertThat(
                        new AdaptationPolicy(mode, writeMin, replicasMin, 1)
                                .choose(current, present, MAJORITY))
                .as(when)
                .isEqualTo(current);
    }
}

package io.ridgeline.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class ProbeHistoryTest {
    private static final long MILLI = 1_000_000;

    private final ProbeHistory history = new ProbeHistory();
    private long now;
    private long bytesPerTick;
    private boolean isSick;

    private static int lossy(int tick) {
        return tick % 7 == 6 ? 200 : 1;
    }

    /// Watches a node that answers after some milliseconds, by the number of the tick.
    private void watch(int seconds, IntUnaryOperator millis) {
        for (int tick = 0; tick < 10 * seconds; tick++) {
            now += 100 * MILLI;
            history.tick(bytesPerTick, now);
            history.watch();
            if (history.beginProbe(now)) {
                history.onAnswer(isSick, now + millis.applyAsInt(tick) * MILLI);
            }
        }
    }

    @Test
    void aNodeIsNotProbedUnlessItIsWatched() {
        history.tick(0, now);
        assertThat(history.beginProbe(now)).isFalse();
    }

    @Test
    void oneLateAnswerProvesNothing() {
        watch(5, tick -> tick == 20 ? 3_000 : 1);
        assertThat(history.isOftenLate()).isFalse();
        assertThat(history.isPunctual()).isTrue();
    }

    @Test
    void aLossyLinkIsOftenLate() {
        watch(4, ProbeHistoryTest::lossy);
        assertThat(history.isOftenLate()).isTrue();
    }

    @Test
    void aDistantNodeIsPunctual() {
        watch(5, _ -> 180);
        assertThat(history.isPunctual()).isTrue();
    }

    @Test
    void answersBehindMuchTrafficAreNotLate() {
        bytesPerTick = 1 << 20;
        watch(5, ProbeHistoryTest::lossy);
        assertThat(history.isOftenLate()).isFalse();
    }

    @Test
    void aLateNodeRecoversAfterTenPunctualSeconds() {
        watch(4, ProbeHistoryTest::lossy);
        history.doubt();
        watch(9, _ -> 1);
        assertThat(history.hasRecovered()).isFalse();
        watch(6, _ -> 1);
        assertThat(history.hasRecovered()).isTrue();
    }

    @Test
    void aSickNodeRecoversOnceItSaysSo() {
        isSick = true;
        watch(5, _ -> 1);
        assertThat(history.hasRecovered()).isFalse();
        isSick = false;
        watch(2, _ -> 1);
        assertThat(history.hasRecovered()).isTrue();
    }
}

package io.ridgeline.runtime.shard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GroupCommitTest {
    private static final long MILLISECOND = 1_000_000;

    private final GroupCommit commit = new GroupCommit();
    private long now;

    private void sync(int appends, long nanos) {
        now += nanos;
        commit.onSynced(appends, nanos, now);
    }

    private void learnSyncsOf(long nanos) {
        for (int i = 0; i < 100; i++) {
            sync(0, nanos);
        }
    }

    @Test
    void aSlowDiskWaitsForAsManyAppendsAsItsLastSyncHad() {
        learnSyncsOf(2 * MILLISECOND);
        assertThat(commit.onArrived(5)).as("during the sync").isTrue();
        sync(3, 2 * MILLISECOND);

        assertThat(commit.onArrived(2)).isFalse();
        assertThat(commit.isGathering(now)).isTrue();
        assertThat(commit.onArrived(1)).isTrue();
        assertThat(commit.isGathering(now)).isFalse();
    }

    @Test
    void aSingleCallerNeverWaits() {
        learnSyncsOf(2 * MILLISECOND);
        for (int i = 0; i < 10; i++) {
            sync(1, 2 * MILLISECOND);
            assertThat(commit.onArrived(1)).isTrue();
            assertThat(commit.isGathering(now)).isFalse();
        }
    }

    @Test
    void aFastDiskNeverWaitsEvenAfterAStall() {
        learnSyncsOf(MILLISECOND / 10);
        sync(16, 1_000 * MILLISECOND);

        assertThat(commit.isGathering(now)).isFalse();
    }

    @Test
    void theWaitIsShorterThanASyncAndHasALimit() {
        learnSyncsOf(2 * MILLISECOND);
        sync(16, 2 * MILLISECOND);
        assertThat(commit.remainingNanos(now)).isBetween(MILLISECOND, 2 * MILLISECOND);
        assertThat(commit.isGathering(now + 2 * MILLISECOND)).isFalse();

        learnSyncsOf(1_000 * MILLISECOND);
        sync(16, 1_000 * MILLISECOND);
        assertThat(commit.remainingNanos(now)).isEqualTo(10 * MILLISECOND);
    }

    @Test
    void callersThatDoNotComeBackMakeWaitsRareUntilOthersDo() {
        learnSyncsOf(2 * MILLISECOND);

        assertThat(waitsAmong(1_000, 0)).isLessThan(50);
        assertThat(waitsAmong(1_000, 16)).isGreaterThan(950);
    }

    private int waitsAmong(int syncs, int returning) {
        int waits = 0;
        for (int i = 0; i < syncs; i++) {
            sync(16, 2 * MILLISECOND);
            waits += commit.isGathering(now) ? 1 : 0;
            commit.onArrived(returning);
            assertThat(commit.isGathering(now + 2 * MILLISECOND)).isFalse();
        }
        return waits;
    }
}

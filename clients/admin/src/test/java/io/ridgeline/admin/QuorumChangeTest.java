package io.ridgeline.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.ClusterHealth.Quorums;
import org.junit.jupiter.api.Test;

class QuorumChangeTest {
    @Test
    void aSmallerWriteQuorumIsCalledLessDurable() {
        QuorumChange change = new QuorumChange(3, new Quorums(5, 3, 3), new Quorums(5, 2, 4));

        assertThat(change.lowersDurability()).isTrue();
        assertThat(change.describe())
                .isEqualTo(
                        "partition 3: write quorum 3 → 2 and takeover quorum 3 → 4 of 5 replicas; new events are less durable");
    }

    @Test
    void aSmallerTakeoverQuorumIsNot() {
        QuorumChange change = new QuorumChange(3, new Quorums(5, 3, 4), new Quorums(5, 3, 3));

        assertThat(change.lowersDurability()).isFalse();
        assertThat(change.describe())
                .isEqualTo(
                        "partition 3: write quorum 3 → 3 and takeover quorum 4 → 3 of 5 replicas");
    }
}

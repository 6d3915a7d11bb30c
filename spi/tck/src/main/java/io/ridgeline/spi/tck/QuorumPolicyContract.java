package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.quorum.QuorumPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the contract of [QuorumPolicy]. To test a plugin, extend this class. The relation between
/// W and T needs no test here, since [Quorum] checks it.
public abstract class QuorumPolicyContract {

    /// For subclasses.
    protected QuorumPolicyContract() {}

    /// {@return a new instance of the policy to test}
    protected abstract QuorumPolicy policy();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9})
    void returnsQuorumsForTheGivenNumberOfReplicas(int replicas) {
        assertThat(policy().quorum(replicas).replicas()).isEqualTo(replicas);
    }

    @Test
    void alwaysReturnsTheSameQuorums() {
        QuorumPolicy used = policy();
        for (int replicas = 9; replicas >= 1; replicas--) {
            Quorum answer = used.quorum(replicas);
            assertThat(used.quorum(replicas)).isEqualTo(answer);
            assertThat(policy().quorum(replicas)).isEqualTo(answer);
        }
    }
}

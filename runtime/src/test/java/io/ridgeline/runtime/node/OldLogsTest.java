package io.ridgeline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.Member;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.quorum.Quorum;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class OldLogsTest {
    private static final NodeId SELF = new NodeId("n1");
    private static final PartitionId P = new PartitionId(0);
    private static final int OLD = Protocol.VERSIONS.min() - 1;

    private static final UUID STORAGE = new UUID(1, 2);

    private static boolean needsConsent(PartitionId partition, int version, UUID named) {
        Configuration last =
                new Configuration(List.of(new Member(SELF, named)), new Quorum(1, 1, 1), version);
        return OldLogs.needsConsent(partition, last, SELF, STORAGE);
    }

    @Test
    void anUnfinishedUpgradeToTheLastReleaseNeedsConsent() {
        assertThat(needsConsent(P, OLD, STORAGE)).isTrue();
        assertThat(needsConsent(P, Protocol.VERSIONS.min(), STORAGE)).isFalse();
    }

    @Test
    void aFinishedUpgradeMayHaveLeftTheSystemPartitionBehind() {
        assertThat(needsConsent(ClusterLayout.SYSTEM, OLD, STORAGE)).isFalse();
    }

    @Test
    void aReplicaThatHasCopiedOnlyOldEntriesSoFarStarts() {
        assertThat(needsConsent(P, OLD, new UUID(7, 7))).isFalse();
    }
}

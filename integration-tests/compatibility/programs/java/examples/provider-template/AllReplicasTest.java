package com.example.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ProviderConfig;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.quorum.QuorumPolicy;
import io.ridgeline.spi.tck.QuorumPolicyContract;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AllReplicasTest extends QuorumPolicyContract {
    @Override
    protected QuorumPolicy policy() {
        AllReplicasProvider provider = new AllReplicasProvider();
        ProviderConfig config =
                new ProviderConfig("ridgeline.quorum.all", provider.keys(), Map.of());
        return provider.create(new ProviderContext(new NodeId("n1"), Path.of("."), config));
    }

    @Test
    void aWriteNeedsAllReplicasAndATakeoverTheMajority() {
        assertThat(policy().quorum(3)).isEqualTo(new Quorum(3, 3, 2));
    }
}

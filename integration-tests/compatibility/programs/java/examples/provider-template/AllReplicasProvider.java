package com.example.plugin;

import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.quorum.QuorumPolicy;
import io.ridgeline.spi.quorum.QuorumPolicyProvider;
import java.util.List;

/// A quorum policy that acknowledges a write once all replicas have it. While one of them is down,
/// its partitions accept no writes.
public final class AllReplicasProvider implements QuorumPolicyProvider {
    @Override
    public String id() {
        return "all";
    }

    @Override
    public int spiMajor() {
        return 2;
    }

    @Override
    public List<ConfigKey> keys() {
        return List.of();
    }

    @Override
    public QuorumPolicy create(ProviderContext context) {
        return replicas -> Quorum.forWrite(replicas, replicas);
    }
}

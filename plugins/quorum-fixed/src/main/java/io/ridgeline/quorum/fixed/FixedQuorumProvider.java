package io.ridgeline.quorum.fixed;

import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.quorum.QuorumPolicy;
import io.ridgeline.spi.quorum.QuorumPolicyProvider;
import java.util.List;

/// Requires a configured number of replicas for writes, or all of them if a partition has fewer:
/// `ridgeline.quorum.type=fixed`. The takeover quorum is the smallest one that fits.
///
/// With a small write quorum, writes continue when several replicas are down, but a takeover needs
/// more replicas. With a large one, it is the other way round. Up to `write` − 1 disks may be lost.
public final class FixedQuorumProvider implements QuorumPolicyProvider {
    private static final String WRITE = "write";
    private static final long WRITE_MAX = 1_000;

    /// Called by [java.util.ServiceLoader].
    public FixedQuorumProvider() {}

    @Override
    public String id() {
        return "fixed";
    }

    @Override
    public int spiMajor() {
        return 2;
    }

    @Override
    public List<ConfigKey> keys() {
        return List.of(
                new ConfigKey(
                        WRITE,
                        "2",
                        "Number of replicas that must store a write before it is acknowledged, from"
                                + " 1; a partition with fewer replicas needs all of them."));
    }

    @Override
    public QuorumPolicy create(ProviderContext context) {
        int write = (int) context.config().number(WRITE, 1, WRITE_MAX);
        return replicas -> Quorum.forWrite(replicas, Math.min(write, replicas));
    }
}

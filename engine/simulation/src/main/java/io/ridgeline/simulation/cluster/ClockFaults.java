package io.ridgeline.simulation.cluster;

import io.ridgeline.simulation.time.SeededRandom;

/// Makes the wall clocks of a run differ, drift and jump, and the saves of ceilings slow and
/// unreliable. None of this heals, since the order must not depend on it.
public final class ClockFaults {
    private static final long YEAR_MILLIS = 365 * 24 * 3_600_000L;
    private static final int JUMPS_MAX = 12;

    private final SimCluster cluster;
    private final SeededRandom random;

    public ClockFaults(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.split("clocks", 0);
    }

    /// Sets the clocks, and schedules their jumps. Call it before the nodes start.
    public void schedule(long duringNanos) {
        for (SimNode node : cluster.nodes()) {
            // The engine trusts a clock that is less than 500 ms off.
            node.wall().jump(random.chance(0.7) ? random.between(-450L, 450L) : jumpMillis());
            node.wall().setDrift((random.nextDouble() - 0.5) / 20);
            node.ceiling().setDelay(random.logUniform(100_000, 200_000_000));
            node.ceiling().setFailureChance(random.chance(0.3) ? 0.2 : 0);
        }
        for (int left = random.between(0, JUMPS_MAX); left > 0; left--) {
            cluster.queue().after(random.between(0L, duringNanos), this::jump);
        }
    }

    private long jumpMillis() {
        long millis = random.chance(0.3) ? YEAR_MILLIS : random.logUniform(10, 3_600_000);
        return random.chance(0.5) ? millis : -millis;
    }

    private void jump() {
        SimNode node = random.pick(cluster.nodes());
        long millis = jumpMillis();
        cluster.coverage().count("clockJumps");
        switch (random.between(0, 3)) {
            case 0 -> {
                cluster.log(node, () -> "all wall clocks jump by " + millis + " ms");
                cluster.nodes().forEach(each -> each.wall().jump(millis));
            }
            case 1 -> {
                cluster.log(node, () -> "a client passes a time of the future");
                node.pushClock(random.logUniform(1, 60_000));
            }
            default -> {
                cluster.log(node, () -> "the wall clock jumps by " + millis + " ms");
                node.wall().jump(millis);
            }
        }
    }
}

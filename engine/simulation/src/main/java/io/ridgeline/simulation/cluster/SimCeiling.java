package io.ridgeline.simulation.cluster;

import io.ridgeline.simulation.time.EventQueue;
import io.ridgeline.simulation.time.SeededRandom;

/// The ceiling on the disk of a node (O8). It survives crashes, and is lost with the disk.
public final class SimCeiling {
    private final SimNode node;
    private final EventQueue queue;
    private final SeededRandom random;
    private long saved;
    private long delayNanos;
    private double failureChance;

    /// The process whose save is under way; −1 if there is none.
    private int savingGeneration = -1;

    SimCeiling(SimNode node, EventQueue queue, SeededRandom random, long delayNanos) {
        this.node = node;
        this.queue = queue;
        this.random = random;
        this.delayNanos = delayNanos;
    }

    /// {@return the durable ceiling; 0 if there is none}
    public long saved() {
        return saved;
    }

    /// Sets the mean duration of a save.
    public void setDelay(long nanos) {
        delayNanos = nanos;
    }

    void setFailureChance(double chance) {
        failureChance = chance;
    }

    /// Saves a ceiling after a delay, unless the process ends before, and tells the shard. Like the
    /// runtime, it saves one at a time, so the shard may be told of a lower one.
    void save(long time) {
        int generation = node.generation();
        if (time <= saved) {
            tellShard();
        } else if (savingGeneration != generation && !random.chance(failureChance)) {
            savingGeneration = generation;
            queue.after(
                    delayNanos / 2 + random.between(0, delayNanos),
                    () -> {
                        if (node.generation() == generation) {
                            savingGeneration = -1;
                            saved = time;
                            tellShard();
                        }
                    });
        }
    }

    private void tellShard() {
        long durable = saved;
        node.submit((shard, now) -> shard.onCeilingSaved(durable, now));
    }

    void wipe() {
        saved = 0;
    }
}

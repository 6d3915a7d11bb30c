package io.ridgeline.server.setup;

import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.server.command.UsageException;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The number of buckets with which the nodes of `cluster init` will found their cluster.
///
/// @param buckets null for a single node that chooses by its own processors
/// @param isDefault whether the operator has left the choice to the nodes
record BucketChoice(@Nullable Integer buckets, boolean isDefault) {
    private static final String CORES = "--cores";

    private static final String KEY = "ridgeline.buckets";

    /// The other cores serve connections and reads, and do the storage's background work.
    private static final int CORES_PER_BUCKET = 2;

    /// Each bucket has its own caches, and more of them would need a larger heap than the default.
    private static final int BUCKETS_MAX = 8;

    /// Adds the number of buckets that suits the hosts to the keys of all nodes.
    ///
    /// @param cores the value of the option
    /// @throws UsageException if it is not valid, or the keys have the number already
    static void addForCores(String cores, SortedMap<String, String> shared) {
        if (!cores.matches("[1-9][0-9]{0,3}")) {
            throw new UsageException(
                    "%s %s: expected the number of cores of a host, from 1 to 9999"
                            .formatted(CORES, cores));
        }
        int buckets = Math.clamp(Integer.parseInt(cores) / CORES_PER_BUCKET, 1, BUCKETS_MAX);
        if (shared.putIfAbsent(KEY, Integer.toString(buckets)) != null) {
            throw new UsageException(CORES + " sets " + KEY + "; give only one of them");
        }
    }

    /// {@return the choice that follows from a valid configuration}
    static BucketChoice of(RidgelineConfig config, int founders) {
        if (config.buckets().equals("auto")) {
            return new BucketChoice(founders > 1 ? Integer.valueOf(1) : null, true);
        }
        return new BucketChoice(
                Math.min(Integer.parseInt(config.buckets()), config.partitions()), false);
    }

    /// {@return the choice and its consequence, for people}
    String text() {
        String choice;
        if (buckets == null) {
            choice =
                    "The node will choose its buckets by its processors, and write on one core for each.";
        } else if (buckets == 1) {
            choice = "Each node will have 1 bucket, and so write on one core.";
        } else {
            choice =
                    "Each node will have %d buckets, and so write on up to %d cores."
                            .formatted(buckets, buckets);
        }
        return choice
                + " The first start fixes that number."
                + (isDefault
                        ? "\nTo fit it to larger hosts, repeat this command with "
                                + CORES
                                + " N and an empty folder."
                        : "");
    }
}

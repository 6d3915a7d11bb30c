package io.ridgeline.engine.state;

import java.util.List;
import java.util.UUID;

/// The backup from which a partition was restored. Each configuration repeats it, so every replica
/// knows it.
///
/// @param restoreId identifies the restored events, so that only the same restore can be resumed
/// @param lastSequence the last restored sequence; −1 if there is none
/// @param ancestors the histories in other clusters whose positions remain valid, beginning with
///   one of the original cluster
/// @param finished whether the partition serves clients
public record Origin(
        UUID restoreId, long lastSequence, List<Ancestor> ancestors, boolean finished) {
    /// The origin of a child whose parent was being restored at its end. It keeps clients away
    /// until the restore of the child begins.
    public static final Origin AWAITED =
            new Origin(new UUID(0, 0), Long.MAX_VALUE, List.of(), false);

    /// The history of an ancestor that only marks an [early end][#endsEarly]. No partition reaches
    /// it, so every release stores and backs up the mark, whether or not it knows its meaning.
    public static final int EARLY_END = Integer.MAX_VALUE;

    public Origin {
        ancestors = List.copyOf(ancestors);
    }

    /// A history of the partition in another cluster.
    ///
    /// @param lastSequence the last sequence that is the same event there and in history 0 here; −1
    ///   if there is none
    public record Ancestor(UUID cluster, int history, long lastSequence) {}

    /// {@return whether the events came from a cluster, directly or through earlier restores}
    public boolean descendsFrom(UUID cluster) {
        return ancestors.stream().anyMatch(each -> each.cluster().equals(cluster));
    }

    /// {@return the last sequence up to which positions of another cluster are valid in history 0;
    /// −1 for none}
    public long lastSharedSequence(UUID cluster, int history) {
        return ancestors.stream()
                .filter(each -> each.cluster().equals(cluster) && each.history() == history)
                .mapToLong(Ancestor::lastSequence)
                .max()
                .orElse(-1);
    }

    /// {@return whether a history of another cluster may have had events in this partition that are
    /// missing here, although other partitions have later ones} A restore to a position causes
    /// that, and so does a recovery before the backup.
    public boolean endsEarly(UUID cluster, int history) {
        long shared = lastSharedSequence(cluster, history);
        return ancestors.stream()
                .anyMatch(each ->
                        each.cluster().equals(cluster)
                                && (each.history() == EARLY_END || each.lastSequence() > shared));
    }

    /// {@return the same origin after the restore}
    public Origin finishing() {
        return new Origin(restoreId, lastSequence, ancestors, true);
    }
}

package io.ridgeline.cli.backup;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.client.Lineage;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Repeats the splits and merges of a backup in a new cluster, with their original numbers.
record LineageReplay(Admin cluster, Lineage lineage) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /// The time that a split or merge may take once no replica moves.
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /// A split or a merge.
    record SplitOrMerge(List<Integer> parents, List<Integer> children) {
        LayoutChange change() {
            return (parents.size() == 1
                            ? LayoutChange.split(parents.getFirst())
                            : LayoutChange.merge(parents.getFirst(), parents.getLast()))
                    .firstChild(children.getFirst());
        }
    }

    /// {@return all of them, in the order of their children, which is the only possible one}
    List<SplitOrMerge> all() {
        return lineage.parents().values().stream()
                .filter(parents -> !parents.isEmpty())
                .distinct()
                .map(parents -> new SplitOrMerge(parents, lineage.childrenOf(parents.getFirst())))
                .toList();
    }

    /// Checks that the cluster has made no others, and can make the remaining ones.
    void check() {
        LayoutStatus layout = cluster.layout();
        for (LayoutStatus.Partition each : layout.partitions()) {
            if (!each.parents().equals(lineage.parentsOf(each.partition()))) {
                throw new BackupException(
                        Code.BACKUP_MISMATCH,
                        "partition %d comes from a split or merge that is not part of this restore; restore into a new cluster"
                                .formatted(each.partition()));
            }
        }
        for (SplitOrMerge each : all()) {
            int first = founder(each.parents().getFirst());
            int second = founder(each.parents().getLast());
            if (bucket(layout, first) != bucket(layout, second)) {
                throw new BackupException(
                        Code.BACKUP_MISMATCH,
                        "the backup has a merge of the partitions %s, which this cluster keeps in different buckets; create a new cluster with ridgeline.buckets=%d"
                                .formatted(each.parents(), bucketsMax(lineage)));
            }
        }
        all().stream()
                .filter(each -> layout.partition(each.children().getFirst()).isEmpty())
                .findFirst()
                .filter(next -> lineage.founding().containsAll(next.parents()))
                .ifPresent(next -> cluster.planLayout(next.change()));
    }

    private int founder(int partition) {
        return founder(lineage, partition);
    }

    /// {@return a founding partition in the same bucket}
    private static int founder(Lineage lineage, int partition) {
        List<Integer> parents = lineage.parentsOf(partition);
        return parents.isEmpty() ? partition : founder(lineage, parents.getFirst());
    }

    private static int bucket(LayoutStatus layout, int partition) {
        return layout.partition(partition).orElseThrow().bucket();
    }

    /// {@return the highest number of buckets that allows all merges} The bucket of a founding
    /// partition is its number modulo that of the buckets.
    static int bucketsMax(Lineage lineage) {
        return lineage.parents().values().stream()
                .filter(parents -> parents.size() == 2)
                .map(parents ->
                        founder(lineage, parents.getFirst()) - founder(lineage, parents.getLast()))
                .map(BigInteger::valueOf)
                .reduce(BigInteger.ZERO, BigInteger::gcd)
                .intValue();
    }

    /// Makes a split or merge, unless it was made before, and waits until its children have begun.
    void repeat(SplitOrMerge step) {
        cluster.changeLayout(step.change());
        long sinceNanos = System.nanoTime();
        for (LayoutStatus layout = cluster.layout();
                !hasBegun(step, layout);
                layout = cluster.layout()) {
            if (!layout.remainingMoves().isEmpty()) {
                sinceNanos = System.nanoTime();
            } else if (System.nanoTime() - sinceNanos > PATIENCE.toNanos()) {
                throw new BackupException(
                        Code.BACKUP_MISMATCH,
                        "the partitions %s do not end; see 'ridgeline layout', start all nodes, and repeat the restore"
                                .formatted(step.parents()));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static boolean hasBegun(SplitOrMerge step, LayoutStatus layout) {
        return step.children().stream()
                .allMatch(child ->
                        layout.partition(child)
                                .filter(each -> !each.planned() && !each.coordinator().isEmpty())
                                .isPresent());
    }
}

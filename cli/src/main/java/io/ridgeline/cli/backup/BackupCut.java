package io.ridgeline.cli.backup;

import io.ridgeline.admin.Admin;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.client.Lineage;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/// Finds the ends up to which a backup saves the partitions. They include every event that was
/// acknowledged before.
final class BackupCut {
    private BackupCut() {}

    /// {@return the ends of all partitions} They are those of one time, so that no event is saved
    /// without its causes.
    static SortedMap<Integer, BackupPoint> of(RidgelineClient client) {
        while (true) {
            SortedMap<Integer, BackupPoint> ends = presentEnds(client);
            long time = ends.values().stream().mapToLong(BackupPoint::getClock).max().orElseThrow();
            SortedMap<Integer, BackupPoint> cut =
                    points(
                            Backup.lineage(ends.values()),
                            partition -> Admin.of(client).backups().point(partition, time));
            // The children of a partition that has ended meanwhile may have earlier events.
            if (ended(cut) == ended(ends)) {
                return cut;
            }
        }
    }

    private static long ended(SortedMap<Integer, BackupPoint> points) {
        return points.values().stream().filter(BackupPoint::hasEndSequence).count();
    }

    private static SortedMap<Integer, BackupPoint> presentEnds(RidgelineClient client) {
        SortedMap<Integer, BackupPoint> points =
                points(client.lineage(), Admin.of(client).backups()::point);
        Lineage saved = Backup.lineage(points.values());
        if (points.values().stream().noneMatch(each -> lacksChildren(each, saved))) {
            return points;
        }
        // The routing was behind. The ends of the partitions name their children.
        SortedMap<Integer, List<Integer>> parents = new TreeMap<>();
        PartitionTasks.map(
                        client.end(Source.all()).partitions().keySet(),
                        Admin.of(client).backups()::point)
                .forEach((partition, point) -> parents.put(partition, point.getParentsList()));
        return points(new Lineage(parents), Admin.of(client).backups()::point);
    }

    /// Takes children before their parents, since a trim reaches the parents later.
    private static SortedMap<Integer, BackupPoint> points(
            Lineage lineage, IntFunction<BackupPoint> point) {
        SortedMap<Integer, BackupPoint> points = PartitionTasks.map(lineage.live(), point);
        for (int parent : lineage.ancestorsOf(lineage.live()).reversed()) {
            points.put(parent, point.apply(parent));
        }
        return points;
    }

    private static boolean lacksChildren(BackupPoint point, Lineage saved) {
        // Either two children with one parent each, or one child with two.
        return point.hasEndSequence()
                && saved.childrenOf(point.getPartition()).stream()
                                .mapToInt(child -> saved.parentsOf(child).size())
                                .sum()
                        < 2;
    }
}

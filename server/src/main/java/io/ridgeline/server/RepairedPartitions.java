package io.ridgeline.server;

import io.ridgeline.server.command.UsageException;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The partitions whose votes `storage repair` restores.
record RepairedPartitions(SortedSet<PartitionId> named, boolean all) {
    /// @param lists the values of `--partitions`
    /// @throws UsageException if one is not valid
    static RepairedPartitions of(List<String> lists) {
        boolean all = false;
        SortedSet<PartitionId> named = new TreeSet<>();
        for (String list : lists) {
            if (list.strip().equals("all")) {
                all = true;
            } else {
                named.addAll(partitions(list));
            }
        }
        return new RepairedPartitions(named, all);
    }

    boolean contains(PartitionId partition) {
        return all || named.contains(partition);
    }

    private static List<PartitionId> partitions(String list) {
        try {
            return Stream.of(list.split(",", -1)).map(number -> partition(number.strip())).toList();
        } catch (NumberFormatException e) {
            throw new UsageException(
                    "--partitions " + list + ": expected partition numbers, such as 7,9, or all");
        }
    }

    /// Messages show the partitions of the system as unsigned numbers, JSON and SQL as negative
    /// ones.
    private static PartitionId partition(String number) {
        return new PartitionId(
                number.startsWith("-")
                        ? Integer.parseInt(number)
                        : Integer.parseUnsignedInt(number));
    }
}

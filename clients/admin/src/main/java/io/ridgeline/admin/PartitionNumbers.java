package io.ridgeline.admin;

import java.util.ArrayList;
import java.util.List;

/// Parses and formats the numbers of partitions, which are unsigned.
public final class PartitionNumbers {
    private PartitionNumbers() {}

    /// {@return the partition that a number or the word `system` names}
    ///
    /// @throws NumberFormatException for other text
    public static int parse(String text) {
        return text.strip().equals("system")
                ? LayoutStatus.SYSTEM_PARTITION
                : Integer.parseUnsignedInt(text.strip());
    }

    /// {@return the name of a partition in a sentence, such as `partition 3`}
    public static String name(int partition) {
        return "partition " + Integer.toUnsignedString(partition);
    }

    /// {@return the numbers with ranges, such as `partitions 0-3, 7 and the system partition`}
    public static String format(List<Integer> partitions) {
        List<Integer> others =
                partitions.stream().filter(each -> each != LayoutStatus.SYSTEM_PARTITION).toList();
        if (others.size() == partitions.size()) {
            return ranges(partitions);
        }
        return (others.isEmpty() ? "" : ranges(others) + " and ") + "the system partition";
    }

    private static String ranges(List<Integer> partitions) {
        List<String> ranges = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < partitions.size(); i++) {
            if (i + 1 == partitions.size() || partitions.get(i + 1) != partitions.get(i) + 1) {
                ranges.add(
                        (first == i ? "" : partitions.get(first) + "-")
                                + Integer.toUnsignedString(partitions.get(i)));
                first = i + 1;
            }
        }
        return (partitions.size() == 1 ? "partition " : "partitions ") + String.join(", ", ranges);
    }

    /// {@return the parents or the children of a partition, such as `4 and 5`}
    public static String list(List<Integer> relatives) {
        return String.join(" and ", relatives.stream().map(Integer::toUnsignedString).toList());
    }

    /// {@return the state of a partition that has begun, for a table}
    public static String state(List<Integer> children) {
        return children.isEmpty() ? "live" : "ended, continues in " + list(children);
    }
}

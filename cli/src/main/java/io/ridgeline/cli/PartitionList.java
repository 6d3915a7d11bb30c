package io.ridgeline.cli;

import java.util.ArrayList;
import java.util.List;

/// Names several partitions briefly.
final class PartitionList {
    private PartitionList() {}

    /// {@return the numbers with ranges, such as `partitions 0-3, 7`}
    static String format(List<Integer> partitions) {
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
}

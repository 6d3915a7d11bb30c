package io.ridgeline.client.internal;

import io.ridgeline.api.v1.SubscribeFrame.PartitionEnded;
import io.ridgeline.client.Lineage;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The ends of partitions that servers have reported to one caller. They name children that the
/// [ClusterMap] may not know yet. For one thread.
public final class ReportedEnds {
    private final SortedMap<Integer, List<Integer>> children = new TreeMap<>();

    /// Notes an end, which may have been reported before.
    public void add(PartitionEnded ended) {
        children.put(ended.getPartition(), ended.getChildrenList());
    }

    /// {@return the children whose parents have all been reported, with these parents} An only
    /// child comes from a merge, and so has two.
    public Lineage begun() {
        SortedMap<Integer, List<Integer>> parents = new TreeMap<>();
        children.forEach((parent, own) ->
                own.forEach(child ->
                        parents.computeIfAbsent(child, any -> new ArrayList<>()).add(parent)));
        parents.values()
                .removeIf(own ->
                        own.size() == 1
                                && children.getOrDefault(own.get(0), List.of()).size() == 1);
        return new Lineage(parents);
    }
}

package io.ridgeline.client;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The partitions of a cluster, and the splits and merges that relate them.
///
/// A split or merge *ends* one or two *parents*, and their keys continue in *children*, which have
/// higher numbers. Ended partitions keep their events.
///
/// @param parents for each partition, those whose keys it continues: one after a split, two after a
///   merge, and none for a partition that the cluster was founded with
public record Lineage(SortedMap<Integer, List<Integer>> parents) {
    /// Creates a lineage with unmodifiable copies of the collections.
    public Lineage {
        SortedMap<Integer, List<Integer>> copy = new TreeMap<>();
        parents.forEach((partition, own) -> copy.put(partition, List.copyOf(own)));
        parents = Collections.unmodifiableSortedMap(copy);
    }

    /// {@return all partitions, including those that have ended}
    public SortedSet<Integer> partitions() {
        return new TreeSet<>(parents.keySet());
    }

    /// {@return the partitions without children, which take the writes}
    public SortedSet<Integer> live() {
        SortedSet<Integer> live = partitions();
        parents.values().forEach(own -> live.removeAll(own));
        return live;
    }

    /// {@return the partitions that the cluster was founded with}
    public SortedSet<Integer> founding() {
        SortedSet<Integer> founding = partitions();
        founding.removeIf(partition -> !parentsOf(partition).isEmpty());
        return founding;
    }

    /// {@return the parents of a partition; none if it is unknown}
    public List<Integer> parentsOf(int partition) {
        return parents.getOrDefault(partition, List.of());
    }

    /// {@return the children of a partition: two after a split, one after a merge, and none for a
    /// live partition}
    public List<Integer> childrenOf(int partition) {
        return parents.keySet().stream()
                .filter(each -> parentsOf(each).contains(partition))
                .toList();
    }

    /// {@return the parents of some partitions, their parents, and so on}
    public SortedSet<Integer> ancestorsOf(Collection<Integer> partitions) {
        SortedSet<Integer> ancestors = new TreeSet<>();
        partitions.forEach(each -> addAncestors(each, ancestors));
        return ancestors;
    }

    private void addAncestors(int partition, SortedSet<Integer> ancestors) {
        for (int parent : parentsOf(partition)) {
            if (ancestors.add(parent)) {
                addAncestors(parent, ancestors);
            }
        }
    }

    /// {@return the children of some partitions, their children, and so on}
    public SortedSet<Integer> descendantsOf(Collection<Integer> partitions) {
        SortedSet<Integer> descendants = new TreeSet<>();
        parents.forEach((partition, own) -> {
            if (own.stream().anyMatch(it -> partitions.contains(it) || descendants.contains(it))) {
                descendants.add(partition);
            }
        });
        return descendants;
    }
}

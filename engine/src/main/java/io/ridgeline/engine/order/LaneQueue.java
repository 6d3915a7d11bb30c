package io.ridgeline.engine.order;

import java.util.ArrayList;
import java.util.List;

/// The lanes of a merge that know their next event, in a binary heap by key.
///
/// A merge usually changes lanes after each event. Unlike a `PriorityQueue`, this heap moves its
/// first lane in one pass, without removing and adding it.
final class LaneQueue {
    private final List<MergeLane> heap = new ArrayList<>();

    private static int compare(MergeLane one, MergeLane other) {
        return one.key() == other.key()
                ? one.partition().compareTo(other.partition())
                : Long.compare(one.key(), other.key());
    }

    boolean isEmpty() {
        return heap.isEmpty();
    }

    /// {@return the lane with the lowest key}
    MergeLane first() {
        return heap.getFirst();
    }

    /// {@return the lowest key of the other lanes; `Long.MAX_VALUE` if there are none}
    long secondKey() {
        return heap.size() < 2 ? Long.MAX_VALUE : heap.get(lowerChild(0)).key();
    }

    void add(MergeLane lane) {
        int at = heap.size();
        heap.add(lane);
        while (at > 0 && compare(lane, heap.get((at - 1) / 2)) < 0) {
            heap.set(at, heap.get((at - 1) / 2));
            at = (at - 1) / 2;
        }
        heap.set(at, lane);
    }

    void removeFirst() {
        MergeLane last = heap.removeLast();
        if (!heap.isEmpty()) {
            replaceFirst(last);
        }
    }

    /// Restores the order after the key of the first lane has changed.
    void reorderFirst() {
        replaceFirst(first());
    }

    private void replaceFirst(MergeLane lane) {
        int at = 0;
        while (2 * at + 1 < heap.size()) {
            int child = lowerChild(at);
            if (compare(lane, heap.get(child)) < 0) {
                break;
            }
            heap.set(at, heap.get(child));
            at = child;
        }
        heap.set(at, lane);
    }

    private int lowerChild(int parent) {
        int left = 2 * parent + 1;
        return left + 1 < heap.size() && compare(heap.get(left + 1), heap.get(left)) < 0
                ? left + 1
                : left;
    }

    /// {@return all lanes, the one with the highest key first}
    List<MergeLane> descending() {
        return heap.stream().sorted(LaneQueue::compare).toList().reversed();
    }
}

package io.ridgeline.axon4;

import io.ridgeline.adapter.Events;
import io.ridgeline.adapter.PagedRead;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The former global indexes of the imported events with which a context begins. Thread-safe.
///
/// They mostly ascend. An event is *late* if it follows one with a higher index, as it does when
/// several instances have written its aggregate. Finding those takes one read of all imported
/// events.
final class ImportedIndexes {
    private static final int SAMPLE_DISTANCE = 1_024;

    private final RidgelineClient client;
    private final String context;
    private final KeyOffsets offsets;
    private final IndexSet all = new IndexSet();
    private final IndexSet late = new IndexSet();

    /// For some events, the highest index so far, and the offset after the event.
    private final NavigableMap<Long, Long> samples = new TreeMap<>();

    private long highest = Long.MIN_VALUE;
    private long count;
    private long offsetEnd;
    private boolean isComplete;

    ImportedIndexes(RidgelineClient client, String context, KeyOffsets offsets) {
        this.client = client;
        this.context = context;
        this.offsets = offsets;
    }

    /// {@return the former global index of an event; empty if it was not imported}
    static Optional<Long> of(RecordedEvent event) {
        return Events.tag(event, StorageFormat.IMPORTED_INDEX).map(Long::parseLong);
    }

    /// Reads the imported events that are not known yet. They end before the first event that was
    /// not imported, or that repeats an index because it comes from another table.
    ///
    /// @return the offset after the last one
    synchronized long load() {
        PagedRead events = PagedRead.ofKey(client, context, offsets, Query.all(), offsetEnd);
        while (!isComplete && events.hasNext()) {
            RecordedEvent event = events.next();
            long offset = offsets.of(event);
            Optional<Long> index = of(event);
            isComplete = index.isEmpty() || !all.add(index.get());
            if (!isComplete) {
                add(index.orElseThrow(), offset);
            }
        }
        return offsetEnd;
    }

    private void add(long index, long offset) {
        if (index < highest) {
            late.add(index);
        }
        highest = Math.max(highest, index);
        offsetEnd = offset + 1;
        if (++count % SAMPLE_DISTANCE == 0) {
            samples.put(highest, offsetEnd);
        }
    }

    /// {@return an offset before which no event has a higher index}
    synchronized long offsetBeforeHigher(long index) {
        Map.Entry<Long, Long> sample = samples.floorEntry(index);
        return sample == null ? 0 : sample.getValue();
    }

    /// {@return the indexes of late events between two indexes, both exclusive}
    synchronized List<Long> lateBetween(long low, long high) {
        return late.between(low, high);
    }

    /// A set of numbers that lie close together, with a bit for each.
    private static final class IndexSet {
        private static final long PAGE_SIZE = 1 << 12;

        private final NavigableMap<Long, BitSet> pages = new TreeMap<>();

        private static long pageStart(long index) {
            return index & -PAGE_SIZE;
        }

        /// {@return whether the number is new}
        boolean add(long index) {
            BitSet page = pages.computeIfAbsent(pageStart(index), start -> new BitSet());
            int bit = (int) (index - pageStart(index));
            boolean isNew = !page.get(bit);
            page.set(bit);
            return isNew;
        }

        List<Long> between(long low, long high) {
            List<Long> found = new ArrayList<>();
            pages.subMap(pageStart(low), true, pageStart(high), true)
                    .forEach((start, page) -> {
                        int bit = page.nextSetBit(start > low ? 0 : (int) (low - start) + 1);
                        for (; bit >= 0 && start + bit < high; bit = page.nextSetBit(bit + 1)) {
                            found.add(start + bit);
                        }
                    });
            return found;
        }
    }
}

package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import java.util.ArrayList;
import java.util.List;

/// The result of all pages of a search.
///
/// @param sequences the events that match
/// @param examined the sum over all pages
/// @param examinedMax the highest value of one page
public record SearchResult(List<Long> sequences, int examined, int examinedMax) {
    /// Runs a search, and checks that its pages make progress and do not exceed the last index.
    public static SearchResult of(LogReader reader, Search search, long lastIndex, int bytesMax) {
        List<Long> sequences = new ArrayList<>();
        int examined = 0;
        int examinedMax = 0;
        Search next = search;
        while (true) {
            Search.Page page = reader.search(next, lastIndex, bytesMax);
            assertThat(page.candidates()).allMatch(entry -> entry.index() <= lastIndex);
            sequences.addAll(scan(page.candidates(), search));
            examined += page.examined();
            examinedMax = Math.max(examinedMax, page.examined());
            if (page.isLast()) {
                return new SearchResult(sequences, examined, examinedMax);
            }
            assertThat(page.examined()).isPositive();
            assertThat(page.lastSequence()).isGreaterThan(next.afterSequence());
            next = next.after(page.lastSequence());
        }
    }

    /// {@return the sequences of the events in some entries that match a search}
    public static List<Long> scan(List<Entry> entries, Search search) {
        List<Long> sequences = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.hasEvents()
                    && entry.transaction().partitionKey().equals(search.partitionKey())) {
                Events events = entry.transaction().events();
                while (events.next()) {
                    if (events.sequence() > search.afterSequence()
                            && search.query().matches(events)) {
                        sequences.add(events.sequence());
                    }
                }
            }
        }
        return sequences;
    }
}

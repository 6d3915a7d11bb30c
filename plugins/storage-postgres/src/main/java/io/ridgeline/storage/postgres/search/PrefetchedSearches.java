package io.ridgeline.storage.postgres.search;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.support.SearchPlan;
import io.ridgeline.spi.storage.support.Term;
import io.ridgeline.storage.postgres.connection.Database;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The plans of announced searches, fetched with one query for all partitions of a bucket. They
/// cover only confirmed events, so they are valid until a log is formatted or removed. Thread-safe.
public final class PrefetchedSearches {
    /// Limits the memory. Further searches need a query of their own.
    private static final int TERMS_MAX = 4_096;

    private record Key(PartitionId partition, Search search) {}

    /// A plan for the events that were in the table.
    public record Answer(SearchPlan plan, SearchWindow.Stored stored) {}

    private final Map<Key, StoredSearch> announced = new LinkedHashMap<>();
    private Map<Key, Answer> answers = new ConcurrentHashMap<>();
    private int terms;

    public synchronized void announce(StoredSearch search) {
        if (terms >= TERMS_MAX && !answers.isEmpty()) {
            // Requests that change nothing are followed by no sync.
            clear();
        }
        if (terms < TERMS_MAX) {
            announced.put(new Key(search.partition(), search.search()), search);
            terms += Term.of(search.search().query()).size();
        }
    }

    /// {@return the answer for a search; null if it was not announced}
    public @Nullable Answer get(PartitionId partition, Search search, Database.Session database) {
        Key key = new Key(partition, search);
        List<StoredSearch> wanted;
        Map<Key, Answer> current;
        synchronized (this) {
            if (!announced.containsKey(key)) {
                return answers.get(key);
            }
            wanted = List.copyOf(announced.values());
            announced.clear();
            current = answers;
        }
        List<SearchPlan> plans =
                database.run(connection ->
                        StoredSearch.plan(connection, wanted, SearchPlan.FEW_POSTINGS));
        for (int i = 0; i < wanted.size(); i++) {
            StoredSearch each = wanted.get(i);
            current.put(
                    new Key(each.partition(), each.search()),
                    new Answer(plans.get(i), each.stored()));
        }
        return current.get(key);
    }

    /// Forgets everything, including the answers that are being fetched.
    public synchronized void clear() {
        announced.clear();
        answers = new ConcurrentHashMap<>();
        terms = 0;
    }
}

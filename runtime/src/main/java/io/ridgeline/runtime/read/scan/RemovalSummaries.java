package io.ridgeline.runtime.read.scan;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.ridgeline.api.v1.RemovedEvent;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.ReadIndex;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The node's cache of each queried key's [RemovalSummary]. Thread-safe.
public final class RemovalSummaries {
    /// Each takes about 200 bytes.
    private static final int ENTRIES_MAX = 200_000;

    /// A summary is valid for one history of each partition of its key.
    private record Id(String key, List<List<Integer>> histories) {}

    private final Cache<Id, RemovalSummary> summaries =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumWeight(ENTRIES_MAX)
                    // A summary that outweighs the cache would be built again for each query.
                    .<Id, RemovalSummary>weigher(
                            (_, summary) -> Math.min(summary.entries(), ENTRIES_MAX / 2))
                    .build();

    /// {@return a search for removed matches} Each call of it reads about a page, and gives no
    /// result until the last one.
    Supplier<Optional<List<RemovedEvent>>> search(
            ScanRequest.Source.OfKey source,
            KeyPartitions ofKey,
            ReadIndex.UpTo end,
            CallAccess access) {
        if (ofKey.all().stream()
                .allMatch(partition ->
                        partition.published().skipped().isEmpty()
                                && !ofKey.logOf(partition, end.index()).mayHaveTrims())) {
            return () -> Optional.of(List.of());
        }
        Id id =
                new Id(
                        source.partitionKey(),
                        ofKey.all().stream()
                                .map(it -> List.of(it.id().value(), it.published().history()))
                                .toList());
        RemovalSummary summary = summaries.get(id, _ -> new RemovalSummary(id.key()));
        return () -> {
            int entries = summary.entries();
            Optional<List<RemovedEvent>> found = summary.step(ofKey, end, source.query(), access);
            if (summary.entries() != entries) {
                summaries.put(id, summary);
            }
            return found;
        };
    }
}

package io.ridgeline.engine.log;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/// Lists the lookups of an input that may have to read from the disk (M19).
///
/// Any thread may run them. They only fill the storage's caches, so no decision depends on their
/// results.
public final class ColdLookups {
    private static final int SEARCH_BYTES = 4 << 10;

    /// Searches cost much more than other lookups, and would keep the threads from those.
    private static final int SEARCHES_MAX = 8;

    private final Ancestry ancestry;
    private final Set<StreamKey> seenStreams = new HashSet<>();
    private final List<Runnable> lookups = new ArrayList<>();

    private int searches;

    private ColdLookups(ReplicaLog log) {
        ancestry = log.ancestry();
    }

    /// {@return the lookups with which a coordinator decides on a request}
    public static List<Runnable> of(ReplicaLog log, ExecuteTransaction request) {
        ColdLookups cold = new ColdLookups(log);
        Transaction transaction = request.transaction();
        cold.add(transaction);
        if (transaction.isTrim()) {
            cold.add(Trim.of(transaction).stream());
        }
        for (AppendCondition condition : request.conditions()) {
            switch (condition) {
                case StreamCondition stream -> cold.add(stream.stream());
                case QueryCondition query ->
                        cold.ancestry.forEachSearch(
                                transaction.partitionKey(), query, cold::addSearch);
            }
        }
        return cold.lookups;
    }

    /// {@return the lookups with which a replica checks the entries that it has received}
    public static List<Runnable> of(ReplicaLog log, List<Entry> entries) {
        ColdLookups cold = new ColdLookups(log);
        for (Entry entry : entries) {
            if (entry.index() > log.lastIndex() && entry.hasEvents()) {
                cold.add(entry.transaction());
            }
        }
        return cold.lookups;
    }

    private void add(Transaction transaction) {
        transaction.streams().forEach(this::add);
        String key = transaction.partitionKey();
        for (ReplicaLog log : ancestry.logsOf(key)) {
            for (Events event = transaction.events(); event.next(); ) {
                UUID id = event.id();
                if (log.storage().mayReadToFind(key, id)) {
                    add(log, reader -> reader.event(key, id, Long.MAX_VALUE));
                }
            }
        }
    }

    private void add(StreamKey stream) {
        if (seenStreams.add(stream)) {
            for (ReplicaLog log : ancestry.logsOf(stream.partitionKey())) {
                addLastEntry(log, stream);
                if (log.reader().mayHaveTrims()) {
                    addLastEntry(log, Trim.streamOf(stream));
                }
            }
        }
    }

    private void addLastEntry(ReplicaLog log, StreamKey stream) {
        if (log.storage().mayReadLastVersion(stream)) {
            add(
                    log,
                    reader ->
                            reader.stream(
                                    stream, Long.MAX_VALUE, Direction.BACKWARD, Long.MAX_VALUE, 1));
        }
    }

    private void addSearch(ReplicaLog log, Search search) {
        if (searches < SEARCHES_MAX && log.storage().mayReadToSearch(search)) {
            searches++;
            add(log, reader -> reader.search(search, Long.MAX_VALUE, SEARCH_BYTES));
        }
    }

    private void add(ReplicaLog log, Consumer<LogReader> query) {
        LogReader reader = log.storage().reader();
        lookups.add(() -> {
            try {
                query.accept(reader);
            } catch (StorageException _) {
                // The shard repeats the lookup, and handles the failure.
            }
        });
    }
}

package io.ridgeline.storage.postgres.log;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.spi.storage.StreamEntries;
import io.ridgeline.spi.storage.support.KnownDamage;
import io.ridgeline.spi.storage.support.SearchPlan;
import io.ridgeline.spi.storage.support.SelectionPlan;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.log.RecentEntries.Found;
import io.ridgeline.storage.postgres.search.PrefetchedSearches;
import io.ridgeline.storage.postgres.search.SearchWindow;
import io.ridgeline.storage.postgres.search.StoredSearch;
import io.ridgeline.storage.postgres.search.StreamNameTable;
import io.ridgeline.storage.postgres.search.TermTable;
import io.ridgeline.storage.postgres.table.LogTable;
import io.ridgeline.storage.postgres.table.LogTable.Row;
import io.ridgeline.storage.postgres.table.LogTable.StreamRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads a log: the newest entries from memory, and older ones from the database.
///
/// Each query looks into memory first. An entry that leaves memory afterwards is in the database
/// already, so none can be missed between the two.
///
/// @param damage receives the entries that turn out to be damaged
record PostgresLogReader(
        PartitionId partition,
        RecentEntries recent,
        SearchWindow window,
        PrefetchedSearches prefetched,
        KnownDamage damage,
        Database.Session database)
        implements LogReader {
    /// The size of an entry that the first request assumes.
    private static final int ENTRY_BYTES = 256;

    private static final int ROWS_MAX = 4_096;

    /// The size of the candidates to fetch for a search, of which a page may take only some.
    private static final int CANDIDATE_BYTES_MAX = 1 << 20;

    /// The result of a query, up to a size.
    private final class Page {
        private final List<Entry> entries = new ArrayList<>();
        private final int bytesMax;
        private long bytes;
        private boolean isDamaged;

        Page(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        boolean isFull() {
            return isDamaged || (!entries.isEmpty() && bytes >= bytesMax);
        }

        /// {@return the number of entries that probably fill the page}
        int rowsMissing() {
            long each = entries.isEmpty() ? ENTRY_BYTES : bytes / entries.size();
            return Math.clamp((bytesMax - bytes) / each + 1, 1, ROWS_MAX);
        }

        void add(Entry entry) {
            if (!isFull()) {
                entries.add(entry);
                bytes += entry.lengthBytes();
            }
        }

        void add(Row row) {
            if (isFull()) {
                return;
            }
            Entry entry = row.entry();
            if (entry == null) {
                isDamaged = true;
                damage.add(row.index());
                if (entries.isEmpty()) {
                    throw damaged(row.index());
                }
            } else {
                add(entry);
            }
        }

        /// {@return the version at which a read continues after another one} It skips the rest of
        /// the last entry, which would otherwise be fetched again.
        long versionAfter(StreamKey stream, long version, Direction direction) {
            boolean isForward = direction == Direction.FORWARD;
            Transaction last =
                    entries.isEmpty() || !entries.getLast().hasEvents()
                            ? null
                            : entries.getLast().transaction();
            int place = last == null ? -1 : last.streams().indexOf(stream);
            if (last == null || place < 0) {
                return isForward ? version + 1 : version - 1;
            }
            return isForward
                    ? Math.max(version + 1, last.nextVersion(place))
                    : Math.min(version, last.firstVersion(place)) - 1;
        }

        List<Entry> with(Found found) {
            found.entries().forEach(this::add);
            return entries;
        }
    }

    private StorageException damaged(long index) {
        return new StorageException(
                Kind.DAMAGED,
                "entry %d of partition %s is damaged; if the partition has another replica, it is repaired from there"
                        .formatted(index, partition));
    }

    @Override
    public List<Entry> entries(long firstIndex, long lastIndex, int bytesMax) {
        Found found = recent.entries(firstIndex, lastIndex, bytesMax);
        Page page = new Page(bytesMax);
        long last = Math.min(lastIndex, found.firstIndex() - 1);
        readRange(Math.max(firstIndex, 1), last, Direction.FORWARD, false, page);
        return page.with(found);
    }

    /// Adds the entries of a range of indexes to a page.
    private void readRange(
            long firstIndex, long lastIndex, Direction direction, boolean withEvents, Page page) {
        long first = firstIndex;
        long last = lastIndex;
        while (first <= last && !page.isFull()) {
            long from = first;
            long to = last;
            int rowsMax = page.rowsMissing();
            List<Row> rows =
                    database.run(connection ->
                            LogTable.read(
                                    connection,
                                    partition,
                                    from,
                                    to,
                                    direction,
                                    withEvents,
                                    rowsMax));
            rows.forEach(page::add);
            if (rows.size() < rowsMax) {
                return;
            }
            if (direction == Direction.FORWARD) {
                first = rows.getLast().index() + 1;
            } else {
                last = rows.getLast().index() - 1;
            }
        }
    }

    @Override
    public List<Entry> transactions(
            long sequence, Direction direction, long lastIndex, int bytesMax) {
        if (direction == Direction.BACKWARD && sequence < 0) {
            return List.of();
        }
        Found found = recent.transactions(sequence, direction, lastIndex, bytesMax);
        Page page = new Page(bytesMax);
        long last = Math.min(lastIndex, found.firstIndex() - 1);
        if (direction == Direction.BACKWARD) {
            page.with(found);
        }
        if (last > 0 && !page.isFull()) {
            long start =
                    database.run(connection ->
                            LogTable.indexOfSequence(connection, partition, sequence, direction));
            if (start > 0 && direction == Direction.FORWARD) {
                readRange(start, last, direction, true, page);
            } else if (start > 0) {
                readRange(1, Math.min(start, last), direction, true, page);
            }
        }
        return direction == Direction.FORWARD ? page.with(found) : page.entries;
    }

    @Override
    public List<Entry> stream(
            StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
        return direction == Direction.BACKWARD && version < 0
                ? List.of()
                : readStream(stream, version, direction, lastIndex, bytesMax).entries;
    }

    @Override
    public StreamEntries streamPage(StreamKey stream, long version, long lastIndex, int bytesMax) {
        Page page = readStream(stream, version, Direction.FORWARD, lastIndex, bytesMax);
        return new StreamEntries(page.entries, !page.isFull());
    }

    private Page readStream(
            StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
        Found found = recent.stream(stream, version, direction, lastIndex, bytesMax);
        Page page = new Page(bytesMax);
        long last = Math.min(lastIndex, found.firstIndex() - 1);
        if (direction == Direction.BACKWARD) {
            page.with(found);
            readStored(stream, version, direction, last, page);
        } else {
            readStored(stream, version, direction, last, page);
            page.with(found);
        }
        return page;
    }

    private void readStored(
            StreamKey stream, long version, Direction direction, long lastIndex, Page page) {
        long next = version;
        long seen = -1;
        while (lastIndex > 0 && !page.isFull()) {
            long from = next;
            int eventsMax = page.rowsMissing();
            StreamRows found =
                    database.run(connection ->
                            LogTable.entriesOfStream(
                                    connection, partition, stream, from, direction, eventsMax));
            for (Row row : found.rows()) {
                if (row.index() != seen && row.index() <= lastIndex) {
                    page.add(row);
                }
                seen = row.index();
            }
            boolean isPastEnd = direction == Direction.FORWARD && seen > lastIndex;
            if (found.events() < eventsMax || isPastEnd) {
                return;
            }
            next = page.versionAfter(stream, found.lastVersion(), direction);
        }
    }

    @Override
    public Optional<EventLocation> event(String partitionKey, UUID id, long lastIndex) {
        return find(partitionKey, id, lastIndex);
    }

    @Override
    public Optional<EventLocation> event(UUID id, long lastIndex) {
        return find(null, id, lastIndex);
    }

    @Override
    public List<String> keysOfEvent(UUID id, long lastIndex) {
        Set<String> keys = new LinkedHashSet<>(recent.keysOfEvent(id, lastIndex));
        Optional<EventLocation> found =
                recent.hasWholeLog() ? Optional.empty() : findStored(null, id, lastIndex);
        for (; found.isPresent(); found = findStored(null, id, found.get().entry().index() - 1)) {
            keys.add(found.get().entry().transaction().partitionKey());
        }
        return List.copyOf(keys);
    }

    private Optional<EventLocation> find(@Nullable String partitionKey, UUID id, long lastIndex) {
        Optional<EventLocation> known = recent.event(partitionKey, id, lastIndex);
        if (known.isPresent() || recent.hasWholeLog()) {
            return known;
        }
        return findStored(partitionKey, id, lastIndex);
    }

    /// {@return the last matching event in the database}
    private Optional<EventLocation> findStored(
            @Nullable String partitionKey, UUID id, long lastIndex) {
        Optional<Row> row =
                database.run(connection -> {
                    long index =
                            LogTable.indexOfEvent(
                                    connection, partition, partitionKey, id, lastIndex);
                    return index < 0
                            ? Optional.empty()
                            : LogTable.read(connection, partition, index);
                });
        return row.map(this::require).map(entry -> locate(entry, id));
    }

    private EventLocation locate(Entry entry, UUID id) {
        Events events = entry.transaction().events();
        while (events.next()) {
            if (events.id().equals(id)) {
                return new EventLocation(entry, events.place());
            }
        }
        throw damaged(entry.index());
    }

    private Entry require(Row row) {
        Entry entry = row.entry();
        if (entry == null) {
            damage.add(row.index());
            throw damaged(row.index());
        }
        return entry;
    }

    // Searches and trims.

    @Override
    public Search.Page search(Search search, long lastIndex, int bytesMax) {
        Search.Page known = window.search(search, lastIndex, bytesMax);
        if (known != null) {
            return known;
        }
        PrefetchedSearches.Answer answer = prefetched.get(partition, search, database);
        if (answer == null) {
            StoredSearch older = new StoredSearch(partition, search, window.stored());
            answer = new PrefetchedSearches.Answer(database.run(older::plan), older.stored());
        }
        return readCandidates(answer.plan(), answer.stored(), lastIndex, bytesMax);
    }

    /// {@return the first entries with some events; at least one if there are any events}
    private List<Row> rowsWith(long[] sequences, Direction direction, int bytesMax) {
        if (sequences.length == 0) {
            return List.of();
        }
        int bytes = Math.min(bytesMax, CANDIDATE_BYTES_MAX);
        List<Row> rows =
                database.run(connection ->
                        LogTable.withSequences(connection, partition, sequences, direction, bytes));
        if (rows.isEmpty()) {
            throw new StorageException(
                    Kind.FAILED,
                    "the database has lost event %d of partition %s; restart this node"
                            .formatted(sequences[0], partition));
        }
        return rows;
    }

    private Search.Page readCandidates(
            SearchPlan plan, SearchWindow.Stored stored, long lastIndex, int bytesMax) {
        List<Row> rows = rowsWith(plan.candidates(), Direction.FORWARD, bytesMax);
        Page read = new Page(bytesMax);
        rows.stream().filter(row -> row.index() <= lastIndex).forEach(read::add);
        Search.Page page = plan.page(read.entries, entry -> entry.transaction().lastSequence());
        int taken = page.candidates().size();
        if (taken < rows.size() && rows.get(taken).index() > lastIndex) {
            return new Search.Page(page.candidates(), page.lastSequence(), page.examined(), true);
        }
        if (!page.isLast() || lastIndex <= stored.lastIndex()) {
            return page;
        }
        // The next page comes from memory.
        return new Search.Page(
                page.candidates(), stored.sequenceEnd() - 1, Math.max(1, page.examined()), false);
    }

    /// Searches the table of terms, and returns the few entries after it unfiltered.
    @Override
    public List<Entry> select(
            Selection selection, long sequence, Direction direction, long lastIndex, int bytesMax) {
        SearchWindow.Stored stored = window.stored();
        boolean isForward = direction == Direction.FORWARD;
        boolean hasNewer = lastIndex > stored.lastIndex();
        TermTable terms = new TermTable(partition, direction, stored.sequenceEnd());
        SelectionPlan plan =
                new SelectionPlan(
                        selection,
                        direction,
                        (term, from, count) ->
                                database.run(connection ->
                                        terms.postings(connection, term, from, count)));
        if (!plan.usesIndex() || (hasNewer && sequence >= stored.sequenceEnd())) {
            return transactions(sequence, direction, lastIndex, bytesMax);
        }
        long from =
                isForward
                        ? Math.max(sequence, 0)
                        : Math.min(sequence, lastSequence(stored, lastIndex));
        long[] sequences = plan.candidates(Math.max(from, -1), bytesMax / ENTRY_BYTES + 1);
        if (sequences.length == 0 && isForward && hasNewer) {
            return transactions(stored.sequenceEnd(), direction, lastIndex, bytesMax);
        }
        Page page = new Page(bytesMax);
        rowsWith(sequences, direction, bytesMax).stream()
                .filter(row -> row.index() <= lastIndex)
                .forEach(page::add);
        return page.entries;
    }

    /// {@return the last sequence up to an index that is in the table `event`; −1 if there is none}
    private long lastSequence(SearchWindow.Stored stored, long lastIndex) {
        return lastIndex >= stored.lastIndex()
                ? stored.sequenceEnd() - 1
                : database.run(connection ->
                        LogTable.nextSequence(connection, partition, lastIndex))
                        - 1;
    }

    @Override
    public Optional<List<StreamKey>> streams(
            String prefix, StreamKey after, long lastIndex, int countMax) {
        RecentEntries.NewStreams newest = recent.newStreams(prefix, lastIndex);
        long last = Math.min(lastIndex, newest.firstIndex() - 1);
        Optional<List<StreamKey>> older =
                last < 1
                        ? Optional.of(List.of())
                        : database.run(connection ->
                                StreamNameTable.list(
                                        connection, partition, prefix, after, last, countMax));
        return older.map(found ->
                Stream.concat(found.stream(), newest.streams().stream())
                        .filter(stream -> StreamKey.BY_NAME.compare(stream, after) > 0)
                        .sorted(StreamKey.BY_NAME)
                        .limit(countMax)
                        .toList());
    }

    @Override
    public boolean mayHaveTrims() {
        return recent.mayHaveTrims();
    }

    @Override
    public Map<StreamKey, Long> firstVersions(Set<StreamKey> streams, long lastIndex) {
        Map<StreamKey, Long> versions = new HashMap<>();
        List<StreamKey> unknown = new ArrayList<>();
        for (StreamKey stream : streams) {
            StreamKey trims = Trim.streamOf(stream);
            Found found = recent.stream(trims, Long.MAX_VALUE, Direction.BACKWARD, lastIndex, 1);
            if (!found.entries().isEmpty()) {
                versions.put(stream, Trim.firstVersion(found.entries().getFirst().transaction()));
            } else if (found.firstIndex() > 1) {
                unknown.add(trims);
            }
        }
        if (mayHaveTrims() && !unknown.isEmpty()) {
            for (Row row :
                    database.run(connection ->
                            LogTable.lastOfStreams(connection, partition, unknown, lastIndex))) {
                Transaction trim = require(row).transaction();
                versions.put(Trim.of(trim).stream(), Trim.firstVersion(trim));
            }
        }
        return versions;
    }

    // Queries of the owner of the log.

    /// {@return the last configuration entry up to an index}
    Optional<Entry> last(EntryKind kind, long lastIndex) {
        Optional<Entry> known = recent.last(kind, lastIndex);
        if (known.isPresent() || recent.hasWholeLog()) {
            return known;
        }
        // Until the next sync, the database may have later entries that were truncated.
        long lastStored = Math.min(lastIndex, recent.firstIndex() - 1);
        return database
                .run(connection -> LogTable.last(connection, partition, kind, lastStored))
                .stream()
                .findFirst()
                .map(this::require);
    }
}

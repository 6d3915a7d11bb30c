package io.ridgeline.client.projection;

import io.ridgeline.client.MissingEventsException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamHistory;
import io.ridgeline.client.internal.Loggers;
import io.ridgeline.client.internal.StateDescription;
import io.ridgeline.client.typed.JsonMapping;
import io.ridgeline.client.typed.TypedEvents;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Keeps the state of each stream as JSON in one row. Thread-safe.
final class FoldHandler<S, E> implements Definition.Handler {
    private static final System.Logger LOG = Loggers.PROJECTIONS;

    /// The streams that have no row, because some of their events are missing.
    private static final String LOST = "lost_streams";

    private static final int ROWLESS_MAX = 100_000;

    /// The history of a stream cannot be read at the moment, which is no fault of its event.
    static final class Postponed extends IllegalStateException {
        private static final long serialVersionUID = 1;

        Postponed(RidgelineException reason) {
            super(reason);
        }

        RidgelineException reason() {
            return (RidgelineException) Objects.requireNonNull(getCause());
        }
    }

    /// The row of a stream during a transaction.
    private final class Entry {
        final StreamId id;
        final String digest;
        @Nullable S state;
        long version = -1;
        boolean isStored;
        boolean wasLost;
        boolean isLost;

        /// The last version that is known to follow no missing event; at least that of the state.
        long checkedVersion = -1;

        long lastVersionInBatch = -1;

        Entry(StreamId id) {
            this.id = id;
            digest = id.digest();
        }

        void lose(String reason) {
            if (!isLost) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "stream %s has no state in its fold: %s".formatted(id.stream(), reason));
            }
            state = null;
            isLost = true;
        }

        void apply(RecordedEvent recorded) {
            events.decode(recorded).ifPresent(event -> apply(event, recorded.version()));
        }

        void apply(E event, long eventVersion) {
            state = evolve.apply(state == null ? initial : state, event);
            version = eventVersion;
        }
    }

    private final RidgelineClient client;
    private final JsonMapping json;
    private final TypedEvents<E> events;
    private final Class<S> stateClass;
    private final S initial;
    private final BiFunction<S, E, @Nullable S> evolve;
    private final List<String> types;
    private final boolean allowsTrimmed;
    private final boolean allowsErased;

    /// The checked versions of streams whose state is null. Without them, each batch would check
    /// such a stream from its start.
    private final Map<StreamId, Long> rowless = new ConcurrentHashMap<>();

    /// @param types those that the projection selects; empty for all
    FoldHandler(
            RidgelineClient client,
            JsonMapping json,
            TypedEvents<E> events,
            Class<S> stateClass,
            S initial,
            BiFunction<S, E, @Nullable S> evolve,
            List<String> types,
            boolean allowsTrimmed,
            boolean allowsErased) {
        this.client = client;
        this.json = json;
        this.events = events;
        this.stateClass = stateClass;
        this.initial = initial;
        this.evolve = evolve;
        this.types = List.copyOf(types);
        this.allowsTrimmed = allowsTrimmed;
        this.allowsErased = allowsErased;
    }

    static List<String> tables(Dialect dialect) {
        String stream =
                "id VARCHAR(32) PRIMARY KEY, stream TEXT NOT NULL, partition_key TEXT NOT NULL";
        return List.of(
                dialect.createTable(
                        "states", stream + ", version BIGINT NOT NULL, state TEXT NOT NULL"),
                dialect.createTable(LOST, stream));
    }

    @Override
    public void apply(List<RecordedEvent> batch, Tables sql) throws SQLException {
        Map<StreamId, Entry> entries = new LinkedHashMap<>();
        for (RecordedEvent event : batch) {
            Entry entry = entries.computeIfAbsent(StreamId.of(event), Entry::new);
            if (!event.isErasureNotice()) {
                // After a restore or a reset, the versions of a stream are used again.
                Long checked = rowless.remove(entry.id);
                if (checked != null && checked < event.version()) {
                    entry.checkedVersion = checked;
                }
                entry.lastVersionInBatch = Math.max(entry.lastVersionInBatch, event.version());
            }
        }
        load(entries.values(), sql);
        for (RecordedEvent event : batch) {
            Entry entry = Objects.requireNonNull(entries.get(StreamId.of(event)));
            try {
                apply(entry, event);
            } catch (MissingEventsException e) {
                entry.lose(String.valueOf(e.getMessage()));
            } catch (RidgelineException e) {
                throw Projections.mayPass(e) ? new Postponed(e) : e;
            }
        }
        store(entries.values(), sql);
        if (rowless.size() > ROWLESS_MAX) {
            rowless.clear();
        }
        for (Entry entry : entries.values()) {
            if (entry.state == null && !entry.isLost && entry.checkedVersion >= 0) {
                rowless.put(entry.id, entry.checkedVersion);
            }
        }
    }

    private void apply(Entry entry, RecordedEvent event) {
        if (event.isErasureNotice()) {
            refold(entry, event.ordinal());
        } else if (!entry.isLost) {
            if (event.version() == entry.checkedVersion + 1) {
                entry.checkedVersion++;
            }
            Optional<E> decoded = events.decode(event);
            if (decoded.isPresent()) {
                if (!allowsErased && event.version() > entry.checkedVersion) {
                    checkGaps(entry);
                }
                entry.apply(decoded.get(), event.version());
            }
        }
    }

    @Override
    public boolean takeOut(RecordedEvent placeholder, long passed, Tables sql) throws SQLException {
        Entry entry = new Entry(StreamId.of(placeholder));
        load(List.of(entry), sql);
        if (!allowsErased) {
            entry.lose("version %d is skipped".formatted(placeholder.version()));
        } else if (placeholder.ordinal() <= passed) {
            try {
                refold(entry, passed);
            } catch (RidgelineException e) {
                throw e;
            } catch (RuntimeException e) {
                // No event is being delivered that the group could park.
                entry.lose("its other events fail without the skipped one: " + e);
            }
        }
        store(List.of(entry), sql);
        return true;
    }

    @Override
    public boolean runsApplicationSql() {
        return false;
    }

    /// A group passes over erased and skipped events as it does over those of other types. One read
    /// tells them apart for the whole batch.
    private void checkGaps(Entry entry) {
        historyOf(entry)
                .from(entry.checkedVersion + 1)
                .before(entry.lastVersionInBatch)
                .forEachRemaining(passed -> {});
        entry.checkedVersion = entry.lastVersionInBatch;
    }

    /// The group reports trimmed events by itself.
    private StreamHistory historyOf(Entry entry) {
        StreamHistory history =
                client.history(entry.id.stream(), entry.id.partitionKey()).allowTrimmed();
        return allowsErased ? history.allowErased() : history;
    }

    private void load(Collection<Entry> entries, Tables sql) throws SQLException {
        if (entries.isEmpty()) {
            return;
        }
        Map<String, Entry> byDigest = new HashMap<>();
        entries.forEach(entry -> byDigest.put(entry.digest, entry));
        Object[] digests = byDigest.keySet().toArray();
        String where = " WHERE id IN " + Tables.parameters(digests.length);
        sql.query(
                "SELECT id, version, state FROM states" + where,
                row -> {
                    Entry entry = Objects.requireNonNull(byDigest.get(row.getString(1)));
                    entry.isStored = true;
                    entry.version = row.getLong(2);
                    entry.checkedVersion = entry.version;
                    entry.state = decode(row.getString(3));
                    return entry;
                },
                digests);
        for (String digest :
                sql.query("SELECT id FROM " + LOST + where, row -> row.getString(1), digests)) {
            Entry entry = Objects.requireNonNull(byDigest.get(digest));
            entry.wasLost = true;
            entry.isLost = true;
        }
    }

    /// Builds a state again, from the events up to an ordinal that are left.
    private void refold(Entry entry, long lastOrdinal) {
        boolean hadState = entry.state != null || entry.isLost;
        entry.state = null;
        StreamHistory history = historyOf(entry).until(event -> event.ordinal() > lastOrdinal);
        // The first event reveals a trim, after which the others may be unfit for the initial
        // state.
        if (history.peek().isPresent() && (allowsTrimmed || history.trimmedEvents() == 0)) {
            history.stream()
                    .filter(event -> types.isEmpty() || types.contains(event.type()))
                    .forEach(entry::apply);
        }
        if (allowsTrimmed || history.trimmedEvents() == 0) {
            entry.isLost = false;
            entry.checkedVersion = history.lastVersion();
        } else if (hadState) {
            entry.lose(
                    "an erasure or a skip needs its history, which is trimmed; set allowTrimmed if the other events are enough");
        } else {
            entry.state = null;
        }
    }

    /// Statements of one kind follow each other, so that they are sent together.
    private void store(Collection<Entry> entries, Tables sql) throws SQLException {
        for (Entry entry : entries) {
            if (entry.isLost && !entry.wasLost) {
                sql.batch(
                        "INSERT INTO " + LOST + " VALUES (?, ?, ?)",
                        entry.digest,
                        entry.id.stream(),
                        entry.id.partitionKey());
            } else if (entry.wasLost && !entry.isLost) {
                sql.batch("DELETE FROM " + LOST + " WHERE id = ?", entry.digest);
            }
        }
        for (Entry entry : entries) {
            if (entry.isStored && entry.state == null) {
                sql.batch("DELETE FROM states WHERE id = ?", entry.digest);
            }
        }
        for (Entry entry : entries) {
            if (entry.isStored && entry.state != null) {
                sql.batch(
                        "UPDATE states SET version = ?, state = ? WHERE id = ?",
                        entry.version,
                        encode(entry.state),
                        entry.digest);
            }
        }
        for (Entry entry : entries) {
            if (!entry.isStored && entry.state != null) {
                sql.batch(
                        "INSERT INTO states VALUES (?, ?, ?, ?, ?)",
                        entry.digest,
                        entry.id.stream(),
                        entry.id.partitionKey(),
                        entry.version,
                        encode(entry.state));
            }
        }
    }

    /// Anything that the JSON drops would make the state depend on the size of batches.
    private String encode(S state) {
        byte[] bytes = json.write(state);
        StateDescription.requireSame(state, json.read(bytes, stateClass));
        return new String(bytes, StandardCharsets.UTF_8);
    }

    S decode(String text) {
        return json.read(text.getBytes(StandardCharsets.UTF_8), stateClass);
    }

    static List<Source.OneStream> lostStreams(Tables sql) throws SQLException {
        return sql.query(
                "SELECT stream, partition_key FROM " + LOST + " ORDER BY stream",
                row -> new Source.OneStream(row.getString(1), row.getString(2)));
    }

    @Override
    public List<String> warnings(Tables sql) throws SQLException {
        long lost = sql.query("SELECT COUNT(*) FROM " + LOST, row -> row.getLong(1)).get(0);
        return lost == 0
                ? List.of()
                : List.of(
                        "streams without a state, since some of their events are missing: %d; see the table %s"
                                .formatted(lost, LOST));
    }
}

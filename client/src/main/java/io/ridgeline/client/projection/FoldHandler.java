package io.ridgeline.client.projection;

import io.ridgeline.client.MissingEventsException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamHistory;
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
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Keeps the state of each stream as JSON in one row. Immutable.
final class FoldHandler<S, E> implements Definition.Handler {
    private static final System.Logger LOG = System.getLogger(ReadModel.class.getName());

    /// The streams whose rows were deleted, because they could not be built again.
    private static final String LOST = "lost_streams";

    /// The history of a stream cannot be read at the moment, which is no fault of its notice.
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
        boolean isLost;

        Entry(StreamId id) {
            this.id = id;
            digest = id.digest();
        }

        void apply(RecordedEvent recorded) {
            Optional<E> event = events.decode(recorded);
            if (event.isPresent()) {
                state = evolve.apply(state == null ? initial : state, event.get());
                version = recorded.version();
            }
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

    /// @param types those that the projection selects; empty for all
    FoldHandler(
            RidgelineClient client,
            JsonMapping json,
            TypedEvents<E> events,
            Class<S> stateClass,
            S initial,
            BiFunction<S, E, @Nullable S> evolve,
            List<String> types,
            boolean allowsTrimmed) {
        this.client = client;
        this.json = json;
        this.events = events;
        this.stateClass = stateClass;
        this.initial = initial;
        this.evolve = evolve;
        this.types = List.copyOf(types);
        this.allowsTrimmed = allowsTrimmed;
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
        batch.forEach(event -> entries.computeIfAbsent(StreamId.of(event), Entry::new));
        load(entries.values(), sql);
        for (RecordedEvent event : batch) {
            Entry entry = Objects.requireNonNull(entries.get(StreamId.of(event)));
            if (entry.isLost) {
                continue;
            }
            if (event.isErasureNotice()) {
                refold(entry, event.ordinal(), sql);
            } else {
                entry.apply(event);
            }
        }
        store(entries.values(), sql);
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
                    entry.state = decode(row.getString(3));
                    return entry;
                },
                digests);
        for (String digest :
                sql.query("SELECT id FROM " + LOST + where, row -> row.getString(1), digests)) {
            Objects.requireNonNull(byDigest.get(digest)).isLost = true;
        }
    }

    /// Builds a state again, from the events before a notice that are left.
    private void refold(Entry entry, long noticeOrdinal, Tables sql) throws SQLException {
        boolean hadState = entry.state != null;
        entry.state = null;
        StreamHistory history = client.history(entry.id.stream(), entry.id.partitionKey());
        try {
            (allowsTrimmed ? history.allowTrimmed() : history)
                    .stream()
                            .takeWhile(event -> event.ordinal() < noticeOrdinal)
                            .filter(event -> types.isEmpty() || types.contains(event.type()))
                            .forEach(entry::apply);
        } catch (MissingEventsException e) {
            entry.state = null;
            entry.isLost = hadState;
            if (hadState) {
                sql.update(
                        "INSERT INTO " + LOST + " VALUES (?, ?, ?)",
                        entry.digest,
                        entry.id.stream(),
                        entry.id.partitionKey());
                LOG.log(
                        System.Logger.Level.WARNING,
                        "deleting the state of stream %s after an erasure, since its history is trimmed"
                                .formatted(entry.id.stream()));
            }
        } catch (RidgelineException e) {
            throw Projections.mayPass(e) ? new Postponed(e) : e;
        }
    }

    /// Statements of one kind follow each other, so that they are sent together.
    private void store(Collection<Entry> entries, Tables sql) throws SQLException {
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
        if (!json.read(bytes, stateClass).equals(state)) {
            throw new IllegalStateException(
                    "a %s does not equal the copy that its JSON gives back; make it a record of values that JSON keeps"
                            .formatted(stateClass.getName()));
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private S decode(String text) {
        return json.read(text.getBytes(StandardCharsets.UTF_8), stateClass);
    }

    Optional<S> find(StreamId id, Tables sql) throws SQLException {
        return sql
                .query(
                        "SELECT state FROM states WHERE id = ?",
                        row -> decode(row.getString(1)),
                        id.digest())
                .stream()
                .findFirst();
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
                        "trimmed streams that have lost their state to an erasure: %d; see the table %s"
                                .formatted(lost, LOST));
    }
}

package io.ridgeline.client.projection;

import io.ridgeline.client.Position;
import io.ridgeline.client.RangeHandler;
import io.ridgeline.client.projection.PositionTables.Row;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// Finds the new events of a batch, and moves the positions of its ranges and streams behind it.
/// For one transaction, which has locked the rows of the ranges.
final class BatchPositions {
    private final Tables sql;
    private final SortedMap<Integer, Row> before;
    private final SortedMap<Integer, Row> rows;
    private final List<RangeHandler.Event> fresh = new ArrayList<>();

    /// By range and digest, as they are stored.
    private final Map<Integer, Map<String, Long>> storedOvertakes = new HashMap<>();

    private final Map<Integer, Map<String, Long>> newOvertakes = new TreeMap<>();

    BatchPositions(
            Tables sql,
            SortedMap<Integer, Row> locked,
            List<RangeHandler.Event> events,
            UUID cluster)
            throws SQLException {
        this.sql = sql;
        before = locked;
        rows = new TreeMap<>(locked);
        readOvertakes(events);
        events.forEach(this::pass);
        noteSeen(cluster);
    }

    private void readOvertakes(List<RangeHandler.Event> events) throws SQLException {
        Map<Integer, Set<String>> digests = new HashMap<>();
        for (RangeHandler.Event event : events) {
            if (row(event).isOvertaken()) {
                digests.computeIfAbsent(event.range(), range -> new HashSet<>())
                        .add(StreamId.of(event.recorded()).digest());
            }
        }
        for (Map.Entry<Integer, Set<String>> range : digests.entrySet()) {
            storedOvertakes.put(
                    range.getKey(),
                    PositionTables.overtakes(sql, range.getKey(), range.getValue()));
        }
    }

    private Row row(RangeHandler.Event event) {
        return Objects.requireNonNull(rows.get(event.range()));
    }

    private void pass(RangeHandler.Event event) {
        Row row = row(event);
        long ordinal = event.recorded().ordinal();
        Map<String, Long> stored = storedOvertakes.getOrDefault(event.range(), Map.of());
        String digest =
                event.overtakes() || !stored.isEmpty()
                        ? StreamId.of(event.recorded()).digest()
                        : "";
        boolean isFresh = ordinal > Math.max(row.ordinal(), stored.getOrDefault(digest, -1L));
        if (isFresh) {
            fresh.add(event);
        }
        if (!event.overtakes()) {
            rows.put(row.index(), row.passing(ordinal));
        } else if (isFresh) {
            rows.put(row.index(), row.overtakenBy(ordinal));
            newOvertakes
                    .computeIfAbsent(row.index(), range -> new TreeMap<>())
                    .put(digest, ordinal);
        }
    }

    /// One row is enough, since a check of the history covers all of them.
    private void noteSeen(UUID cluster) {
        Row first = Objects.requireNonNull(rows.get(rows.firstKey()));
        Position earlier = Position.parse(first.seen());
        SortedMap<Integer, Position.Place> places = new TreeMap<>(earlier.partitions());
        if (!cluster.equals(earlier.cluster())) {
            // The node has checked them, and restored events belong to history 0.
            places.replaceAll((partition, place) -> new Position.Place(0, place.sequence()));
        }
        for (RangeHandler.Event event : fresh) {
            if (!event.recorded().isTrimmed()) {
                places.merge(event.recorded().partition(), event.place(), PositionTables::later);
            }
        }
        if (!places.isEmpty()) {
            rows.put(first.index(), first.seeing(new Position(cluster, places)));
        }
    }

    /// {@return the events that are not in the tables yet}
    List<RangeHandler.Event> fresh() {
        return fresh;
    }

    boolean isLive(RangeHandler.Event event) {
        return row(event).phase().isLive();
    }

    /// Stores the positions.
    ///
    /// @return the rows of the ranges
    List<Row> write() throws SQLException {
        for (Map.Entry<Integer, Map<String, Long>> range : newOvertakes.entrySet()) {
            Map<String, Long> stored = storedOvertakes.getOrDefault(range.getKey(), Map.of());
            for (Map.Entry<String, Long> stream : range.getValue().entrySet()) {
                PositionTables.writeOvertake(
                        sql,
                        range.getKey(),
                        stream.getKey(),
                        stream.getValue(),
                        !stored.containsKey(stream.getKey()));
            }
        }
        List<Row> after = rows.values().stream().map(Row::next).toList();
        PositionTables.write(sql, before, after);
        return after;
    }
}

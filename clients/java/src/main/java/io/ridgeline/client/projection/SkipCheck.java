package io.ridgeline.client.projection;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.projection.Gaps.Kind;
import io.ridgeline.client.projection.PositionTables.Row;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Compares the tables of a version with the events that operators have skipped for all readers. A
/// skip appends nothing, so no group delivers it. Thread-safe.
final class SkipCheck {
    private final RidgelineClient client;
    private final Definition definition;
    private final Database database;

    /// Nodes can report different counts for a while, and a search can be slow.
    private final Set<Long> checkedCounts = ConcurrentHashMap.newKeySet();

    SkipCheck(RidgelineClient client, Definition definition, Database database) {
        this.client = client;
        this.definition = definition;
        this.database = database;
    }

    /// {@return whether the tables and the warnings reflect a number of skipped events}
    boolean hasChecked(long count) {
        return checkedCounts.contains(count);
    }

    void markChecked(long count) {
        checkedCounts.add(count);
    }

    /// Forgets the checks, since the tables or the cluster may have been restored.
    void reset() {
        checkedCounts.clear();
    }

    /// {@return whether an event is still skipped} A restore of the cluster can undo a skip.
    boolean isSkipped(RecordedEvent event) {
        StreamId id = StreamId.of(event);
        return client.read(new Source.OneStream(id.stream(), id.partitionKey()))
                .linearizable()
                .from(event.version())
                .first()
                .filter(found ->
                        found.ordinal() == event.ordinal()
                                && found.type().equals(ReservedNames.SKIPPED_TYPE))
                .isPresent();
    }

    /// Records the skipped events of the version's streams, unless an instance has done so.
    ///
    /// @param count the cluster's number of skipped events
    void run(long count, VersionFacts facts) throws Exception {
        if (count == facts.checkedSkips()) {
            return;
        }
        // Earlier skips get rows, too, or the search after the next skip would take them for new.
        boolean adopts = facts.checkedSkips() == VersionFacts.NEVER_CHECKED;
        List<RecordedEvent> skipped = count == 0 ? List.of() : search();
        Map<Long, Kind> known = database.inside(false, sql -> Gaps.between(sql, 0, Long.MAX_VALUE));
        for (RecordedEvent placeholder : skipped) {
            if (!isRecorded(known, placeholder)) {
                database.inside(true, sql -> recordSkip(sql, placeholder, adopts));
            }
        }
        database.inside(true, sql -> VersionFacts.setCheckedSkips(sql, count));
    }

    private List<RecordedEvent> search() {
        Read read =
                client.read(Source.all())
                        .unordered()
                        .linearizable()
                        .type(ReservedNames.SKIPPED_TYPE);
        definition.streamPrefixes().forEach(read::streamPrefix);
        try (Stream<RecordedEvent> placeholders = read.stream()) {
            return placeholders
                    .filter(each ->
                            !each.isErased() && !each.stream().startsWith(ReservedNames.PREFIX))
                    .map(RecordedEvent::detach)
                    .toList();
        }
    }

    private static boolean isRecorded(Map<Long, Kind> known, RecordedEvent placeholder) {
        Kind kind = known.get(placeholder.ordinal());
        return kind == Kind.SKIPPED || kind == Kind.APPLIED;
    }

    /// @param adopts whether to assume that the tables agree with the skip
    private boolean recordSkip(Tables sql, RecordedEvent placeholder, boolean adopts)
            throws SQLException {
        StreamId stream = StreamId.of(placeholder);
        int range = definition.isByStream() ? stream.sharedRange() : 0;
        Row row = PositionTables.lock(sql, List.of(range)).get(range);
        if (row == null) {
            throw new DisplacedException();
        }
        long ordinal = placeholder.ordinal();
        Map<Long, Kind> known = Gaps.between(sql, ordinal, ordinal);
        if (isRecorded(known, placeholder)) {
            return false;
        }
        long passed =
                Math.max(
                        row.ordinal(),
                        PositionTables.overtakes(sql, range, List.of(stream.digest()))
                                .getOrDefault(stream.digest(), -1L));
        boolean agrees =
                adopts
                        || definition.handler().takeOut(placeholder, passed, sql)
                        || ordinal > passed
                        || known.containsKey(ordinal);
        Gaps.put(sql, range, placeholder, agrees ? Kind.SKIPPED : Kind.APPLIED);
        return true;
    }
}

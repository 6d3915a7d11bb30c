package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.dispatch.Batch;
import io.ridgeline.engine.group.dispatch.RangePosition;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.spi.event.StreamKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The database of members that store the positions of ranges. It follows the protocol as a
/// projection does, and checks that each event takes effect once and in order (G18).
final class RangeDatabase {
    /// The position of a range.
    ///
    /// @param write tells this state of the row from all others, even after a restore
    record Row(long generation, long ordinal, long write) {
        static final Row EMPTY = new Row(0, -1, 0);
    }

    /// Everything that a backup has.
    record Content(Map<Integer, Row> rows, Map<StreamKey, Long> streams, Set<Long> applied) {
        Content copy() {
            return new Content(new HashMap<>(rows), new HashMap<>(streams), new HashSet<>(applied));
        }
    }

    private final SimGroups groups;
    private final Application application;
    private Content content = new Content(new HashMap<>(), new HashMap<>(), new HashSet<>());
    private long writes;

    RangeDatabase(SimGroups groups, Application application) {
        this.groups = groups;
        this.application = application;
    }

    Content backUp() {
        return content.copy();
    }

    void restore(Content backup) {
        content = backup.copy();
        groups.coverage().count("group.databaseRestores");
    }

    Row row(int range) {
        return content.rows().getOrDefault(range, Row.EMPTY);
    }

    /// Fences the earlier owners of a range, unless a later one has it.
    ///
    /// @param own the rows of the caller, as it has written them
    void take(RangePosition range, Map<Integer, Row> own) {
        Row row = row(range.range());
        if (row.generation() <= range.generation()) {
            write(range.range(), range.generation(), row.ordinal(), own);
        } else {
            own.remove(range.range());
        }
    }

    /// {@return whether a row that a member has written has gone back since}
    boolean wasRestored(Map<Integer, Row> own) {
        return own.entrySet().stream()
                .anyMatch(each -> {
                    Row row = row(each.getKey());
                    // An earlier owner that was frozen may have written to the restored row.
                    return row.write() < each.getValue().write()
                            || row.generation() < each.getValue().generation();
                });
    }

    /// {@return false if the row of the range is not as the caller has left it}
    boolean commit(Delivered event, Batch.Place place, Map<Integer, Row> own) {
        Row row = row(place.range());
        if (!row.equals(own.get(place.range()))) {
            return false;
        }
        long passed = Math.max(row.ordinal(), content.streams().getOrDefault(event.stream(), -1L));
        if (event.ordinal() > passed) {
            requireApplied(event.stream(), event.ordinal() - 1);
            if (!content.applied().add(event.ordinal())) {
                throw new Violation("stored positions give exactly once", event.toString());
            }
            groups.coverage().count(place.overtakes() ? "group.overtakes" : "group.inRangeOrder");
        }
        if (place.overtakes()) {
            content.streams().merge(event.stream(), event.ordinal(), Math::max);
        }
        long ordinal = Math.max(row.ordinal(), place.overtakes() ? -1 : event.ordinal());
        write(place.range(), row.generation(), ordinal, own);
        return true;
    }

    void store(RangePosition position, Map<Integer, Row> own) {
        Row row = row(position.range());
        if (row.equals(own.get(position.range()))
                && row.generation() == position.generation()
                && position.ordinal() > row.ordinal()) {
            write(position.range(), row.generation(), position.ordinal(), own);
        }
    }

    private void write(int range, long generation, long ordinal, Map<Integer, Row> own) {
        if (ordinal > row(range).ordinal()) {
            groups.cluster().streams().stream()
                    .filter(stream -> application.settings.rangeOf(stream) == range)
                    .forEach(stream -> requireApplied(stream, ordinal));
        }
        Row row = new Row(generation, ordinal, ++writes);
        content.rows().put(range, row);
        own.put(range, row);
    }

    private void requireApplied(StreamKey stream, long upTo) {
        long lacking = firstLacking(stream);
        if (lacking <= upTo) {
            throw new Violation(
                    "stored positions pass only applied events",
                    "group %s passes %d of %s".formatted(application.name, lacking, stream));
        }
    }

    /// {@return the streams with events that have yet to take effect}
    List<StreamKey> unfinished() {
        return groups.cluster().streams().stream()
                .filter(stream -> firstLacking(stream) != Long.MAX_VALUE)
                .toList();
    }

    private long firstLacking(StreamKey stream) {
        return groups.cluster().ordinals(stream).stream()
                .skip(groups.checker().firstKept(stream))
                .filter(ordinal ->
                        application.filter.test(stream)
                                && !content.applied().contains(ordinal)
                                && !application.skipped.contains(ordinal))
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }
}

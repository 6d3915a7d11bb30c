package io.ridgeline.client.projection;

import io.ridgeline.client.Delivery;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RangeHandler;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.internal.Loggers;
import io.ridgeline.client.projection.PositionTables.Row;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One membership of an instance in the group of its version. It commits events together with their
/// positions. Thread-safe.
///
/// Whenever the database fails, or is not as this session has left it, the member leaves without an
/// answer. So the group counts no attempt, and the next session begins at the stored positions.
final class Session implements RangeHandler {
    private static final System.Logger LOG = Loggers.PROJECTIONS;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int CONFLICTS_MAX = 5;

    /// Learns of a session's work, on any of its threads.
    interface Listener {
        void onCommitted(List<Row> rows);

        /// The supervisor should take a step.
        void onNews();
    }

    private final Definition definition;
    private final Database database;
    private final SkipCheck skips;
    private final Listener listener;
    private final CompletableFuture<GroupMember> member = new CompletableFuture<>();
    private final OwnCommits commits = new OwnCommits();
    private volatile List<Range> progress = List.of();
    private volatile @Nullable Throwable reasonToLeave;

    private final Lock writing = new ReentrantLock();

    // Guarded by the lock.
    private final Map<Integer, Row> own = new HashMap<>();
    private @Nullable UUID cluster;
    private long progressAtNanos = System.nanoTime();
    private boolean hasBegunHandlers;

    Session(Definition definition, Database database, SkipCheck skips, Listener listener) {
        this.definition = definition;
        this.database = database;
        this.skips = skips;
        this.listener = listener;
    }

    /// {@return the group of a version}
    static Group groupOf(
            RidgelineClient client, Definition definition, Map<String, String> labels) {
        Group group = client.group(definition.group());
        labels.forEach(
                (definition.isByStream() ? group.shared() : group.exclusive().parkedMax(1))::label);
        definition.streamPrefixes().forEach(group::streamPrefix);
        definition.types().forEach(group::type);
        if (definition.handlesErasures()) {
            group.erasureNotices();
        }
        if (!definition.allowsTrimmed()) {
            group.reportTrimmed();
        }
        return group;
    }

    /// Joins the group. Blocks for the first attempt.
    void start(Group group) {
        database.forgetCachedIds();
        GroupMember started = group.startRanges(this);
        member.complete(started);
        var unused = started.done().whenComplete((none, failure) -> listener.onNews());
    }

    /// {@return why the session has ended; null if it has not}
    @Nullable Throwable ending() {
        CompletableFuture<Void> done = member.join().done();
        if (reasonToLeave != null || !done.isDone()) {
            return reasonToLeave;
        }
        return done.handle((none, failure) ->
                        failure != null
                                ? failure
                                : new ProjectionException(
                                        ErrorCode.CANCELLED, "its member was closed"))
                .join();
    }

    /// {@return the reason why its member is trying to join; empty while it is in the group}
    Optional<RidgelineException> problem() {
        return member.join().problem();
    }

    OwnCommits commits() {
        return commits;
    }

    /// Lets the running transaction finish, and leaves the group.
    void close() {
        member.join().close();
    }

    private void leave(Throwable reason) {
        if (reasonToLeave == null) {
            reasonToLeave = reason;
        }
        // A handler can begin just before the start has returned.
        member.copy().orTimeout(1, TimeUnit.MINUTES).join().close();
        listener.onNews();
    }

    @Override
    public Stored take(UUID ofEvents, List<Range> ranges) throws Exception {
        writing.lock();
        try {
            cluster = ofEvents;
            ranges.forEach(range -> own.remove(range.index()));
            List<Row> taken = new ArrayList<>();
            Stored stored = database.inside(true, sql -> fence(sql, ranges, taken));
            onCommitted(taken);
            return stored;
        } catch (Exception | Error e) {
            leave(e);
            throw e;
        } finally {
            writing.unlock();
        }
    }

    private static Stored fence(Tables sql, List<Range> ranges, List<Row> taken)
            throws SQLException {
        SortedMap<Integer, Row> rows =
                PositionTables.lock(sql, ranges.stream().map(Range::index).toList());
        Map<Integer, Long> ordinals = new HashMap<>();
        for (Range range : ranges) {
            Row row = rows.get(range.index());
            if (row == null) {
                throw new DisplacedException();
            }
            // A later generation may be one of a lost history, which the node can tell.
            if (row.generation() <= range.generation()) {
                taken.add(row.takenIn(range.generation()));
            }
            ordinals.put(row.index(), row.ordinal());
        }
        PositionTables.write(sql, rows, taken);
        return new Stored(ordinals, PositionTables.seenBy(PositionTables.readAll(sql)));
    }

    private void onCommitted(List<Row> rows) {
        rows.forEach(row -> own.put(row.index(), row));
        listener.onCommitted(rows);
    }

    @Override
    public void onEvents(List<Event> events, Delivery delivery) throws Exception {
        writing.lock();
        commits.setApplying(true);
        try {
            for (int repeats = 0; !commit(events, delivery.isReplay(), repeats); repeats++) {
                LOG.log(
                        System.Logger.Level.DEBUG,
                        "{0}: repeating a transaction after a failure that may pass",
                        definition);
            }
            storeProgress();
        } finally {
            commits.setApplying(false);
            writing.unlock();
        }
    }

    /// @return false to try again
    private boolean commit(List<Event> events, boolean isReplay, int repeats) throws Exception {
        hasBegunHandlers = false;
        try {
            onCommitted(database.inside(true, sql -> apply(sql, events, isReplay)));
            if (!definition.isByStream()) {
                commits.add(Objects.requireNonNull(cluster), events);
            }
            return true;
        } catch (Exception | Error e) {
            if (SqlFailures.isConflict(e) && events.size() > 1) {
                // They come again one by one, with fewer locks.
                throw e;
            } else if (SqlFailures.isConflict(e) && repeats < CONFLICTS_MAX) {
                return false;
            } else if (!hasBegunHandlers
                    || SqlFailures.isConflict(e)
                    || e instanceof FoldHandler.Postponed
                    || (e instanceof ProjectionException ofOtherModel
                            && ofOtherModel.code() == ErrorCode.UNAVAILABLE)
                    || !probe(events)) {
                leave(e);
            } else if (SqlFailures.suggestsOutage(e) && repeats == 0) {
                // Only that connection may have been lost.
                return false;
            }
            throw e;
        }
    }

    /// Notes the failure of a single event, which also tests whether the database takes writes.
    ///
    /// @return whether the database works, and has committed nothing of the failed transaction
    private boolean probe(List<Event> events) {
        try {
            return database.inside(
                    true,
                    sql -> {
                        lock(sql, events);
                        Event first = events.get(0);
                        if (events.size() == 1 && !first.recorded().isErasureNotice()) {
                            Gaps.put(sql, first.range(), first.recorded(), Gaps.Kind.FAILED);
                        }
                        return true;
                    });
        } catch (Exception e) {
            return false;
        }
    }

    private SortedMap<Integer, Row> lock(Tables sql, List<Event> events) throws SQLException {
        Set<Integer> ranges = events.stream().map(Event::range).collect(Collectors.toSet());
        SortedMap<Integer, Row> rows = PositionTables.lock(sql, ranges);
        if (rows.size() < ranges.size()
                || !rows.values().stream().allMatch(row -> row.isAsLeft(own.get(row.index())))) {
            throw new DisplacedException();
        }
        return rows;
    }

    private List<Row> apply(Tables sql, List<Event> events, boolean isReplay) throws Exception {
        SortedMap<Integer, Row> locked = lock(sql, events);
        BatchPositions positions =
                new BatchPositions(sql, locked, events, Objects.requireNonNull(cluster));
        List<RecordedEvent> fresh = toApply(sql, positions, isReplay);
        sql.setCatchingUp(!positions.fresh().stream().allMatch(positions::isLive));
        // MariaDB rolls back everything after a deadlock, even if a handler catches the exception.
        Row first = Objects.requireNonNull(locked.get(locked.firstKey()));
        PositionTables.count(sql, first.index(), first.writes());
        hasBegunHandlers = true;
        Dialect.Restore checkWrites =
                definition.handler().runsApplicationSql()
                        ? WriteGuard.install(sql, database.dialect(), database.schema())
                        : () -> {};
        definition.handler().apply(fresh, sql);
        sql.flushAll();
        checkWrites.run();
        if (!PositionTables.count(sql, first.index(), first.writes() + 1)) {
            throw new IllegalStateException(
                    "the transaction was rolled back while a handler ran; let the exceptions of SQL statements pass");
        }
        return positions.write();
    }

    /// {@return the events for the handlers} It keeps the [Gaps] up to date.
    private List<RecordedEvent> toApply(Tables sql, BatchPositions positions, boolean isReplay)
            throws SQLException {
        LongSummaryStatistics ordinals =
                positions.fresh().stream()
                        .mapToLong(event -> event.recorded().ordinal())
                        .summaryStatistics();
        Map<Long, Gaps.Kind> gaps = Gaps.between(sql, ordinals.getMin(), ordinals.getMax());
        List<RecordedEvent> fresh = new ArrayList<>();
        for (Event event : positions.fresh()) {
            RecordedEvent recorded = event.recorded();
            Gaps.Kind gap = gaps.get(recorded.ordinal());
            if (gap == Gaps.Kind.SKIPPED && (recorded.isTrimmed() || skips.isSkipped(recorded))) {
                // It was on its way when it was skipped.
                continue;
            } else if (gap != null) {
                Gaps.remove(sql, recorded);
            }
            if (recorded.isTrimmed()) {
                onTrimmed(recorded, !isReplay && positions.isLive(event));
                Gaps.putTrimmed(sql, event.range());
                continue;
            } else if (recorded.isErasureNotice()) {
                Gaps.removeErased(sql, recorded);
            }
            fresh.add(recorded);
        }
        return fresh;
    }

    private void onTrimmed(RecordedEvent placeholder, boolean isLive) {
        String event =
                "version %d of stream %s".formatted(placeholder.version(), placeholder.stream());
        if (!isLive) {
            throw new ProjectionException(
                    ErrorCode.COMMAND_REFUSED,
                    "it would lack %s, which is trimmed; set allowTrimmed if the remaining events are enough"
                            .formatted(event));
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "%s lacks %s, which was trimmed before it got there; wait for the projection before you trim"
                        .formatted(definition, event));
    }

    @Override
    public void onProgress(List<Range> ranges) {
        boolean changesPhases = !flagsOf(ranges).equals(flagsOf(progress));
        progress = ranges;
        if (changesPhases) {
            listener.onNews();
        }
    }

    private static List<List<Boolean>> flagsOf(List<Range> ranges) {
        return ranges.stream()
                .map(range -> List.of(range.isCaughtUp(), range.hasParked()))
                .toList();
    }

    /// Stores the progress of an idle member. A busy one does so after its batches.
    ///
    /// @param stored all rows, whose phases others may have changed
    void storeProgress(List<Row> stored) {
        if (writing.tryLock()) {
            try {
                for (Row row : stored) {
                    own.computeIfPresent(
                            row.index(), (index, left) -> row.isAsLeft(left) ? row : left);
                }
                storeProgress();
            } finally {
                writing.unlock();
            }
        }
    }

    private void storeProgress() {
        boolean isDue = System.nanoTime() - progressAtNanos >= PROGRESS_NANOS;
        Map<Integer, Range> news = new HashMap<>();
        for (Range range : progress) {
            Row row = own.get(range.index());
            if (row != null
                    && row.generation() == range.generation()
                    && (row.phase().after(range) != row.phase()
                            || (isDue && range.ordinal() > row.ordinal()))) {
                news.put(range.index(), range);
            }
        }
        if (news.isEmpty() || reasonToLeave != null) {
            return;
        }
        progressAtNanos = System.nanoTime();
        try {
            List<Row> written = database.inside(true, sql -> write(sql, news));
            // The others have moved on, or were restored, which the supervisor notices.
            own.keySet().removeAll(news.keySet());
            onCommitted(written);
            listener.onNews();
        } catch (Exception e) {
            // The commit may have succeeded, so the rows are unknown.
            reasonToLeave = e;
            listener.onNews();
        }
    }

    private List<Row> write(Tables sql, Map<Integer, Range> news) throws SQLException {
        SortedMap<Integer, Row> rows = PositionTables.lock(sql, news.keySet());
        List<Row> written = new ArrayList<>();
        for (Row row : rows.values()) {
            Range range = Objects.requireNonNull(news.get(row.index()));
            if (row.isAsLeft(own.get(row.index()))) {
                written.add(row.next().passing(range.ordinal()).in(row.phase().after(range)));
            }
        }
        PositionTables.write(sql, rows, written);
        return written;
    }
}

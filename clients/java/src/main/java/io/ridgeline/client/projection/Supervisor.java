package io.ridgeline.client.projection;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.NotFoundException;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.Position;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.internal.FreshStartListener;
import io.ridgeline.client.internal.Loggers;
import io.ridgeline.client.projection.PositionTables.Phase;
import io.ridgeline.client.projection.PositionTables.Row;
import io.ridgeline.client.projection.ProjectionStatus.State;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps an instance in the group of its version while the database works. Its thread reads the
/// positions once a second, which reveals an outage, a restore, and the end of a rebuild.
/// Thread-safe.
final class Supervisor implements Session.Listener, FreshStartListener {
    private static final System.Logger LOG = Loggers.PROJECTIONS;
    private static final long READY_STEP_MILLIS = 1_000;
    private static final long UNREADY_STEP_MILLIS = 200;

    /// The pause before another attempt after a failure.
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// A database that only refuses writes fails each session, and must not seem to work between
    /// two of them.
    private static final long OUTAGE_NANOS = 3 * RETRY_NANOS;

    /// A pool can block for much longer before it reports an outage.
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Waits for a write ask for skipped events no more often.
    private static final long SKIPS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// The state of the version's own tables.
    private record Stored(List<Row> rows, VersionFacts facts, List<String> gaps) {}

    private final RidgelineClient client;
    private final Definition definition;
    private final Database database;
    private final VersionSchemas schemas;
    private final Housekeeping housekeeping;
    private final SkipCheck skips;
    private final Semaphore news = new Semaphore(0);

    private final KnownRows known = new KnownRows();

    private volatile boolean isReady;
    private volatile boolean isClosed;
    private volatile @Nullable ProjectionException stop;
    private volatile @Nullable ProjectionException outage;
    private volatile @Nullable ProjectionException obstacle;
    private volatile @Nullable Long readsSinceNanos;
    private volatile @Nullable Stored stored;
    private volatile long skipsAskedAtNanos = System.nanoTime() - SKIPS_NANOS;

    /// The cluster's number of skipped events in its latest answer.
    private volatile long reportedSkips;

    /// Only for the supervisor's thread.
    private boolean isSearchFailing;

    private final Lock stepping = new ReentrantLock();

    /// Whether the group may have lost events: its latest status says so, or did not arrive.
    private volatile boolean mayHaveGap;

    // Changed under the lock.
    private volatile @Nullable Session session;

    /// That of the last session.
    private @Nullable Binding binding;

    private boolean isPrepared;
    private boolean isAdmitted;

    private boolean isSuspended;
    private boolean replacesTables;
    private long failedAtNanos = System.nanoTime() - OUTAGE_NANOS;

    Supervisor(RidgelineClient client, Definition definition, Database database) {
        this.client = client;
        this.definition = definition;
        this.database = database;
        schemas = new VersionSchemas(database, definition);
        housekeeping = new Housekeeping(client, definition, database, schemas);
        skips = new SkipCheck(client, definition, database);
    }

    /// Takes the first step, and leaves the others to a thread.
    ///
    /// @param onEnd runs when that thread ends, unless it has failed
    /// @throws ProjectionException if the tables or the group do not suit the definition
    void start(Runnable onEnd) {
        step();
        ProjectionException failure = stop;
        if (failure != null && failure.code() != ErrorCode.HISTORY_MISMATCH) {
            close();
            throw new ProjectionException(
                    failure.code(), definition + " cannot start: " + failure.getMessage(), failure);
        }
        Runnable unsubscribe = ClientHooks.of(client).onFreshStart(this);
        Thread thread =
                new Thread(
                        () -> {
                            try {
                                run();
                                close();
                                onEnd.run();
                            } catch (RuntimeException | Error e) {
                                abandon(e);
                                throw e;
                            } finally {
                                unsubscribe.run();
                            }
                        },
                        "ridgeline-projection-" + definition.group());
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            while (!isClosed && !ClientHooks.of(client).isClosed()) {
                boolean isQuiet = isReady || stop != null || outage != null;
                boolean unused =
                        news.tryAcquire(
                                isQuiet ? READY_STEP_MILLIS : UNREADY_STEP_MILLIS,
                                TimeUnit.MILLISECONDS);
                news.drainPermits();
                step();
                if (!isClosed && stop == null && outage == null) {
                    watchGroup();
                    housekeeping.runIfDue();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Stops for good, but stays in the health checks.
    private void abandon(Throwable failure) {
        stepping.lock();
        try {
            stop(
                    new ProjectionException(
                            ErrorCode.INTERNAL,
                            "its thread has failed with " + failure + "; restart the application",
                            failure));
            endSession();
        } finally {
            stepping.unlock();
        }
    }

    private void step() {
        stepping.lock();
        try {
            if (!isClosed && !isSuspended) {
                endSessionIfOver();
                if (session != null || System.nanoTime() - failedAtNanos >= RETRY_NANOS) {
                    watch();
                }
            }
        } catch (RidgelineException e) {
            onRefusal(e);
        } catch (Exception e) {
            onDatabaseFailure(e);
        } finally {
            stepping.unlock();
        }
    }

    private void watch() throws Exception {
        List<Row> rows = readRows();
        if (System.nanoTime() - failedAtNanos >= OUTAGE_NANOS && outage != null) {
            outage = null;
            LOG.log(
                    System.Logger.Level.INFO,
                    definition + " continues, since its database works again");
        }
        if (stop != null) {
            return;
        }
        Binding own = new Binding(facts().id(), database.name());
        if (!own.equals(binding)) {
            endSession();
        }
        GroupStatus group = session == null ? claimGroup(own, rows) : null;
        if (session == null && group == null) {
            return;
        }
        if (!isAdmitted) {
            rows = admit(rows);
        }
        if (group != null) {
            // Before the join, or it would pass skipped events and seem to have applied them.
            skips.reset();
            checkSkips(group);
        }
        if (rows.stream().allMatch(row -> row.phase().isLive())) {
            isReady = true;
        } else if (rows.stream().anyMatch(row -> row.phase() == Phase.BUILDING)) {
            isReady = false;
        }
        if (session == null) {
            Session next = new Session(definition, database, skips, this);
            next.start(Session.groupOf(client, definition, labels(own)));
            session = next;
        } else {
            session.storeProgress(rows);
        }
        obstacle = session.problem().map(Supervisor::wrap).orElse(null);
    }

    private VersionFacts facts() {
        return Objects.requireNonNull(stored).facts();
    }

    private List<String> gaps() {
        Stored last = stored;
        return last == null ? List.of() : last.gaps();
    }

    private Map<String, String> labels(Binding own) {
        Map<String, String> labels = new HashMap<>();
        labels.put(ProjectionVersion.LABEL, definition.name());
        labels.put(Binding.LABEL, own.label());
        if (!gaps().isEmpty()) {
            labels.put(ProjectionVersion.NEEDS_REBUILD, "true");
        }
        return labels;
    }

    /// {@return the group, which it creates if needed; null if it must not be joined now}
    private @Nullable GroupStatus claimGroup(Binding own, List<Row> rows) {
        GroupStatus group;
        try {
            group = client.groups().status(definition.group());
        } catch (NotFoundException e) {
            Session.groupOf(client, definition, labels(own)).create();
            group = client.groups().status(definition.group());
        }
        // After a rebuild in place, the other members are about to find the new tables, too.
        boolean wasOwn = binding != null && binding.equals(Binding.of(group).orElse(null));
        try {
            boolean wasFed = rows.stream().anyMatch(row -> row.generation() > 0);
            obstacle = wasOwn ? null : own.obstacle(group, definition, wasFed).orElse(null);
        } catch (ProjectionException refusal) {
            stop(refusal);
            return null;
        }
        if (obstacle != null) {
            isReady = false;
            isAdmitted = false;
            return null;
        }
        binding = own;
        return group;
    }

    private void checkSkips(GroupStatus group) throws Exception {
        long count = group.clusterSkippedEvents();
        note(group);
        if (!skips.hasChecked(count)) {
            skips.run(count, facts());
            readStored();
            skips.markChecked(count);
        }
    }

    private void checkSkipsOrWarn(GroupStatus group) {
        try {
            checkSkips(group);
            isSearchFailing = false;
        } catch (Exception e) {
            if (!isSearchFailing && !isClosed && !ClientHooks.of(client).isClosed()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        definition + " cannot check the skipped events, and keeps trying",
                        e);
            }
            isSearchFailing = true;
        }
    }

    /// Notices skips, and another database that has joined at the same moment. It calls the cluster
    /// without the lock, which a close needs.
    private void watchGroup() {
        Session current;
        Binding own;
        stepping.lock();
        try {
            current = session;
            own = binding;
        } finally {
            stepping.unlock();
        }
        if (current == null || own == null || current.problem().isPresent()) {
            return;
        }
        try {
            GroupStatus group = client.groups().status(definition.group());
            if (!Binding.of(group).orElse(own).equals(own)) {
                leaveToOtherTables(current);
                return;
            }
            checkSkipsOrWarn(group);
            Map<String, String> labels = new HashMap<>(group.labels());
            labels.remove(ProjectionVersion.NEEDS_REBUILD);
            labels.putAll(labels(own));
            if (!labels.equals(group.labels())) {
                client.groups().setLabels(definition.group(), labels);
            }
        } catch (Exception e) {
            // The next step or the member reports an outage.
            LOG.log(System.Logger.Level.DEBUG, definition + " cannot check its group", e);
        }
    }

    private void leaveToOtherTables(Session displaced) {
        stepping.lock();
        try {
            if (displaced.equals(session)) {
                isReady = false;
                isAdmitted = false;
                endSession();
            }
        } finally {
            stepping.unlock();
        }
    }

    /// Makes the status tell of a skip that is not checked yet. It does not wait for the check.
    void noticeSkips() {
        if (System.nanoTime() - skipsAskedAtNanos < SKIPS_NANOS) {
            return;
        }
        skipsAskedAtNanos = System.nanoTime();
        try {
            note(client.groups().status(definition.group()));
        } catch (RidgelineException e) {
            mayHaveGap = true;
            LOG.log(System.Logger.Level.DEBUG, definition + " cannot check its group", e);
        }
    }

    private void note(GroupStatus group) {
        reportedSkips = group.clusterSkippedEvents();
        mayHaveGap = !group.gap().isEmpty();
    }

    /// Waits until the tables include a write. It asks the group unless this instance commits it.
    void awaitWrite(Position write, Deadline deadline) {
        Session current = session;
        if (current != null && current.commits().await(write, deadline)) {
            noticeSkips();
            if (!mayHaveGap) {
                return;
            }
        }
        client.group(definition.group()).await(write, deadline.left());
        if (current != null) {
            current.commits().onHandled(write);
        }
    }

    private List<String> uncheckedSkips() {
        long count = reportedSkips;
        return count == 0 || skips.hasChecked(count)
                ? List.of()
                : List.of("it has not checked the latest skipped events yet");
    }

    /// Waits until the tables and the warnings reflect the skips that the answering node knows.
    ///
    /// @return false if the time is over
    boolean awaitSkips(Deadline deadline) {
        while (isReady
                && !skips.hasChecked(
                        client.groups().status(definition.group()).clusterSkippedEvents())) {
            news.release();
            if (!deadline.pause()) {
                return false;
            }
        }
        return true;
    }

    /// {@return the rows of all ranges; none if the tables are incomplete}
    private List<Row> readStored() throws Exception {
        Optional<Stored> found =
                database.inside(
                        false,
                        sql -> {
                            List<Row> rows = PositionTables.readAll(sql);
                            List<String> gaps = Gaps.warnings(sql);
                            return VersionFacts.read(sql)
                                    .map(facts -> new Stored(rows, facts, gaps));
                        });
        if (found.isEmpty()) {
            return List.of();
        }
        for (String gap : found.get().gaps()) {
            if (!gaps().contains(gap)) {
                LOG.log(System.Logger.Level.WARNING, definition + ": " + gap);
            }
        }
        stored = found.get();
        database.setUtc(found.get().facts().isUtc());
        return found.get().rows();
    }

    /// {@return the rows of all ranges} It creates the tables if they are missing, and begins anew
    /// if the rows have gone back.
    private List<Row> readRows() throws Exception {
        Predicate<Row> isRestored = known.isRestored();
        List<Row> rows = isPrepared ? readOrNone() : List.of();
        if (rows.size() != definition.rangeCount()) {
            isReady = false;
            endSession();
            schemas.prepare(replacesTables);
            replacesTables = false;
            rows = readStored();
            if (!isPrepared) {
                // An operator has repaired whatever kept the tables from being created.
                stop = null;
            }
            isPrepared = true;
        }
        if (rows.stream().anyMatch(isRestored)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    definition
                            + " goes back to the positions in its database, which was emptied or restored");
            isReady = false;
            endSession();
            rows = changePhases(phase -> Phase.BUILDING);
            known.clear();
            stop = null;
        }
        onCommitted(rows);
        return rows;
    }

    private List<Row> readOrNone() throws Exception {
        readsSinceNanos = System.nanoTime();
        try {
            return readStored();
        } catch (SQLException | RuntimeException e) {
            if (SqlFailures.mayPass(e)) {
                throw e;
            }
            // The tables may be missing.
            return List.of();
        } finally {
            readsSinceNanos = null;
        }
    }

    private List<Row> changePhases(UnaryOperator<Phase> change) throws Exception {
        return database.inside(
                true,
                sql -> {
                    PositionTables.changePhases(sql, definition.rangeCount(), change);
                    return PositionTables.readAll(sql);
                });
    }

    /// Checks tables that may have been left alone for any time, before they count as ready.
    private List<Row> admit(List<Row> rows) throws Exception {
        for (Position seen : PositionTables.seenBy(rows)) {
            var unused =
                    client.read(Source.all())
                            .unordered()
                            .atLeast(Position.START)
                            .after(seen)
                            .limit(0)
                            .first();
        }
        // Another instance may have marked the rows, and joined, since they were read.
        List<Row> admitted =
                mayBeBehind(rows)
                        ? changePhases(Phase::left)
                        : database.inside(false, PositionTables::readAll);
        isAdmitted = true;
        return admitted;
    }

    /// {@return whether the tables must catch up before they serve} An ordered version that has
    /// stopped cannot, so it serves if it has all events before the parked one.
    private boolean mayBeBehind(List<Row> rows) {
        GroupStatus group;
        try {
            group = client.groups().status(definition.group());
        } catch (NotFoundException e) {
            return true;
        }
        if (definition.isByStream() || group.parkedStreams() < group.parkedMax()) {
            return group.memberCount() == 0;
        }
        long parked =
                client.groups().parked(group.name(), "", 1).streams().stream()
                        .mapToLong(ParkedStream::ordinal)
                        .findFirst()
                        .orElse(Long.MAX_VALUE);
        return firstEventAfter(rows.get(0).ordinal())
                .filter(event -> event.ordinal() < parked)
                .isPresent();
    }

    private Optional<RecordedEvent> firstEventAfter(long ordinal) {
        Read read = client.read(Source.all());
        definition.streamPrefixes().forEach(read::streamPrefix);
        definition.types().forEach(read::type);
        if (definition.handlesErasures()) {
            read.erasureNotices();
        }
        try (Stream<RecordedEvent> events =
                (ordinal < 0 ? read : read.afterOrdinal(ordinal)).stream()) {
            // Groups get no other events of the system.
            return events.filter(event ->
                            event.isErasureNotice()
                                    || !event.type().startsWith(ReservedNames.PREFIX))
                    .findFirst();
        }
    }

    /// {@return a test for whether a transaction that begins after this call has older tables than
    /// this instance has seen} After a failover, a query can be the first to reach the new server.
    Predicate<List<Row>> isOutdated() {
        Predicate<Row> isRestored = known.isRestored();
        // Readiness ends before the known rows are forgotten.
        boolean wasReady = isReady;
        return rows ->
                !wasReady
                        || rows.size() < definition.rangeCount()
                        || rows.stream().anyMatch(isRestored);
    }

    private void endSessionIfOver() {
        Throwable reason = session == null ? null : session.ending();
        if (reason == null) {
            return;
        }
        endSession();
        // A handler may have queried another model, or waited for it.
        if (reason instanceof ProjectionException passing
                && (passing.code() == ErrorCode.UNAVAILABLE || SqlFailures.mayPass(passing))) {
            onOutage(passing);
        } else if (reason instanceof ProjectionException refusal) {
            stop(refusal);
        } else if (reason instanceof RidgelineException refusal) {
            onRefusal(refusal);
        } else if (reason instanceof FoldHandler.Postponed postponed) {
            onRefusal(postponed.reason());
        } else if (!(reason instanceof DisplacedException)) {
            onOutage(reason);
        }
    }

    private void endSession() {
        if (session != null) {
            session.close();
            session = null;
        }
    }

    private void onRefusal(RidgelineException refusal) {
        failedAtNanos = System.nanoTime();
        if (refusal.code() == ErrorCode.HISTORY_MISMATCH) {
            stop(
                    new ProjectionException(
                            refusal.code(),
                            "its tables contain events that the cluster does not have; raise its version, or drop the schema %s (%s)"
                                    .formatted(database.schema(), refusal.getMessage()),
                            refusal));
        } else if (Projections.mayPass(refusal)) {
            obstacle = wrap(refusal);
        } else {
            stop(wrap(refusal));
        }
    }

    private static ProjectionException wrap(RidgelineException refusal) {
        return new ProjectionException(refusal.code(), refusal.getMessage(), refusal);
    }

    private void onDatabaseFailure(Exception failure) {
        endSession();
        if (isPrepared || SqlFailures.mayPass(failure) || SqlFailures.wasIdle(failure)) {
            onOutage(failure);
        } else if (failure instanceof ProjectionException refusal) {
            stop(refusal);
        } else {
            stop(
                    new ProjectionException(
                            ErrorCode.INVALID_REQUEST,
                            "cannot create its tables: " + SqlFailures.describe(failure),
                            failure));
        }
        failedAtNanos = System.nanoTime();
    }

    private void onOutage(Throwable failure) {
        if (outage == null) {
            LOG.log(System.Logger.Level.WARNING, definition + " waits for its database", failure);
        }
        outage =
                new ProjectionException(
                        ErrorCode.UNAVAILABLE, SqlFailures.describe(failure), failure);
        failedAtNanos = System.nanoTime();
    }

    private void stop(ProjectionException reason) {
        if (stop == null && !ClientHooks.of(client).isClosed()) {
            LOG.log(System.Logger.Level.ERROR, definition + " has stopped: " + reason.getMessage());
        }
        stop = reason;
        isReady = false;
    }

    @Override
    public void onCommitted(List<Row> rows) {
        known.add(rows);
    }

    @Override
    public void onNews() {
        news.release();
    }

    /// {@return whether the [#status] is ready, without the cost of its warnings}
    boolean isReady() {
        return isReady && !isClosed && stop == null;
    }

    /// Does not block.
    ProjectionStatus status() {
        ProjectionException stopped =
                isClosed ? new ProjectionException(ErrorCode.CANCELLED, "it was closed") : stop;
        if (stopped != null) {
            return new ProjectionStatus(State.STOPPED, false, stopped, List.of());
        }
        ProjectionException waiting = outage;
        Long since = readsSinceNanos;
        if (waiting == null && since != null && System.nanoTime() - since > SILENCE_NANOS) {
            waiting = new ProjectionException(ErrorCode.UNAVAILABLE, "it does not answer");
        }
        boolean ready = isReady;
        // A check stores its gaps before it counts as done, so they are read second.
        List<String> warnings =
                Stream.of(uncheckedSkips(), gaps(), housekeeping.warnings())
                        .flatMap(List::stream)
                        .toList();
        return waiting != null
                ? new ProjectionStatus(State.WAITING_FOR_DATABASE, ready, waiting, warnings)
                : new ProjectionStatus(
                        ready ? State.RUNNING : State.CATCHING_UP, ready, obstacle, warnings);
    }

    @Override
    public void beforeFreshStart() {
        stepping.lock();
        try {
            isSuspended = true;
            endSession();
        } finally {
            stepping.unlock();
        }
    }

    @Override
    public void afterFreshStart(boolean isNew) {
        stepping.lock();
        try {
            isSuspended = false;
            if (isNew) {
                isReady = false;
                isPrepared = false;
                isAdmitted = false;
                replacesTables = true;
                known.clear();
                failedAtNanos = System.nanoTime() - OUTAGE_NANOS;
            }
            step();
        } finally {
            stepping.unlock();
        }
    }

    /// Lets the running transaction finish, and leaves the group.
    void close() {
        isClosed = true;
        news.release();
        stepping.lock();
        try {
            endSession();
        } finally {
            stepping.unlock();
        }
    }
}

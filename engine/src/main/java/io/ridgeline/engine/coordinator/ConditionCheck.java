package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.query.QueryCursor;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.engine.request.PartitionPosition;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Search;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks the conditions of an append against the whole log, with its unconfirmed tail (D2).
///
/// Queries run on the shard's thread, so their work is limited, for each append and over time (D5).
final class ConditionCheck {
    /// The number of events that the queries of one append may examine.
    private static final int EXAMINED_MAX = 10_000;

    /// The number of events that every append may examine at any time.
    private static final int EXAMINED_FREE = 256;

    /// The time that a partition takes to earn one more event: 20,000 in a second.
    private static final long NANOS_PER_EVENT = 50_000;

    /// The debt beyond which no further wide search begins.
    private static final long DEBT_NANOS_MAX = 250_000_000;

    /// Small, because the first candidate usually decides.
    private static final int FIRST_PAGE_BYTES = 4 << 10;

    private static final int PAGE_BYTES = 64 << 10;

    private final ReplicaLog log;
    private final ReplicaContext context;

    /// The time at which the wide searches so far are paid for.
    private long paidAtNanos;

    /// The number of events that the current append has examined.
    private long examined;

    ConditionCheck(ReplicaLog log, ReplicaContext context) {
        this.log = log;
        this.context = context;
        this.paidAtNanos = context.now();
    }

    /// {@return the answer for a tombstone, or else for the first condition that does not hold or
    /// cannot be checked; null if all hold}
    @Nullable AppendResult check(ExecuteTransaction request) {
        List<AppendCondition> conditions = request.conditions();
        AppendResult result = checkTombstones(request.transaction());
        examined = 0;
        for (int i = 0; i < conditions.size() && result == null; i++) {
            result =
                    switch (conditions.get(i)) {
                        case StreamCondition stream -> check(stream);
                        case QueryCondition query ->
                                check(query, request.transaction().partitionKey());
                    };
        }
        if (examined > EXAMINED_FREE && debtNanos() <= DEBT_NANOS_MAX) {
            paidAtNanos = context.now() + debtNanos() + examined * NANOS_PER_EVENT;
        }
        return result;
    }

    private long debtNanos() {
        return Math.max(0, paidAtNanos - context.now());
    }

    /// Nothing is written to a stream or its metadata after its tombstone (X6).
    private @Nullable AppendResult checkTombstones(Transaction transaction) {
        if (transaction.isTrim() && freesHeldEvents(Trim.kindOf(transaction))) {
            return null;
        }
        List<StreamKey> written =
                transaction.isTrim()
                        ? List.of(Trim.of(transaction).stream())
                        : transaction.streams();
        for (int i = 0; i < written.size(); i++) {
            StreamKey stream = written.get(i);
            if (MetadataStreams.isMetadata(stream.stream())) {
                stream =
                        new StreamKey(
                                stream.partitionKey(), MetadataStreams.subjectOf(stream.stream()));
            }
            if (log.ancestry().isDeleted(stream)) {
                return new AppendResult.StreamDeleted(context.partition(), stream);
            }
        }
        return TimerStreams.isIn(transaction) ? checkTombstonesOfTimers(transaction) : null;
    }

    /// A tombstone may hold events, which a later trim must be able to free (X9).
    private static boolean freesHeldEvents(Trim.Kind kind) {
        return kind == Trim.Kind.RELEASE || kind == Trim.Kind.FORCED;
    }

    /// A deleted stream gets no timer, but a cancellation succeeds (J6).
    private @Nullable AppendResult checkTombstonesOfTimers(Transaction transaction) {
        for (Events event = transaction.events(); event.next(); ) {
            if (event.type().equals(TimerStreams.SET)) {
                StreamKey subject =
                        new StreamKey(
                                transaction.partitionKey(), TimerStreams.subjectOf(event.stream()));
                if (log.ancestry().isDeleted(subject)) {
                    return new AppendResult.StreamDeleted(context.partition(), subject);
                }
            }
        }
        return null;
    }

    private @Nullable AppendResult check(StreamCondition condition) {
        if (condition.expect() instanceof Expectation.NotTrimmed(long version)) {
            return log.ancestry().isTrimmed(condition.stream(), version)
                    ? versionConflict(condition)
                    : null;
        }
        if (condition.expect() instanceof Expectation.SkippedAtMost(long count)) {
            return log.ancestry().skippedEvents(condition.stream()) > count
                    ? versionConflict(condition)
                    : null;
        }
        long last = log.ancestry().lastVersion(condition.stream());
        boolean countsAsEmpty =
                condition.expect().ignoresTrimmed()
                        && log.ancestry().firstVersion(condition.stream()) > last;
        return condition.expect().holdsFor(countsAsEmpty ? -1 : last)
                ? null
                : new AppendResult.VersionConflict(
                        context.partition(), condition.stream(), condition.expect(), last);
    }

    private AppendResult versionConflict(StreamCondition condition) {
        return new AppendResult.VersionConflict(
                context.partition(),
                condition.stream(),
                condition.expect(),
                log.ancestry().lastVersion(condition.stream()));
    }

    private @Nullable AppendResult check(QueryCondition condition, String partitionKey) {
        PartitionPosition after = condition.after();
        List<ReplicaLog> logs = log.ancestry().logsAfter(partitionKey, after);
        if (logs.isEmpty() || (after != null && !isIn(logs.getFirst(), after))) {
            return new AppendResult.PositionInvalid(context.partition());
        }
        Search search = condition.search(partitionKey);
        for (ReplicaLog each : logs) {
            AppendResult result = search(each, search);
            if (result != null) {
                return result;
            }
            search = search.after(-1);
        }
        return null;
    }

    private @Nullable AppendResult search(ReplicaLog searched, Search search) {
        long lastIndex = searched.lastIndex();
        long lastSequence = searched.nextSequence() - 1;
        long examinedBefore = examined;
        QueryCursor cursor = new QueryCursor(search);
        List<AppendResult> conflict = new ArrayList<>();
        while (conflict.isEmpty() && cursor.position() < lastSequence) {
            if (examined > EXAMINED_MAX) {
                return new AppendResult.ConditionTooWide(searched.partition(), cursor.position());
            }
            if (examined > EXAMINED_FREE && debtNanos() > DEBT_NANOS_MAX) {
                return new AppendResult.Overloaded(
                        context.partition(), "wide conditions", debtNanos());
            }
            cursor.read(
                    searched == log ? log.erasures().latestReader() : searched.reader(),
                    lastIndex,
                    lastSequence,
                    cursor.examined() == 0 ? FIRST_PAGE_BYTES : PAGE_BYTES,
                    entries -> trimmedAmong(entries, searched, search.partitionKey()),
                    (_, event) -> {
                        conflict.add(conflictWith(searched, event));
                        return false;
                    });
            examined = examinedBefore + cursor.examined();
        }
        return conflict.isEmpty() ? null : conflict.getFirst();
    }

    /// A trim reaches the ancestors later, so those of all newer logs count, too.
    private HiddenEvents trimmedAmong(List<Entry> entries, ReplicaLog searched, String key) {
        HiddenEvents hidden = HiddenEvents.among(entries, searched.reader(), searched.lastIndex());
        for (ReplicaLog newer : log.ancestry().logsOf(key)) {
            if (newer == searched) {
                break;
            }
            hidden = hidden.plus(HiddenEvents.among(entries, newer.reader(), newer.lastIndex()));
        }
        return hidden;
    }

    /// {@return whether the events up to a position are those of a log} (D3) In an ancestor, it may
    /// be that of a trim which has not arrived here.
    private static boolean isIn(ReplicaLog log, PartitionPosition position) {
        // Even before its first event, a child that was given up implies an end that is gone (E13).
        if (position.history() < log.ancestry().lowestValidHistory()) {
            return false;
        }
        return (position.sequence() < log.nextSequence() || log.confirmedEnd() != null)
                && position.sequence()
                        <= Fork.lastSharedSequence(
                                log.memberships().forks(),
                                position.history(),
                                log.promises().history());
    }

    private static AppendResult conflictWith(ReplicaLog log, Events event) {
        return new AppendResult.QueryConflict(
                log.partition(),
                log.promises().history(),
                event.sequence(),
                event.id(),
                event.stream(),
                event.version(),
                event.type());
    }
}

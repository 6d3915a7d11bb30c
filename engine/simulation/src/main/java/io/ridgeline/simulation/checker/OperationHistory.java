package io.ridgeline.simulation.checker;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.request.StreamVersions;
import io.ridgeline.simulation.checker.Operation.Attempt;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// All appends that clients have requested, with their answers, and the checks that compare them
/// with the chosen log.
public final class OperationHistory {
    private final Map<UUID, List<Operation>> byFirstId = new HashMap<>();
    private final List<Operation> operations = new ArrayList<>();
    private int acknowledged;
    private int duplicates;
    private int conflicts;
    private int idConflicts;
    private int discarded;
    private int unknown;

    /// Adds a new operation.
    public Operation add(
            PartitionId partition,
            String partitionKey,
            List<NewEvent> events,
            List<AppendCondition> conditions) {
        return add(
                new Operation(
                        operations.size(), partition, partitionKey, events, conditions, false));
    }

    /// Adds a trim.
    public Operation add(PartitionId partition, Trim trim, UUID id) {
        return add(partition, trim.toTransaction(id, 0), List.of());
    }

    /// Adds an operation with the events of a transaction.
    public Operation add(
            PartitionId partition, Transaction transaction, List<AppendCondition> conditions) {
        List<NewEvent> events = new ArrayList<>();
        for (Events event = transaction.events(); event.next(); ) {
            events.add(event.withTags(event.tags()));
        }
        return add(partition, transaction.partitionKey(), events, conditions);
    }

    /// Adds an operation that reuses event ids of another one for different events. The same events
    /// yield the same operation.
    public Operation addVariant(PartitionId partition, String partitionKey, List<NewEvent> events) {
        Operation variant =
                new Operation(operations.size(), partition, partitionKey, events, List.of(), true);
        for (Operation known : byFirstId.getOrDefault(events.getFirst().id(), List.of())) {
            if (known.partition().equals(partition)
                    && known.content().sameContent(variant.content())) {
                return known;
            }
        }
        return add(variant);
    }

    private Operation add(Operation operation) {
        operations.add(operation);
        byFirstId
                .computeIfAbsent(operation.events().getFirst().id(), _ -> new ArrayList<>(1))
                .add(operation);
        return operation;
    }

    /// {@return all operations, in the order in which clients began them}
    public List<Operation> operations() {
        return operations;
    }

    void onChosen(ChosenEvents before, Entry entry, Transaction transaction) {
        var first = transaction.events();
        first.next();
        @Nullable Operation meant = null;
        for (Operation operation : byFirstId.getOrDefault(first.id(), List.of())) {
            if (operation.partition().equals(entry.partition())
                    && operation.isStoredAs(transaction)) {
                meant = operation;
                break;
            }
        }
        if (meant == null) {
            throw new Violation(
                    "events are never changed",
                    "no client wrote the chosen entry %s".formatted(entry.position()));
        }
        if (meant.isRefused()) {
            throw new Violation(
                    "refused means nothing happened",
                    meant + " was refused, but is chosen at " + entry.position());
        }
        for (StreamKey stream : meant.closingStreams()) {
            if (new QueryModel(before).isDeleted(stream, Long.MAX_VALUE)) {
                throw new Violation(
                        "tombstones are final", meant + " is chosen at " + entry.position());
            }
        }
        for (AppendCondition condition : meant.conditions()) {
            if (condition instanceof QueryCondition query) {
                new QueryModel(before).requireHolds(meant, query, entry);
                continue;
            }
            StreamCondition on = (StreamCondition) condition;
            long version = before.lastVersion(on.stream(), Long.MAX_VALUE);
            if (!new QueryModel(before).holds(on, Long.MAX_VALUE)) {
                throw new Violation(
                        "conditions hold",
                        "%s expects %s of stream %s, whose last version is %d, but is chosen at %s"
                                .formatted(
                                        meant,
                                        on.expect(),
                                        on.stream().stream(),
                                        version,
                                        entry.position()));
            }
        }
        meant.choose(entry);
    }

    /// A node has answered an attempt.
    ///
    /// @param chosenIndex the last chosen index now
    void onResult(
            Operation operation,
            Attempt attempt,
            AppendResult result,
            ChosenEvents events,
            long chosenIndex,
            Supplier<String> chosenLog) {
        attempt.answer(result);
        switch (result) {
            case AppendResult.Appended appended -> {
                if (operation.chosen() != null || !isPartOfAnother(operation, appended, events)) {
                    onAppended(operation, attempt, appended, chosenLog);
                }
            }
            case AppendResult.VersionConflict conflict -> {
                conflicts++;
                checkConflict(operation, attempt, conflict, events, chosenIndex);
            }
            case AppendResult.QueryConflict conflict -> {
                conflicts++;
                if (!new QueryModel(events)
                        .wasFirstMatch(
                                operation,
                                conflict.sequence(),
                                attempt.publishedIndex(),
                                lastIndexWithout(operation, chosenIndex))) {
                    throw new Violation("conflicts are true", operation + " got " + conflict);
                }
            }
            case AppendResult.StreamDeleted deleted -> {
                if (operation.chosen() != null
                        || !operation.closingStreams().contains(deleted.stream())
                        || !new QueryModel(events).isDeleted(deleted.stream(), chosenIndex)) {
                    throw new Violation("conflicts are true", operation + " got " + deleted);
                }
            }
            case AppendResult.EventIdConflict conflict -> {
                idConflicts++;
                checkIdConflict(operation, conflict, events);
            }
            case AppendResult.Indeterminate _ -> unknown++;
            case AppendResult.Discarded _ -> discarded++;
            default -> {}
        }
        if (operation.chosen() != null && operation.isRefused()) {
            throw new Violation(
                    "refused means nothing happened",
                    operation
                            + " is chosen, but all its attempts were refused, the last one with "
                            + result);
        }
    }

    /// {@return whether all events were written by a larger operation, so that this one is a
    /// repeat, too}
    private boolean isPartOfAnother(
            Operation operation, AppendResult.Appended appended, ChosenEvents events) {
        if (!appended.duplicate()) {
            return false;
        }
        long sequence = appended.firstSequence();
        for (NewEvent event : operation.events()) {
            @Nullable Entry entry = events.find(operation.partitionKey(), event.id());
            if (entry == null
                    || !holds(
                            entry.transaction(),
                            event,
                            sequence,
                            events.erasures().isErased(sequence, Long.MAX_VALUE))) {
                return false;
            }
            sequence++;
        }
        duplicates++;
        return sequence == appended.lastSequence() + 1;
    }

    private static boolean holds(
            Transaction transaction, NewEvent event, long sequence, boolean isErased) {
        Events at = transaction.events();
        while (at.next()) {
            if (at.sequence() == sequence) {
                return at.id().equals(event.id())
                        && at.stream().equals(event.stream())
                        && (isErased || at.data().equals(event.data()));
            }
        }
        return false;
    }

    private void onAppended(
            Operation operation,
            Attempt attempt,
            AppendResult.Appended appended,
            Supplier<String> chosenLog) {
        @Nullable Entry chosen = operation.chosen();
        if (chosen == null) {
            throw new Violation(
                    "acknowledged means durable",
                    operation
                            + " is acknowledged, but not durable on a quorum: "
                            + appended
                            + "; "
                            + chosenLog.get());
        }
        if (appended.duplicate()) {
            duplicates++;
        } else {
            acknowledged++;
        }
        Transaction transaction = chosen.transaction();
        boolean matches =
                appended.firstSequence() == transaction.firstSequence()
                        && appended.lastSequence() == transaction.lastSequence()
                        && appended.lastTime() == transaction.lastTime()
                        && appended.streams().size() == transaction.streams().size();
        for (int i = 0; matches && i < appended.streams().size(); i++) {
            StreamVersions versions = appended.streams().get(i);
            matches =
                    versions.stream().equals(transaction.streams().get(i))
                            && versions.firstVersion() == transaction.firstVersion(i)
                            && versions.lastVersion()
                                    == transaction.firstVersion(i) + transaction.eventCount(i) - 1;
        }
        if (!matches) {
            throw new Violation(
                    "a repeat gets the first result",
                    operation
                            + " is chosen at "
                            + chosen.position()
                            + ", but was answered with "
                            + appended);
        }
        if (!appended.duplicate() && attempt.publishedIndex() >= chosen.index()) {
            throw new Violation(
                    "one effect per id",
                    operation + " was readable before this attempt, but was acknowledged as new");
        }
    }

    private static void checkConflict(
            Operation operation,
            Attempt attempt,
            AppendResult.VersionConflict conflict,
            ChosenEvents events,
            long chosenIndex) {
        long version = conflict.currentVersion();
        StreamCondition condition = new StreamCondition(conflict.stream(), conflict.expected());
        long until = lastIndexWithout(operation, chosenIndex);
        boolean held =
                (conflict.expected().ignoresTrimmed()
                                || conflict.expected() instanceof Expectation.NotTrimmed
                                || conflict.expected() instanceof Expectation.SkippedAtMost)
                        ? LongStream.rangeClosed(attempt.publishedIndex(), until)
                                .allMatch(index -> new QueryModel(events).holds(condition, index))
                        : conflict.expected().holdsFor(version);
        if (!operation.conditions().contains(condition) || held) {
            throw new Violation("conflicts are true", operation + " got " + conflict);
        }
        if (attempt.publishedIndex() > until
                || !events.hadVersion(
                        conflict.stream(), version, attempt.publishedIndex(), until)) {
            throw new Violation(
                    "conflicts are true",
                    "%s was answered with %s, which was never true between index %d and %d"
                            .formatted(operation, conflict, attempt.publishedIndex(), until));
        }
    }

    /// {@return the last chosen index before an operation took effect}
    private static long lastIndexWithout(Operation operation, long chosenIndex) {
        @Nullable Entry own = operation.chosen();
        return own == null ? chosenIndex : Math.min(chosenIndex, own.index() - 1);
    }

    private static void checkIdConflict(
            Operation operation, AppendResult.EventIdConflict conflict, ChosenEvents events) {
        if (conflict.reason() == AppendResult.EventIdConflict.Reason.REPEATED_IN_TRANSACTION) {
            long distinct = operation.events().stream().map(NewEvent::id).distinct().count();
            if (distinct == operation.events().size()) {
                throw new Violation("id errors are true", operation + " got " + conflict);
            }
            return;
        }
        boolean taken = false;
        for (NewEvent event : operation.events()) {
            taken |= events.find(operation.partitionKey(), event.id()) != null;
        }
        if (!taken || operation.chosen() != null) {
            throw new Violation("id errors are true", operation + " got " + conflict);
        }
    }

    /// {@return the number of appends that were acknowledged as new}
    public int acknowledged() {
        return acknowledged;
    }

    /// {@return the number of repeats that were answered with the first result}
    public int duplicates() {
        return duplicates;
    }

    /// {@return the number of version conflicts}
    public int conflicts() {
        return conflicts;
    }

    /// {@return the number of event id conflicts}
    public int idConflicts() {
        return idConflicts;
    }

    /// {@return the number of attempts that were ordered and later discarded}
    public int discarded() {
        return discarded;
    }

    /// {@return the number of attempts that were answered with an unknown outcome}
    public int unknown() {
        return unknown;
    }
}

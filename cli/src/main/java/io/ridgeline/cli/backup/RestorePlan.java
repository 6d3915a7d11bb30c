package io.ridgeline.cli.backup;

import io.ridgeline.api.v1.AncestorHistory;
import io.ridgeline.api.v1.BackupFile;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.BeginRestoreRequest;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.SkipRecord;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.api.v1.TimeMark;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.client.Lineage;
import io.ridgeline.client.Position;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The events to restore: those of one backup, up to a sequence in each partition. It has the
/// children of a split or merge only if it has their parents up to their ends. The factories throw
/// [BackupException] if the folder does not have them.
public final class RestorePlan {
    /// See `AncestorHistory.history` in `backup.proto`.
    private static final int EARLY_END = Integer.MAX_VALUE;

    private final BackupChain chain;
    private final Backup backup;
    private final SortedMap<Integer, Long> lastSequences;
    private final Completions completions;
    private final String id;

    /// Counts the purged events of a transaction that the restore needs.
    private final ToLongFunction<StoredTransaction> lacking;

    /// The partitions that lack events from before the newest restored one.
    private final Set<Integer> endingEarly;

    private RestorePlan(BackupChain chain, Backup backup, SortedMap<Integer, Long> wanted) {
        this(chain, backup, wanted, Completions.NONE, _ -> 0, Set.of());
    }

    private RestorePlan(
            BackupChain chain,
            Backup backup,
            SortedMap<Integer, Long> wanted,
            Completions completions,
            ToLongFunction<StoredTransaction> lacking,
            Set<Integer> endingEarly) {
        this.completions = completions;
        this.lacking = lacking;
        this.endingEarly = endingEarly;
        this.chain = chain;
        this.backup = backup;
        this.lastSequences = consistent(backup, wanted);
        // A position identifies all events before it, so the same command resumes the restore.
        // It must not resume one that has copied events before their erasure was known.
        long erased =
                lastSequences.entrySet().stream()
                        .mapToLong(each ->
                                chain.erasures().known().eventsUpTo(each.getKey(), each.getValue()))
                        .sum();
        String name = position() + (erased == 0 ? "" : "/" + erased);
        id = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /// {@return the same plan, with the late parts of the transactions that it cuts}
    RestorePlan completing(RestoreGaps gaps) {
        return new RestorePlan(
                chain, backup, lastSequences, Completions.find(this, gaps), lacking, endingEarly);
    }

    /// {@return the same plan, which takes the purged events that it needs from other backups}
    RestorePlan refilling(RestoreGaps gaps) {
        return new RestorePlan(
                chain, backup, lastSequences, completions, gaps::countLacking, endingEarly);
    }

    /// {@return the transactions in a file as they were saved}
    List<StoredTransaction> saved(int partition, EventFile file) {
        return chain.copies().read(backup.point(partition), file);
    }

    /// {@return whether a file is intact, and its manifest says that it has only ordinary
    /// transactions}
    boolean isOrdinary(EventFile file) {
        return file.getOrdinary() && chain.folder().isIntact(file.getFile());
    }

    /// {@return whether it has all events and trims of its backup}
    boolean isWholeBackup() {
        return lastSequences.equals(backup.lastSequences());
    }

    /// {@return all trims in the backup, also those after the end of the plan} Reads all its files.
    SavedTrims trimsOfBackup() {
        SavedTrims trims = new SavedTrims();
        for (BackupPoint point : backup.points()) {
            for (EventFile file : chain.files(backup, point.getPartition())) {
                for (StoredTransaction each : saved(point.getPartition(), file)) {
                    trims.note(Transaction.parse(each.getPayload().asReadOnlyByteBuffer()));
                }
            }
        }
        return trims;
    }

    /// {@return whether it includes all events that the saved cluster got from a restore}
    boolean hasAllInheritedEvents() {
        return backup.points().stream()
                .map(BackupPoint::getPartition)
                .allMatch(each ->
                        lastSequences.getOrDefault(each, -1L) >= backup.lastRestoredSequence(each));
    }

    /// {@return the erasures to apply, which include those after the end of the plan}
    FolderErasures erasures() {
        return chain.erasures();
    }

    /// {@return the transactions in a file as they are restored: without erased content}
    List<StoredTransaction> transactions(int partition, EventFile file) {
        return chain.copies()
                .fullest(
                        backup.point(partition),
                        file,
                        each ->
                                each.getLastSequence() > lastSequence(partition)
                                        ? 0
                                        : lacking.applyAsLong(each));
    }

    /// Like [#transactions], but passes an ordinary file on without decoding its events. The
    /// cluster notices gaps.
    Iterator<StoredTransaction> transactionsToSend(int partition, EventFile file) {
        if (file.getOrdinary() && !mayHaveErased(partition, file)) {
            try {
                return chain.folder().encoded(file.getFile());
            } catch (BackupException _) {
                // Other backups may have its events.
            }
        }
        return transactions(partition, file).iterator();
    }

    /// {@return whether the folder knows of an erasure in the range of a file}
    boolean mayHaveErased(int partition, EventFile file) {
        return erasures()
                .known()
                .concern(partition, file.getFirstSequence(), file.getLastSequence());
    }

    Completions completions() {
        return completions;
    }

    /// {@return the pages of saved transactions that follow the end of the plan in a partition}
    List<Supplier<List<StoredTransaction>>> pagesAfterEnd(int partition) {
        BackupFolder folder = chain.folder();
        long last = lastSequence(partition);
        List<Supplier<List<StoredTransaction>>> pages = new ArrayList<>();
        for (EventFile file : chain.files(backup, partition)) {
            if (file.getLastSequence() > last) {
                pages.add(() ->
                        saved(partition, file).stream()
                                .filter(each -> each.getFirstSequence() > last)
                                .toList());
            }
        }
        backup.increment(partition)
                .orElseThrow()
                .getLatePartsList()
                .forEach(file -> pages.add(() -> folder.lateParts(file)));
        return pages;
    }

    /// Completes the ancestors of events, and omits the children of incomplete parents.
    private static SortedMap<Integer, Long> consistent(
            Backup backup, SortedMap<Integer, Long> wanted) {
        Lineage lineage = backup.lineage();
        SortedMap<Integer, Long> last = new TreeMap<>(wanted);
        completeAncestors(backup, partitions(wanted, sequence -> sequence >= 0), last);
        List<Integer> incomplete = new ArrayList<>();
        last.forEach((partition, sequence) -> {
            BackupPoint point = backup.point(partition);
            if (point.hasEndSequence() && sequence < point.getEndSequence()) {
                incomplete.add(partition);
            }
        });
        last.keySet().removeAll(lineage.descendantsOf(incomplete));
        last.replaceAll((partition, sequence) -> {
            BackupPoint point = backup.point(partition);
            // The trims after an end repeat those of descendants.
            return point.hasEndSequence()
                            && lineage.childrenOf(partition).stream()
                                    .noneMatch(child -> last.containsKey(child))
                    ? Math.min(sequence, point.getEndSequence())
                    : sequence;
        });
        return last;
    }

    private static void completeAncestors(
            Backup backup, Collection<Integer> partitions, Map<Integer, Long> lastSequences) {
        for (int ancestor : backup.lineage().ancestorsOf(partitions)) {
            lastSequences.merge(ancestor, backup.point(ancestor).getEndSequence(), Math::max);
        }
    }

    /// {@return a plan for all events of a backup}
    public static RestorePlan of(BackupChain chain, Backup backup) {
        return new RestorePlan(chain, backup, backup.lastSequences());
    }

    /// {@return a plan for the events that were committed by a time of the servers} Time marks
    /// place those without a commit time.
    ///
    /// @param approximate whether to use the last earlier mark, however old it is
    public static RestorePlan toTime(BackupChain chain, Instant time, boolean approximate) {
        Backup backup =
                chain.backups().stream()
                        .filter(each -> !each.time().isBefore(time))
                        .findFirst()
                        .orElseThrow(() ->
                                chain.notFound(
                                        "the newest backup is from %s, before %s; omit --to-time to restore all of it, or create another backup"
                                                .formatted(chain.newest().time(), time)));
        Backup oldest = chain.backups().getFirst();
        // The backups that would reveal a recovery are gone.
        if (chain.isPruned() && time.isBefore(oldest.time()) && !approximate) {
            throw new BackupException(
                    Code.TIME_MARKS_MISSING,
                    "the backups before %s were pruned; choose a later time, or add --approximate to restore the events of %s that backup %d still has"
                            .formatted(oldest.time(), time, oldest.number()));
        }
        if (!approximate && backup.points().stream().anyMatch(each -> each.getHistory() > 0)) {
            // The backup before it may have events of that time that a recovery has given up.
            chain.requireUndamaged(backup.number() - 1);
        }
        SortedMap<Integer, PointInTime> ends = new TreeMap<>();
        backup.points()
                .forEach(point ->
                        ends.put(
                                point.getPartition(), new PointInTime(point, time.toEpochMilli())));
        // Later backups have the marks of nodes that did not answer before.
        for (Backup each : chain.backups()) {
            try {
                addMarks(chain, each, ends);
            } catch (BackupException e) {
                if (chain.neededBy(backup).contains(each)) {
                    throw e;
                }
            }
        }
        Set<Integer> cut =
                new TreeSet<>(
                        partitions(ends, end -> end.isCutByRecovery() && !end.areLossesListed()));
        boolean hasTimedEvents = false;
        Map<Integer, Long> untimedEnds = new TreeMap<>();
        SortedMap<Integer, Long> marked = new TreeMap<>();
        for (BackupPoint point : backup.points()) {
            int partition = point.getPartition();
            CommitTimeSearch.End end =
                    point.getClock() == 0
                            ? new CommitTimeSearch.End(point.getLastSequence(), false)
                            : CommitTimeSearch.find(
                                    file -> chain.copies().read(point, file),
                                    chain.files(backup, partition),
                                    time);
            marked.put(partition, end.lastSequence());
            if (end.isExact()) {
                hasTimedEvents |= end.lastSequence() >= 0;
                ends.remove(partition);
            } else {
                untimedEnds.put(partition, end.lastSequence());
            }
            if (mayHaveLost(point, end.lastSequence(), time)) {
                cut.add(partition);
            }
        }
        if (!cut.isEmpty() && !approximate) {
            throw new BackupException(
                    Code.BACKUP_MISMATCH,
                    "a recovery after %s may have given up events of that time in the partitions %s; restore a backup before number %d with --backup to get those that it has saved, or add --approximate to do without them"
                            .formatted(time, cut, backup.number()));
        }
        for (var untimed : untimedEnds.entrySet()) {
            PointInTime marks = Objects.requireNonNull(ends.get(untimed.getKey()));
            // Events without commit times precede all others.
            if (marks.lastSequence() >= untimed.getValue()
                    || (hasTimedEvents && !marks.isPrecise())) {
                ends.remove(untimed.getKey());
            } else {
                marked.put(untimed.getKey(), marks.lastSequence());
            }
        }
        RestorePlan plan = new RestorePlan(chain, backup, marked);
        // Marks do not matter for complete parents, nor for children that had not begun.
        ends.keySet().retainAll(plan.lastSequences.keySet());
        ends.keySet().removeAll(plan.lineage().ancestorsOf(plan.lastSequences.keySet()));
        List<Integer> imprecise = partitions(ends, end -> !end.isPrecise());
        if (plan.events() == 0) {
            throw new BackupException(
                    Code.BACKUP_NOT_FOUND,
                    "no event is known to have existed at %s; choose a later time".formatted(time));
        } else if (!imprecise.isEmpty() && !approximate) {
            throw new BackupException(
                    Code.TIME_MARKS_MISSING,
                    "the partitions %s have no time marks around %s; choose another time, or add --approximate to end them at their last earlier marks"
                            .formatted(imprecise, time));
        }
        return plan;
    }

    /// Commit times rise, so a later event that a recovery has kept rules a loss out.
    ///
    /// @param lastSequence the end of the partition at the time
    private static boolean mayHaveLost(BackupPoint point, long lastSequence, Instant time) {
        return point.getLossesList().stream()
                .anyMatch(loss ->
                        loss.getAfterMillis() <= time.toEpochMilli()
                                && time.toEpochMilli() < loss.getBeforeMillis()
                                && loss.getLastSequence() <= lastSequence);
    }

    private static void addMarks(BackupChain chain, Backup backup, Map<Integer, PointInTime> ends) {
        for (BackupPoint point : backup.points()) {
            Optional.ofNullable(ends.get(point.getPartition())).ifPresent(end -> end.add(point));
        }
        for (BackupFile file : backup.manifest().getMarksList()) {
            for (TimeMark mark : chain.folder().marks(file)) {
                Optional.ofNullable(ends.get(mark.getPartition())).ifPresent(end -> end.add(mark));
            }
        }
    }

    private static <T> List<Integer> partitions(Map<Integer, T> values, Predicate<T> test) {
        return values.entrySet().stream()
                .filter(each -> test.test(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// {@return a plan for the events up to a position, and the rest of their transactions}
    public static RestorePlan toPosition(BackupChain chain, Position position) {
        Backup backup =
                chain.backups().stream()
                        .filter(each -> contains(each, position))
                        .findFirst()
                        .orElseThrow(() ->
                                chain.notFound(
                                        "no backup contains the position; choose one up to "
                                                + chain.newest().position()));
        SortedMap<Integer, Long> ends = new TreeMap<>();
        position.partitions()
                .forEach((partition, place) ->
                        ends.put(
                                partition,
                                place.sequence() < 0
                                        ? -1
                                        : transactionAt(chain, backup, partition, place.sequence())
                                                .getLastSequence()));
        completeAncestors(backup, position.partitions().keySet(), ends);
        for (BackupPoint point : backup.points()) {
            int partition = point.getPartition();
            if (ends.putIfAbsent(partition, -1L) == null && point.getParentsCount() == 0) {
                // The position of an append names one partition. Leaving all others empty would be
                // a surprise.
                throw new BackupException(
                        Code.BACKUP_MISMATCH,
                        "the position does not name partition %d; add %d:0:-1 to leave it empty, or its end from 'ridgeline backup list --json'"
                                .formatted(partition, partition));
            }
        }
        return new RestorePlan(chain, backup, ends).markingEarlyEnds();
    }

    /// Unlike a time, a position need not be a cut of the cluster order.
    private RestorePlan markingEarlyEnds() {
        long newest =
                partitions(lastSequences, last -> last >= 0).stream()
                        .filter(each -> lastSequenceBeforeEnd(each) >= 0)
                        .mapToLong(each -> ordinalAt(each, lastSequenceBeforeEnd(each)))
                        .max()
                        .orElse(-1);
        Set<Integer> early =
                lineage().live().stream()
                        .filter(each ->
                                lastSequence(each) < backup.point(each).getLastSequence()
                                        && ordinalAt(each, lastSequence(each) + 1) < newest)
                        .collect(Collectors.toSet());
        return new RestorePlan(chain, backup, lastSequences, completions, lacking, early);
    }

    /// {@return the first ordinal of the transaction with an event}
    private long ordinalAt(int partition, long sequence) {
        return Ordinals.of(
                new PartitionId(partition),
                Transaction.parse(
                        transactionAt(chain, backup, partition, sequence)
                                .getPayload()
                                .asReadOnlyByteBuffer()),
                0);
    }

    private static boolean contains(Backup backup, Position position) {
        String cluster = Objects.toString(position.cluster(), backup.cluster());
        return position.partitions().entrySet().stream()
                .allMatch(each ->
                        backup.increment(each.getKey()).isPresent()
                                && each.getValue().sequence()
                                        <= Backup.lastSharedSequence(
                                                backup.point(each.getKey()),
                                                cluster,
                                                each.getValue().history()));
    }

    private static StoredTransaction transactionAt(
            BackupChain chain, Backup backup, int partition, long sequence) {
        EventFile file =
                chain.files(backup, partition).stream()
                        .filter(each -> each.getLastSequence() >= sequence)
                        .findFirst()
                        .orElseThrow();
        return chain.copies().read(backup.point(partition), file).stream()
                .filter(each -> each.getLastSequence() >= sequence)
                .findFirst()
                .orElseThrow();
    }

    /// {@return the id by which the cluster recognizes a repeat of this restore}
    String id() {
        return id;
    }

    /// {@return the backup with the events}
    public Backup backup() {
        return backup;
    }

    /// {@return the position of the last events, in the original cluster}
    public Position position() {
        return backup.position(lastSequences);
    }

    /// {@return the number of events}
    public long events() {
        return lastSequences.values().stream().mapToLong(last -> last + 1).sum()
                + completions.events();
    }

    /// {@return the partitions to restore, with the splits and merges to repeat}
    Lineage lineage() {
        return Backup.lineage(lastSequences.keySet().stream().map(backup::point).toList());
    }

    /// {@return the last sequence to restore in a partition}
    long lastSequence(int partition) {
        return Objects.requireNonNull(lastSequences.get(partition));
    }

    /// {@return the last sequence to restore in a partition before it ends} Only trims follow.
    long lastSequenceBeforeEnd(int partition) {
        BackupPoint point = backup.point(partition);
        return Math.min(
                lastSequence(partition),
                point.hasEndSequence() ? point.getEndSequence() : Long.MAX_VALUE);
    }

    /// {@return the files with the events of a partition from a sequence on}
    List<EventFile> files(int partition, long fromSequence) {
        return chain.files(backup, partition).stream()
                .filter(file ->
                        file.getLastSequence() >= fromSequence
                                && file.getFirstSequence() <= lastSequence(partition))
                .toList();
    }

    /// {@return the request that begins the restore of a partition}
    ///
    /// Later backups contribute the skips and histories that concern the restored events.
    BeginRestoreRequest request(int partition) {
        BackupPoint own = backup.point(partition);
        SortedMap<Long, SkipRecord> skipped = new TreeMap<>();
        SortedMap<Integer, Long> histories = new TreeMap<>();
        for (Backup each : chain.from(backup)) {
            BackupPoint point = each.point(partition);
            long shared =
                    Math.min(
                            lastSequence(partition),
                            Backup.lastSharedSequence(point, own.getCluster(), own.getHistory()));
            histories.merge(point.getHistory(), shared, Math::max);
            point.getSkippedList().stream()
                    .filter(skip -> skip.getSequence() <= shared)
                    .forEach(skip -> skipped.put(skip.getSequence(), skip));
            for (SkipRecord skip : point.getSkippedList()) {
                if (skip.getSequence()
                        <= Backup.lastSharedSequence(point, own.getCluster(), own.getHistory())) {
                    completions
                            .sequenceOf(partition, skip.getSequence(), lastSequence(partition))
                            .ifPresent(moved ->
                                    skipped.put(
                                            moved, skip.toBuilder().setSequence(moved).build()));
                }
            }
        }
        BeginRestoreRequest.Builder request =
                BeginRestoreRequest.newBuilder()
                        .setPartition(partition)
                        .setRestoreId(id)
                        .setLastSequence(lastSequence(partition) + completions.events(partition))
                        .addAllSkipped(skipped.values());
        histories.forEach((history, shared) ->
                request.addAncestors(
                        AncestorHistory.newBuilder()
                                .setCluster(own.getCluster())
                                .setHistory(history)
                                .setLastSequence(shared)));
        own.getAncestorsList()
                .forEach(each ->
                        request.addAncestors(
                                each.toBuilder()
                                        .setLastSequence(
                                                Math.min(
                                                        each.getLastSequence(),
                                                        lastSequence(partition)))));
        if (endingEarly.contains(partition)) {
            Stream.concat(
                            Stream.of(own.getCluster()),
                            own.getAncestorsList().stream()
                                    .filter(each ->
                                            each.getLastSequence() > lastSequence(partition))
                                    .map(AncestorHistory::getCluster))
                    .distinct()
                    .forEach(cluster ->
                            request.addAncestorsBuilder()
                                    .setCluster(cluster)
                                    .setHistory(EARLY_END)
                                    .setLastSequence(-1));
        }
        return request.build();
    }
}
